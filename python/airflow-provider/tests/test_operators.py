import logging
import signal
import threading
import time
from datetime import timedelta
from types import SimpleNamespace

import pytest
from airflow.sdk import DAG
from airflow.sdk.exceptions import (
    AirflowException,
    AirflowFailException,
    AirflowTaskTimeout,
    TaskDeferralError,
    TaskDeferralTimeout,
    TaskDeferred,
)
from tries import TaskInstance, WorkerKilled

from signalbox import errors, events
from signalbox_airflow import operators
from signalbox_airflow._rows import LastResult
from signalbox_airflow.operators import SignalboxRunOperator, SignalboxSQLOperator
from signalbox_testing import cli, wait_until

pytestmark = pytest.mark.usefixtures("connect")

SCRIPT = 'params: {n: "0"}\nscript: echo "n=$SIGNALBOX_PARAM_n" >>"$SIGNALBOX_VALUES"\n'


@pytest.fixture(autouse=True)
def recordable_log(monkeypatch):
    log = property(lambda operator: getattr(operator, "recorder", logging.getLogger("task")))
    monkeypatch.setattr(SignalboxRunOperator, "log", log)


def run(**arguments):
    return SignalboxRunOperator(task_id="t", **arguments)


def deferred(gate, argument="", **arguments):
    return run(command=gate.command(argument), deferrable=True, **arguments)


def query(sql, ti=None, **arguments):
    return (ti or TaskInstance()).execute(SignalboxSQLOperator(task_id="t", sql=sql, **arguments))


def record_log(operator, on_line=lambda line: None):
    lines = []

    def write(text, *arguments):
        lines.append(text % arguments)
        on_line(lines[-1])

    operator.recorder = SimpleNamespace(info=write, error=write)
    return lines


def outcome(client, run_id, gate):
    """A run that nobody has cancelled succeeds once its gate is open."""
    gate.open()
    return client.attach(run_id).wait(check=False).state


def test_a_command_has_its_log_outputs_and_link(client, gate):
    gate.open()
    ti, operator = TaskInstance(), run(command=gate.command("100%s"), run_priority=7)
    lines = record_log(operator)
    assert ti.execute(operator) == {"sh": {"gate": "gate"}}
    assert "[sh] before the gate 100%s" in lines
    started = client.attach(ti.run_id)
    assert (started.info().name, started.info().priority) == (f"etl/{operator.dag_id}.t", 7)
    (link,) = operator.operator_extra_links
    assert link.get_link(operator, ti_key=ti) == ti.xcom[link.xcom_key] == started.url != ""


@pytest.mark.parametrize("source", ["job", "job_file", "document"])
def test_a_job_gets_its_parameters(source, cluster, tmp_path):
    (tmp_path / "count.yaml").write_text(SCRIPT)
    if source == "job":
        cli("job", "apply", "-n", "etl", tmp_path / "count.yaml", env=cluster.env)
    dag = DAG("d")
    dag.fileloc = str(tmp_path / "dag.py")
    value = {"job": "count", "job_file": "count.yaml", "document": SCRIPT}[source]
    outputs = TaskInstance().execute(run(dag=dag, parameters={"n": 5}, **{source: value}))
    assert list(outputs.values()) == [{"n": "5"}]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({}, "exactly one"),
        ({"job": "a", "command": ["b"]}, "exactly one"),
        ({"job": "a", "env": {}}, "only to a command"),
        ({"job": "a", "run_name": "b"}, "Remove run_name"),
        ({"job": "a", "log_interval": 5}, "positive timedelta"),
    ],
)
def test_contradictory_arguments_are_rejected(arguments, message):
    with pytest.raises(ValueError, match=message):
        run(**arguments)


def test_a_command_is_not_split():
    with pytest.raises(AirflowFailException, match="must be a list"):
        TaskInstance().execute(run(command="echo hello"))


@pytest.mark.parametrize("second_argument", ["same", "rendered differently"])
@pytest.mark.parametrize("write", [1, 2], ids=["before the submission", "after the submission"])
def test_a_retry_starts_no_second_run_wherever_the_worker_died(gate, write, second_argument):
    ti = TaskInstance()
    ti.store.writes_until_kill = write
    with pytest.raises(WorkerKilled):
        ti.execute(deferred(gate, "same"))
    if write == 2:
        gate.wait_for_start()
    gate.open()
    ti.execute(run(command=gate.command(second_argument)))
    assert gate.starts() == [ti.run_id]


def test_a_retry_needs_no_request_id_once_the_run_is_recorded(gate):
    ti = TaskInstance()
    ti.defer(deferred(gate))
    ti.store.values["signalbox_submission"]["request_id"] = "one that the cluster does not know"
    gate.open()
    ti.execute(run(command=gate.command()))
    assert gate.starts() == [ti.run_id]


