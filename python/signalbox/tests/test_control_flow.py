import asyncio
import json
import sys

import pytest

import signalbox
from signalbox import errors
from signalbox_testing import wait_until

APPROVAL = """
tasks:
  review:
    wait-for: {approval: "Publish?", inputs: {regions: {type: list, min: 1}}}
"""


@pytest.fixture
def client(server):
    with signalbox.Client(server.address) as opened:
        yield opened


def open_approval(client):
    run = client.submit_job(APPROVAL)
    wait_until("the approval opens", lambda: run.info().tasks[0].awaits_approval)
    return run


def test_approval_takes_typed_inputs_and_only_the_first_answer(client):
    run = open_approval(client)
    assert run.info().tasks[0].question == "Publish?"
    with pytest.raises(errors.InvalidRequest, match="at least 1"):
        run.approve("review", {"regions": []})

    for _ in range(2):
        run.approve("review", {"regions": ["a,b"]}, reason="checked")

    assert run.outputs()["review"]["regions"] == '["a,b"]'
    with pytest.raises(errors.SignalboxError, match="SB-APPROVAL-409"):
        run.approve("review", {"regions": ["c"]}, reason="checked")


def test_async_rejection_fails_the_run(client, server):
    run = open_approval(client)

    async def reject():
        async with signalbox.AsyncClient(server.address) as other:
            await (await other.attach(run.id)).reject("review", reason="wrong totals")

    asyncio.run(reject())
    with pytest.raises(errors.RunFailed, match="wrong totals"):
        run.wait()


def test_typed_parameters_and_outputs_reach_sql(client):
    code = (
        "import json; from signalbox import task;"
        "task.set_output('sizes', task.param('shape', json.loads)['sizes'], typed=True)"
    )
    sql = "SELECT list_sum(getvariable('tasks.a.sizes'))::INT, getvariable('names')[1]"
    job = {
        "params": {"names": {"type": "list"}, "shape": {"type": "object"}},
        "tasks": {
            "a": {"command": [sys.executable, "-c", code]},
            "b": {"needs": "a", "sql": sql},
        },
    }
    run = client.submit_job(job, params={"names": ["a,b"], "shape": {"sizes": [1, 2]}})

    assert list(run.rows()) == [(3, "a,b")]
    assert json.loads(run.outputs()["a"]["sizes"]) == [1, 2]


def test_repeating_task_gives_the_rows_of_its_last_attempt(client):
    run = client.submit_job("""
tasks:
  pages:
    repeat: {until: self.page >= 3, every: 1s, at-most: 5}
    sql: SELECT coalesce(getvariable('self.page')::INT, 0) + 1 AS "values.page"
""")

    assert list(run.rows()) == [(3,)]
    assert run.to_arrow().to_pylist() == [{"values.page": 3}]
