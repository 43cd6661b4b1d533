"""Records a DAG's earlier runs and XCom values, for tasks that read them.

Two hooks record the starts and the ends of runs, each in a variable of its own, so that neither
overwrites the other. A task keeps its own earlier XCom values in its task state.
"""

import functools
import json
import os
from datetime import datetime, timezone
from typing import Any, NamedTuple

from signalbox_airflow._imported import Unsupported
from signalbox_airflow.shim import dag_run
from signalbox_airflow.shim.hazards import warn
from signalbox_airflow.shim.xcom import set_output

_RUNS_MAX = 50
_LIMIT = f"The task sees only the last {_RUNS_MAX} runs, and Airflow's only after a switch-over."
XCOM_RUNS_MAX = 5
# Half of the 16 KiB limit on all outputs of a task.
_XCOM_BYTES_MAX = 8 * 1024


class EarlierRun(NamedTuple):
    run: dag_run.Run
    state: str
    start_date: datetime
    end_date: datetime | None


def has_runs() -> bool:
    return "SIGNALBOX_AIRFLOW_HISTORY" in os.environ


def record(run: dag_run.Run, event: str, state: str) -> None:
    """Adds the run to the history variable for `event`, which is "started" or "ended"."""
    times = (run.logical_date or run.run_after, *run.interval, datetime.now(timezone.utc))
    entry = [run.run_id, run.run_type, state, *(each and each.isoformat() for each in times)]
    entries = [each for each in _entries(event) if each[0] != run.run_id] + [entry]
    entries.sort(key=lambda each: dag_run.utc(each[3]))
    older = [each for each in entries[:-_RUNS_MAX] if each[2] == "success"]
    set_output("signalbox_vars", {_variable(event): older[-1:] + entries[-_RUNS_MAX:]})


def other_runs(current: dag_run.Run) -> list[EarlierRun]:
    """The recorded runs other than `current`, sorted by logical date."""
    started, ended = ({each[0]: each for each in _entries(e)} for e in ("started", "ended"))
    found = []
    for run_id in (started.keys() | ended.keys()) - {current.run_id}:
        first, last = started.get(run_id), ended.get(run_id)
        # A retried run starts again after its end, so the later record decides its state.
        entry = max(filter(None, (first, last)), key=lambda each: dag_run.utc(each[6]))
        logical, start, end, time = (each and dag_run.utc(each) for each in entry[3:])
        run = dag_run.Run(run_id, entry[1], end or logical, logical, (start, end), {}, [])
        began = dag_run.utc(first[6]) if first else time
        found.append(EarlierRun(run, entry[2], began, time if entry is last else None))
    return sorted(found, key=lambda each: each.run.logical_date or each.run.run_after)


def check_query(current: dag_run.Run) -> None:
    """Warns if a task asks for earlier runs and none is recorded, as Airflow may have had some."""
    dates = (each.run.logical_date or each.run.run_after for each in other_runs(current))
    if any(each < (current.logical_date or current.run_after) for each in dates):
        _log_limit()
    else:
        warn("airflow.missing-history", f"No earlier run is recorded. {_LIMIT}")


@functools.cache
def _log_limit() -> None:
    print("INFO " + _LIMIT)


def has_xcom() -> bool:
    return "SIGNALBOX_AIRFLOW_EARLIER_XCOM" in os.environ


def earlier_xcom(run: dag_run.Run) -> list[tuple[datetime, dict[str, Any]]]:
    """The task's XCom values in runs with an earlier logical date, oldest first."""
    entries = [(dag_run.utc(date), values) for date, values in _stored_xcom()["runs"]]
    return [each for each in entries if each[0] < (run.logical_date or run.run_after)]


def check_xcom_query(run: dag_run.Run, key: str | None) -> None:
    """Fails or warns if no earlier run has the key, because old values may have been dropped."""
    if not any(key is None or key in values for _, values in earlier_xcom(run)):
        if _stored_xcom()["dropped"]:
            raise Unsupported("The XCom values of the runs before this one are no longer stored.")
        text = f"No earlier run has pushed {key}. Airflow's count only after a switch-over."
        if earlier_xcom(run):
            print("INFO " + text)
        else:
            warn("airflow.missing-history", text)


def save_xcom(values: dict[str, Any], run: dag_run.Run) -> None:
    if not has_xcom() or not values:
        return
    stored, date = _stored_xcom(), run.logical_date or run.run_after
    entries = [each for each in stored["runs"] if dag_run.utc(each[0]) != date]
    entries = sorted([*entries, [date.isoformat(), values]], key=lambda each: dag_run.utc(each[0]))
    set_output("earlier_xcom", within_limits(entries, stored["dropped"]))


def within_limits(entries: list[list[Any]], dropped: bool) -> dict[str, Any]:
    kept = entries[-XCOM_RUNS_MAX:]
    while len(json.dumps(kept)) > _XCOM_BYTES_MAX:
        del kept[0]
    return {"runs": kept, "dropped": dropped or kept != entries}


def _stored_xcom() -> dict[str, Any]:
    stored = json.loads(os.environ.get("SIGNALBOX_AIRFLOW_EARLIER_XCOM", "{}"))
    return {"runs": [], "dropped": False} | dict(stored)


def _variable(event: str) -> str:
    return f"{os.environ['SIGNALBOX_AIRFLOW_HISTORY']}_{event}"


def _entries(event: str) -> list[list[Any]]:
    return (
        list(json.loads(os.getenv("SIGNALBOX_VAR_" + _variable(event), "[]"))) if has_runs() else []
    )
