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
import duckdb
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

CASES = [files, upload, cursor, in_memory, sentinel, outage]
"""


@pytest.fixture
def project(tmp_path, server):
    return Project(tmp_path, {"SIGNALBOX_SERVER": server.address})


@pytest.mark.parametrize("program", [CALLERS, EFFECTS], ids=["callers", "effects"])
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
    ("shutil.rmtree(HERE / 'parts', True); os.mkdir(HERE / 'parts'); write(); crash('end')", "has deleted one"),
])
def test_a_retry_that_takes_another_course_is_right_or_says_so(project, body, expected):
    project.write(f"{COMMON}{DIVERGING}    {body}\n")
    output = project.cli("run", "flows.py:diverging")

    assert expected in output if expected else "warning" not in output.lower()
