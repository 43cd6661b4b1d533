"""A flow that fails once ends as plain Python does, or else has the warning that names the hazard."""

import subprocess
import sys
import textwrap

import pytest
from step_projects import Project

COMMON = """
import contextvars, functools, sqlite3, tempfile

def outage():
    if task.in_task() and task.info().attempt == 1:
        raise ConnectionError("down")

def sql(text):
    with sqlite3.connect(HERE / ("db" if task.in_task() else "plain.db")) as db:
        return db.execute(text).fetchall()

def export(name):
    if name == "north":
        outage()
    return name

def each_shop(call):
    done = []
    for name in ("north", "south"):
        try:
            done.append(call(name))
        except ConnectionError:
            pass
    assert len(done) == 2
    return done

@step
def download(path, text):
    pathlib.Path(path).write_text(text)
    return path

@step
def load(path):
    note("load " + pathlib.Path(path).read_text())

@flow(retries={"count": 1, "delay": "0s"})
def main():
    for case in CASES:
        print("got", case.__name__, case())
"""

# Each of these fails in the first attempt, which must not keep the others from running.
CALLERS = """
class Shop:
    def __init__(self, name): self.name = name
    def export(self): return export(self.name)

class Settings:
    shop = ""

SHOP = contextvars.ContextVar("shop")

def method(name): return step(Shop(name).export)()
def partial(name): return step(functools.partial(export, name))()
def lambdas(name): return step({"north": lambda: export("north"), "south": lambda: export("south")}[name])()

@step
def by_context(kind):
    return export({"variable": os.getenv("SHOP"), "context": SHOP.get(""), "setting": Settings.shop}[kind])

def variable(name): os.environ["SHOP"] = name; return by_context("variable")
def context(name): SHOP.set(name); return by_context("context")
def setting(name): Settings.shop = name; return by_context("setting")

def callers():
    kinds = (method, partial, lambdas, variable, context, setting)
    with ThreadPoolExecutor(1) as pool:
        results = [pool.submit(each_shop, each) for each in kinds]
    return [each.result() for each in results]

CASES = [callers]
"""

EFFECTS = """
import duckdb, math, numpy
MISSING, OWN = object(), duckdb.connect()

def files():
    load(download(HERE / "day.csv", "outside"))
    for text in "ab":
        load(download(HERE / "page.csv", text))
    with tempfile.TemporaryDirectory() as directory:
        load(download(directory + "/day.csv", "temporary"))

@step
def upload():
    with tempfile.NamedTemporaryFile(delete=False, dir=HERE) as file:
        file.write(b"left behind")
    note("upload")

@step
def batch(cursor): return cursor.fetchmany(2)

def cursor():
    rows = sqlite3.connect(HERE / "db").execute("values (1), (2), (3), (4)")
    return batch(rows) + rows.fetchall()

@step
def to_default(): duckdb.execute("update t set n = 2")
@step
def to_own(): OWN.execute("insert into t values (3)")

def in_memory():
    for each in (duckdb, OWN):
        each.execute("create table t as select 1 as n")
    to_default(), to_own()
    return [each.execute("from t").fetchall() for each in (duckdb, OWN)]

@step
def look_up(): return MISSING

def sentinel(): return look_up() is MISSING

@step
def pages():
    for text in "ab":
        (HERE / "next.csv").write_text(text)
        yield HERE / "next.csv"

def lazy(): return [each.read_text() for each in pages()]

@step
def numbers(): yield from range(2)
@step
def collected(): note("collected"); return list(numbers())

@step
def gaps(): return [numpy.nan, math.nan, 1.0]

def nans(): return [(each is numpy.nan, each is math.nan) for each in gaps()]

CASES = [files, upload, cursor, in_memory, sentinel, lazy, collected, nans, outage]
"""

