"""Steps and checkpoints on a real server. test_step_crashes.py kills generated programs."""

import os
import subprocess
import sys
import textwrap

import pytest
from step_projects import STEPS, Project

from signalbox import JobError, checkpoint, flow, job, step
from signalbox_testing import LAUNCHER, Server, wait_until


@pytest.fixture
def project(tmp_path, server):
    return Project(tmp_path, {"SIGNALBOX_SERVER": server.address})


def test_steps_keep_their_results_secrets_outputs_and_logs(project, server):
    project.write("""
    @step(secret=True)
    def login():
        password = "-".join(["s3cr3t"] * 2)
        print("got", password)
        note("login")
        return {"password": password}

    @step
    def header(login):
        return "Bearer " + login["password"]

    @step
    def data(size):
        note(f"data {size}")
        task.set_output(f"size{size}", size)
        return bytes(range(250)) * (size // 250)

    @step
    def count(n):
        note(f"count {n}")
        return n

    tries = []

    @step(retries=1, retry_delay=0, ignore=["tries"])
    def flaky():
        tries.append(1)
        print("try", len(tries), end="")
        return 1 / (len(tries) - 1)

    @step
    def append(items):
        items.append(1)

    @flow(retries={"count": 1, "delay": "0s"})
    def kinds():
        print(header(login()))
        assert [len(data(n)) for n in (50_000, 7_000_000)] == [50_000, 7_000_000]
        assert [count(n) for n in range(600)] == list(range(600))
        flaky()
        append(items := [])
        assert items == [1]
        checkpoint.set("seen", checkpoint.get("seen", 0) + 1)
        crash("end")
        print("seen", checkpoint.get("seen"))
    """)
    output = project.cli("run", "flows.py")

    assert "Bearer ***" in output
    assert "seen 2" in output
    assert "::" not in output
    assert "the step append runs again, because it changes items" in output
    assert set(project.witness().values()) == {1}
    status = project.cli("status", "kinds", "--json")
    assert '"size7000000"' in status
    assert project.cli("logs", "kinds", "kinds.login").endswith("got ***\n")
    assert "try 2" in project.cli("logs", "kinds", "kinds.flaky")
    files = (each for each in server.data_dir.rglob("*") if each.is_file())
    assert [each for each in files if b"s3cr3t-s3cr3t" in each.read_bytes()] == []


def test_a_step_runs_again_if_its_effect_is_lost(project):
    project.write("""
    import subprocess
    SETTINGS = {"dry_run": False}

    @step
    def configure():
        SETTINGS["dry_run"] = True

    @step
    def add_line(text):
        with open("lines", "a") as file:
            file.write(text)

    @step
    def copy():
        subprocess.run(["cp", "lines", "copy"], check=True)

    @flow
    def inner(text):
        return add_line.submit(text)

    @step
    def nested():
        inner("b")

    @flow(retries={"count": 1, "delay": "0s"})
    def effects():
        configure()
        pathlib.Path("lines").write_text("head ")
        add_line("a")
        nested.submit().result()
        copy()
        crash("end")
        print(SETTINGS, pathlib.Path("copy").read_text())
    """)
    output = project.cli("run", "flows.py:effects")

    assert "{'dry_run': True} head ab" in output
    assert "the step configure runs again, because it changes SETTINGS" in output


HAZARDS = """
import collections, sqlite3, subprocess, pandas, polars

class Config:
    target = "dev"

FRAME, QUEUE, NESTED = pandas.DataFrame({"a": [1]}), collections.deque(), {"a": {"b": 1}}

@step
def set_class(): Config.target = "prod"
@step
def set_column(): FRAME["a"] = 2
@step
def enqueue(): QUEUE.append(1)
@step(always=True)
def set_nested(): NESTED["a"]["b"] = 2
@step
def prepare(): set_nested()
@step
def download(text): pathlib.Path("tmp.csv").write_text(text); return "tmp.csv"
@step
def clean(): subprocess.run(["sed", "-i", "s/dirty/clean/", "tmp.csv"], check=True)
@step
def load(path): note("load " + pathlib.Path(path).read_text())
@step(ignore=["connection"])
def insert(connection, n): connection.execute("insert into t values (?)", [n])
@step
def extract(): return polars.DataFrame({"a": [1, None, 3]}).filter(polars.col("a").is_not_null())
@step
def send(frame, path): note("send")
@step
def stamp(attempt): pass

@flow(retries={"count": 1, "delay": "0s"})
def hazards(only: list[str] | None = None):
    set_class(), set_column(), enqueue(), prepare()
    download("dirty"), clean()
    text = pathlib.Path("tmp.csv").read_text()
    load(download(f"file {task.info().attempt}"))
    connection = sqlite3.connect(HERE / "db")
    connection.execute("create table if not exists t (n)")
    insert(connection, 1)
    send(extract(), os.path.abspath("out"))
    stamp(task.info().attempt)
    crash("end")
    connection.commit()
    rows = connection.execute("select * from t").fetchall()
    print(only, Config.target, FRAME.a[0], len(QUEUE), NESTED["a"], text, rows)
"""


