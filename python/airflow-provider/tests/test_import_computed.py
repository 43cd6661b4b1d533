"""Values and file names that a DAG computes are not fixed, lost or overlooked by the import."""

import json
import subprocess
import textwrap

import pytest
import yaml
from importing import PRELUDE, TIME, import_dags, log, results
from test_import_projects import write

from signalbox_testing import cli, wait_until


@pytest.mark.parametrize("version", ["3", "2.11.2"])
def test_an_omitted_param_has_its_computed_default(version, deploy, admin, cluster, tmp_path):
    name, out = "omitted" + version[0], tmp_path / "out"
    out.touch()
    out.chmod(0o666)
    values = {"list": ["a"], "object": {"k": 1}, "flag": True, "n": 2, "ratio": 0.5, "text": "t"}
    source = f"""
        from airflow.{"sdk" if version == "3" else "decorators"} import task_group
        from airflow.{"sdk" if version == "3" else "models.param"} import Param
        from airflow.{"providers.standard." * (version == "3")}operators import trigger_dagrun
        VALUES = {values!r}
        params = {{**VALUES, "typed": Param(VALUES["list"], type="array")}}
        with DAG("{name}", schedule="@yearly", catchup=False, start_date=START, params=params):
            @task
            def show(n=0, params=None):
                with open({str(out)!r}, "a") as file:
                    print(sorted(params.items()), file=file)
            @task_group
            def group(n):
                show.override(task_id="item")(n)
            show() >> group.expand(n=[0])
        with DAG("{name}_trigger", schedule=None, start_date=START):
            trigger_dagrun.TriggerDagRunOperator(
                task_id="start", trigger_dag_id="{name}", wait_for_completion=True
            )
        """
    deploy(source, version=version)

    def assert_shown(**passed):
        expected = str(sorted((values | {"typed": ["a"]} | passed).items()))
        assert out.read_text().splitlines() == [expected] * 2
        out.write_text("")

    results(admin.run_job(name))
    assert_shown()
    results(admin.run_job(name, params={"list": [], "object": {}, "flag": False}))
    assert_shown(list=[], object={}, flag=False)
    results(admin.run_job(name + "_trigger"))
    assert_shown()
    cli("backfill", name, "--from", "2025-12-31", "--to", TIME, env=cluster.env)
    wait_until("the backfill has run", lambda: out.read_text().count("\n") == 2)
    assert_shown()


def test_scheduled_runs_and_approvals_have_the_default_of_a_list(deploy, admin, cluster, tmp_path):
    (out := tmp_path / "out").touch()
    out.chmod(0o666)
    deploy(f"""
        from airflow.providers.standard.operators.hitl import HITLOperator
        TABLES = sorted("ab")
        with DAG("often", schedule=timedelta(seconds=5), start_date=START, params={{"t": TABLES}}):
            BashOperator(task_id="b", bash_command="echo ={{{{ params.t | join }}}} >>{out}")
        with DAG("entry"):
            HITLOperator(task_id="ask", subject="?", options=["a"], params=dict(t=TABLES, u=TABLES))
        """)
    try:
        wait_until("a scheduled run has written", out.read_text)
    finally:
        cli("job", "pause", "often", env=cluster.env)
    run = admin.run_job("entry")
    wait_until("it asks", lambda: any(task.awaits_approval for task in run.info().tasks))

    run.approve("ask-approval", inputs={"choice": "a", "u": []})

    found = (out.read_text().split()[0], json.loads(results(run)["ask"])["params_input"])
    assert found == ("=ab", {"t": ["a", "b"], "u": []})


def test_computed_limits_of_a_param_are_checked_in_each_run(deploy, admin, tmp_path):
    (limit := tmp_path / "limit").write_text("1")
    source = f"""
        limit = open({str(limit)!r}).read()
        with DAG("limits", params={{
            "x": Param("0", enum=["0", limit]),
            "n": Param(0, type="integer", minimum=0, maximum=int(limit)),
            "fixed": Param(limit and "a", enum=["a", "b"]),
        }}):
            BashOperator(task_id="b", bash_command="echo {{{{ params.x }}}}-{{{{ params.n }}}}")
        """
    deploy(source)
    limit.write_text("2")

    assert results(admin.run_job("limits", params={"x": "2", "n": 2}))["b"] == "2-2"
    refused = admin.run_job("limits", params={"x": "1"})
    refused.wait(300, check=False)
    assert "'1' is not one of" in log(refused)
    params = yaml.safe_load((tmp_path / "jobs/limits.yaml").read_text())["params"]
    assert (params["fixed"]["choices"], params["n"]["min"]) == (["a", "b"], 0)


