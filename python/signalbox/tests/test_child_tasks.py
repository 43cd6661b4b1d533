"""Child tasks, reported by a script that takes the place of the dbt runner."""

import pytest

import signalbox

RUNNER = """#!/bin/sh
echo '[orders] :: RUNNING model 2026-03-01T10:00:00.000Z 0ms f1 '
echo '[orders] its own line'
echo '[orders_2] other'
printf '[orders] :: FAILED model 2026-03-01T10:00:00.000Z'
echo between >&2
echo ' 5ms f1 no table'
"""


@pytest.fixture
def client(server):
    with signalbox.Client(server.address) as connected:
        yield connected


def test_a_child_task_has_its_own_state_and_log(client, tmp_path):
    (tmp_path / "python3").write_text(RUNNER)
    (tmp_path / "python3").chmod(0o755)
    task = {"dbt": {}, "env": {"PATH": str(tmp_path)}}
    run = client.submit_job({"name": "children", "tasks": {"m": task}})

    assert [line.text for line in run.logs(task="m.orders")] == ["[orders] its own line"]
    child = run.info().tasks[1]
    assert (child.name, child.child_of, child.kind) == ("m.orders", "m", "model")
    assert (child.state, child.message) == ("FAILED", "no table")
    with pytest.raises(signalbox.errors.SignalboxError, match="either nodes of one dbt task"):
        run.retry(tasks=["m.orders", "m"])
    assert run.retry(tasks=["m.orders"]).info().retry_of == run.id
