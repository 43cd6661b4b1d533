"""Each program has an outage at each of its calls. Its retry has the data of plain Python, or warns."""

import itertools
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest
from step_projects import Project

COMMON = """
import random, shutil, subprocess

def outage():
    with open(HERE / "calls", "a") as file:
        file.write("x")
    if (HERE / "calls").stat().st_size == FAILING:
        raise ConnectionError("down")

def put(name, text): os.symlink(text, HERE / "next"); os.replace(HERE / "next", HERE / name)
def get(name): return os.readlink(HERE / name)

class Settings:
    shop = ""

def current_shop(): return Settings.shop

@step
def fetch(shop): outage(); return [shop]
@step
def fetch_late(shop):
    try:
        outage()
    except ConnectionError:
        return []
    return [shop]
@step
def fetch_or_none(shop):
    try:
        outage()
    except ConnectionError:
        return None
    return [shop]
@step
def draw(shop): outage(); return [random.random()]
@step
def draw_numpy(shop): import numpy; outage(); return [numpy.random.rand()]
@step
def set_seed(): random.seed(1)
@step
def to_duckdb(shop):
    import duckdb
    outage()
    duckdb.execute("create table if not exists t (shop text); insert into t values (?)", [shop])
@step
def from_duckdb(): import duckdb; return duckdb.sql("select 1").fetchall()
@step
def dump(path): outage(); subprocess.run(["touch", path], check=True)
@step
def ship(): outage(); note(f"ship {(HERE / 'dump').exists()}")
def replace(): return "delete from t"
@step
def store(rows):
    assert rows
    note(f"store {rows}")
@step
def send(rows): outage(); note(f"send {rows}")
@step
def save(shop):
    try:
        outage()
    except ConnectionError:
        return 0
    note(f"save {shop}")
    return 1
@step
def verify(count): assert count
@step
def stage(shop): outage(); put("staging", shop)
@step
def stage_named(shop): outage(); put("staging", shop); return "staging"
@step
def stage_counted(shop): outage(); put("staging", shop); return 1
@step
def size(shop): return 1
@step
def merge(shop, table="staging"): outage(); note(f"{shop}={get(table)}")
@step(undoes=False)
def insert(shop): outage(); note(f"insert {shop}")
@step
def by_helper(): outage(); note(f"sync {current_shop()}")
@step
def by_session(): outage(); note(f"sync {get('session')}")
@step
def export(shop): outage(); subprocess.run(["touch", HERE / "scratch" / shop], check=True)
@step
def publish(): outage(); note(f"publish {sorted(os.listdir(HERE / 'scratch'))}")

def tried_twice(call, *args):
    try:
        call(*args)
    except ConnectionError:
        call(*args)

def stopping(body):
    for shop in "abc":
        body(shop)

def continuing(body):
    failed = []
    for shop in "abc":
        try:
            body(shop)
        except (ConnectionError, AssertionError):
            failed.append(shop)
    if failed:
        raise RuntimeError(failed)

def scratch(loop):
    os.makedirs(HERE / "scratch", exist_ok=True)
    try:
        loop(export), publish()
    finally:
        shutil.rmtree(HERE / "scratch")
"""

# The body of a loop over shops, and what the retry may do: be right, be right and warn, or only warn.
RIGHT, REPEATS, WARNS = "right", "repeats", "warns"
BODIES = [
    ("send(fetch(shop))", RIGHT),
    ("insert(shop); send([shop])", RIGHT),
    ("tried_twice(send, [shop]); crash(shop) if shop == 'b' else None", RIGHT),
    ("Settings.shop = shop; by_helper()", WARNS),
    ("store(fetch_late(shop))", REPEATS),
    ("verify(save(shop))", REPEATS),
    ("put('session', shop); by_session()", WARNS),
    ("stage(shop); merge(shop)", WARNS),
    ("stage_counted(shop); merge(shop)", WARNS),
    ("send([shop] * size(shop))", RIGHT),
    ("merge(shop, stage_named(shop))", WARNS),
]
PROGRAMS = [
    *((f"def body(shop): {body}\n{loop}(body)", RIGHT if (loop, outcome) == ("stopping", WARNS) else outcome)
      for (body, outcome), loop in itertools.product(BODIES, ("stopping", "continuing"))),
    ("scratch(stopping)", REPEATS),
    ("rows = fetch_or_none('a'); assert rows; send(rows)", REPEATS),
    ("random.seed(1); send([draw(shop) for shop in 'ab'])", REPEATS),
    ("import numpy; numpy.random.seed(1); send([draw_numpy(shop) for shop in 'ab'])", REPEATS),
    ("set_seed(); send(draw('a'))", REPEATS),
    ("draw('a'); from_duckdb(); send(['a'.replace('a', 'b')])", RIGHT),
    ("stopping(to_duckdb); import duckdb; send(duckdb.sql('from t').fetchall())", REPEATS),
    ("try: dump(HERE / 'dump'); ship()\nfinally: (HERE / 'dump').unlink(True)", REPEATS),
    ("total = 0\n@step\ndef add(n): nonlocal total; total += n\nadd(5); send([total])", REPEATS),
]


@pytest.mark.parametrize(("program", "outcome"), PROGRAMS, ids=lambda each: each.replace("\n", " "))
def test_a_retry_has_the_data_of_plain_python_or_warns(tmp_path, program, outcome):
    def project(failing):
        (directory := tmp_path / str(failing)).mkdir()
        made = Project(directory, {})
        made.write(f"FAILING = {failing}\n{COMMON}\n@flow\ndef main():\n{textwrap.indent(program, '    ')}\n")
        return made

    plain = project(0)
    subprocess.run([sys.executable, "-c", "import flows; flows.main()"], cwd=plain.directory, check=True)
    projects = [project(n + 1) for n in range((plain.directory / "calls").stat().st_size)]
    subprocess.run([sys.executable, Path(__file__).with_name("step_attempts.py"), *(x.directory for x in projects)], check=True)

    for each in projects:
        warnings = (each.directory / "values").read_text()
        assert (each.directory / "succeeded").exists(), each.directory
        assert each.witness() == plain.witness() or (warnings and outcome == WARNS), each.directory
        assert not warnings or outcome != RIGHT, each.directory
