"""Python tasks on a server: results, logs and errors."""

import json
import os
import pickle
import re
import shutil
import subprocess
import sys

import exchanged
import hypothesis
import programs
import pytest
from hypothesis import strategies as st
from projects import Project, assert_succeeded

SEED = int(os.environ.get("SIGNALBOX_TEST_SEED", "0"))
EXAMPLES = int(os.environ.get("SIGNALBOX_TEST_EXAMPLES", "0"))


@pytest.fixture
def project(tmp_path, server):
    return Project(tmp_path, server)


@pytest.fixture(params=[1, 2])
def each_version(project, request):
    if request.param == 2:
        project.write("pyproject.toml", "[tool.signalbox]\njob-version = 2\n")


@pytest.mark.exhaustive
def test_tables_pass_between_libraries_and_sql(project):
    project.write(
        "frames.py",
        """
        import os
        from datetime import date
        from decimal import Decimal
        import pandas as pd, polars as pl, pyarrow as pa
        from signalbox import job, task

        def original(shop):
            return pd.DataFrame({
                "shop": pd.Categorical([shop]), "n": pd.array([2**60 + 1], "Int64"),
                "at": pd.to_datetime(["2026-01-31 10:00"]).tz_localize("Asia/Kolkata"),
                "low": [-2**63], "day": [date(2026, 1, 31)], "price": [Decimal("0.10")]})
        @task
        def extract(shop: str) -> pd.DataFrame:
            return original(shop)
        @task
        def join(frames: list[pd.DataFrame], again: list[pa.Table]) -> pl.DataFrame:
            for shop, each in zip(["north", "south"], frames, strict=True):
                pd.testing.assert_frame_equal(each, original(shop))
            return pl.from_arrow(pa.concat_tables(again))
        @task
        def check(totals: pd.DataFrame, loaded: int):
            assert not [name for name in os.listdir("signalbox-results") if "extract" in name]
            assert (totals.total[0], loaded) == (Decimal("0.20"), 2)
        @job
        def frames(shops: list[str] = ["north", "south"]):
            each = extract.map(shops)
            both = join(each, each)
            totals = task.sql("select sum(price) total from t", tables={"t": both})
            check(totals, task.load(both, into={"table": "frames", "mode": "replace"}).rows)
        """,
    )

    assert_succeeded(project.run("frames.py", "frames"), project)


def test_a_value_arrives_as_it_was_returned(project):
    project.write(
        "values.py",
        """
        import dataclasses, datetime as dt, decimal, math, random, uuid
        from signalbox import job, task

        @dataclasses.dataclass
        class Everything:
            text: str
            at: dt.datetime
            took: dt.timedelta
            money: decimal.Decimal
            id: uuid.UUID
            blob: bytes
            by_day: dict[dt.date, list[float]]
            pair: tuple[int, str | None]

        def sample(seed):
            r = random.Random(seed)
            return Everything(
                r.choice(["", "7", "null", "a\\n${b}", "é😀" * 9000]),
                dt.datetime.fromtimestamp(r.random() * 2e9, dt.timezone.utc),
                dt.timedelta(microseconds=r.randint(-10**12, 10**12)),
                decimal.Decimal(r.randint(0, 10**30)).scaleb(-r.randint(0, 9)),
                uuid.UUID(int=r.getrandbits(128)), r.randbytes(r.randint(0, 9)),
                {dt.date(2026, 1, 1): [r.choice([r.random(), math.inf]) for _ in range(r.choice([0, 3, 2000]))]},
                (r.getrandbits(80), r.choice([None, "", "x"])))
        @task
        def make(seed: int) -> Everything:
            return sample(seed)
        @task
        def nothing() -> int | None:
            return None
        @task
        def pair() -> tuple[float, list[int]]:
            return math.nan, list(range(9000))
        @task
        def check(made: list[Everything], nested: dict[str, list[int | None]], x: float, many: list[int]):
            assert made == [sample(seed) for seed in range(12)]
            assert (nested, math.isnan(x), many) == ({"a": [1, None]}, True, list(range(9000)))
        @job
        def values():
            check(make.map(range(12)), {"a": [1, nothing()]}, *pair())
        """,
    )

    assert_succeeded(project.run("values.py", "values"), project)


