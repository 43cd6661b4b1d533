"""Compares DAGs that trigger and wait for each other with a real Airflow 2 scheduler."""

import contextlib
import json
import os
import shutil
import signal
import sqlite3
import subprocess
from pathlib import Path

import pytest
from importing import TESTS, TIMEOUT_S, import_dags, python_of

import signalbox
from signalbox_testing import cli, wait_until

# Two days of each scheduled DAG, and what the mornings start.
RUNS = {"evening": 2, "morning": 2, "shop": 6, "report": 2, "broken": 2}


def observed(witness):
    """What the tasks have seen, in a form that does not depend on timing."""
    facts = [json.loads(line) for line in witness.read_text().splitlines()]
    shop = [fact for fact in facts if fact[0] in ("begin", "load")]
    return {
        "shop runs overlap": [fact[0] for fact in shop] != ["begin", "load"] * (len(shop) // 2),
        "shop run ids": len({fact.pop() for fact in shop if fact[0] == "load"}),
        "facts": sorted(json.dumps(fact, sort_keys=True) for fact in facts),
    }


@pytest.fixture(scope="module")
def in_airflow(tmp_path_factory):
    home = tmp_path_factory.mktemp("scheduler")
    shutil.copytree(TESTS / "together_dags", home / "dags")
    programs = Path(python_of("2.11.2")).parent
    env = os.environ | {
        "AIRFLOW_HOME": str(home),
        "AIRFLOW__CORE__DAGS_ARE_PAUSED_AT_CREATION": "false",
        "AIRFLOW__CORE__EXECUTOR": "LocalExecutor",
        "AIRFLOW__CORE__FERNET_KEY": "",
        "AIRFLOW__CORE__PARALLELISM": "6",
        "AIRFLOW__DATABASE__SQL_ALCHEMY_CONN": f"sqlite:///{home}/airflow.db?timeout=300",
        "_AIRFLOW__SKIP_DATABASE_EXECUTOR_COMPATIBILITY_CHECK": "1",
        "PATH": f"{programs}:{os.environ['PATH']}",
        "PYTHONPATH": "",
        "WITNESS": str(home / "witness"),
    }
    database = sqlite3.connect(home / "airflow.db", timeout=300)
    database.execute("PRAGMA journal_mode=WAL")

    def ended():
        assert scheduler.poll() is None, (home / "out").read_text()[-5000:]
        query = "SELECT dag_id, count(*) FROM dag_run WHERE end_date IS NOT NULL GROUP BY 1"
        failed = database.execute("SELECT dag_id FROM dag_run WHERE state = 'failed'")
        assert {row[0] for row in failed} <= {"broken"}
        return dict(database.execute(query)) == RUNS

    with contextlib.closing(database), (home / "out").open("w") as out:
        options = {"env": env, "stdout": out, "stderr": out}
        subprocess.run([programs / "airflow", "db", "migrate"], check=True, **options)
        command = [programs / "airflow", "scheduler", "--skip-serve-logs"]
        scheduler = subprocess.Popen(command, start_new_session=True, **options)
        try:
            wait_until("all runs have ended in Airflow", ended, TIMEOUT_S)
        finally:
            scheduler.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                scheduler.wait(60)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(scheduler.pid, signal.SIGKILL)
    return observed(home / "witness")


@pytest.mark.parametrize("version", ["2.11.2", "3"])
def test_triggers_and_sensors_do_what_they_do_in_airflow(version, in_airflow, cluster, tmp_path):
    dags = shutil.copytree(TESTS / "together_dags", tmp_path / "dags")
    namespace = "together-" + version[0]
    options = ["--store", "--start", "2025-01-01", "-n", namespace]
    env = cluster.env | {"WITNESS": str(tmp_path / "witness")}
    assert import_dags(dags, *options, env=env, version=version)["problems"] == []
    cli("job", "apply", tmp_path / "jobs", env=cluster.env)

    cli("job", "resume", "--all", "-n", namespace, env=cluster.env)

    with signalbox.Client(cluster.addresses, token=cluster.token, namespace=namespace) as client:

        def ended():
            failed = [
                run
                for job in ("evening", "shop", "report")
                for run in client.list_runs(job)
                if run.state == "FAILED"
            ]
            assert failed == []
            return {job: sum(run.done for run in client.list_runs(job)) for job in RUNS} == RUNS

        wait_until("all runs have ended", ended, TIMEOUT_S)
    assert observed(tmp_path / "witness") == in_airflow
    assert (in_airflow["shop runs overlap"], in_airflow["shop run ids"]) == (False, 6)
