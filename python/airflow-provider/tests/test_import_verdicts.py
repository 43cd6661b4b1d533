"""A DAG that is "ready" behaves as in Airflow, and the reports name the others."""

import textwrap

import pytest
import yaml
from importing import PRELUDE_2, import_dags, results, write_dag
from test_import_projects import attempt, write


@pytest.mark.parametrize("version", ["3", "2.11.2"])
def test_a_computed_param_has_its_current_value(version, deploy, admin, tmp_path):
    name, day = "computed" + version[0], tmp_path / "day"
    day.write_text("1")
    source = f"""
        from airflow.{"sdk" if version == "3" else "decorators"} import task_group
        day = int(open({str(day)!r}).read())
        def adjust(params):
            params["changed"] = day
        given = dict(mode="full" if day == 7 else "incremental", day=day, changed=1, fixed=1)
        with DAG("{name}", schedule=None, start_date=START, params=given) as dag:
            adjust(dag.params)
            @task
            def show(n=0, params=None):
                return "{{mode}} {{day}} {{changed}} {{fixed}}".format(**params)
            show()
            @task_group
            def group(n):
                show.override(task_id="item")(n)
            group.expand(n=[0])
            BashOperator(task_id="bash", bash_command="echo {{{{ params.mode }}}}")
        """
    deploy(source, version=version)
    day.write_text("7")

    found = results(admin.run_job(name))
    assert (found["show"], found["bash"]) == ("full 7 7 1", "full")
    assert [v for task, v in found.items() if task.endswith("item")] == ["full 7 7 1"]
    passed = {"mode": "incremental", "changed": 1, "fixed": 2}
    assert results(admin.run_job(name, params=passed))["show"] == "incremental 7 1 2"


def test_only_literal_arguments_are_copied_to_a_job_file(tmp_path):
    source = """
        from airflow.sdk import dag
        never = pendulum.now().year < 2000
        REGION = "eu"
        SHARED = {"region": REGION, "n": Param(-1, type="integer"), "days": ["a"], "week": 1 + never}
        with DAG("named", params=SHARED, default_args={"retries": 1}):
            BashOperator(task_id="fixed", bash_command="echo {{ params.region }}")
            BashOperator(task_id="chosen", bash_command="echo a" if never else "echo b")
            BashOperator(task_id="passed", bash_command="env", env={"N": str(1 + never)})
        changed = {"mode": "a"}
        if never:
            changed["mode"] = "b"
        first = DAG("changed", params=changed)
        second = DAG("either", params={"mode": "b"}) if never else DAG("either", params={"mode": "a"})
        third = DAG("merged", params={"mode": "a", **({"mode": "b"} if never else {})})
        def factory(name, **options):
            return DAG(name, **options)
        fourth = factory("made", params={"mode": "a"})
        @dag
        def signature(mode="a", week=1 + never): ...
        @dag(dag_id="called")
        def function(mode="a"): ...
        signature(), function("b" if never else "a")
        """
    report = import_dags(write_dag(tmp_path, source))

    def defaults(dag):
        params = yaml.safe_load((tmp_path / f"jobs/{dag}.yaml").read_text())["params"]
        return {k: v["default"] for k, v in params.items() if "default" in v and k != "conf"}

    assert {job["dag"]: defaults(job["dag"]) for job in report["jobs"]} == {
        "named": {"region": "eu", "n": -1, "days": '["a"]'},
        "signature": {"mode": "a"},
        "made": {"mode": "a"},
        **{each: {} for each in ("changed", "either", "merged", "called")},
    }
    in_shim = {note["task"] for note in report["notes"] if "runs in the shim" in note["message"]}
    assert in_shim == {"chosen", "passed"}


@pytest.mark.parametrize("version", ["3", "2.7.3"])
def test_a_dag_that_uses_a_file_which_its_job_lacks_needs_a_check(version, tmp_path):
    uses = {
        "script": ('os.system(f"sh {HERE}/scripts/sync.sh")', ".env, dags/scripts/.env"),
        "dotenv": ("from dotenv import load_dotenv", ".env, dags/scripts/.env"),
        "ignored": ('(HERE / "out" / "rows.csv").write_text("")', "dags/out"),
        "empty": ('open(os.path.join(HERE, "spool", "new"), "w")', "dags/spool"),
        "listed": ('list(HERE.glob("rates/*.csv"))', "dags/rates/local.csv"),
        "beside": ('open(HERE.parent / "data" / "new.txt", "w")', "data"),
        "imported": ("import local_settings", "dags/local_settings.py"),
        "other_script": ('os.system(f"sh {HERE}/scripts/plain.sh")', None),
        "kept": ('open(f"{HERE}/rates/public.csv")', None),
        "unrelated": ('{"data": "https://example.com/out/x", "out": "/tmp/data/x"}["data"]', None),
    }
    files = {
        ".gitignore": "out/\n/data\nlocal_*\n",
        "dags/rates/.gitignore": "*.csv\n!public.csv\n",
        "dags/scripts/sync.sh": 'sh "$(dirname "$0")"/inner.sh',
        "dags/scripts/inner.sh": '. "$(dirname "$0")/.env"',
        "dags/scripts/plain.sh": "#!/usr/bin/env bash\n# Needs no .env\necho out of data",
    }
    present = ".env env/x data/old dags/scripts/.env dags/out/old dags/local_settings.py"
    files |= dict.fromkeys([*present.split(), "dags/rates/local.csv", "dags/rates/public.csv"], "")
    for name, (code, _) in uses.items():
        files[f"dags/{name}_dag.py"] = PRELUDE_2 + textwrap.dedent(f"""
            import os, pathlib
            HERE = pathlib.Path(__file__).parent
            with DAG("{name}", schedule=None, start_date=START):
                @task
                def work():
                    "Unlike the others, it writes nothing to out/."
                    {code}
                work()
            """)
        if version == "3":
            files[f"dags/{name}_dag.py"] = files[f"dags/{name}_dag.py"].replace(", Dataset", "")
    write(tmp_path, files)
    (tmp_path / "dags/spool").mkdir()

    report = import_dags(tmp_path / "dags", version=version)

    notes = [each for each in report["notes"] if each["dag"] and not each["harmless"]]
    lacking = {name: paths for name, (_, paths) in uses.items() if paths}
    assert {each["dag"]: each["message"].rpartition(": ")[2] for each in notes} == lacking
    assert report["verdicts"]["ready"] == sorted(uses.keys() - lacking.keys())


def test_the_last_error_of_a_rehearsal_names_each_failed_dag(cluster, tmp_path):
    source = """
        for name in ("first", "summary", "second.v2", "sound"):
            with DAG(name):
                BashOperator(task_id="t", bash_command="true" if name == "sound" else "{{ 1 / 0 }}")
        """
    import_dags(write_dag(tmp_path, source))

    code, output = attempt("run", tmp_path / "jobs/.rehearsal.yaml", env=cluster.env)

    assert code == 1
    assert "first second.v2 summary" in "".join(output.splitlines()[-3:]), output
