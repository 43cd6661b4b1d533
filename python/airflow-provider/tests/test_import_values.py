"""The connections, variables and environment of imported DAGs, on a secured cluster."""

import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

import pytest
from importing import PRELUDE, TIME, import_dags, log, results

from signalbox_testing import cli, reserve_port


@pytest.fixture
def postgres():
    programs = max(
        Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name)
    )
    user = "nobody" if os.getuid() == 0 else None
    login = {
        "host": "127.0.0.1",
        "port": reserve_port(),
        "login": "etl",
        "password": "p@ss w/rd%17",
    }
    with tempfile.TemporaryDirectory() as directory:

        def run(program, *arguments):
            command = [programs / program, "-D", "data", *arguments]
            subprocess.run(command, user=user, cwd=directory, check=True)

        Path(directory, "password").write_text(login["password"])
        shutil.chown(directory, user or os.getuid())
        run("initdb", "--no-sync", "-U", "etl", "-A", "scram-sha-256", "--pwfile=password")
        run("pg_ctl", "-l", "log", "-o", f"-h 127.0.0.1 -p {login['port']} -k ''", "start")
        yield login | {"conn_type": "postgres", "schema": "postgres"}
        run("pg_ctl", "-m", "immediate", "stop")


def test_an_operator_and_a_hook_reach_postgresql_through_a_secret(
    deploy, admin, postgres, tmp_path
):
    (tmp_path / "connections.json").write_text(json.dumps({"shop-db": postgres}))
    report = deploy(
        """
        from airflow.providers.common.sql.operators.sql import SQLExecuteQueryOperator
        from airflow.providers.postgres.hooks.postgres import PostgresHook
        SHOP = "shop-db"
        with DAG("orders"):
            @task
            def total():
                import logging
                hook = PostgresHook(postgres_conn_id=SHOP)
                password = hook.get_connection(SHOP).password
                print("printed", password)
                logging.getLogger("mine").warning("logged %s", password, exc_info=OSError(password))
                return hook.get_first("SELECT sum(n) || ' on ' || max(day) FROM orders")[0]
            sql = "CREATE TABLE orders AS SELECT generate_series(1, 4) n, date '{{ ds }}' AS day"
            SQLExecuteQueryOperator(task_id="fill", conn_id=SHOP, sql=sql) >> total()
        """,
        f"--connections={tmp_path}/connections.json",
    )

    run = admin.run_job("orders", params={"tick": TIME})

    assert results(run)["total"] == "10 on 2026-01-07"
    assert [need["name"] for need in report["needs"]] == [
        "airflow-password-shop-db",
        "airflow-shop-db",
    ]
    assert "printed ***" in log(run)
    assert "logged ***" in log(run)
    shown = json.dumps(report) + (tmp_path / "jobs/orders.yaml").read_text() + log(run)
    assert postgres["password"] not in shown


def test_subprocesses_find_variables_and_the_dag_folder(deploy, admin, tmp_path):
    (tmp_path / "variables.json").write_text('{"colour": "green"}')
    source = """
        import sys
        with DAG("subprocesses"):
            @task.external_python(python=sys.executable)
            def external():
                from airflow.sdk import Variable
                return Variable.get("colour") + Variable.get("absent", default="!")
            external()
            BashOperator(task_id="list", bash_command="cd $AIRFLOW_HOME/dags && ls *.py")
        """
    deploy(source, "--variables", tmp_path / "variables.json")
    assert results(admin.run_job("subprocesses")) == {"external": "green!", "list": "dag.py"}


def test_tasks_get_the_environment_variables_that_they_read(deploy, admin, tmp_path, monkeypatch):
    for name in ("AT_LOAD", "IN_TASK", "IN_BASH", "SHOP_PASSWORD"):
        monkeypatch.setenv(name, f"value of {name}")
    report = deploy("""
        import os
        LOADED = os.environ.get("_".join(["AT", "LOAD"]), "wrong")
        with DAG("environment"):
            @task
            def python():
                password = os.environ["SHOP_PASSWORD"]
                return [LOADED, os.getenv("IN_TASK"), len(password), os.getenv("NOT_SET", "default")]
            @task
            def returns_secret():
                return os.environ["SHOP_PASSWORD"]
            python(), returns_secret()
            BashOperator(task_id="bash", bash_command='OWN=1; cd $HOME; echo "$OWN ${IN_BASH}"')
        """)

    got = results(admin.run_job("environment"))

    assert json.loads(got["python"]) == ["value of AT_LOAD", "value of IN_TASK", 22, "default"]
    assert got["bash"] == "1 value of IN_BASH"
    assert [e["name"] for e in report["needs"] if e["kind"] == "secret"] == [
        "airflow-env-SHOP_PASSWORD"
    ]
    assert any("--env-file" in note["message"] for note in report["notes"])
    assert "value of" not in (tmp_path / "jobs/environment.yaml").read_text()