@pytest.mark.parametrize("seed", range(SEED, SEED + max(3, EXAMPLES)))
def test_a_generated_job_runs_as_in_plain_python(project, seed):
    source = programs.program(seed)
    project.write("generated.py", programs.IMPORTS + source)
    calls, end = programs.in_plain_python(source)

    project.run(f"generated.py:generated-{seed}", f"generated-{seed}")
    assert re.findall("CALL .*", project.log) == calls
    assert (end if "Error" in end else "run SUCCEEDED") in project.log


@pytest.mark.exhaustive
def test_generated_values_and_files_pass_through_maps(project):
    values = []

    @hypothesis.seed(SEED)
    @hypothesis.settings(
        max_examples=max(6, EXAMPLES),
        database=None,
        deadline=None,
        suppress_health_check=list(hypothesis.HealthCheck),
    )
    @hypothesis.given(st.lists(exchanged.VALUES, min_size=4, max_size=4))
    def draw(some):
        values.append(some)

    draw()
    (project.directory / "values.pickle").write_bytes(
        pickle.dumps([None, "", -0.0, 1e22, 2**80, *values])
    )
    shutil.copy(exchanged.__file__, project.directory)
    project.write("pyproject.toml", "[tool.signalbox]\njob-version = 2\n")
    project.write(
        "drawn.py",
        """
        import pickle
        from pathlib import Path
        import pyarrow as pa
        from signalbox import job, task

        @task
        def make(): return pickle.loads(Path("values.pickle").read_bytes())
        @task
        def same(value): return value
        @task
        def write(n: int):
            Path(f"parts/{n}").mkdir(parents=True)
            Path(f"parts/{n}/rows").write_text(str(n))
            return [Path(f"parts/{n}"), [pa.table({"n": [n]})] + [bytes([x]) for x in range(200)]]
        @task
        def edit(part):
            (part[0] / "rows").write_text(f"edited {part[1][0]['n'][0]} {len(part[1])}")
            return b"it has a result file too"
        @task
        def check(whole, mapped, parts):
            from exchanged import assert_same
            assert_same([whole, mapped], [make(), make()])
            assert [(each[0] / "rows").read_text() for each in parts] == ["edited 1 201", "edited 2 201"]
        @job
        def drawn():
            whole, parts = make(), write.map([1, 2])
            edit.map(parts)
            check(whole, same.map(whole), parts)
        """,
    )

    assert_succeeded(project.run("drawn.py", "drawn"), project)


@pytest.mark.exhaustive
def test_a_server_gives_tasks_what_a_test_gives_them(project, each_version):
    project.write(
        "alike.py",
        """
        import collections, datetime as dt, pandas as pd
        from signalbox import job, task

        @task
        def same(x): return x
        @task
        def long(): return "x" * 20_000
        @task
        def frame(wide: bool) -> pd.DataFrame:
            return pd.DataFrame({"a": [2.5], "b": [2**60 + 1]} if wide else {"a": [1]})
        @task
        def check(items, again, unset: str | None, n, text: str, at: dt.datetime, seen: collections.Counter):
            assert items == again == [1, "2", True, 1.5]
            assert (unset, n, len(text), at.tzinfo, seen["b"]) == (None, 5, 20_002, None, 0)
            assert task.param("n", int) == 5
        @task
        def check_rows(rows: pd.DataFrame):
            assert (list(rows.a), int(rows.b[1])) == ([1, 2.5], 2**60 + 1)
        @job
        def alike(unset: str | None = None, n=5):
            items = same.map([1, "2", True, 1.5])
            check(items, same.map(items), unset, n, f"<{long()}>", dt.datetime(2026, 1, 1), collections.Counter(a=1))
            check_rows(task.sql("from t order by a", tables={"t": frame.map([False, True])}))

        if __name__ == "__main__":
            alike.test(stubs={"sql": pd.DataFrame(), "check_rows": None})
        """,
    )

    assert_succeeded(project.run("alike.py", "alike"), project)
    subprocess.run([sys.executable, "alike.py"], cwd=project.directory, check=True)


