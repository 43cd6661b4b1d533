"""DAGs for Airflow 2 and 3. Those with the tag `manual` are triggered, each with its `conf`."""

import os
import signal
from datetime import datetime, timedelta, timezone
from pathlib import Path

import airflow
from effects import callback, count, path, record

V2 = airflow.__version__.startswith("2")
if V2:
    from airflow import DAG
    from airflow.decorators import task
    from airflow.hooks.base import BaseHook
    from airflow.models import Variable
    from airflow.operators.bash import BashOperator
    from airflow.operators.empty import EmptyOperator
    from airflow.sensors.external_task import ExternalTaskSensor
    from airflow.sensors.filesystem import FileSensor
    from airflow.sensors.time_delta import TimeDeltaSensor, TimeDeltaSensorAsync
else:
    from airflow.providers.standard.operators.bash import BashOperator
    from airflow.providers.standard.operators.empty import EmptyOperator
    from airflow.providers.standard.sensors.external_task import ExternalTaskSensor
    from airflow.providers.standard.sensors.filesystem import FileSensor
    from airflow.providers.standard.sensors.time_delta import TimeDeltaSensor
    from airflow.sdk import DAG, BaseHook, Variable, task

START = datetime(2026, 1, 1, tzinfo=timezone.utc)
SECOND = timedelta(seconds=1)
CALLBACKS = {f"on_{each}_callback": callback(each) for each in ("success", "retry", "failure")}


def manual(dag_id, **options):
    return DAG(dag_id, **{"schedule": None, "start_date": START, "tags": ["manual"]} | options)


def daily(dag_id, days=3, **options):
    end = START + timedelta(days - 1)
    return DAG(dag_id, schedule="@daily", start_date=START, end_date=end, catchup=True, **options)


def bash(dag, task_id, text, then="true", **options):
    command = f'echo "{task_id} {text}" >>"$EFFECTS/{dag.dag_id}.txt"; {then}'
    return BashOperator(task_id=task_id, bash_command=command, **options)


def host_of(conn_id):
    found = BaseHook.get_connection(conn_id)
    return found.conn_type, found.host, found.port, found.schema, found.login, found.password


with manual("connections"):

    @task
    def read_connections():
        for each in ("ware" + "house", "api", "odd", "from_env"):
            record("connections", *host_of(each), BaseHook.get_connection(each).extra_dejson)

    read_connections()

with manual("variables"):

    @task
    def read_variables():
        record("variables", *(Variable.get(each, "none") for each in ("region", "FTP_PASS", "no")))
        Variable.set("watermark", "17")

    @task
    def read_again():
        record("variables", Variable.get("watermark"))

    read_variables() >> read_again()

with manual("script_environment"):
    BashOperator(task_id="load", bash_command=f"sh {Path(__file__).parent}/load.sh ")

with manual("folder_name"):
    task(lambda: record("folder_name", Path(__file__).resolve().parts[-3]), task_id="name")()

with manual("killed", default_args=CALLBACKS):
    task(lambda: os.kill(os.getpid(), signal.SIGKILL), task_id="load")()

with manual("killed_once", default_args=CALLBACKS | {"retries": 1, "retry_delay": SECOND}):

    @task
    def load(ti=None):
        record("killed_once", "try", ti.try_number)
        if count("killed_once") == 1:
            os.kill(os.getpid(), signal.SIGKILL)

    load()

with manual("killed_item", default_args={"on_failure_callback": callback("failure")}):

    @task
    def load_item(item):
        if item == "b":
            os.kill(os.getpid(), signal.SIGKILL)
        assert item == "a"

    load_item.expand(item=["a", "b", "c"])

with manual("raises", default_args=CALLBACKS | {"retries": 1, "retry_delay": SECOND}):
    task(lambda: 1 / 0, task_id="divide")() >> EmptyOperator(task_id="later")

with manual("native_callbacks", default_args=CALLBACKS) as dag:
    bash(dag, "good", "") >> bash(dag, "bad", "", "false") >> bash(dag, "later", "")

with manual("fallback", on_success_callback=lambda _: record("fallback", "success")) as dag:
    dag.on_failure_callback = lambda _: record("fallback", "failure")
    primary = bash(dag, "primary", "", "false")
    primary >> bash(dag, "mirror", "", trigger_rule="all_failed") >> bash(dag, "publish", "")

with manual("cleanup_hides_failure") as dag:
    work = bash(dag, "work", "", "false") >> bash(dag, "blocked", "")
    work >> bash(dag, "cleanup", "", trigger_rule="all_done")

with manual("all_sources_fail") as dag:
    sources = [bash(dag, each, "", "false") for each in ("first", "second")]
    sources >> bash(dag, "join", "", trigger_rule="one_success")