@pytest.mark.parametrize("version", ["3", "2.11.2"])
def test_variables_keep_their_case_and_their_changes(version, deploy, admin, tmp_path):
    names = {f"Stage{version[0]}": "upper", f"stage{version[0]}": "lower", f"n {version}": "5"}
    (tmp_path / "variables.json").write_text(json.dumps(names))
    source = f"""
        COUNT = "n {version}"
        with DAG("counts", schedule=None, start_date=START):
            @task
            def bump():
                Variable.set(COUNT, int(Variable.get(COUNT)) + 1, serialize_json=True)
            @task
            def read():
                return " ".join([Variable.get(COUNT), Variable.get("Stage{version[0]}"), Variable.get("stage{version[0]}")])
            bump() >> read()
        """
    assert (
        deploy(source, "--variables", tmp_path / "variables.json", version=version)["problems"]
        == []
    )

    assert [results(admin.run_job("counts"))["read"] for _ in "12"] == [
        "6 upper lower",
        "7 upper lower",
    ]


@pytest.mark.parametrize("version", ["3", "2.11.2"])
def test_native_tasks_follow_the_variables_that_their_file_reads(
    version, cluster, deploy, admin, tmp_path
):
    name = f"loaded{version[0]}"
    (tmp_path / "variables.json").write_text(json.dumps({name: "eu", f"{name}_pw": "hunter2!"}))
    report = deploy(
        f"""
        REGION = Variable.get("{name}")
        with DAG("{name}", schedule=None, start_date=START):
            env = {{"PASSWORD": Variable.get("{name}_pw"), "REGION": REGION}}
            BashOperator(task_id="show", bash_command=f"echo {{REGION}} $REGION $(printf %s $PASSWORD | wc -c)", env=env)
        """,
        f"--variables={tmp_path}/variables.json",
        version=version,
    )
    cli("variable", "set", name, "us", env=cluster.env)

    assert report["jobs"][0]["native"] == 1
    assert results(admin.run_job(name))["show"] == "us us 8"
    assert "hunter2" not in (tmp_path / f"jobs/{name}.yaml").read_text()


def test_a_task_stays_in_the_shim_if_its_file_depends_on_a_value(tmp_path):
    uses = [
        '"a" if value == "prod" else "b"',
        '"a" if str(value).lower() == "true" else "b"',
        'value or "b"',
        "value.upper()",
        '{"prod": "a"}.get(value, "b")',
        'f"{value}".upper()',
        'os.makedirs(f"{HERE}/{value}", exist_ok=True) or "a"',
    ]
    (dags := tmp_path / "dags").mkdir()
    for index, use in enumerate(uses):
        (dags / f"dag{index}.py").write_text(
            f"{PRELUDE}import os\nvalue, HERE = Variable.get('stage'), {str(tmp_path)!r}\n"
            f"with DAG('dag{index}'):\n    BashOperator(task_id='show', bash_command={use})\n"
        )
    (tmp_path / "variables.json").write_text('{"stage": "dev"}')

    report = import_dags(dags, f"--variables={tmp_path}/variables.json")

    assert [job["native"] for job in report["jobs"]] == [0] * len(uses)
    assert {e.name for e in tmp_path.iterdir()} == {"dags", "dev", "jobs", "variables.json"}


@pytest.mark.parametrize("version", ["3", "2.11.2"])
def test_native_tasks_follow_the_environment_that_their_file_reads(
    version: str, cluster: Any, deploy: Any, admin: Any, tmp_path: Path
) -> None:
    name = f"environ{version[0]}"
    (tmp_path / "env").write_text(f"{name}=eu\n{name}_pw=hunter2!\n")
    report = deploy(
        f"""
        import os
        REGION = os.getenv("{name}")
        with DAG("{name}", schedule=None, start_date=START):
            env = {{"PASSWORD": os.environ["{name}_pw"]}}
            BashOperator(task_id="show", bash_command=f"echo {{REGION}} $(printf %s $PASSWORD | wc -c)", env=env)
        """,
        f"--env-file={tmp_path}/env",
        version=version,
    )
    cli("variable", "set", f"env_{name}", "us", env=cluster.env)

    assert report["jobs"][0]["native"] == 1
    assert results(admin.run_job(name))["show"] == "us 8"
    assert "hunter2" not in (tmp_path / f"jobs/{name}.yaml").read_text()


