"""Flows keep the meaning that their functions have in plain Python."""

import asyncio
import base64
import json

import pytest
from projects import Project

from signalbox import allow_failure, as_completed, flow, job, step, task, wait

PARAMETERS = """
import os
from signalbox import flow

class Url(str):
    def host(self): return self.split("/")[2]

TABLES = ["t"]

class Plain:
    size = 3

@flow
def main(
    names, dry, code, url: Url, rate: float = 0.00001, plain=Plain(),
    stage: str = os.getenv("SIGNALBOX_TASK", "compiler"), models: list[dict] | list[str] | None = None, limit=2 + 3, tables=TABLES, on=not False, *more, **keys,
):
    print("got", names, dry, repr(code), url.host(), rate, plain.size, stage, limit + 1, tables, on, models)
"""


def test_parameters_are_those_of_a_call(tmp_path, server):
    project = Project(tmp_path, server)
    project.write("flows.py", PARAMETERS)
    given = ['names=["a", "b"]', "dry=false", "code=007", "url=http://h/p", "limit=7", 'models=["m"]']
    ended = project.cli("run", "flows.py", *(f"--param={each}" for each in given))

    assert "got ['a', 'b'] False '007' h 1e-05 3 main 8 ['t'] True ['m']" in ended.stdout, ended.stderr


HELPERS = """
import logging, os, pathlib
from signalbox import flow, step, task

MODE, _client = "daily", None

def set_mode():
    global MODE
    MODE = "full"

def client():
    global _client
    _client = _client or object()
    return _client

@step
def configure(): set_mode()

@step
def fetch():
    logging.getLogger("app").info("fetching")
    client()

@step
def address(): return "db://user:" + os.environ["PASSWORD"]

@flow(retries={"count": 1, "delay": "0s"}, secrets={"PASSWORD": "flow-password"})
def helpers():
    configure(), fetch(), address()
    if task.info().attempt == 1:
        os._exit(1)
    print("mode", MODE)
"""


@pytest.mark.exhaustive
def test_a_step_is_watched_through_its_helpers_and_does_not_store_its_tasks_secret(tmp_path, server):
    project = Project(tmp_path, server)
    project.write("flows.py", HELPERS)
    assert project.cli("secret", "set", "flow-password", stdin="p4ssw0rd" * 3).returncode == 0
    ended = project.cli("run", "flows.py")
    output = ended.stdout + ended.stderr

    assert "mode full" in output
    assert "configure runs again, because it changes MODE" in output
    assert "fetch runs again" not in output
    log = project.cli("logs", "helpers", "helpers.fetch", "--attempt=1")
    assert "fetching" in log.stdout + log.stderr
    # Base64 has three forms of a text, by its position.
    forms = [base64.b64encode(b"p4ssw0rd" * 3)[4:-4], *(base64.b64encode((b"p4ssw0rd" * 3)[n:])[:24] for n in (1, 2))]
    files = (each for each in server.data_dir.rglob("*") if each.is_file())
    assert [each for each in files if any(form in each.read_bytes() for form in forms)] == []


RETRIED = """
import decimal, itertools, logging, os, queue, sqlite3
from signalbox import flow, step, task

logging.getLogger().addHandler(logging.FileHandler("etl.txt"))
QUEUE, IDS, MEMORY = queue.Queue(), itertools.count(), sqlite3.connect(":memory:", isolation_level=None)

def connect():
    return sqlite3.connect({database!r}, isolation_level=None)

@step
def use_globals():
    QUEUE.put(1)
@step
def next_id(): return next(IDS)
@step
def create(): MEMORY.execute("create table m (n)")
@step
def round_down(): decimal.getcontext().rounding = decimal.ROUND_DOWN
@step
def pick(rows): return [each for each in rows if each["n"] > 1]
@step
def batches():
    batch = []
    for n in range(2):
        batch.append(n)
        yield batch
        batch.clear()
@step
def truncate(cursor):
    cursor.executescript("create table if not exists t (n); delete from t")
@step
def stage(n):
    logging.warning("staging")
    connect().execute("insert into t values (?)", [n])
@step(undoes={undoes})
def clean_up():
    if {undoes} is not False: connect().execute("delete from t")

@flow(name="Retried (daily)", retries={{"count": 1, "delay": "0s"}})
def retried():
    use_globals(), next_id(), create(), round_down()
    rows = [{{"n": 1}}, {{"n": 2}}]
    pick(rows)[0]["n"] = 3
    found = [list(each) for each in batches()]
    try:
        truncate(connect().cursor()), stage(1), stage(2)
        assert task.info().attempt > 1
        staged = connect().execute("select n from t").fetchall()
    finally:
        clean_up()
    MEMORY.execute("select * from m")
    print("got", QUEUE.qsize(), next(IDS), round(decimal.Decimal("1.9"), 0), rows, found, staged)
    return QUEUE.__class__, sqlite3.Error("not JSON")
"""


