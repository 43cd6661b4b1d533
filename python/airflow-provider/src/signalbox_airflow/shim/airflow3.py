"""Runs a task in Airflow 3's task runner."""

import contextlib
import os
import signal
import time
import uuid
from datetime import datetime, timezone
from typing import Any

import structlog
from airflow import settings
from airflow.dag_processing.bundles.local import LocalDagBundle
from airflow.sdk.api.datamodels._generated import DagRun, TIRunContext
from airflow.sdk.execution_time import comms, task_runner
from airflow.sdk.serde import deserialize, serialize
from airflow.triggers.base import BaseTaskEndEvent

from signalbox_airflow._imported import Lookups, Unsupported
from signalbox_airflow.shim import dag_run, deferral
from signalbox_airflow.shim.runtime import Result
from signalbox_airflow.shim.supervisor import Supervisor, asset_events
from signalbox_airflow.shim.waiting import Wait
from signalbox_airflow.shim.xcom import XComStore


class _RunnerLog:
    """The runner's logger, without the lines that only structure Airflow's log view."""

    def info(self, event: str, *arguments: Any, **fields: Any) -> None:
        if not event.startswith(("::", "Pushing xcom")):
            structlog.get_logger("task").info(event, *arguments, **fields)

    def __getattr__(self, name: str) -> Any:
        return getattr(structlog.get_logger("task"), name)


_LOG: Any = _RunnerLog()


class Airflow3:
    refused = None

    def __init__(self, lookups: Lookups) -> None:
        self._supervisor = Supervisor(lookups)
        task_runner.SUPERVISOR_COMMS = self._supervisor  # type: ignore[assignment]
        self._supervisor.serve_subprocesses()

    def begin(self, xcoms: XComStore, run: dag_run.Run, attempt: int, retries: int) -> Any:
        task = xcoms.task
        task_runner._register_deserialization_allowed_classes(task.dag, _LOG)
        fields: dict[str, Any] = {
            "id": uuid.uuid4(),
            "dag_version_id": uuid.UUID(int=0),
            "dag_id": task.dag_id,
            "task_id": task.task_id,
            "run_id": run.run_id,
            "map_index": xcoms.map_index,
            "try_number": attempt,
            "max_tries": retries,
            "task": task,
            "bundle_instance": LocalDagBundle(name="dags-folder", path=settings.DAGS_FOLDER),
            "start_date": datetime.now(timezone.utc),
            "state": task_runner.TaskInstanceState.RUNNING,  # type: ignore[attr-defined]
        }
        self._instance: Any = task_runner.RuntimeTaskInstance.model_construct(**fields)
        self._instance._ti_context_from_server = TIRunContext(
            dag_run=_dag_run(task.dag_id, run), max_tries=retries, should_retry=attempt <= retries
        )
        self._supervisor.xcoms, self._supervisor.instance = xcoms, self._instance
        self._supervisor.run = run
        return self._instance

    def context(self, run_state: str = "running") -> Any:
        context = self._instance.get_template_context()
        context["dag_run"].state = run_state
        return context

    def fail(self, error: BaseException) -> None:
        instance, context = self._instance, self.context()
        # Callbacks read the rendered arguments. A broken template may be the cause of the failure.
        with contextlib.suppress(Exception):
            instance.render_templates(context)
        states = task_runner.TaskInstanceState  # type: ignore[attr-defined]
        retries = instance._ti_context_from_server.should_retry
        instance.state = states.UP_FOR_RETRY if retries else states.FAILED
        instance.end_date, context["exception"] = datetime.now(timezone.utc), error
        task_runner.finalize(instance, instance.state, context, _LOG, error)

    def execute(self, wait: Wait) -> Result:
        instance = self._instance
        self._supervisor.first_start, store = wait.since, self._supervisor.store
        store.initial = store.initial or wait.store
        instance._ti_context_from_server.task_reschedule_count = wait.checks
        if "SIGNALBOX_AIRFLOW_CHOICE" in os.environ:
            self._resume("execute_complete", {"event": dag_run.answer(instance.task)})
        state, outcome, error = self._run_to_end(wait)
        if state == "up_for_reschedule":
            # Each check is a success, which deletes the task's checkpoints.
            wait.store = store.values()
            return Result(state, None, [])
        context = instance.get_template_context()
        context["exception"] = error
        task_runner.finalize(instance, state, context, _LOG, error)
        if state == "up_for_retry":
            store.pass_to_retry()
        return Result(
            state, error, _events(outcome) if isinstance(outcome, comms.SucceedTask) else []
        )

    def _run_to_end(self, wait: Wait) -> tuple[Any, Any, BaseException | None]:
        """Runs the task through its deferrals and reschedules."""
        instance = self._instance
        task = instance.task
        while True:
            # Reset the task and its context, so that each resumption renders the templates again.
            instance.task, instance._cached_template_context = task, None
            state, outcome, error = task_runner.run(instance, instance.get_template_context(), _LOG)
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            if isinstance(outcome, comms.RescheduleTask):
                if wait.may_pause():
                    return "up_for_reschedule", None, None
                now = datetime.now(timezone.utc)
                time.sleep(max(0, (outcome.reschedule_date - now).total_seconds()))
                instance._ti_context_from_server.task_reschedule_count += 1
            elif isinstance(outcome, comms.DeferTask):
                request = deferral.Deferral(
                    outcome.classpath,
                    deserialize(outcome.trigger_kwargs),  # type: ignore[type-var]
                    outcome.trigger_timeout,
                    outcome.next_method,
                    deserialize(outcome.next_kwargs or {}),  # type: ignore[arg-type,unused-ignore]
                )
                if (resumption := deferral.wait(request, instance, wait)) is None:
                    return "up_for_reschedule", None, None
                method, arguments, event = resumption
                if isinstance(event, BaseTaskEndEvent):
                    self._supervisor.xcoms.own |= event.xcoms or {}
                    return event.task_instance_state, None, None
                self._resume(method, arguments)
            elif isinstance(outcome, comms.AwaitInputTask):
                raise Unsupported("A task cannot ask for input while it runs. Use an approval.")
            else:
                return state, outcome, error

    def _resume(self, method: str, arguments: dict[str, Any]) -> None:
        self._instance._ti_context_from_server.next_method = method
        self._instance._ti_context_from_server.next_kwargs = serialize(arguments)


def _dag_run(dag_id: str, run: dag_run.Run) -> DagRun:
    return DagRun.model_validate(
        {
            "dag_id": dag_id,
            "run_id": run.run_id,
            "run_type": run.run_type,
            "state": "running",
            "logical_date": run.logical_date,
            "data_interval_start": run.interval[0],
            "data_interval_end": run.interval[1],
            "run_after": run.run_after,
            "start_date": run.start_date,
            "end_date": None,
            "partition_key": None,
            "conf": run.conf,
            "consumed_asset_events": asset_events(run.events),
        }
    )


def _events(success: Any) -> list[dict[str, Any]]:
    """The asset events for the outlets that the task declares."""
    outlets = {each.name for each in success.task_outlets} | {e.uri for e in success.task_outlets}
    return [
        {key: event.get(key) for key in ("dest_asset_key", "extra", "source_alias_name")}
        for event in success.outlet_events
        if event.get("source_alias_name") in outlets - {None}
        or (not event.get("source_alias_name") and outlets & set(event["dest_asset_key"].values()))
    ]
