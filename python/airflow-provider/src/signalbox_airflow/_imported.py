"""Names and rules shared by the importer and the shim. Old job files depend on them."""

import hashlib
import json
import os
import re
import sys
import tempfile
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import quote, quote_plus

SKIPPED = 99
"""The shim's exit code for a skipped task."""
NO_RETRY = 98
"""The shim's exit code for a failure that must not be retried."""
UNDEFINED = "(undefined)"
"""The value of a connection or variable that does not exist in Airflow either."""
HOME_PREFIX = "signalbox-airflow-"
XCOM_DIRECTORY = "_xcom"
SHIM = "airflow-shim.pyz"
SHIM_VARIABLES = "variables.json"
"""The file in the shim's archive with the variables that DAG files set during the import."""
SHIM_LOADED = "loaded.json"
"""The file in the shim's archive with the non-secret variables read during the import."""
SHIM_WITHHELD = "withheld.json"
"""The file in the shim's archive with the importing shell's variables that tasks do not get.

It has only a `digest` of each name, because the archive is committed.
"""
BACKEND = "signalbox_airflow.shim.backend.Backend"
LOOKS_UP = ["run", "vars.*", "secrets.airflow-*", "connections.airflow-*"]
REPORTED = "signalbox_reported"
"""The name of the output that an attempt sets once it has called its retry callbacks."""
CONCLUDED = "signalbox_concluded"
"""The name of the output that an attempt sets once it has called its failure callbacks."""
WAITED = "signalbox_waited"
"""The name of the output that a sensor sets when it succeeds, so that its task stops repeating."""
STEPS = ("-past", "-expand", "-approval", "-request", "-ended", "-outcome")
"""Name suffixes of the helper tasks generated for an Airflow task, which fails if one fails."""
RESERVED_PARAMS = {
    *("conf", "dag_run", "map_index"),
    *("tick", "window_start", "window_end", "window_date"),
}
ISOLATING_SETTINGS = {
    "AIRFLOW__DATABASE__SQL_ALCHEMY_CONN": "sqlite:////dev/null/no-airflow-database",
    "AIRFLOW__CORE__LOAD_EXAMPLES": "false",
    "AIRFLOW__CORE__FERNET_KEY": "",
    "AIRFLOW__LOGGING__REMOTE_LOGGING": "false",
    "AIRFLOW__LOGGING__COLORED_CONSOLE_LOG": "false",
    # Airflow 2 otherwise rejects most executors when its database is SQLite.
    "_AIRFLOW__SKIP_DATABASE_EXECUTOR_COMPATIBILITY_CHECK": "1",
}


class Lookups(Protocol):
    """Answers the requests of DAG code for connections and variables."""

    def connection(self, conn_id: str) -> str | None: ...
    def variable(self, key: str) -> str | None: ...
    def set_variable(self, key: str, value: str | None) -> None: ...


class Unsupported(Exception):
    """The task uses an Airflow feature that is not available to imported DAGs."""


class Refused(BaseException):
    """Like Unsupported, but `except Exception` in a DAG cannot catch it and use a default."""


def isolate_airflow() -> None:
    """Keeps Airflow away from its database and remote logs. Call it before Airflow is imported."""
    if "AIRFLOW_HOME" not in os.environ:
        home = Path(tempfile.gettempdir(), f"{HOME_PREFIX}{os.getuid()}-{digest(sys.prefix)}")
        home.mkdir(mode=0o700, exist_ok=True)
        # Use the directory only if this user owns it, because Airflow runs the plugins in it.
        owned = home.lstat().st_uid == os.getuid()
        os.environ["AIRFLOW_HOME"] = str(home) if owned else tempfile.mkdtemp(prefix=home.name)
    os.environ.setdefault("AIRFLOW__LOGGING__LOG_FORMAT", "%(levelname)s %(message)s")
    os.environ.setdefault("AIRFLOW__METRICS__TIMER_UNIT_CONSISTENCY", "true")
    os.environ.setdefault("AIRFLOW__LOGGING__NAMESPACE_LEVELS", "airflow.dag_processing=WARNING")
    os.environ |= ISOLATING_SETTINGS


def name(text: str) -> str:
    """Converts text to a valid Signalbox name. Changed text gets a hash, to avoid collisions."""
    if valid := re.fullmatch(r"\w[\w.-]{0,109}", text, re.ASCII):
        # The match is a plain str, even if `text` is a member of a str enum.
        return valid[0]
    readable = re.sub(r"[^\w.-]+", "-", text, flags=re.ASCII).strip(".-")[:100]
    return f"{readable}-{digest(text)}".lstrip("-")


def identifier(text: str) -> str:
    """A valid name for an output, a variable or an environment variable, made as in `name`."""
    if valid := re.fullmatch(r"[A-Za-z_]\w{0,99}", text, re.ASCII):
        return valid[0]
    return re.sub(r"\W+|^(?=\d)", "_", text, flags=re.ASCII)[:90] + "_" + digest(text)


def secret_name(kind: str, key: str) -> str:
    short = {"connection": "conn", "variable": "var"}.get(kind, "env")
    return name(f"airflow-{short}-{key}")