@pytest.mark.parametrize(
    "undoes", [False, *(pytest.param(each, marks=pytest.mark.exhaustive) for each in (True, None))]
)
def test_a_retry_ends_as_plain_python_does_or_warns(tmp_path, server, undoes):
    project = Project(tmp_path, server)
    project.write("flows.py", RETRIED.format(database=str(tmp_path / "db"), undoes=undoes))
    ended = project.cli("run", "flows.py")
    status = json.loads(project.cli("status", "Retried-daily", "--json").stdout)

    assert ended.returncode == 0, ended.stderr
    assert "got 1 1 1 [{'n': 1}, {'n': 3}] [[0], [1]] " in ended.stdout
    assert ("step.after-clean-up" in status.get("warningCodes", ())) == (undoes is None)
    assert undoes is None or "[(1,), (2,)]" in ended.stdout
    assert "step.other-calls" not in status.get("warningCodes", ())
    assert "stage runs again" not in ended.stderr


OUTSIDE_STEPS = """
from signalbox import Failed, flow, step, task

def wrapped(function):
    def wrapper(): return function()
    return wrapper

def query(sql): pass

@step
def in_step(sql): query(sql)
@step
def load(): return CURRENT
@step(retry_delay_seconds=1, log_prints=True)
def send(): return task.info().attempt > 1

@flow(retries={"count": 1, "delay": "0s"})
@wrapped
def outside():
    global CURRENT
    CURRENT = task.info().attempt
    query("DELETE FROM orders")
    in_step("DROP TABLE staging")
    load()
    in_step("TRUNCATE sent")
    if not send():
        return Failed(message="not sent")
"""


@pytest.mark.exhaustive
def test_a_retry_warns_of_what_the_flow_does_outside_its_steps(tmp_path, server):
    project = Project(tmp_path, server)
    project.write("flows.py", OUTSIDE_STEPS)
    ended = project.cli("run", "flows.py")
    status = json.loads(project.cli("status", "outside", "--json").stdout)

    assert "RuntimeError: not sent" in ended.stderr
    assert status["state"] == "SUCCEEDED"
    assert [each["code"] for each in status["warningDetails"]] == ["step.other-globals", "step.repeated", "step.repeated", "step.after-clean-up"]
    assert "send runs again, because it has returned False, and the flow has then raised" in status["warnings"][1]
    assert "in_step, which deletes rows, is reused" in status["warnings"][2]
    assert "DELETE FROM orders" in status["warnings"][3]


class Scaler:
    def __init__(self, factor):
        self.factor = factor

    @step
    def scale(self, n):
        return self.factor / n


def test_a_method_is_submitted_with_its_instance():
    scaler = Scaler(6)
    calls = scaler.scale.map([1, 2, 0])
    wait(calls)

    assert (scaler.scale(3), scaler.scale.submit(6).result()) == (2, 1)
    assert calls.result(raise_on_failure=False)[:2] == [6, 3]
    assert isinstance(calls[2].result(raise_on_failure=False), ZeroDivisionError)
    assert set(as_completed(calls)) == set(calls)


def test_a_failure_can_be_a_value():
    scale = Scaler(6).scale
    states = scale.map([2, 0], return_state=True)

    assert [each.is_failed() for each in states] == [False, True]
    assert scale(3, return_state=True).result() == 2
    assert step(repr).submit(allow_failure(scale.submit(0))).result().startswith("ZeroDivisionError")
    assert scale.submit(1, wait_for=[allow_failure(scale.submit(0))]).state.is_completed()


