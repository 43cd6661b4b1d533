"""Real Airflow runs dags/recovery.py. The tests share one DAG run, and each has its own tasks."""

import json
import shutil
from pathlib import Path

import pytest
from airflow_processes import Airflow, Task
from gates import Gate

TESTS = Path(__file__).parent
WHO = "O'Neill'; DROP TABLE users; --"


@pytest.fixture(scope="module")
def gates(tmp_path_factory):
    return tmp_path_factory.mktemp("gates")


@pytest.fixture(scope="module")
def airflow(tmp_path_factory, connection, gates):
    home = tmp_path_factory.mktemp("airflow")
    shutil.copytree(TESTS / "dags", home / "dags")
    shutil.copy(TESTS.parent / "examples/signalbox_example.py", home / "dags")
    started = Airflow(home, {"GATES": str(gates)})
    try:
        started.start()
        fields = {"connection_id": "signalbox_default", "extra": json.dumps(connection["extra"])}
        started.call("POST", "/connections", connection | fields)
        trigger(started, "recovery", who=WHO)
        yield started
    finally:
        started.close()


def trigger(airflow, dag_id, **conf):
    body = {"dag_run_id": "test", "logical_date": None, "conf": conf}
    airflow.call("POST", f"/dags/{dag_id}/dagRuns", body)


def worker_of(airflow, task):
    """Waits until the task follows its run. Returns its worker and its own process."""
    task.wait_for_log("] before the gate")
    process = airflow.task_process(task.wait_for("running")["pid"])
    return process.parent(), process


def wait_until_cancelled(airflow, client, run_id):
    run = client.attach(run_id)
    airflow.wait(f"{run_id} has ended", lambda: run.status().done)
    assert run.status().state == "CANCELLED"
    return run.status().message


def test_each_run_starts_once_while_a_worker_is_killed_and_the_triggerer_restarts(
    client, airflow, gates
):
    killed = Task(airflow, "recovery", "killed")
    sensor = Task(airflow, "recovery", "sensor")
    mapped = [Task(airflow, "recovery", "mapped", index) for index in (0, 1)]
    gate = {name: Gate(gates, name) for name in ("killed", "mapped_0", "mapped_1", "submitted")}
    run_ids = {name: each.wait_for_start() for name, each in gate.items()}

    for process in worker_of(airflow, killed):
        process.kill()
    for task in (*mapped, sensor):
        task.wait_for_log("Waiting for run")
    assert mapped[0].links() == {"Signalbox run": client.attach(run_ids["mapped_0"]).url}

    # One run ends while there is no triggerer, and the others after the next one has started.
    airflow.kill("triggerer")
    gate["mapped_0"].open()
    client.attach(run_ids["mapped_0"]).wait()
    airflow.spawn("triggerer")
    mapped[0].wait_for("success")
    killed.wait_for_log(f"Reattached to run {run_ids['killed']}")
    assert mapped[1].get()["state"] == "deferred"
    for each in gate.values():
        each.open()

    for name, task in zip(gate, (killed, *mapped, sensor), strict=True):
        try_number = task.wait_for("success")["try_number"]
        assert gate[name].starts() == [run_ids[name]]
        assert task.xcom("run_id") == run_ids[name]
        assert list(task.xcom().values()) == [{"gate": name}]
        if task is not sensor:
            log = task.log(f"attempt={try_number}.log")
            assert log.count("] before the gate") == log.count("] after the gate") == 1
    assert len(set(run_ids.values())) == len(run_ids)
    assert killed.get()["try_number"] > 1
    # Each of the two triggerers has run at least three triggers.
    assert 2 <= airflow.output("triggerer").count("Opening a Signalbox change stream") < 6


def test_a_worker_that_gets_sigterm_leaves_the_run_to_the_retry(airflow, gates):
    task, gate = Task(airflow, "recovery", "terminated"), Gate(gates, "terminated")
    run_id = gate.wait_for_start()
    worker_of(airflow, task)[0].terminate()
    task.wait_for_log("The worker is stopping")
    task.wait_for_log(f"Reattached to run {run_id}")
    gate.open()
    task.wait_for("success")
    assert gate.starts() == [run_id]


@pytest.mark.parametrize(
    ("name", "waiting"), [("marked", "] before the gate"), ("marked_deferred", "Waiting for run")]
)
def test_marking_a_task_failed_cancels_its_run(client, airflow, gates, name, waiting):
    task = Task(airflow, "recovery", name)
    run_id = Gate(gates, name).wait_for_start()
    task.wait_for_log(waiting)
    task.mark("failed")
    assert "the Airflow task was stopped" in wait_until_cancelled(airflow, client, run_id)


def test_the_execution_timeout_of_a_deferred_task_cancels_its_run(client, airflow):
    task = Task(airflow, "recovery", "timed_out")
    task.wait_for("failed")
    assert "timed out" in wait_until_cancelled(airflow, client, task.xcom("run_id"))


def test_a_cleared_task_starts_a_new_run(airflow):
    task = Task(airflow, "recovery", "sql")
    task.wait_for("success")
    first = task.xcom("run_id")
    body = {"dag_run_id": "test", "task_ids": ["sql"], "dry_run": False, "only_failed": False}
    airflow.call("POST", "/dags/recovery/clearTaskInstances", body)
    task.wait_for("success")
    assert task.xcom("run_id") != first
    assert task.xcom() == [{"who": WHO, "day": "2026-01-31"}]


def test_the_example_dag_succeeds(airflow):
    trigger(airflow, "signalbox_example")
    report = Task(airflow, "signalbox_example", "report")
    report.wait_for("success")
    assert "] 3 orders, best shop north" in report.log()


def test_the_token_is_in_no_log_and_not_in_the_database_as_text(airflow, connection):
    Task(airflow, "recovery", "sql").wait_for("success")
    files = [*airflow.home.glob("*.out"), *airflow.home.glob("airflow.db*")]
    files += airflow.home.glob("logs/**/*.log")
    assert [file for file in files if connection["password"].encode() in file.read_bytes()] == []
