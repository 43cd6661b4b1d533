"""The connections and variables of an attempt."""

import json
import os
import sys
import zipfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

from signalbox_airflow import _airflow, _imported, _lookup, _namespace
from signalbox_airflow._imported import Refused
from signalbox_airflow.shim.hazards import warn
from signalbox_airflow.shim.xcom import set_output


def _in_shim(name: str) -> dict[str, str | None]:
    if not sys.argv[0].endswith(_imported.SHIM):
        return {}
    with zipfile.ZipFile(sys.argv[0]) as archive:
        return dict(json.loads(archive.read(name)))


# Read these now: a warm interpreter outlives the attempt's directory, which has the archive.
_IMPORTED, _LOADED = _in_shim(_imported.SHIM_VARIABLES), _in_shim(_imported.SHIM_LOADED)
_WITHHELD = _in_shim(_imported.SHIM_WITHHELD)
# A task's outputs are limited to 16 KiB, and XCom values may take 4 KiB of that.
_STORED_BYTES_MAX = 12_000


def watch_environment(root: Path) -> None:
    """Warns when the project's code misses an environment variable that the importing shell had."""
    cls: Any = type(os.environ)
    original = cls.__getitem__

    def get(environ: Any, name: str) -> Any:
        try:
            return original(environ, name)
        except KeyError:
            is_withheld = _imported.digest(os.fsdecode(name)) in _WITHHELD
            if is_withheld and _imported.serves(sys._getframe(1), root):
                warn(
                    "airflow.missing-env",
                    f"The task has read the environment variable {name}, which the importing shell"
                    " had, but the job lacks. Import again with --env-file.",
                )
            raise

    if _WITHHELD:
        cls.__getitem__ = get


class AttemptLookups:
    refused: Refused | None = None

    def __init__(self) -> None:
        self._source = _Namespace() if _lookup.is_available() else _Environment()
        self._own: dict[str, str | None] = {}
        self._to_store: dict[str, str | None] = {}
        self.loading = True
        """Whether the DAG file is loading. The variables that it sets meanwhile are not stored."""
        self.as_imported = False
        """Whether the DAG file loads with the values of `signalbox import`, not current ones."""

    def connection(self, conn_id: str) -> str | None:
        return self._ask(self._source.connection, conn_id)

    def variable(self, key: str) -> str | None:
        name = _imported.identifier(key)
        if name in self._own:
            return self._own[name]
        if self.loading and self.as_imported and key in _LOADED:
            return _LOADED[key]
        return self._ask(self._source.variable, key)

    def set_variable(self, key: str, value: str | None) -> None:
        name = _imported.identifier(key)
        self._own[name] = value
        os.environ.pop(_imported.lookup_variable("variable", key), None)
        if self.loading:
            return
        if reason := self._ask(self._source.why_not_settable, key):
            self._refuse(f"The task cannot set the variable {key}. {reason}")
        if len(json.dumps(self._to_store | {name: value})) > _STORED_BYTES_MAX:
            self._refuse(
                f"The variable {key} is too large: a task can set {_STORED_BYTES_MAX} bytes in all."
            )
        self._to_store[name] = value

    def save(self) -> None:
        if self._to_store:
            set_output("signalbox_vars", self._to_store)

    def _ask(self, function: Callable[[str], str | None], key: str) -> str | None:
        try:
            return function(key)
        except Refused as refusal:
            self.refused = refusal
            raise

    def _refuse(self, why: str) -> None:
        self.refused = Refused(why)
        raise self.refused


class _Namespace:
    """Looks values up in the Signalbox namespace. As in Airflow, environment variables win."""

    def __init__(self) -> None:
        self._missing: set[str] = set()

    def connection(self, conn_id: str) -> str | None:
        given = os.environ.get(_imported.lookup_variable("connection", conn_id))
        return given or _namespace.connection(conn_id)

    def variable(self, key: str) -> str | None:
        value = os.environ.get(_imported.lookup_variable("variable", key))
        value = _namespace.variable(key) if value is None else value
        value = _IMPORTED.get(_imported.identifier(key)) if value is None else value
        if value is None and key not in self._missing:
            self._missing.add(key)
            print(f"INFO The namespace has no variable {key}.")
        return value

    def why_not_settable(self, key: str) -> str | None:
        if _namespace.secret("variable", key) is not None:
            return "It is a secret; to change that, delete it, and import with --public."
        is_public = _lookup.get("vars." + _imported.identifier(key)) is not None
        if _airflow.suggests_secret(key) and not is_public:
            return (
                "Its name suggests a secret; if it is none, create it with signalbox variable set."
            )
        return None


class _Environment:
    """Reads values from the environment variables that job files of release 0.4 or 0.5 set."""

    def __init__(self) -> None:
        self._undefined = {key for key, value in os.environ.items() if value == _imported.UNDEFINED}
        for key in self._undefined:
            del os.environ[key]
        self._current = _listed("READS_VARS")
        if _airflow.V2:
            # Airflow 2's virtualenv tasks can read variables only from AIRFLOW_VAR_*.
            for name in self._current:
                if (value := os.environ.get("SIGNALBOX_VAR_" + name)) is not None:
                    os.environ.setdefault(_imported.lookup_variable("variable", name), value)

    def connection(self, conn_id: str) -> str | None:
        return self._passed("connection", conn_id)

    def variable(self, key: str) -> str | None:
        name = _imported.identifier(key)
        if name in self._current or ("*" in self._current and not self._is_secret(key)):
            return os.environ.get("SIGNALBOX_VAR_" + name, _IMPORTED.get(name))
        return self._passed("variable", key)

    def why_not_settable(self, key: str) -> str | None:
        allowed = _listed("SETS_VARS")
        if _imported.identifier(key) in allowed or ("*" in allowed and not self._is_secret(key)):
            return None
        return "It is a secret, or the job's sets-vars lacks it."

    def _is_secret(self, key: str) -> bool:
        names = (_imported.lookup_variable("variable", key, exact) for exact in (True, False))
        return _airflow.is_hidden(key) or any(name in _listed("SECRETS") for name in names)

    def _passed(self, kind: str, key: str) -> str | None:
        for exact in (True, False):
            name = _imported.lookup_variable(kind, key, exact)
            if name in os.environ or name in self._undefined:
                return os.environ.get(name)
        if kind not in _listed("COMPLETE"):
            raise Refused(f"The job does not pass the {kind} {key}. Import its DAG again.")
        return None


def _listed(name: str) -> list[str]:
    return os.environ.get("SIGNALBOX_AIRFLOW_" + name, "").split()