with manual("conf", params={"region": "eu", "limit": 5}):

    @task
    def show(dag_run=None, params=None):
        record("conf", sorted(dag_run.conf.items()), sorted(dict(params).items()))

    show()

with manual("rescheduled", default_args=CALLBACKS):

    # Airflow 3 fails a sensor that it queues again before it has processed the end of its check.
    @task.sensor(mode="reschedule", poke_interval=20, timeout=600)
    def third_time(ti=None):
        record("rescheduled", "try", ti.try_number)
        return count("rescheduled") == 3

    third_time()

with manual("sensor_times_out") as dag:
    times = {"poke_interval": 20, "timeout": 10}  # As in the DAG "rescheduled".
    wait = task.sensor(lambda: False, task_id="wait", mode="reschedule", **times)
    wait.override(soft_fail=True)() >> bash(dag, "never", "")

with manual("file_sensor") as dag:
    wait = FileSensor(task_id="wait", filepath="/etc/ld.s*.conf", poke_interval=1)
    wait >> bash(dag, "after", "{{ dag.dag_id }}")

with daily("templates", 2, params={"region": "eu"}) as dag:
    times = "{{ ds }} {{ ts }} {{ ds_nodash }} {{ macros.ds_add(ds, -7) }} {{ ds[:7] }}"
    times += " {{ logical_date }} {{ data_interval_end.subtract(hours=2).strftime('%d/%H') }}"
    others = "{{ params.region }} {{ params.table | upper }} {{ var.value.region }}"
    wait = TimeDeltaSensor(task_id="wait", delta=timedelta(hours=1))
    wait >> bash(dag, "show", f"{times} {others}", params={"table": "orders"})

with daily("depends_on_past") as dag:
    add = bash(dag, "add", "{{ ds }}", "test {{ ds }} != 2026-01-02", depends_on_past=True)
    bash(dag, "extract", "{{ ds }}") >> add

with daily("in_order") as dag:
    seen = '$(grep -c . "$EFFECTS/in_order.txt")'
    add = bash(dag, "add", "{{ ds }} after " + seen, "sleep 1", depends_on_past=True)
    add.bash_command = 'touch "$EFFECTS/in_order.txt"; ' + add.bash_command

with daily("producer", 2) as dag:
    bash(dag, "load", "{{ ds }}", "test {{ ds }} != 2026-01-02")

with daily("consumer", 2) as dag:
    ExternalTaskSensor(
        task_id="wait",
        external_dag_id="producer",
        external_task_id="load",
        failed_states=["failed"],
        mode="reschedule",
        poke_interval=20,  # As in the DAG "rescheduled".
        # Airflow 3 sometimes calls this from its scheduler, without the exception.
        on_failure_callback=lambda _: record("consumer", "failure"),
    ) >> bash(dag, "use", "{{ ds }}")

with manual("backfilled", schedule="@daily", catchup=False, end_date=START + timedelta(2)):

    @task(depends_on_past=True)
    def add_day(ds=None, dag_run=None):
        record("backfilled", ds, count("backfilled"), dag_run.run_id[:20])

    add_day()

with manual("manual_dates", schedule="0 0 1 1 *", catchup=False, end_date=None) as dag:
    dag.start_date = START - timedelta(1000)

    @task
    def dates(dag_run=None, logical_date=None, data_interval_end=None):
        if dag_run.run_type == "manual":
            is_now = abs(datetime.now(timezone.utc) - logical_date) < timedelta(hours=1)
            is_past = data_interval_end < logical_date
            record("manual_dates", is_now, is_past, dag_run.run_id[:10], count(dag_run.run_id))

    dates()

if V2:

    def list_tasks(context):
        found = context["dag_run"].get_task_instances()
        record(context["dag"].dag_id, sorted((e.task_id, str(e.state or "")) for e in found))

    with manual("dag_callback", on_failure_callback=list_tasks) as dag:
        bash(dag, "good", "") >> bash(dag, "bad", "", "false") >> bash(dag, "later", "")

    with manual("reads_siblings") as dag:

        @task.sensor(poke_interval=1, timeout=600)
        def sibling_failed(dag_run=None):
            path("reads_siblings.started").touch()
            return dag_run.get_task_instance("other").state == "failed"

        sibling_failed() >> bash(dag, "after", "")
        wait = 'until [ -e "$EFFECTS/reads_siblings.started" ]; do sleep 1; done; false'
        bash(dag, "other", "", wait)

    with manual("deferred", default_args={"on_success_callback": callback("success")}):
        TimeDeltaSensorAsync(task_id="wait", delta=20 * SECOND, poke_interval=2, pre_execute=id)
