import asyncio
import dataclasses
from datetime import datetime, timedelta, timezone
from types import SimpleNamespace

import pytest
from airflow.sdk.exceptions import AirflowException, AirflowFailException
from gates import Gate
from tries import TaskInstance

from signalbox import AsyncClient, errors
from signalbox_airflow import _changes, _task_state, triggers
from signalbox_airflow.hooks import SignalboxHook
from signalbox_airflow.operators import SignalboxRunOperator
from signalbox_airflow.sensors import SignalboxRunSensor
from signalbox_airflow.triggers import SignalboxRunTrigger
from signalbox_testing import TIMEOUT_S, SecuredCluster, cli


@pytest.fixture(autouse=True)
def spy(monkeypatch):
    """Counts streams and reads. Only the stream can wake a trigger within a test's timeout."""
    seen = SimpleNamespace(streams=0, messages=0, reads=0, edit=lambda message: message)
    changes, ended_run = AsyncClient.changes, SignalboxRunTrigger._ended_run

    async def counted_changes(client):
        seen.streams += 1
        async for message in changes(client):
            seen.messages += 1
            yield seen.edit(message)

    async def counted_read(trigger, client):
        ended = await ended_run(trigger, client)
        seen.reads += 1
        return ended

    monkeypatch.setattr(AsyncClient, "changes", counted_changes)
    monkeypatch.setattr(SignalboxRunTrigger, "_ended_run", counted_read)
    monkeypatch.setattr(triggers, "RECHECK_INTERVAL_S", 3600)
    return seen


def trigger(**arguments):
    return SignalboxRunTrigger(signalbox_conn_id="signalbox_default", **arguments)


async def fire(original):
    restored = SignalboxRunTrigger(**original.serialize()[1])
    (event,) = [event async for event in restored.run()]
    return event.payload["run_id"]


async def until(condition):
    while not condition():
        await asyncio.sleep(0.05)


def wait_during(spy, waiting, action):
    """Calls the action once the triggers are idle, and returns the runs that they fire with."""

    async def scenario():
        fired = asyncio.gather(*map(fire, waiting))
        await until(lambda: fired.done() or (spy.messages > 1 and spy.reads >= len(waiting)))
        assert not fired.done(), fired.result()
        await asyncio.to_thread(action)
        return await fired

    run_ids = asyncio.run(asyncio.wait_for(scenario(), TIMEOUT_S))
    assert _changes._streams == {}
    return run_ids


def test_all_triggers_share_one_stream(client, gate, spy):
    run_ids = [client.submit_command(gate.command()).id for _ in range(3)] * 20
    assert wait_during(spy, [trigger(run_id=each) for each in run_ids], gate.open) == run_ids
    assert spy.streams == 1


@pytest.mark.parametrize("flag", ["reset", "more_runs"])
def test_triggers_read_again_when_the_stream_omits_changes(client, gate, spy, flag):
    spy.edit = lambda message: dataclasses.replace(
        message, runs=(), **{flag: any(run.done for run in message.runs)}
    )
    run_id = client.submit_command(gate.command()).id
    assert wait_during(spy, [trigger(run_id=run_id)], gate.open) == [run_id]


def test_a_trigger_outlasts_an_outage(cluster, connect, client, gate, spy):
    run_id = client.submit_command(gate.command()).id
    gate.wait_for_start()
    # The client gives up at once, as it does after a long outage.
    connect(extra={"namespace": "etl", "retry_period": 0})

    def end_the_run_during_an_outage():
        cluster.servers[0].kill()
        gate.open()
        cluster.servers[0].start()

    assert wait_during(spy, [trigger(run_id=run_id)], end_the_run_during_an_outage) == [run_id]
    assert spy.streams > 1


def test_the_stream_moves_to_another_server(connect, spy, tmp_path):
    with SecuredCluster(tmp_path) as three:
        connect(host=three.addresses, password=three.token)

        def kill_the_first_server_and_run():
            three.servers[0].kill()
            with SignalboxHook().get_conn() as client:
                started.append(client.submit_command(["true"], name="after").id)

        started = []
        assert wait_during(spy, [trigger(job="after")], kill_the_first_server_and_run) == started