@pytest.mark.parametrize("version", ["3", "2.11.2"])
def test_a_value_from_outside_the_project_is_not_copied(version, tmp_path):
    (outside := tmp_path / "value").write_text("old")
    reads = {
        "file": f"open({str(outside)!r}).read()",
        "helper": "__import__('helper').VALUE",
        "library": f"__import__('linecache').getline({str(outside)!r}, 1).strip()",
        "process": "__import__('subprocess').getoutput('echo old')",
        "exists": f"'old' if os.path.exists({str(outside)!r}) else 'new'",
        "carried": "open(os.path.dirname(__file__) + '/value.txt').read()",
        "zone": "pendulum.timezone('Europe/Berlin').name and __import__('smtplib') and 'old'",
    }
    files = {"helper.py": f"VALUE = open({str(outside)!r}).read()", "value.txt": "old"}
    for name, code in reads.items():
        files[f"{name}_dag.py"] = textwrap.dedent(f"""
            import os, pendulum
            from airflow import DAG
            from airflow.operators.bash import BashOperator
            value = {code}
            with DAG("{name}", schedule=None, params={{"y": "old"}}):
                BashOperator(task_id="text", bash_command=f"echo {{value}}")
                BashOperator(task_id="x", bash_command="{{{{ params.x }}}}", params={{"x": value}})
                BashOperator(task_id="y", bash_command="{{{{ params.y }}}}", params={{"y": value}})
                BashOperator(task_id="literal", bash_command="echo {{{{ params.y }}}}")
            """)
    write(tmp_path / "project/dags", files)

    report = import_dags(tmp_path / "project/dags", version=version)

    native = {job["dag"]: job["native"] for job in report["jobs"]}
    assert native == dict.fromkeys(reads, 1) | {"carried": 4, "zone": 4}


def test_patterns_name_files_but_messages_do_not(tmp_path):
    uses = {
        "glob": ('list(HERE.glob("rates_*.csv"))', "dags/rates_1.csv"),
        "class": ('list(HERE.glob("rates_[0-9].cs?"))', "dags/rates_1.csv"),
        "shell": ('os.system("ls *.csv")', "dags/rates_1.csv"),
        "variable": ('os.system("cat ${STAGE}.local.json")', "dags/prod.local.json"),
        "fstring": ('open(HERE / f"{HERE.name}.local.json")', "dags/prod.local.json"),
        "added": ('open("rates_" + HERE.name + ".csv")', "dags/rates_1.csv"),
        "percent": ('open("%s.local.json" % HERE.name)', "dags/prod.local.json"),
        "printed": ('print("rows: " + open("rates_1.csv").read())', "dags/rates_1.csv"),
        "untracked": ('open(HERE / "vendor/new.txt")', "dags/vendor"),
        "tracked": ('open(HERE / "vendor/forced.txt")', "dags/vendor"),
        "other": ('open(f"other_{HERE.name}.csv"), f"{HERE}.{HERE}", "sql/*.csv"', None),
        "raised": ('raise OSError("No " + HERE.name + ". Apply docs/a.sql")', None),
        "logged": ('logging.warning(f"{HERE}: see docs/a.sql")', None),
    }
    present = "docs/a.sql dags/rates_1.csv dags/prod.local.json dags/vendor/new.txt"
    files = dict.fromkeys([*present.split(), "dags/vendor/forced.txt"], "")
    files[".gitignore"] = "*.csv\n*.local.json\nvendor/\n"
    for name, (code, _) in uses.items():
        files[f"dags/{name}_dag.py"] = PRELUDE + f'with DAG("{name}"):\n  @task\n  def work():\n'
        files[f"dags/{name}_dag.py"] += f"    {code}  # T\n  work()\n"
    files["dags/short.sh"] = "echo $U"
    write(tmp_path, files)
    for command in (["init", "-q"], ["add", "-f", "dags/vendor/forced.txt"]):
        subprocess.run(["git", *command], cwd=tmp_path, check=True)

    report = import_dags(tmp_path / "dags", env={"T": "unrelated", "U": "used"})

    notes = {e["dag"]: e["message"] for e in report["notes"] if e["dag"] and not e["harmless"]}
    lacking = {name: paths for name, (_, paths) in uses.items() if paths}
    assert {dag: message.rpartition(": ")[2] for dag, message in notes.items()} == lacking
    line = PRELUDE.count("\n") + 4
    assert all(f"dags/{dag}_dag.py:{line} " in message for dag, message in notes.items())
    job = (tmp_path / "jobs/glob.yaml").read_text()
    assert ("env_U" in job, "env_T" in job) == (True, False)