# The steps reach their objects indirectly, and the flow commits only after its failure.
HELD = """
import duckdb

def path(name): return str(HERE / (name + ("" if task.in_task() else "-plain")))

@functools.cache
def cached(): return sqlite3.connect(path("cached"))
@functools.cache
def settings(name): return {"schema": "dev"}
@functools.cache
def limits(): return {"rows": 5}

class Store:
    def __init__(self): self.db = sqlite3.connect(path("store"))

STORE = Store()
def store(): return STORE.db
def duck(): return DUCK

@step
def to_cached(): cached().execute("insert into t values (1)")
@step
def to_store(): store().execute("insert into t values (2)")
@step
def to_duck(): duck().execute("insert into t values (3)")
@step
def configure(name): settings(name)["schema"] = "prod"
@step
def only_reads(): note(f"limit {limits()['rows']}")

def held():
    global DUCK
    DUCK = duckdb.connect(path("duck"))
    for db, write in ((cached(), to_cached), (store(), to_store), (DUCK, to_duck)):
        db.execute("create table if not exists t (n int)")
        db.execute("begin")
        write()
    settings("old")
    configure("old"), configure("new"), only_reads(), outage()
    for db in (cached(), store(), DUCK):
        db.commit()
    return [db.execute("select * from t").fetchall() for db in (cached(), store(), DUCK)], settings("old"), settings("new")

CASES = [held]
"""


@pytest.fixture
def project(tmp_path, server):
    return Project(tmp_path, {"SIGNALBOX_SERVER": server.address})


@pytest.mark.parametrize("program", [CALLERS, EFFECTS, HELD], ids=["callers", "effects", "held"])
def test_the_retry_ends_as_plain_python_does(project, program):
    project.write(COMMON + program)
    plain = subprocess.check_output([sys.executable, "-c", "import flows; flows.main()"], cwd=project.directory, text=True)
    calls = project.witness()
    (project.directory / "witness").unlink(missing_ok=True)

    output = project.cli("run", "flows.py:main")

    assert plain in "".join(each + "\n" for each in output.splitlines() if each.startswith("got "))
    assert project.witness() == calls


def test_work_that_may_be_undone_or_repeated_has_a_warning(project):
    project.write(COMMON + textwrap.dedent("""
    @step
    def drop(): sql("drop table t")
    @step
    def create(): sql("create table t (n)")
    @step
    def stage(db): db.execute("insert into staging values (1)"); db.commit()

    tries = []

    @flow(retries={"count": 1, "delay": "0s"})
    def child():
        load(HERE / "flows.py")
        tries.append(1)
        assert len(tries) > 1

    def tables():
        try:
            drop()
        except sqlite3.OperationalError:
            pass
        create()
        db = sqlite3.connect(HERE / "db")
        db.execute("create temp table staging (n)")
        stage(db)

    @flow(retries={"count": 1, "delay": "0s"})
    def hazards():
        tables(), outage(), child()
    """))
    output = project.cli("run", "flows.py:hazards")

    assert "drop, which deletes rows, has run again, but create is reused" in output
    assert "create temp table staging (n) is outside a step" in output
    assert "the flow child is retried inside its task, so its finished steps run again: load" in output


@pytest.mark.parametrize(("body", "error"), [
    ("return [broken(return_state=True), 1]", "OSError: no disk"),
    ("later()", "the step later was called, but never awaited"),
])
def test_work_that_is_not_done_fails_the_task(project, body, error):
    project.write(f"""
    @step
    def broken(): raise OSError("no disk")
    @step
    async def later(): pass
    @flow
    def main(): {body}
    """)
    assert error in project.cli("run", "flows.py", code=1)


