"""Airflow 3's task state store, which outlives an attempt."""

import os
import re
import signal

import pytest
from importing import TIMEOUT_S, import_dags, log, python_of, results, write_dag
from test_import_projects import commit

from signalbox_testing import cli, wait_until

RESUMABLE = """
    import os, pathlib, time
    from airflow.sdk import ResumableJobMixin
    REMOTE = pathlib.Path({remote!r})
    class Remote(ResumableJobMixin, BaseOperator):
        def execute(self, context):
            return self.execute_resumable(context)
        def submit_job(self, context):
            with open(REMOTE / "submissions", "a") as file:
                file.write("submitted\\n")
            return "job-1"
        def get_job_status(self, external_id, context):
            return "RUNNING"
        def is_job_active(self, status):
            return True
        def is_job_succeeded(self, status):
            return False
        def poll_until_complete(self, external_id, context):
            if not (REMOTE / "pid").exists():
                (REMOTE / "pid").write_text(str(os.getpid()))
                time.sleep(600)
        def get_job_result(self, external_id, context):
            return external_id
    with DAG("resumable{retries}"):
        Remote(task_id="remote", retries={retries}, retry_delay=timedelta(0))
    """


@pytest.mark.parametrize("retries", [1, 0])
def test_a_resumable_operator_reattaches_after_it_is_killed(retries, deploy, admin, tmp_path):
    deploy(RESUMABLE.format(remote=str(tmp_path), retries=retries))
    run, pid = admin.run_job(f"resumable{retries}"), tmp_path / "pid"
    polling = wait_until("it polls", lambda: pid.exists() and pid.read_text(), TIMEOUT_S)

    os.kill(int(polling), signal.SIGKILL)
    if not retries:
        run.wait(TIMEOUT_S, check=False)
        run = run.retry(failed=True)

    results(run)
    assert (tmp_path / "submissions").read_text().split() == ["submitted"], log(run)


def test_each_task_instance_has_a_store_that_outlives_checks_and_attempts(deploy, admin):
    deploy("""
        from airflow.sdk import PokeReturnValue
        with DAG("stores", default_args={"retries": 2, "retry_delay": timedelta(0)}):
            @task.sensor(mode="reschedule", poke_interval=1, timeout=60)
            def counts(task_state_store=None, ti=None):
                checks = task_state_store.get("checks", 0) + 1
                task_state_store.set("checks", checks)
                assert checks != 2
                return PokeReturnValue(checks == 4, checks)
            @task
            def changes(n, task_state_store=None, ti=None):
                store = task_state_store
                if ti.try_number == 1:
                    store.set("cleared", 1)
                    store.clear()
                    store.set("deleted", 1)
                    store.set("any key, é", [n])
                    store.get("any key, é").append("not stored")
                    store.set("large", "x" * 50_000)
                    store.delete("deleted")
                    raise OSError
                found = [store.get(key) for key in ("cleared", "deleted", "any key, é")]
                return str([*found, len(store.get("large"))])
            counts(), changes.expand(n=[0, 1])
        """)
    found = results(admin.run_job("stores"))

    assert found["counts"] == "4"
    for n in (0, 1):
        assert found[f"changes.{n}"] == str([None, None, [n], 50_000])


def test_a_job_file_of_release_0_6_passes_the_store_in_an_output(admin, tmp_path):
    source = """
        with DAG("kept"):
            @task(retries=1, retry_delay=timedelta(0))
            def tries(task_state_store=None, ti=None):
                task_state_store.set("tries", f"{task_state_store.get('tries', '')}{ti.try_number}")
                assert ti.try_number == 2
                return task_state_store.get("tries")
            tries()
        """
    import_dags(write_dag(tmp_path, source))
    file = tmp_path / "jobs/kept.yaml"
    passed = r'\g<0>    SIGNALBOX_AIRFLOW_TASK_STATE: "${self.task_state:-}"\n'
    text, count = re.subn(r"  checkpoints: true\n", "", file.read_text())
    file.write_text(re.sub(r"&airflow-env\n", passed, text))

    assert (count, results(admin.submit_job(file))) == (1, {"tries": "12"})


def test_the_jobs_of_a_git_sync_have_checkpoints(cluster, tmp_path):
    env = cluster.env | {"SIGNALBOX_NAMESPACE": "synced"}
    write_dag(tmp_path, RESUMABLE.format(remote="/remote", retries=1))
    commit(tmp_path)

    cli("job", "sync", tmp_path, "--path", "dags", "--airflow-python", python_of("3"), env=env)

    assert "checkpoints: true" in cli("job", "get", "resumable1", env=env)