def connection_name(conn_id: str) -> str:
    return name("airflow-" + conn_id)


def outer_name(task: Any) -> str:
    """The job's top-level task for this Airflow task: itself, or its mapped group."""
    group = task.get_closest_mapped_task_group()
    return name(group.node_id if group else task.task_id)


def lookup_variable(kind: str, key: str, exact: bool = False) -> str:
    """The environment variable for a connection or variable. Only `exact` preserves case."""
    prefix = "AIRFLOW_CONN_" if kind == "connection" else "AIRFLOW_VAR_"
    return f"SIGNALBOX_{prefix}{identifier(key)}" if exact else prefix + identifier(key).upper()


def alias_dataset(alias: str) -> str:
    return name("alias." + alias)


def xcom_path(dag_id: str, task_id: str) -> str:
    """The directory for a task's XCom values, with one file for each task instance."""
    return f"{XCOM_DIRECTORY}/{name(dag_id)}/{name(task_id)}"


def graph_hash(dag: Any) -> str:
    return digest(
        json.dumps(
            sorted(
                (task.task_id, is_mapped(task), task.trigger_rule, sorted(task.upstream_task_ids))
                for task in dag.tasks
            )
        )
    )


def schedule_text(dag: Any) -> str:
    """The schedule as text. Empty for timetables and assets, whose text varies between loads."""
    schedule = dag.schedule_interval if hasattr(dag, "schedule_interval") else dag.schedule
    return str(schedule) if isinstance(schedule, str | timedelta | None) else ""


def escaped_forms(secret: str) -> set[str]:
    """A secret in plain text, and escaped as in a URL, in JSON and by `repr`."""
    urls = (quote(secret), quote(secret, safe=""), quote_plus(secret))
    return {secret, *urls, json.dumps(secret)[1:-1], repr(secret)[1:-1]}


def skip_targets(task: Any) -> set[str]:
    """The tasks that `task` may skip and that need an `if`. Trigger rules skip the others."""
    bases = base_names(task)
    if "SkipMixin" not in bases or "BaseSensorOperator" in bases:
        return set()
    targets = set(task.downstream_task_ids)
    branches = bases & {"BranchMixIn", "BaseBranchOperator", "BranchPythonOperator"}
    if not branches and getattr(task, "ignore_downstream_trigger_rules", True):
        later = task.get_flat_relatives(upstream=False)
        targets |= {each.task_id for each in later if each.trigger_rule != "all_success"}
    return targets


def last_tasks(dag: Any) -> list[Any]:
    """The leaf tasks, whose states decide the DAG run's state. Most teardowns do not count."""

    def counts(task: Any) -> bool:
        return not task.is_teardown or bool(task.on_failure_fail_dagrun)

    last = [e for e in dag.tasks if counts(e) and not any(map(counts, e.downstream_list))]
    return last or [each for each in dag.tasks if not each.downstream_list]


def connection_ids(task: Any) -> set[str]:
    """The connection ids among an operator's arguments, except templated ones."""
    given = task.partial_kwargs if is_mapped(task) else task._BaseOperator__init_kwargs
    named = (value for key, value in given.items() if key.endswith("conn_id"))
    return {each for each in named if isinstance(each, str) and each and "{{" not in each}


def is_mapped(task: Any) -> bool:
    return hasattr(task, "partial_kwargs")


def trigger_rule(task: Any) -> str:
    rule = str(getattr(task.trigger_rule, "value", task.trigger_rule))
    return {"dummy": "always", "none_failed_or_skipped": "none_failed_min_one_success"}.get(
        rule, rule
    )


def operator_class(task: Any) -> type:
    found: type = task.operator_class if is_mapped(task) else type(task)
    return found


def base_names(task: Any) -> set[str]:
    return {base.__name__ for base in operator_class(task).__mro__}


def param_type(param: Any) -> str:
    """The Signalbox type of an Airflow `Param`."""
    declared = param.schema.get("type", [])
    types = {declared} if isinstance(declared, str) else set(declared)
    by_value = {bool: "boolean", int: "number", float: "number", list: "list", dict: "object"}
    if len(types := types - {"null"}) != 1:
        return by_value.get(type(param.value), "text")
    only: str = types.pop()
    return {"string": "text", "array": "list"}.get(only, only)


def param_hash(name: str, value: object) -> str:
    """Identifies a param's value in a few bytes, because each task of a job has a copy."""
    return digest(json.dumps([name, value]))


def digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:8]


def in_utc(time: datetime) -> datetime:
    """Converts to a plain UTC datetime. Pendulum's `astimezone` result loses its zone on `+`."""
    return datetime.fromtimestamp(time.timestamp(), timezone.utc)


def is_own(file: str, root: Path) -> bool:
    return file.startswith(str(root)) and "site-packages" not in file


def serves(frame: Any, root: Path) -> bool:
    """Whether the project's code called this library frame, other than through an import."""
    while frame and not is_own(frame.f_code.co_filename, root):
        module = frame.f_globals.get("__name__", "")
        if frame.f_code.co_name == "<module>" or module.startswith(
            ("airflow.", "signalbox_airflow.")
        ):
            return False
        frame = frame.f_back
    return frame is not None