def test_a_retry_after_a_failed_run_starts_a_new_run(gate):
    ti = TaskInstance()
    gate.open(exit_code=3)
    with pytest.raises(errors.RunFailed, match="exit code 3"):
        ti.execute(run(command=gate.command()))
    first = ti.run_id
    gate.open()
    ti.execute(run(command=gate.command()))
    assert gate.starts() == [first, ti.run_id]


@pytest.mark.parametrize("retries", [3, 2], ids=["same DAG", "one retry fewer"])
def test_a_cleared_task_starts_a_new_run(gate, retries):
    ti = TaskInstance(retries=3)
    gate.open()
    ti.execute(run(command=gate.command()))
    ti.retries = retries
    ti.clear()
    ti.execute(run(command=gate.command()))
    assert len(set(gate.starts())) == 2


def test_clearing_another_task_does_not_start_a_new_run(gate):
    ti = TaskInstance()
    first = ti.defer(deferred(gate)).trigger.run_id
    ti.clear_number += 1
    assert ti.defer(deferred(gate)).trigger.run_id == first


def test_a_cleared_task_stops_its_earlier_run_first(client, gate):
    ti = TaskInstance()
    first = ti.defer(deferred(gate)).trigger.run_id
    ti.clear()
    assert ti.defer(deferred(gate)).trigger.run_id != first
    assert client.attach(first).status().state == "CANCELLED"


def test_a_run_that_no_longer_exists_is_repeated_only_by_clearing(gate):
    ti = TaskInstance()
    first = ti.defer(deferred(gate)).trigger.run_id
    ti.store.values["signalbox_submission"]["position"] = "r999999"
    with pytest.raises(AirflowFailException, match="Clear the task"):
        ti.execute(deferred(gate))
    ti.clear()
    assert ti.defer(deferred(gate)).trigger.run_id != first


@pytest.mark.parametrize(
    ("retries", "by_user", "state"),
    [(1, False, "SUCCEEDED"), (1, True, "CANCELLED"), (0, False, "CANCELLED")],
)
def test_sigterm_cancels_unless_a_retry_reattaches(
    client, gate, monkeypatch, retries, by_user, state
):
    monkeypatch.setattr(operators, "stopped_by_user", lambda ti: by_user)
    ti, operator = TaskInstance(retries), run(command=gate.command())
    lines = record_log(operator)

    def terminate():
        try:
            wait_until("the task follows its run", lambda: "[sh] before the gate " in lines)
        finally:
            signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

    previous = signal.signal(signal.SIGUSR1, lambda *_: operator.on_kill())
    try:
        threading.Thread(target=terminate, daemon=True).start()
        with pytest.raises(AirflowException, match="stopp"):
            ti.execute(operator)
    finally:
        signal.signal(signal.SIGUSR1, previous)
    assert outcome(client, ti.run_id, gate) == state


@pytest.mark.parametrize("deferrable", [False, True])
def test_sigterm_during_the_submission_cancels_afterwards(client, gate, deferrable):
    ti, operator = TaskInstance(retries=0), run(command=gate.command(), deferrable=deferrable)
    operator.on_kill()
    with pytest.raises(AirflowException, match="stopped"):
        ti.execute(operator)
    assert outcome(client, ti.run_id, gate) == "CANCELLED"


def test_the_execution_timeout_cancels(client, gate):
    def time_out(line):
        if "before the gate" in line:
            raise AirflowTaskTimeout

    ti, operator = TaskInstance(), run(command=gate.command())
    record_log(operator, time_out)
    with pytest.raises(AirflowTaskTimeout):
        ti.execute(operator)
    assert outcome(client, ti.run_id, gate) == "CANCELLED"


def test_a_retry_after_a_timeout_does_not_reattach_to_the_run_that_is_stopping(client, gate):
    # The command ignores SIGTERM, so the cancelled run lasts for its grace period.
    command = ["sh", "-c", 'trap "" TERM; exec "$@"', "sh", *gate.command()]
    arguments = {"document": {"command": command, "grace": "3s"}, "deferrable": True}
    ti = TaskInstance()
    first = ti.defer(run(**arguments)).trigger.run_id
    gate.wait_for_start()
    with pytest.raises(TaskDeferralTimeout):
        ti.fail_trigger(run(**arguments), "Trigger timeout")
    assert ti.defer(run(**arguments)).trigger.run_id != first
    assert client.attach(first).status().state == "CANCELLED"


@pytest.mark.parametrize(("retries", "state"), [(1, "SUCCEEDED"), (0, "CANCELLED")])
def test_a_failed_trigger_cancels_only_in_the_last_try(client, gate, retries, state):
    ti = TaskInstance(retries)
    ti.defer(deferred(gate))
    with pytest.raises(TaskDeferralError):
        ti.fail_trigger(deferred(gate), "Trigger failure")
    assert outcome(client, ti.run_id, gate) == state


