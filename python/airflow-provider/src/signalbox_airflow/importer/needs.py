"""Passes connections and variables to a job's tasks, and records what the namespace must have."""

import collections
import os
import re

from signalbox_airflow import _airflow, _imported
from signalbox_airflow.importer import environment, settings
from signalbox_airflow.importer.code import SET, Code
from signalbox_airflow.importer.model import Job, Options, secret_name

_SENSITIVE = re.compile(r"(?i)passw|_pwd|secret|token|credential|webhook|(?<![a-z])key|[a-z]key\b")
_CURSOR = re.compile(r"(?i)(page|next|cursor|continuation|delta|resume|sync).?token")
_PASSED_KINDS = {"connection", "variable", environment.KIND, settings.KIND}
_WHOLE_EXPORT_MAX = 200
_VALUE_BYTES_MAX = 64 * 1024


def is_sensitive(name: str, value: str = "") -> bool:
    """Errs on the side of a secret, because every viewer can read variables and job files."""
    return bool(
        _airflow.is_hidden(name)
        or _SENSITIVE.search(name + " " + value)
        or re.search(r"://[^/\s]*:[^/\s]*@", value)
    )


def collect(job: Job, task_id: str, code: Code, options: Options) -> None:
    """Adds what a task in the shim reads and sets."""
    job.lookups |= {each for each in code.lookups if each[0] in _PASSED_KINDS}
    job.sets |= code.names(SET) | ({"*"} if SET in code.computed else set())
    job.deletes_variables |= code.mentions(r"Variable\.delete\(")
    for kind in sorted(code.computed & _PASSED_KINDS):
        job.computed.add(kind)
        if _whole_export(kind, options) is None:
            article = "an" if kind == environment.KIND else "a"
            job.note(
                task_id, f"computes the name of {article} {kind}; check that the job passes it"
            )
            known = options.exports.get(kind, filter(environment.is_passed, os.environ))
            quoted = (name for name in known if code.mentions(f"[\"']{re.escape(name)}[\"']"))
            job.lookups |= {(kind, name) for name in quoted}


def _whole_export(kind: str, options: Options) -> set[str] | None:
    """All names of a kind, if they are known and one job can have them."""
    if kind not in options.exported or kind not in _PASSED_KINDS:
        return None
    names = set(options.exports[kind])
    if options.secrets is not None:
        prefix = secret_name(kind, "")
        names = {each.removeprefix(prefix) for each in options.secrets if each.startswith(prefix)}
    fits = all(len(each.encode()) <= _VALUE_BYTES_MAX for each in options.exports[kind].values())
    names = {re.sub(r"^AIRFLOW_(CONN|VAR)_(.*)", lambda found: found[2].lower(), e) for e in names}
    return names if fits and len(names) <= _WHOLE_EXPORT_MAX else None


def defined(wanted: set[tuple[str, str]]) -> set[tuple[str, str]]:
    """The lookups whose values can change. Unset environment variables are not among them."""
    return {
        (kind, name)
        for kind, name in wanted
        if kind in ("connection", "variable") or (kind == environment.KIND and name in os.environ)
    }


def report_unset(job: Job, wanted: set[tuple[str, str]]) -> None:
    for kind, name in sorted(wanted - defined(wanted)):
        if kind == environment.KIND:
            job.note(
                "", f"the {kind} {name} is not set; if Airflow has it, set it and import again"
            )


def loaded_variables(jobs: list[Job]) -> dict[str, str]:
    """What the files have set while they loaded, such as the graph that Cosmos caches."""
    written = {name: value for job in jobs for name, value in job.set_while_loading.items()}
    return {
        _imported.identifier(name): value
        for name, value in sorted(written.items())
        if value is not None and not _airflow.is_hidden(name)
    }


