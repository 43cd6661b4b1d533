"""DAGs that trigger each other, wait for each other and share a variable.

Each task that matters appends what it sees to the file $WITNESS.
"""

import json
import os
import time
from datetime import datetime, timedelta, timezone

from airflow import __version__
from airflow.timetables.interval import CronDataIntervalTimetable

if __version__.startswith("2."):
    from airflow.decorators import task
    from airflow.models import DAG, Variable
    from airflow.operators.trigger_dagrun import TriggerDagRunOperator
    from airflow.sensors.external_task import ExternalTaskSensor
else:
    from airflow.providers.standard.operators.trigger_dagrun import TriggerDagRunOperator
    from airflow.providers.standard.sensors.external_task import ExternalTaskSensor
    from airflow.sdk import DAG, Variable, task

START = datetime(2025, 10, 25, tzinfo=timezone.utc)
TWO_DAYS = {"start_date": START, "catchup": True, "max_active_runs": 1}
WAITS = {"poke_interval": 0.5, "wait_for_completion": True}


def note(*facts):
    with open(os.environ["WITNESS"], "a") as file:
        file.write(json.dumps(facts) + "\n")


def callback(context):
    note("callback", context["ti"].task_id, context["ds"])


def daily(hour):
    end = START + timedelta(days=1, hours=23)
    timetable = CronDataIntervalTimetable(f"0 {hour} * * *", "UTC")
    return TWO_DAYS | {"schedule": timetable, "end_date": end}


with DAG("evening", **daily(22)):

    @task
    def close(ds=None):
        time.sleep(3)
        Variable.set("closed", [*Variable.get("closed", [], True), ds], serialize_json=True)
        note("close", ds, Variable.get("closed", [], True))

    close()

with DAG(
    "morning",
    **daily(6)
    | {"start_date": START + timedelta(1), "end_date": START + timedelta(days=2, hours=7)},
):

    @task
    def shops(ds=None, **context):
        day_before = str((context["logical_date"] - timedelta(1)).date())
        note("shops", ds, day_before in Variable.get("closed", [], True))
        return [{"shop": shop, "day": ds, "text": "${params.conf}"} for shop in ("north", "south")]

    @task
    def dispatch(**context):
        conf = {"shop": "in code", "day": context["ds"]}
        TriggerDagRunOperator(task_id="inner", trigger_dag_id="shop", conf=conf).execute(context)

    @task(trigger_rule="one_failed")
    def rescue(ds=None):
        note("rescue", ds)

    wait = ExternalTaskSensor(
        task_id="wait",
        external_dag_id="evening",
        external_task_id="close",
        execution_delta=timedelta(hours=8),
        poke_interval=0.5,
        on_success_callback=callback,
    )
    listed = shops()
    each = TriggerDagRunOperator.partial(task_id="each", trigger_dag_id="shop", **WAITS)
    dated = TriggerDagRunOperator(
        task_id="dated",
        trigger_dag_id="report",
        logical_date="{{ logical_date }}",
        trigger_run_id="report-{{ ds }}",
    )
    reported = ExternalTaskSensor(task_id="reported", external_dag_id="report", poke_interval=0.5)
    failing = TriggerDagRunOperator(
        task_id="failing", trigger_dag_id="broken", on_failure_callback=callback, **WAITS
    )
    wait >> listed
    each.expand(conf=listed) >> dated >> reported >> dispatch() >> failing >> rescue()

with DAG("shop", schedule=None, start_date=START, max_active_runs=1):

    @task
    def load(dag_run=None, run_id=None):
        note("begin")
        time.sleep(1)
        note("load", dag_run.conf, run_id)

    load()

with DAG("report", schedule=None, start_date=START):

    @task
    def report(ts=None, run_id=None):
        note("report", ts, run_id)

    report()

with DAG("broken", schedule=None, start_date=START):
    task(lambda: 1 / 0, task_id="divide")()
