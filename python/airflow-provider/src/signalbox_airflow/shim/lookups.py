"""The connections and variables of an attempt."""

import json
import os
import sys
import zipfile

from signalbox_airflow import _airflow, _imported
from signalbox_airflow._imported import Refused
from signalbox_airflow.shim.xcom import set_output


def _imported_variables() -> dict[str, str]:
    if not sys.argv[0].endswith(_imported.SHIM):
        return {}
    with zipfile.ZipFile(sys.argv[0]) as archive:
        return dict(json.loads(archive.read(_imported.SHIM_VARIABLES)))


# Read at once: a preloaded process outlives the attempt whose copy of the shim it runs.
_IMPORTED = _imported_variables()
# A task's outputs have 16 KiB, of which XCom values may take 4.
_STORED_BYTES_MAX = 12_000


class AttemptLookups:
    refused: Refused | None = None

    def __init__(self) -> None:
        self._undefined = {key for key, value in os.environ.items() if value == _imported.UNDEFINED}
        for key in self._undefined:
            del os.environ[key]
        self._current = os.environ.get("SIGNALBOX_AIRFLOW_READS_VARS", "").split()
        self._complete = os.environ.get("SIGNALBOX_AIRFLOW_COMPLETE", "").split()
        self._own: dict[str, str | None] = {}
        self._to_store: dict[str, str | None] = {}
        self.loading = True
        """What a file sets while it loads lasts only for this process."""
        if _airflow.V2:
            # Its virtualenv tasks find variables only there.
            for name in self._current:
                if (value := os.environ.get("SIGNALBOX_VAR_" + name)) is not None:
                    os.environ.setdefault(_imported.lookup_variable("variable", name), value)

    def connection(self, conn_id: str) -> str | None:
        return self._passed("connection", conn_id)

    def variable(self, key: str) -> str | None:
        name = _imported.identifier(key)
        if name in self._own:
            return self._own[name]
        if name in self._current or ("*" in self._current and not self._is_secret(key)):
            return os.environ.get("SIGNALBOX_VAR_" + name, _IMPORTED.get(name))
        return self._passed("variable", key)

    def set_variable(self, key: str, value: str | None) -> None:
        name = _imported.identifier(key)
        self._own[name] = value
        os.environ.pop(_imported.lookup_variable("variable", key), None)
        if self.loading:
            return
        allowed = os.environ.get("SIGNALBOX_AIRFLOW_SETS_VARS", "").split()
        if name not in allowed and ("*" not in allowed or self._is_secret(key)):
            self._refuse(
                f"The task cannot set the variable {key}. Secrets cannot be set, and other"
                " variables need a Variable.set call that the import can find."
            )
        if len(json.dumps(self._to_store | {name: value})) > _STORED_BYTES_MAX:
            self._refuse(
                f"The variable {key} is too large: a task can set {_STORED_BYTES_MAX} bytes in all."
            )
        self._to_store[name] = value

    def save(self) -> None:
        if self._to_store:
            set_output("signalbox_vars", self._to_store)

    def _is_secret(self, key: str) -> bool:
        secrets = os.environ.get("SIGNALBOX_AIRFLOW_SECRETS", "").split()
        names = (_imported.lookup_variable("variable", key, exact) for exact in (True, False))
        return _airflow.is_hidden(key) or any(name in secrets for name in names)

    def _passed(self, kind: str, key: str) -> str | None:
        for exact in (True, False):
            name = _imported.lookup_variable(kind, key, exact)
            if name in os.environ or name in self._undefined:
                return os.environ.get(name)
        if kind not in self._complete:
            self._refuse(
                f"The job does not pass the {kind} {key}. Add {name} to its secrets or env,"
                f" with the value {_imported.UNDEFINED} if it does not exist."
            )
        return None

    def _refuse(self, why: str) -> None:
        self.refused = Refused(why)
        raise self.refused
