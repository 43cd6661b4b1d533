"""The DAG of test_real_airflow.py."""

import os
from datetime import timedelta

from airflow.sdk import DAG
from gates import Gate

from signalbox_airflow.operators import SignalboxRunOperator, SignalboxSQLOperator
from signalbox_airflow.sensors import SignalboxRunSensor


def command(name):
    # The body of the submission differs between tries.
    return Gate(os.environ["GATES"], name).command("in try {{ ti.try_number }}")


def gated(name, **arguments):
    return SignalboxRunOperator(task_id=name, command=command(name), **arguments)


with DAG("recovery", default_args={"retries": 2, "retry_delay": timedelta(0)}):
    gated("killed")
    gated("terminated")
    gated("marked")
    gated("marked_deferred", deferrable=True)
    gated("timed_out", deferrable=True, execution_timeout=timedelta(seconds=30), retries=0)
    SignalboxRunOperator.partial(task_id="mapped", deferrable=True).expand(
        command=[command("mapped_0"), command("mapped_1")]
    )
    gated("submitted", wait=False) >> SignalboxRunSensor(
        task_id="sensor", run_id="{{ ti.xcom_pull('submitted', key='run_id') }}", deferrable=True
    )
    SignalboxSQLOperator(
        task_id="sql",
        sql="SELECT getvariable('who') AS who, DATE '2026-01-31' AS day",
        parameters={"who": "{{ dag_run.conf.who }}"},
    )