def test_a_trigger_continues_with_a_rotated_token(cluster, connect, client, gate, spy):
    old = cluster.create_token("rotated", "runner:etl")
    connect(password=old)
    run_id = client.submit_command(gate.command()).id

    def rotate():
        connect()
        cli("auth", "token", "revoke", old.split("_")[2], env=cluster.env)
        gate.open()

    assert wait_during(spy, [trigger(run_id=run_id)], rotate) == [run_id]
    connect(password=old)
    with pytest.raises(errors.Unauthenticated):
        asyncio.run(fire(trigger(run_id=run_id)))


def test_a_trigger_fires_for_the_log_interval(client, gate):
    run_id = client.submit_command(gate.command()).id
    assert asyncio.run(fire(trigger(run_id=run_id, wake_after=0.2))) is None


@pytest.mark.parametrize(
    ("task_states", "cancel_on_kill", "state"),
    [
        ({"t": "failed"}, True, "CANCELLED"),
        ({"t": None}, True, "CANCELLED"),
        ({}, True, "CANCELLED"),
        ({"t": "deferred"}, True, "SUCCEEDED"),
        ({"t": "failed"}, False, "SUCCEEDED"),
    ],
    ids=["marked", "cleared", "deleted", "moved to another triggerer", "sensor"],
)
def test_on_kill_cancels_only_for_a_user(
    client, gate, monkeypatch, task_states, cancel_on_kill, state
):
    airflow = SimpleNamespace(get_task_states=lambda **_: {"test": task_states})
    monkeypatch.setattr(_task_state, "RuntimeTaskInstance", airflow)
    run = client.submit_command(gate.command())
    killed = trigger(run_id=run.id, cancel_on_kill=cancel_on_kill)
    killed.task_instance = SimpleNamespace(dag_id="d", task_id="t", run_id="test", map_index=-1)
    asyncio.run(killed.on_kill())
    gate.open()
    assert run.wait(check=False).state == state


def sensor(**arguments):
    return SignalboxRunSensor(task_id="s", **arguments)


@pytest.mark.parametrize("by", ["run_id", "job"])
def test_a_sensor_fails_with_its_run(client, gate, by):
    run = client.submit_command(gate.command(), name="sensed")
    ti, waiting = TaskInstance(), sensor(**{by: run.id if by == "run_id" else "sensed"})
    assert not waiting.poke(ti.context())
    gate.open(exit_code=1)
    run.wait(check=False)
    with pytest.raises(AirflowException, match=f"run {run.id} failed") as failure:
        waiting.poke(ti.context())
    assert isinstance(failure.value, AirflowFailException) == (by == "run_id")


def test_a_sensor_waits_for_a_later_run_of_a_job(client, spy, tmp_path):
    ti, gate = TaskInstance(), Gate(tmp_path)
    gate.open()
    assert not sensor(job="upstream").poke(ti.context())
    earlier = client.submit_command(gate.command(), name="upstream")
    earlier.wait()
    assert sensor(job="upstream").poke(ti.context()).xcom_value == {"sh": {"gate": "gate"}}

    after = (earlier.info().create_time + timedelta(milliseconds=1)).isoformat()
    waiting = sensor(job="upstream", created_after=after, deferrable=True, timeout=600)
    assert not waiting.poke(ti.context())
    deferral = ti.defer(waiting)
    assert deferral.timeout == timedelta(seconds=600)
    (later,) = wait_during(
        spy, [deferral.trigger], lambda: client.submit_command(gate.command(), name="upstream")
    )
    assert ti.resume(waiting, later) == {"sh": {"gate": "gate"}}
    assert gate.starts() == [earlier.id, ti.run_id]


def test_a_sensor_rejects_bad_arguments(connect):
    with pytest.raises(ValueError, match="exactly one"):
        sensor()
    with pytest.raises(ValueError, match="only to job"):
        sensor(run_id="r1", created_after=datetime.now(timezone.utc))
    with pytest.raises(AirflowFailException, match="not 'None'"):
        sensor(run_id="None").poke(TaskInstance().context())


def test_a_connection_without_a_namespace_uses_the_default_one(cluster, connect, spy, monkeypatch):
    monkeypatch.setenv("SIGNALBOX_NAMESPACE", "of-the-worker")
    connect(password=cluster.token, extra={})
    ti = TaskInstance()
    operator = SignalboxRunOperator(task_id="t", document="name: plain\nscript: echo hello")
    assert wait_during(spy, [trigger(job="plain")], lambda: ti.execute(operator)) == [ti.run_id]
    assert cluster.get(cluster.servers[0], f"/v1/runs/{ti.run_id}")["name"] == "plain"
