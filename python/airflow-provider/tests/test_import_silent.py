"""Where a job cannot do what its DAG did in Airflow, the import or the run says so."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from importing import differences, import_dags, log, reference, results, write_dag
from test_import_projects import attempt, commit, write

VERSIONS = ["3", "2.11.2"]


@pytest.mark.parametrize("version", [*VERSIONS, "2.7.3"])
def test_an_item_cannot_read_the_xcom_of_other_items(
    version: str, deploy: Any, admin: Any, tmp_path: Path
) -> None:
    pulls = {
        "own": 'ti.xcom_pull(task_ids="g.first", map_indexes=ti.map_index)',
        "beyond": 'ti.xcom_pull(task_ids="g.first", map_indexes=ti.map_index + 2)',
        "all": 'list(ti.xcom_pull(task_ids="g.first"))',
        "zero": 'ti.xcom_pull(task_ids="g.first", map_indexes=0)',
        "other": 'ti.xcom_pull(task_ids="g.first", map_indexes=ti.map_index ^ 1)',
        "unnamed": 'ti.xcom_push("k", 1) or bool(ti.xcom_pull(key="k"))',
    }
    prefix = f"items{version.replace('.', '')}_"
    source = f"from airflow.{'sdk' if version == '3' else 'decorators'} import task_group"
    for name, pull in pulls.items():
        source += f"""
with DAG("{prefix}{name}", schedule=None, start_date=START):
    @task
    def first(n):
        return n
    @task
    def second(n, ti=None):
        return [n, {pull}]
    @task_group
    def g(n):
        second(first(n))
    g.expand(n=["north", "south"])