def test_a_secret_in_a_last_line_or_a_description_is_left_out(deploy, admin, tmp_path):
    (tmp_path / "env").write_text("WAREHOUSE_PASSWORD=warehouse\n")
    (tmp_path / "variables.json").write_text('{"doc_token": "hunter2!"}')
    report = deploy(
        """
        import os
        text = f"uses {os.environ['WAREHOUSE_PASSWORD']} and {Variable.get('doc_token')}"
        with DAG("mentions", schedule=None, start_date=START, doc_md=text):
            BashOperator(task_id="job", bash_command="echo loaded ware'house'", doc_md=text)
            BashOperator(task_id="own", bash_command="echo $T", env={"T": "{{ var.value.doc_token }}"})
            BashOperator(task_id="plain", bash_command="echo done")
        """,
        f"--env-file={tmp_path}/env",
        f"--variables={tmp_path}/variables.json",
    )

    assert report["jobs"][0]["native"] == 3
    values = results(admin.run_job("mentions"))
    assert [values.get(task) for task in ("job", "own", "plain")] == [None, None, "done"]
    assert (tmp_path / "jobs/mentions.yaml").read_text().count("uses *** and ***") == 2


def test_parts_and_encodings_of_secrets_are_left_out(deploy, admin, tmp_path):
    db = {"conn_type": "postgres", "host": "db", "login": "u", "password": "DBpw/9@x y31"}
    db["extra"] = json.dumps({"api_key": "EXTRAkey66"})
    (tmp_path / "connections.json").write_text(json.dumps({"parts": db}))
    cfg = json.dumps({"password": "JSON'pw\"55", "region": "north"})
    (tmp_path / "variables.json").write_text(json.dumps({"parts_cfg": cfg}))
    deploy(
        """
        from airflow.sdk import Connection, Param
        db, cfg = Connection.get("parts"), Variable.get("parts_cfg", deserialize_json=True)
        text = f"{db.get_uri()} {db.extra_dejson} {cfg}"
        params = {"p": Param("a", description=text)}
        with DAG("parts", schedule=None, doc_md=text, params=params, tags=[cfg["password"], "etl"]):
            BashOperator(task_id="uri", bash_command='echo "{{ conn.parts.get_uri() }}"', owner=text)
        """,
        f"--connections={tmp_path}/connections.json",
        f"--variables={tmp_path}/variables.json",
    )

    job = (tmp_path / "jobs/parts.yaml").read_text()
    assert [part for part in ("DBpw", "EXTRAkey", "pw\\\"55", 'pw"55') if part in job] == []
    assert "north" in job
    assert results(admin.run_job("parts")).get("uri") is None


def test_a_run_warns_when_a_variable_has_changed_the_schedule(deploy, admin, cluster, tmp_path):
    (tmp_path / "variables.json").write_text('{"start_hour": "3"}')
    deploy(
        """
        with DAG("hourly", schedule=f"0 {Variable.get('start_hour')} * * *", start_date=START):
            BashOperator(task_id="work", bash_command="echo done")
        """,
        f"--variables={tmp_path}/variables.json",
    )

    def output():
        run = admin.run_job("hourly")
        assert results(run)["work"] == "done"
        return log(run)

    assert "has changed" not in output()
    cli("variable", "set", "start_hour", "4", env=cluster.env)
    assert "The schedule of hourly has changed, but its job still has 0 3 * * *" in output()
    assert admin.list_runs("hourly")[0].warning_codes == ("airflow.changed-schedule",)


def test_only_a_change_that_later_runs_miss_is_a_warning(deploy, admin):
    deploy(
        """
        @task
        def write(name):
            with open(name, "a") as file:
                file.write("\\n")

        for dag_id, name in (("scratch", __file__ + ".tmp"), ("own", __file__)):
            with DAG(dag_id, schedule=None, start_date=START):
                write(name)
        """
    )
    for job, codes in (("scratch", ()), ("own", ("airflow.lost-change",))):
        run = admin.run_job(job)
        run.wait()
        assert run.info().warning_codes == codes
