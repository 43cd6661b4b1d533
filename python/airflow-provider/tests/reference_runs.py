"""reference_runs.py DAGS OUT TIME: writes the result of dag.test() to OUT, for each DAG that ends."""

import importlib.metadata
import json
import multiprocessing
import os
import shutil
import signal
import sys
import time
from pathlib import Path

# Some DAGs wait for a person, another DAG or a long retry delay.
TIMEOUT_S = 150
PROCESSES = 6
IS_AIRFLOW_2 = importlib.metadata.version("apache-airflow").startswith("2.")


def test(dag, database, out, when):
    os.setsid()
    log = os.open(out / f"{dag.dag_id}.log", os.O_WRONLY | os.O_CREAT)
    os.dup2(log, 1)
    os.dup2(log, 2)
    import pendulum
    from airflow import settings

    own = shutil.copy(database, out / f"{dag.dag_id}.db")
    os.environ["AIRFLOW__DATABASE__SQL_ALCHEMY_CONN"] = f"sqlite:///{own}"
    settings.configure_vars()
    settings.reconfigure_orm()
    run, rows = (test_2 if IS_AIRFLOW_2 else test_3)(dag, pendulum.parse(when))
    states, xcoms = {}, {}
    for each in sorted(run.get_task_instances(), key=lambda each: each.map_index):
        states.setdefault(each.task_id, []).append(each.state)
    for task_id, index, key, value in rows:
        xcoms[f"{task_id}[{index}].{key}"] = value
    result = {"state": run.state, "tasks": states, "xcoms": xcoms}
    (out / f"{dag.dag_id}.json").write_text(json.dumps(result))
    os._exit(0)


def xcom_rows(model, dag):
    from airflow import settings

    columns = (model.task_id, model.map_index, model.key, model.value)
    return settings.Session().query(*columns).filter_by(dag_id=dag.dag_id)


def test_3(dag, when):
    from airflow.models.xcom import XComModel

    return dag.test(logical_date=when, run_after=when), xcom_rows(XComModel, dag)


def test_2(dag, when):
    """dag.test() takes a logical date, so this gives it that of the run that is due at the time."""
    from airflow.models import DagRun
    from airflow.models.xcom import BaseXCom

    interval = dag.timetable.infer_manual_data_interval(run_after=when)
    dag.timetable.infer_manual_data_interval = lambda run_after: interval
    dag.test(execution_date=interval.start)
    [run] = DagRun.find(dag_id=dag.dag_id)
    return run, [(*row[:3], json.loads(row[3])) for row in xcom_rows(BaseXCom, dag)]


def load_2(dags):
    from airflow.models import DagBag
    from airflow.utils.db import initdb

    sys.path.append(str(dags))
    initdb(load_connections=False)
    bag = DagBag(dags, include_examples=False)
    bag.sync_to_db()
    return bag


def load_3(dags):
    import airflow.api_fastapi.execution_api.routes  # noqa: F401
    from airflow.dag_processing.bundles.manager import DagBundlesManager
    from airflow.dag_processing.dagbag import BundleDagBag, sync_bag_to_db
    from airflow.utils.db import initdb

    initdb()
    DagBundlesManager().sync_bundles_to_db()
    bag = BundleDagBag(dags, bundle_path=dags, bundle_name="dags-folder")
    sync_bag_to_db(bag, "dags-folder", None)
    return bag


def main(dags, out, when):
    # dag.test() parses the whole folder again for each DAG, so Airflow's own stays empty.
    (out / "dags").mkdir(parents=True)
    os.environ["AIRFLOW_HOME"] = str(out)
    from airflow import settings

    bag = (load_2 if IS_AIRFLOW_2 else load_3)(dags)
    settings.dispose_orm()
    pending, running = list(bag.dags.values()), {}
    while pending or running:
        while pending and len(running) < PROCESSES:
            arguments = (pending.pop(), out / "airflow.db", out, when)
            process = multiprocessing.get_context("fork").Process(target=test, args=arguments)
            process.start()
            running[process] = time.monotonic()
        time.sleep(0.1)
        for process, started in list(running.items()):
            if not process.is_alive():
                del running[process]
            elif time.monotonic() - started - busy_s(process.pid) > TIMEOUT_S:
                os.killpg(process.pid, signal.SIGKILL)


def busy_s(pid):
    """The time that a process has used or waited for the CPU, so that load causes no timeout."""
    running, waiting, _ = Path(f"/proc/{pid}/schedstat").read_text().split()
    return (int(running) + int(waiting)) / 1e9


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3])