@pytest.mark.exhaustive
def test_a_long_list_reaches_a_map_and_a_script(project):
    project.write("long.py", "def names(): return [str(i) * 9000 for i in range(3)]")
    project.write(
        "long.yaml",
        """
        version: 2
        assets: [long.py]
        tasks:
          looped: {python: "long:names"}
          each: {needs: looped, for-each: "${tasks.looped.result}", script: "[ ${#SIGNALBOX_EACH} = 9000 ]"}
          passed: {python: "long:names"}
          whole: {needs: passed, env: {ALL: "${tasks.passed.result}"}, script: "[ ${#ALL} = 27010 ]"}
        """,
    )

    assert_succeeded(project.run("long.yaml", "long"), project)


def test_version_2_binds_values_in_sql_and_tells_a_hook_what_failed(project):
    project.write(
        "bound.py",
        """
        from functools import partial
        from signalbox import job, task

        @task
        def shops() -> list[str]: return ["it's", "a, b"]
        @task
        def check(found: bool, nothing: int | None): assert (found, nothing) == (True, None)
        @task
        def notify(failed: list[str]): print("notified of", failed)
        @job(version=2, hooks={"on_failure": partial(notify, "${run.failed}")})
        def bound(shop: str = "it's"):
            row = task.sql(f'select {shop} in {shops()} "values.found", null "values.nothing"')
            task.script("false; true", needs=check(row.found, row.nothing))
        """,
    )

    project.run("bound.py", "bound")
    assert "notified of ['script']" in project.log


def test_yaml_tasks_pass_tables_too(project):
    project.write(
        "steps.py",
        """
        import pyarrow as pa
        def make(): return {"table": pa.table({"n": [1, 2]}), "name": "x"}
        def use(table): return table.num_rows
        """,
    )
    project.write(
        "tables.yaml",
        """
        assets: [steps.py]
        tasks:
          make: {python: "steps:make"}
          use: {needs: make, python: "steps:use", params: {table: "${tasks.make.table}"}}
          sum:
            needs: make
            sql: SELECT sum(n) AS "values.n" FROM read_parquet(getvariable('tasks.make.table'))
        """,
    )

    tasks = project.run("tables.yaml", "tables")
    assert_succeeded(tasks, project)
    assert (tasks["use"]["values"], tasks["sum"]["values"]) == ({"result": "2"}, {"n": "3"})


def test_logs_and_failures_show_their_cause(project):
    project.write(
        "trouble.py",
        """
        import atexit, ctypes, logging, sys, time
        from signalbox import job, task

        @task
        def logs():
            logging.getLogger("etl").info("read %d rows", 3)
            logging.getLogger("etl").debug("hidden")
            breakpoint()
        @task
        def raises():
            atexit.register(print, "closing", file=sys.stderr)
            raise KeyError("shop")
        @task(timeout="5s")
        def sleeps():
            try:
                time.sleep(600)
            finally:
                print("cleaned up")
        @task
        def crashes():
            ctypes.string_at(0)
        @job
        def trouble():
            logs(), raises(), sleeps(), crashes()
        """,
    )

    tasks = project.run("trouble.py", "trouble")
    assert tasks["logs"]["state"] == "SUCCEEDED"
    assert tasks["raises"]["message"].endswith("KeyError: 'shop'")
    for text in (
        "INFO etl: read 3 rows",
        "signalbox debug",
        "in sleeps",
        "cleaned up",
        "in crashes",
    ):
        assert text in project.log
    assert "hidden" not in project.log