def test_a_called_flow_has_its_retries():
    tries = []

    @flow(retries={"count": 2, "delay": "0s"})
    def flaky(fails):
        tries.append(1)
        return 1 / (len(tries) > fails)

    @flow(retries={"count": 1, "delay": "0s"})
    async def later():
        return flaky.with_options(retries=0)(7)

    assert flaky(2) == 1
    with pytest.raises(ZeroDivisionError):
        flaky(6)
    assert asyncio.run(later()) == 1
    assert len(tries) == 8


def test_a_future_can_be_awaited():
    @step
    async def increment(n):
        return n + 1

    @flow(name="Sum")
    async def main():
        first = await increment.submit(1)
        await first.wait()
        others = await increment.map([first, 5])
        assert wait(others) == (set(others), set())
        return [await each.result() for each in (first, *others)]

    assert asyncio.run(main()) == [2, 3, 6]
    assert (increment.name, main.name) == ("increment", "Sum")


OMITTED = """
from signalbox import job, task

@task
def all_shops(): return ["north"]
@task
def export(shops): print("shops", shops)
@task
def select(filters): print("filters", "all" if filters is None else filters)
@task
def count(items): print("items", len(items))
@task
def load(table: str): print("table", table)

@job(version=2)
def main(shops: list[str] | None = None, where: dict | None = None, extra: list[str] | None = None):
    if shops is None:
        shops = all_shops()
    export(shops)
    select(where)
    count(extra)

@job(version=2)
def mixed(tables: list[str] | None = None, where: dict | None = None):
    select(tables), select(where)
    if tables is not None:
        export(tables)
    count(tables), count(where), load.map(tables)
    for each in tables:
        load(each)
    task.command(["echo", f"tables {tables}"])
"""


def test_an_omitted_collection_is_none_if_the_job_asks_for_that_and_otherwise_empty(tmp_path, server):
    project = Project(tmp_path, server)
    project.write("jobs.py", OMITTED)

    for given, expected in [
        ([], ["shops ['north']", "filters all", "items 0"]),
        (["--param=shops=[]", "--param=where={}"], ["shops []", "filters {}"]),
    ]:
        ended = project.cli("run", "jobs.py:main", *given)
        assert all(each in ended.stdout for each in expected), ended.stdout + ended.stderr


def test_an_omitted_collection_stays_empty_for_the_uses_that_do_not_ask_for_none(tmp_path, server):
    project = Project(tmp_path, server)
    project.write("jobs.py", OMITTED)
    ended = project.cli("run", "jobs.py:mixed")

    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert [ended.stdout.count(x) for x in ("filters all", "items 0", "tables []", "shops")] == [2, 2, 1, 0]


@task
def is_omitted(shops): return shops is None
@task
def as_given(shops): assert type(shops) is list


@job(version=1)
def in_version_1(shops: tuple[str, ...] | None = None):
    is_omitted(shops), as_given(shops)


@pytest.mark.parametrize("params", [{}, {"shops": ["north"]}])
def test_in_version_1_such_a_collection_stays_plain_json(params):
    in_version_1.test(params)


SETS = """
from signalbox import job, task

@task
def names(): return [f"name{n % 20}" for n in range(30)]
@task
def unique(): return {f"name{n}" for n in range(20)}
@task
def upper(items): return [each.upper() for each in items]
@task
def one(item): return item.upper()
@task(env={"OMP_NUM_THREADS": "1"})  # It starts cold, as it may on another worker.
def compare(items, found): assert [each.upper() for each in items] == found

@job(version=2)
def main():
    listed, returned = list(set(names())), unique()
    compare(listed, upper(listed))
    compare(returned, one.map(returned))
"""


def test_a_set_has_one_order_in_all_tasks(tmp_path, server):
    project = Project(tmp_path, server)
    project.write("jobs.py", SETS)
    ended = project.cli("run", "jobs.py")

    assert ended.returncode == 0, ended.stdout + ended.stderr