"""
    report = deploy(source, version=version)

    runs = {name: admin.run_job(prefix + name) for name in pulls}
    for run in runs.values():
        run.wait(check=False)
    for name in ("all", "zero", "other"):
        assert runs[name].info().state == "FAILED", name
        assert "other map indexes of g.first" in log(runs[name])
    assert report["verdicts"]["blocked"] == [prefix + "all", prefix + "zero"]
    results(runs["unnamed"])
    assert runs["unnamed"].info().warning_codes == ("airflow.missing-xcom",)
    expected = reference(tmp_path / "dags", {}, version)
    for name in ("own", "beyond"):
        assert differences(prefix + name, expected[prefix + name], runs[name]) == []
        assert runs[name].info().warning_codes == ()


def test_a_job_carries_the_project_files_that_its_tasks_name(
    deploy: Any, admin: Any, tmp_path: Path
) -> None:
    files = ["config/prod.yaml", "sql/a.sql", "rates.csv", "seeds/a.csv", "unused/a", "ci.yaml"]
    write(tmp_path, {name: name for name in files})
    late = "def read(root):\n    return (root / 'seeds' / 'a.csv').read_text()"
    write(tmp_path, {"dags/late.py": late})
    commit(tmp_path)
    report = deploy(
        """
        import os, pathlib
        with DAG("carried"):
            @task
            def read(stage="prod"):
                import late
                root = pathlib.Path(__file__).parent.parent
                return [
                    (root / "config" / f"{stage}.yaml").read_text(),
                    open(os.path.join(os.path.dirname(__file__), "..", "sql", "a.sql")).read(),
                    root.joinpath("rates.csv").read_text(),
                    late.read(root),
                    "unused" in os.listdir(),
                ]
            read()
        """
    )

    assert json.loads(results(admin.run_job("carried"))["read"]) == [*files[:4], False]
    assert report["verdicts"]["ready"] == ["carried"]


def test_a_file_that_is_left_out_has_a_cause_and_a_remedy(tmp_path: Path) -> None:
    source = """
        with DAG("lacking"):
            BashOperator(task_id="t", bash_command="cat dags/.env dags/local.json dags/spool/new")
        """
    dags = write_dag(tmp_path, source)
    write(dags, {".env": "", ".gitignore": "local.json", "local.json": "", "../web/x": ""})
    (dags / "spool").mkdir()

    notes = [
        each["message"]
        for each in import_dags(dags)["notes"]
        if each["dag"] and not each["harmless"]
    ]

    assert len(notes) == 3
    for remedy, path in {
        "--env-file": ".env",
        ".gitignore": "local.json",
        ".gitkeep": "spool",
    }.items():
        assert any(remedy in each and each.endswith(": dags/" + path) for each in notes), notes


def test_a_new_file_that_later_runs_miss_is_a_warning(deploy: Any, admin: Any) -> None:
    deploy(
        """
        import pathlib, sqlite3
        @task
        def create(name):
            pathlib.Path(name).parent.mkdir(exist_ok=True)
            sqlite3.connect(name).executescript("CREATE TABLE t(x)")

        for dag_id, name in (("kept", "include/load_log.db"), ("passing", "tmp/dw.db")):
            with DAG(dag_id):
                create(name)

        @task(retries=1, retry_delay=0)
        def resume(ti=None):
            pathlib.Path("progress").touch()
            assert ti.try_number > 1
            pathlib.Path("progress").unlink()

        with DAG("resumed"):
            resume()
        """
    )
    lost = ("airflow.lost-change",)
    for job, codes in (("kept", lost), ("passing", ()), ("resumed", lost)):
        run = admin.run_job(job)
        run.wait()
        assert run.info().warning_codes == codes


def test_params_have_floats_of_any_size(deploy: Any, admin: Any, tmp_path: Path) -> None:
    source = """
        given = {
            "small": Param(0.00001, type="number", minimum=1e-7, maximum=1e20),
            "negative": -2.5e-9,
            "large": 1e16,
            "tiny": 1e-310,
            "limit": Param(1.5, type="number", maximum=1e308),
            "whole": Param(1e3, type="integer", minimum=0.5),
        }
        with DAG("floats", params=given):
            BashOperator(task_id="bash", bash_command="echo {{ params.small }} {{ params.large }}")
            @task
            def show(params=None):
                return repr(sorted(params.items()))
            show()
        """
    assert deploy(source)["verdicts"]["ready"] == ["floats"]

    run = admin.run_job("floats")
    results(run)
    assert differences("floats", reference(tmp_path / "dags", {})["floats"], run) == []
    params = yaml.safe_load((tmp_path / "jobs/floats.yaml").read_text())["params"]
    assert params["small"] == {"type": "number", "default": 1e-5, "min": 1e-7, "max": 1e20}


@pytest.mark.parametrize("version", VERSIONS)
def test_reading_a_withheld_environment_variable_is_a_warning(
    version: str, deploy: Any, admin: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SHOP_A_URL", "real")
    deploy(
        f"""
        import os
        @task
        def read(shop):
            return os.getenv(f"SHOP_{{shop}}_URL", "default")

        for shop in "AB":
            with DAG("shop{version[0]}" + shop, schedule=None, start_date=START):
                read(shop)
        """,
        version=version,
    )
    for shop, codes in (("A", ("airflow.missing-env",)), ("B", ())):
        run = admin.run_job(f"shop{version[0]}{shop}")
        assert results(run)["read"] == "default"
        assert run.info().warning_codes == codes
        assert ("SHOP_A_URL" in log(run)) == bool(codes)


def test_a_missing_connection_that_code_names_is_reported(
    deploy: Any, cluster: Any, tmp_path: Path
) -> None:
    uses = {
        "literal": 'BaseHook.get_connection("gone_literal")',
        "constant": "Connection.get(conn_id=NAME)",
        "hook": 'PostgresHook(database="a", postgres_conn_id="gone_hook")',
        "present": 'PostgresHook("here"), BaseHook.get_connection(str(NAME))',
    }
    source = """
from airflow.providers.postgres.hooks.postgres import PostgresHook
from airflow.sdk import BaseHook, Connection
NAME = "gone_constant"
with DAG("template"):
    BashOperator(task_id="t", bash_command="echo {{ conn.gone_template.host }}")
"""
    for name, code in uses.items():
        source += f"with DAG('{name}'):\n    @task\n    def t():\n        {code}\n    t()\n"
    (tmp_path / "c.json").write_text(json.dumps({"here": "http://127.0.0.1"}))

    report = deploy(source, "--connections", tmp_path / "c.json")

    lacking = ["constant", "hook", "literal", "template"]
    notes = {each["dag"]: each["message"] for each in report["notes"] if not each["harmless"]}
    assert notes == {e: f"the connection gone_{e} is not in Airflow's export" for e in lacking}
    assert report["verdicts"]["ready"] == ["present"]
    _, output = attempt("run", tmp_path / "jobs/.rehearsal.yaml", env=cluster.env)
    assert "These DAGs would fail: " + " ".join(lacking) in output