def test_a_deferred_task_copies_each_line_once_and_keeps_its_deadline(client, gate, monkeypatch):
    ti = TaskInstance()
    hour = timedelta(hours=1)
    operator = deferred(gate, log_interval=timedelta(seconds=30), execution_timeout=hour)
    lines = record_log(operator)
    assert ti.defer(operator).trigger.wake_after == 30
    next(client.attach(ti.run_id).logs())
    later = SimpleNamespace(time=lambda: time.time() + 1800)
    monkeypatch.setattr(operators, "time", later)
    with pytest.raises(TaskDeferred) as again:
        ti.resume(operator)
    assert timedelta(0) < again.value.timeout < hour / 2
    assert "[sh] before the gate " in lines
    assert outcome(client, ti.run_id, gate) == "SUCCEEDED"
    assert ti.resume(operator, ti.run_id) == {"sh": {"gate": "gate"}}
    assert [line for line in lines if "the gate" in line] == [
        "[sh] before the gate ",
        "[sh] after the gate",
    ]


def test_sql_parameters_are_data():
    text = "'); DROP TABLE t; --"
    assert query("SELECT getvariable('p') AS p", parameters={"p": text}) == [{"p": text}]


def test_sql_returns_its_last_result_as_json_and_pushes_its_outputs():
    ti = TaskInstance()
    sql = """
        FROM range(5);
        SELECT 2 AS "values.n";
        SELECT 0.00000001 AS d, TIMESTAMP '2026-01-31 12:00' AS t, 'hi'::BLOB AS b,
               [1, NULL] AS l, 'nan'::DOUBLE AS f, true AS yes"""
    assert query(sql, ti, max_rows=1) == [
        {
            "d": "0.00000001",
            "t": "2026-01-31T12:00:00",
            "b": "aGk=",
            "l": [1, None],
            "f": "NaN",
            "yes": True,
        }
    ]
    assert ti.xcom["outputs"] == {"sql": {"n": "2"}}


@pytest.mark.parametrize("mapped", [False, True])
def test_only_sql_is_loaded_from_a_file(tmp_path, mapped):
    (tmp_path / "q.sql").write_text("SELECT {{ 6 * 7 }}")
    fields = {"parameters": {"p": "q.sql", "n": "{{ 1 }}.sql"}, "run_name": "q.sql"}
    fields |= {"task_id": "t", "data_source": "absent.sql"}
    with DAG("d", template_searchpath=str(tmp_path)) as dag:
        if mapped:
            operator = SignalboxSQLOperator.partial(**fields).expand(sql=["q.sql"])
        else:
            operator = SignalboxSQLOperator(sql="q.sql", **fields)
    dag.resolve_template_files()
    context = {"task": operator, "dag": dag, "ti": SimpleNamespace(map_index=0)}
    context["dag_run"] = SimpleNamespace(conf={})
    operator.render_template_fields(context)
    task = context["task"]
    assert (task.sql, task.run_name, task.data_source) == ("SELECT 42", "q.sql", "absent.sql")
    assert task.parameters == {"p": "q.sql", "n": "1.sql"}


def test_sql_is_not_a_list():
    with pytest.raises(TypeError, match="separated by semicolons"):
        SignalboxSQLOperator(task_id="t", sql=["SELECT 1", "SELECT 2"])


def test_wide_integers_are_numbers_if_they_fit_64_bits():
    sql = f"""SELECT sum(1) AS s, [2::UBIGINT] AS l, {2**64}::HUGEINT AS big,
              NULL::HUGEINT AS n, 3::DECIMAL(9, 0) AS d"""
    assert query(sql) == [{"s": 1, "l": [2], "big": str(2**64), "n": None, "d": "3"}]


def test_sql_without_rows():
    assert query("SELECT 1 WHERE false") == []
    assert query("CREATE TEMP TABLE t(a INT)") is None


@pytest.mark.parametrize(
    ("sql", "message"),
    [
        ("FROM range(1001)", r"too large for XCom \(max_rows=1000\)"),
        ("SELECT repeat('x', 600000) FROM range(2)", r"too large for XCom \(max_bytes=1048576\)"),
        ("SELECT 1 AS a, 2 AS a", "several columns named 'a'"),
    ],
)
def test_a_result_that_does_not_fit_xcom_fails_the_task(sql, message):
    ti = TaskInstance()
    with pytest.raises(AirflowFailException, match=message):
        query(sql, ti)
    assert query(sql, ti, do_xcom_push=False) is None


def test_a_truncated_result_fails_the_task():
    result = LastResult(max_rows=10, max_bytes=1000)
    result.add(events.Head("sql", 1, 1, (events.Column("a", "INTEGER"),)))
    result.add(events.Notice("sql", 1, "output was dropped", dropped_bytes=5))
    with pytest.raises(AirflowFailException, match="incomplete"):
        result.rows("r1")
