"""Describes the Signalbox run as an Airflow DAG run."""

import hashlib
import json
import os
from collections.abc import Container
from datetime import datetime, timezone
from typing import Any, NamedTuple

import pendulum

from signalbox_airflow import _imported, _lookup, _timetables
from signalbox_airflow._airflow import V2
from signalbox_airflow.shim import assets

_ASSET_TRIGGERED = "dataset_triggered" if V2 else "asset_triggered"
_RUN_TYPES = {"scheduled": "scheduled", "backfill": "backfill", "dataset": _ASSET_TRIGGERED}


class Run(NamedTuple):
    run_id: str
    run_type: str
    run_after: datetime
    logical_date: datetime | None
    interval: tuple[datetime | None, datetime | None]
    conf: dict[str, Any]
    events: list[dict[str, Any]]
    """The asset events that started the run."""
    is_triggered: bool = False
    """Whether a user, or a task of another DAG, started the run."""
    start_date: datetime | None = None


def utc(text: str) -> Any:
    parsed: Any = pendulum.parse(text)
    return parsed.in_tz("UTC")


def current(dag: Any) -> Run:
    facts = _lookup.get("run") if _lookup.is_available() else {}
    run = _current(dag, _conf(dag, facts.get("given")), facts.get("requested"))
    return run._replace(start_date=utc(facts["started"]) if facts.get("started") else run.run_after)


def _current(dag: Any, conf: dict[str, Any], requested: str | None) -> Run:
    timetable = _timetables.of(dag)
    if request := json.loads(os.environ.get("SIGNALBOX_PARAM_dag_run") or "{}"):
        return _triggered(request, timetable, conf)
    trigger, text = os.environ["SIGNALBOX_AIRFLOW_RUN"].split(" ", 1)
    time = utc(text)
    # A child run inherits its parent's trigger, so an unscheduled DAG's run counts as manual.
    can_be_scheduled = dag.timetable.can_be_scheduled or "SIGNALBOX_AIRFLOW_UPDATES" in os.environ
    run_type = _RUN_TYPES.get(trigger, "manual") if can_be_scheduled else "manual"
    if run_type == "manual" and requested:
        run_id, date = f"manual__{utc(requested).isoformat()}", requested[:19] + "Z"
        request = {"run_id": run_id, "logical_date": date, "run_after": date}
        return _triggered(request, timetable, conf)
    events = assets.triggering_events(dag)
    logical = start = end = None
    if run_type != _ASSET_TRIGGERED:
        start, end = (e.in_tz("UTC") for e in _timetables.interval(timetable, time, _before(time)))
        logical = start
    elif V2:
        ends = [utc(each) for event in events for each in event["interval"]] or [time]
        logical, start, end = time, min(ends), max(ends)
    named: Any = logical if V2 else time
    run_id = f"{run_type}__{named.isoformat()}"
    if run_type == "manual" and conf and "SIGNALBOX_AIRFLOW_FOLDER" in os.environ:
        # A hash of the conf tells apart manual runs for the same scheduled time.
        run_id += "_" + hashlib.sha256(json.dumps(conf, sort_keys=True).encode()).hexdigest()[:8]
    return Run(run_id, run_type, time, logical, (start, end), conf, events)


def _triggered(request: dict[str, Any], timetable: Any, conf: dict[str, Any]) -> Run:
    logical = utc(request["logical_date"]) if request["logical_date"] else None
    run_after = utc(request["run_after"])
    interval: Any = (None, None)
    if logical:
        interval = timetable.infer_manual_data_interval(run_after=logical if V2 else run_after)
    return Run(request["run_id"], "manual", run_after, logical, tuple(interval), conf, [], True)


def _before(time: datetime) -> datetime | None:
    """The job's previous scheduled time, or None if `time` is not the end of the run's window."""
    start, end = (os.environ.get(f"SIGNALBOX_PARAM_window_{each}") for each in ("start", "end"))
    return utc(start) if start and end and utc(end) == time else None


def answer(task: Any) -> dict[str, Any]:
    """The response to a human-in-the-loop operator, from the approval before it."""
    choice, user = os.environ["SIGNALBOX_AIRFLOW_CHOICE"], os.environ["SIGNALBOX_AIRFLOW_BY"]
    return {
        "chosen_options": json.loads(choice) if task.multiple else [choice],
        "params_input": task.params.dump() | _given(task.params, "SIGNALBOX_AIRFLOW_INPUT_"),
        "responded_at": datetime.now(timezone.utc),
        "responded_by_user": {"id": user, "name": user} if user else None,
    }


def _conf(dag: Any, submitted: Container[str] | None) -> dict[str, Any]:
    conf: dict[str, Any] = json.loads(os.environ.get("SIGNALBOX_PARAM_conf") or "{}")
    given = _given(dag.params, "SIGNALBOX_PARAM_", submitted or ())
    # A default that the import has copied to the job must not replace the DAG's current one.
    copied = os.environ.get("SIGNALBOX_AIRFLOW_DEFAULTS", "").split()
    stale = {k for k, v in given.items() if _imported.param_hash(k, v) in copied}
    # An omitted list or object parameter is empty. Only a lookup tells it from a passed one.
    stale |= {k for k, v in given.items() if v in ([], {}) and submitted is not None}
    return {k: v for k, v in given.items() if k in (submitted or ()) or k not in stale} | conf


def _given(params: Any, prefix: str, submitted: Container[str] = ()) -> dict[str, Any]:
    """The submitted parameters, and those whose values differ from their defaults in the DAG."""
    given = {}
    for name in params:
        param, text = params.get_param(name), os.environ.get(prefix + name)
        if text and text != "null" and name not in _imported.RESERVED_PARAMS:
            value = text if _imported.param_type(param) == "text" else json.loads(text)
            if value != param.value or name in submitted:
                given[name] = value
    return given