DIVERGING = """
import shutil, subprocess

@step
def add_row(n):
    if n == 2:
        outage()
@step
def publish(): pass
@step
def fallback(): pass
@step
def exists(): return (HERE / "table").exists()
@step
def create(): (HERE / "table").touch()
@step
def fill(): outage(); note("filled")
@step
def send(): return {"success": task.info().attempt > 1}
@step
def write(): subprocess.run(["touch", HERE / "parts/one"], check=True)

@step
def arrived(): return [1] * (task.info().attempt - 1)
@step
def loaded(): return (HERE / "witness").exists()
@step
def append(): note("row"); outage()
@step
def is_sent(): assert (HERE / "table").exists(); return task.info().attempt > 1
@step(undoes=True)
def unstage(): subprocess.run(["rm", HERE / "table"], check=True)
@step
def stage_quietly(): subprocess.run(["touch", HERE / "table"], check=True)
@step
def add_frame(): frame().to_sql("t", sqlite3.connect(HERE / "db"), if_exists="append")

def frame():
    import pandas
    return pandas.DataFrame({"n": [1]})

def tolerated(n):
    try:
        add_row(n)
    except ConnectionError:
        return False
    return True

def wrapped():
    try:
        fill()
    except ConnectionError as error:
        raise RuntimeError("no data") from error

@step
async def slow(): await asyncio.sleep(60 if task.info().attempt == 1 else 0)

def in_time():
    try:
        asyncio.run(asyncio.wait_for(slow(), 0.1 if task.info().attempt == 1 else None))
    except TimeoutError:
        fallback()

@flow(retries={"count": 2, "delay": "0s"})
def diverging():
"""


@pytest.mark.parametrize(("body", "expected"), [
    ("done = [tolerated(n) for n in (1, 2, 3)]; publish(); assert all(done)", "publish is reused, although add_row"),
    ("assert all([tolerated(n) for n in (1, 2, 3)]); publish()", None),
    ("tolerated(2) or fallback(); crash('end')", "their work may be repeated: fallback"),
    ("exists() or (create(), fill()); assert (HERE / 'witness').exists()", None),
    ("tolerated(2) or fallback(); crash('first'); crash('second')", "their work may be repeated: fallback"),
    ("in_time(); crash('end')", "their work may be repeated: fallback"),
    ("exists() or (create(), wrapped()); assert (HERE / 'witness').exists()", None),
    ("exists() or create(); outage()", "exists runs again, because it has returned False"),
    ("assert send()['success']", None),
    ("assert arrived()", "arrived runs again, because it has returned nothing"),
    ("loaded() or append(); assert (HERE / 'witness').read_text() == 'row\\n'", "loaded runs again"),
    ("stage_quietly(); sent = is_sent(); unstage(); assert sent", None),
    ("frame().to_sql('t', sqlite3.connect(HERE / 'db'), if_exists='replace'); add_frame(); crash('end')", "to_sql"),
    ("publish(); crash('end'); frame().to_sql('t', sqlite3.connect(HERE / 'db'), if_exists='replace')", None),
    ("shutil.rmtree(HERE / 'parts', True); os.mkdir(HERE / 'parts'); write(); crash('end')", "its file one is gone"),
    ("os.system(f'mkdir -p {HERE}/parts'); (HERE / 'parts/one').unlink(True); write(); crash('end')", "has deleted one"),
])
def test_a_retry_that_takes_another_course_is_right_or_says_so(project, body, expected):
    project.write(f"{COMMON}{DIVERGING}    {body}\n")
    output = project.cli("run", "flows.py:diverging")

    assert expected in output if expected else "warning" not in output.lower()


def test_a_directory_search_finds_flows(project):
    (project.directory / "nightly.py").write_text("from signalbox import flow\n@flow(schedule='@daily')\ndef nightly(): pass")
    (project.directory / "jobs.py").write_text("from nightly import nightly")

    assert "+ nightly" in project.cli("job", "plan", ".")

    (project.directory / "pyproject.toml").write_text('[tool.signalbox]\njobs = ["jobs"]')
    assert "+ nightly" in project.cli("job", "plan", "jobs.py")
    assert "nightly has a schedule or a trigger, but would not" in project.cli("job", "plan", ".", code=2)