def test_a_second_attempt_ends_as_plain_python_does(project):
    project.write(HAZARDS)
    output = project.cli("run", "flows.py")

    assert "None prod 2 1 {'b': 2} clean [(1,)]" in output
    assert project.witness() == {"load file 1": 1, "load file 2": 1, "send": 1}
    assert "their work may be repeated: download.2, load, stamp" in output


def test_a_submitted_step_that_nothing_reads_fails_its_task(project):
    project.write("""
    @step
    def broken():
        raise OSError("no disk")

    @flow
    def unread():
        broken.submit()
    """)
    assert "OSError: no disk" in project.cli("run", "flows.py", code=1)


def test_a_script_needs_the_key(project):
    command = f"{LAUNCHER} checkpoint set a 1"
    assert "checkpoints: true" in project.cli("run", "--", "sh", "-c", command, code=1)


@pytest.mark.exhaustive
def test_an_attempt_continues_to_store_steps_after_its_server_restarts(tmp_path):
    with Server(tmp_path / "data") as server:
        project = Project(tmp_path, {"SIGNALBOX_SERVER": server.address})
        project.write(STEPS + textwrap.dedent("""
        @flow(retries={"count": 1, "delay": "0s"})
        def main():
            add(1, 1)
            while not (HERE / "go").exists():
                time.sleep(0.05)
            add(2, 2)
            crash("end")
        """))
        run = project.submit("flows.py")
        wait_until("a step has run", project.witness)
        server.kill()
        (tmp_path / "go").touch()
        server.start()
        project.cli("fetch", run, "--follow")
        assert project.witness() == {"add 1 1": 1, "add 2 2": 1}


def test_equal_arguments_have_one_digest_in_every_process_and_others_differ():
    program = """
    import dataclasses, datetime, decimal, pickle, re, numpy, pandas, polars, pyarrow
    from signalbox._digest import of

    @dataclasses.dataclass
    class Point:
        tags: set

    def values(n):
        frame = pandas.DataFrame({"a": [1.5, None], "s": ["x", None]})
        frame["b"] = pandas.array([2**60 + n, None], dtype="Int64")
        frame["t"] = pandas.to_datetime(["2026-01-01", None], utc=True)
        return [
            n, str(n), n + 0.5, [n], (n,), {n}, {"k": n}, b"%d" % n, {"a", "b", "c", str(n)},
            Point({"x", "y", str(n)}), datetime.date(2026, 1, n), decimal.Decimal(n),
            re.compile(str(n)), frame, frame["b"], numpy.arange(3000) // 2999 * n,
            polars.DataFrame({"a": [n, None]}), pyarrow.table({"a": [n]}),
        ]

    found = [of(each) for n in (1, 2) for each in values(n)]
    assert found == [of(pickle.loads(pickle.dumps(each))) for n in (1, 2) for each in values(n)]
    found += [of(lambda: n) for n in (1, 2)] + [of(lambda: 1), of(lambda: 2), of(True), of(1.0)]
    assert None not in found and len(set(found)) == len(found)
    assert of(iter([1])) is None and of(open(pickle.__file__)) is None
    print(found)
    """
    first, second = (
        subprocess.check_output(
            [sys.executable, "-c", textwrap.dedent(program)],
            env=os.environ | {"PYTHONHASHSEED": seed},
        )
        for seed in "12"
    )
    assert first == second


@step
def double(n):
    return 2 * n


@flow(schedule="@daily", retries=2)
def doubled(n: int = 2):
    checkpoint.set("n", n)
    return double.submit(double.submit(n))


@job(version=2)
def compiled():
    double(1)


def test_without_a_server_a_step_is_a_plain_call():
    assert doubled(3) == 12
    assert doubled.test({"n": 5}).value == 20
    assert checkpoint.get("n", "none") == "none"


def test_a_step_in_a_compiled_job_is_rejected():
    with pytest.raises(JobError, match="use @flow"):
        compiled.test()