@pytest.mark.exhaustive
def test_a_worker_supplies_the_decorators(project, tmp_path_factory):
    bare = tmp_path_factory.mktemp("bare")
    subprocess.run(["python", "-m", "venv", "--without-pip", bare], check=True)
    project.write(
        "supplied.py",
        f"""
        import signalbox, subprocess, sys
        from signalbox import job, task

        @task(env={{"PATH": "{bare}/bin:/bin", "PYTHONPATH": ""}})
        def where() -> str:
            subprocess.run([sys.executable, "-c", "from signalbox import *; task.info()"], check=True)
            return signalbox.__file__
        @job
        def supplied():
            where()
        """,
    )

    tasks = project.run("supplied.py", "supplied")
    assert_succeeded(tasks, project)
    assert "/.sdk-" in tasks["where"]["values"]["result"]


def test_loops_nested_tasks_and_paths_run_as_in_a_test(project):
    project.write(
        "looped.py",
        """
        from datetime import date
        from pathlib import Path
        from signalbox import job, task

        @task
        def directory() -> Path:
            Path("parts").mkdir()
            return Path("parts")
        @task
        def write(where: Path, name) -> None:
            where.mkdir(exist_ok=True)
            (where / f"{name!r}.txt").write_text("")
        @task
        def same(value): return value
        @job
        def month(number: int, day: date):
            return same(number), day.replace(month=same(number))

        @job(version=2)
        def looped(names: list[str] = ["12", "a b"], day: date = date(2026, 1, 3)):
            import os
            parts, found = directory(), []
            for name in names:
                write(parts, name)
                found.append([same((name, each)) for each in same([None, day])])
            write.map(Path("fixed"), [1, 2])

            @task(description="It is defined inside its job.")
            def report(months, fixed=Path("fixed")):
                print("GOT", found, months, sorted(os.listdir(parts)), sorted(os.listdir(fixed)))
            report(month.map([1, 2], day))

        if __name__ == "__main__":
            looped.test()
        """,
    )
    day = "datetime.date(2026, 1, 3)"
    expected = (
        f"GOT [[('12', None), ('12', {day})], [('a b', None), ('a b', {day})]]"
        f" [(1, {day}), (2, {day.replace('1', '2')})]"
        """ ["'12'.txt", "'a b'.txt"] ['1.txt', '2.txt']"""
    )

    assert expected in subprocess.check_output(
        [sys.executable, "looped.py"], cwd=project.directory, text=True
    )
    assert_succeeded(project.run("looped.py:looped", "looped"), project)
    assert expected in project.log


@pytest.mark.parametrize(
    ("body", "ran", "result"),
    [
        ("return say('delete')", [], None),
        ("if not ask: return say('no')\n            return say('delete')", ["say"], "no"),
    ],
)
def test_a_rejected_optional_approval_does_not_run_the_next_task(project, body, ran, result):
    project.write(
        "gate.py",
        f"""
        from signalbox import job, task
        @task
        def say(text: str) -> str:
            return text
        @job(version=2)
        def gate():
            ask = task.approval("Delete?", optional=True, timeout="1s")
            {body}
        """,
    )
    tasks = project.run("gate.py", "gate")
    run = json.loads(project.cli("status", "gate", "--json").stdout)
    assert run["state"] == "SUCCEEDED", project.log
    assert [x for x in tasks if x.startswith("say") and tasks[x]["state"] != "SKIPPED"] == ran
    assert tasks.get("return", {}).get("values", {}).get("result") == result


def test_a_job_in_the_temporary_directory_runs(project):
    project.write(
        "here.py",
        """
        from signalbox import job, task
        @task
        def one(): pass
        @job
        def here(): one()
        """,
    )
    result = project.cli("run", "here.py", JDK_JAVA_OPTIONS=f"-Djava.io.tmpdir={project.directory}")
    assert result.returncode == 0, result.stderr