class Declarations:
    """Gives one job its values, once it is known which variables the DAGs set."""

    def __init__(self, job: Job, jobs: list[Job], options: Options) -> None:
        self._job, self._options = job, options
        self._set = set().union(*(each.sets for each in jobs))
        self._may_be_deleted = any(each.deletes_variables for each in jobs)
        self._env = job.shim["env"]
        self._secrets: dict[str, str] = {}
        self._current: set[str] = set()

    def declare(self) -> None:
        job, options = self._job, self._options
        wanted = defined(job.lookups)
        complete = [e for e in sorted(job.computed) if _whole_export(e, options) is not None]
        for kind in complete:
            job.note("", f"computes the name of a {kind}, so the job gets all of them")
            known = {name.upper() for each, name in wanted if each == kind}
            wanted |= {
                (kind, e)
                for e in _whole_export(kind, options) or ()
                if e in options.exports[kind] or e.upper() not in known
            }
        self._settings()
        spellings = collections.Counter((kind, name.upper()) for kind, name in wanted)
        for kind, name in sorted(wanted):
            self._lookup(kind, name, exact=spellings[kind, name.upper()] > 1)
        self._current |= {f"{job.history}_{each}" for each in ("started", "ended") if job.history}
        if "variable" in job.computed and ("variable" in complete or "*" in self._set):
            self._current = {"*"}
        lists = {"reads-vars": self._current, "sets-vars": self._settable()}
        for key, names in lists.items():
            job.shim[key] = sorted(names) or None
            self._env["SIGNALBOX_AIRFLOW_" + key.upper().replace("-", "_")] = (
                " ".join(sorted(names)) or None
            )
        self._env["SIGNALBOX_AIRFLOW_COMPLETE"] = " ".join(complete) or None
        job.shim["secrets"] = self._secrets
        others = [key for key in self._secrets if "AIRFLOW_CONN_" not in key]
        self._env["SIGNALBOX_AIRFLOW_SECRETS"] = " ".join(others) or None

    def _settings(self) -> None:
        options = self._options
        # Libraries read these while they are imported, which the import does not record.
        self._env |= {name: os.environ.get(name) for name in ("DO_NOT_TRACK", "SCARF_NO_ANALYTICS")}
        read = {name for kind, name in self._job.lookups if kind == settings.KIND}
        for name in sorted(options.general_settings | (read & set(options.settings))):
            value = options.settings[name]
            if is_sensitive(name.rpartition("__")[2], value) and len(value) > 5:
                self._secrets[name] = secret_name(settings.KIND, name)
                self._job.needs["secret", self._secrets[name]] = f"setting {name}", value
            else:
                self._env[name] = value
                self._job.needs["variable", f"env_{name}"] = f"setting {name}, in a git sync", value

    def _settable(self) -> set[str]:
        job = self._job
        for name in sorted(job.set_while_loading):
            job.note("", f"the variable {name}, which its file sets while it loads, is not stored")
        if job.sets:
            job.note(
                "",
                "a variable that a task sets reaches only the tasks that start after it has ended",
            )
        for name in sorted(job.read_while_loading & self._set):
            job.note(
                "",
                f"its file reads the variable {name}, which a task sets; if that changes the DAG's tasks, they fail until the next import",
            )
        for name in sorted(job.sets - {"*"}):
            if self._is_secret("variable", name):
                job.problem("", f"the variable {name} is a secret here, which a task cannot set")
        plain = {e for e in job.sets if e == "*" or not self._is_secret("variable", e)}
        for task_id, name in sorted(job.polled_variables):
            add = job.problem if name in self._set else job.note
            add(task_id, f"while it waits, it does not see a change of the variable {name}")
        return {"*"} if "*" in plain else set(map(_imported.identifier, plain))

    def _value(self, kind: str, name: str) -> str | None:
        return os.environ[name] if kind == environment.KIND else self._options.value(kind, name)

    def _is_secret(self, kind: str, name: str) -> bool:
        value, stored = self._value(kind, name), self._options.secrets
        if kind == "connection" or (stored is not None and value is not None):
            return kind == "connection" or secret_name(kind, name) in (stored or ())
        if kind == "variable" and name in {*self._set, *self._job.set_while_loading}:
            return _airflow.is_hidden(name) and not _CURSOR.search(name)
        return is_sensitive(name, value or "")

    def _lookup(self, kind: str, name: str, exact: bool) -> None:
        job, value, origin = self._job, self._value(kind, name), f"{kind} {name}"
        is_variable, is_secret = kind == "variable", self._is_secret(kind, name)
        is_set = name in {*self._set, *job.set_while_loading}
        is_current = (
            is_variable
            and not is_secret
            and (is_set or "*" in self._set or self._options.secrets is not None)
        )
        key = (
            name
            if kind == environment.KIND
            else _imported.lookup_variable(kind, name, exact or is_current)
        )
        stored = f"env_{name}" if kind == environment.KIND else _imported.identifier(name)
        if is_current:
            self._current.add(stored)
        if is_current and name in job.set_while_loading and name not in self._set:
            # The shim has the value that the file has set during the import.
            return
        if value is None and (kind in self._options.exported or (is_current and is_set)):
            if not is_set:
                job.note(
                    "", f"the {origin} is not in Airflow's export, so it is undefined here too"
                )
            elif kind not in self._options.exported:
                job.note(
                    "", f"the {origin} is undefined until a task sets it, unless you set it first"
                )
            self._env[key] = None if is_current else _imported.UNDEFINED
        elif value == "" and not is_current:
            self._env[key] = ""
        elif is_secret:
            self._secrets[key] = secret_name(kind, name)
            job.needs["secret", self._secrets[key]] = origin, value
        else:
            # A required reference: a variable that nobody has set must not fall back on a default.
            if not (is_current and self._may_be_deleted):
                self._env[key] = f"${{vars.{stored}}}"
            job.needs["variable", stored] = origin, value
