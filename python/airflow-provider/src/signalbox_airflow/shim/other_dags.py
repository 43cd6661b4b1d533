"""Makes operators that start or await other DAGs output a request, which Signalbox carries out."""

import importlib
import json
import os
import types
from datetime import datetime, timedelta, timezone
from typing import Any

from signalbox_airflow import _airflow, _imported
from signalbox_airflow._imported import Unsupported
from signalbox_airflow.shim.hazards import warn
from signalbox_airflow.shim.xcom import set_output

_OPERATOR_MODULE = "operators" if _airflow.V2 else "providers.standard.operators"


class Triggers:
    """Collects the runs that a task wants to start."""

    def __init__(self, own_task_id: str | None) -> None:
        """`own_task_id` is set for a TriggerDagRunOperator, for which the job does the waiting."""
        self._offsets: dict[str, float] = json.loads(os.getenv("SIGNALBOX_AIRFLOW_STARTS", "{}"))
        self._own_task_id = own_task_id
        self._requests: dict[str, list[dict[str, Any]]] = {dag: [] for dag in self._offsets}
        if self._offsets:
            self._intercept()

    def save(self, succeeded: bool) -> None:
        for dag_id, requests in self._requests.items():
            if not succeeded and requests:
                text = f"{dag_id} is not started, because this task has not succeeded."
                warn("airflow.not-triggered", text)
            elif self._own_task_id and requests:
                set_output("signalbox_run", requests[0])
            elif not self._own_task_id:
                set_output("signalbox_runs_" + _imported.identifier(dag_id), requests)

    def _intercept(self) -> None:
        module: Any = importlib.import_module(f"airflow.{_OPERATOR_MODULE}.trigger_dagrun")
        original = module.TriggerDagRunOperator.execute

        def execute(operator: Any, context: Any, **options: Any) -> None:
            if operator.wait_for_completion and operator.task_id != self._own_task_id:
                raise Unsupported("Only a task of its own can wait for a triggered DAG.")
            operator.wait_for_completion = operator.fail_when_dag_is_paused = False
            try:
                original(operator, context, **options)
            except BaseException as raised:
                if type(raised).__name__ != "DagRunTriggerException":
                    raise
                asked: Any = raised
                self._add(asked.trigger_dag_id, asked.dag_run_id, asked.conf, asked.logical_date)
                context["ti"].xcom_push(key="trigger_run_id", value=asked.dag_run_id)

        module.TriggerDagRunOperator.execute = execute
        if _airflow.V2:
            module.trigger_dag = self._trigger_dag
            # A DAG file may hold its own reference to trigger_dag, so patch what trigger_dag calls.
            api: Any = importlib.import_module("airflow.api.common.trigger_dag")
            api.DagModel = types.SimpleNamespace(
                get_current=lambda _: types.SimpleNamespace(fileloc="")
            )
            api.DagBag = lambda **_: None
            api._trigger_dag = lambda dag_bag, **options: [self._trigger_dag(**options)]

    def _trigger_dag(
        self,
        dag_id: str,
        run_id: str | None = None,
        conf: Any = None,
        execution_date: datetime | None = None,
        replace_microseconds: bool = True,
    ) -> Any:
        date = execution_date or datetime.now(timezone.utc)
        date = date.replace(microsecond=0) if replace_microseconds else date
        run_id = run_id or f"manual__{date.isoformat()}"
        self._add(dag_id, run_id, conf, date)
        return types.SimpleNamespace(
            dag_id=dag_id, run_id=run_id, logical_date=date, execution_date=date
        )

    def _add(self, dag_id: str, run_id: str, conf: Any, logical_date: datetime | None) -> None:
        if dag_id not in self._offsets:
            raise Unsupported(f"The import has not found that this task starts {dag_id}.")
        now = datetime.now(timezone.utc)
        # The start of the new run's window, by which sensors find that run.
        start = _imported.in_utc(logical_date or now) + timedelta(seconds=self._offsets[dag_id])
        run = {"run_id": run_id, "logical_date": logical_date and logical_date.isoformat()}
        self._requests[dag_id].append(
            {
                # Escape "${" in the JSON, so that Signalbox does not read it as a reference.
                "conf": json.dumps(
                    json.loads(conf) if isinstance(conf, str) else conf or {}
                ).replace("${", "\\u0024{"),
                "dag_run": run | {"run_after": now.isoformat()},
                "window_start": start.isoformat(timespec="milliseconds"),
                "window_end": (start + timedelta(seconds=1)).isoformat(timespec="milliseconds"),
            }
        )


def output_awaited_times(sensor: Any, context: Any, **_: Any) -> None:
    """Replaces ExternalTaskSensor.execute: outputs the times to wait for, instead of waiting."""
    offset = timedelta(seconds=float(os.environ["SIGNALBOX_AIRFLOW_OFFSET"]))
    dates = [_imported.in_utc(each) for each in sensor._get_dttm_filter(context)]
    print(f"Waiting for {sensor.external_dag_id} on {', '.join(map(datetime.isoformat, dates))}.")
    set_output("signalbox_times", [(e + offset).isoformat(timespec="milliseconds") for e in dates])
