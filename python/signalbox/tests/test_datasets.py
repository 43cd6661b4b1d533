import asyncio
from datetime import date, datetime, timezone

import pytest

import signalbox
from signalbox import errors
from signalbox_testing import cli, wait_until


def test_update_starts_a_job_once_and_appears_in_the_lineage(server, tmp_path):
    file = tmp_path / "sum.yaml"
    file.write_text("on: {all: [orders]}\nscript: exit\nproduces: revenue")
    cli("job", "apply", file, "-n", "data", "--server", server.address)
    day = (datetime(2026, 1, 31, tzinfo=timezone.utc), datetime(2026, 2, 1, tzinfo=timezone.utc))

    with signalbox.Client(server.address, namespace="data") as client:
        for window in (date(2026, 1, 31), "2026-01-31", "2026-01-31/2026-02-01", day):
            jobs = client.update_dataset("orders", {"rows": 12}, window=window, request_id="one")
            assert jobs == ["data/sum"]
        for bad in ("", "/", day[0], day[:1], day[::-1], (day[0].replace(tzinfo=None), day[1])):
            with pytest.raises(errors.InvalidRequest, match="window"):
                client.update_dataset("orders", window=bad)
        (update,) = client.get_dataset("orders").updates
        assert (update.window, update.fields) == (day, {"rows": "12"})
        (info,) = client.list_runs("sum")

    async def read():
        async with signalbox.AsyncClient(server.address, namespace="data") as client:
            run = await client.attach(info.id)
            await run.wait()
            return await run.datasets(), await client.list_datasets(), await client.lineage("sum")

    of_run, listed, graph = asyncio.run(read())
    assert of_run.started_by == (update,)
    assert [each.updates for each in listed] == [(update,), of_run.produced]
    assert {(edge.source.name, edge.kind, edge.target.state) for edge in graph.edges} == {
        ("data/orders", "on", "SUCCEEDED"),
        ("data/sum", "produces", "UPDATED"),
    }


def test_a_failed_check_holds_a_consumer_until_it_is_released(server, tmp_path):
    jobs = {
        "load": "sql: CREATE OR REPLACE TABLE rates AS SELECT NULL::INT AS id\n"
        "checks: {rates: [{not-null: id}]}",
        "bill": "on: {all: [rates, usage]}\nscript: exit",
    }
    for name, text in jobs.items():
        (tmp_path / f"{name}.yaml").write_text(text)
    cli("job", "apply", *tmp_path.glob("*.yaml"), "-n", "checked", "--server", server.address)

    with signalbox.Client(server.address, namespace="checked") as client:
        client.update_dataset("rates")
        with pytest.raises(errors.RunFailed):
            client.run_job("load").wait()
        rates = client.get_dataset("rates")
        assert (rates.state, rates.columns) == ("FAILING", (("id", "INTEGER"),))
        assert [check.state for check in rates.observations[0].checks] == ["FAILED"]
        client.update_dataset("usage")
        assert not list(client.list_runs("bill"))
        assert len(client.release("bill")) == 1
        assert len(list(client.list_runs("bill"))) == 1


def apply(server, tmp_path, namespace, text):
    (tmp_path / "jobs.yaml").write_text(text)
    cli("job", "apply", tmp_path / "jobs.yaml", "-n", namespace, "--server", server.address)
    return signalbox.Client(server.address, namespace=namespace)


def failed_day(server, tmp_path, namespace):
    """Returns a client, and a run for acme that fails until the file "fixed" exists."""
    job = f"""
    version: 2
    name: bill
    on: {{all: [usage]}}
    key: customer
    script: test -e {tmp_path}/fixed
    produces: bills
    """
    client = apply(server, tmp_path, namespace, job)
    client.update_dataset("usage", window="2026-01-31", key="acme")
    run = client.attach("bill")
    with pytest.raises(errors.RunFailed):
        run.wait()
    return client, run


def test_a_dataset_is_updated_and_read_by_key(server):
    with signalbox.Client(server.address, namespace="keyed") as client:
        client.update_dataset("usage", window="2026-01-30", key="acme")
        client.update_dataset("usage", window="2026-01-30", key="globex")
        client.update_dataset("usage", window="2026-01-31", key="globex")
        acme = client.get_dataset("usage", key="acme")
        assert [update.key for update in acme.updates] == ["acme"]
        assert [state for _, state in acme.calendar] == ["COMPLETE", "MISSING"]
        assert len(client.get_dataset("usage").updates) == 3


def test_repair_plans_and_then_runs_a_failed_day(server, tmp_path):
    client, _ = failed_day(server, tmp_path, "repairs")
    (tmp_path / "fixed").touch()

    async def repair():
        async with signalbox.AsyncClient(server.address, namespace="repairs") as other:
            return await other.repair("bills", key="acme")

    with client:
        assert client.repair("bills", start=date(2026, 2, 5), dry_run=True) == []
        (step,) = client.repair("bills", end="2026-01-31", dry_run=True)
        assert (step.job, step.backfill) == ("repairs/bill", "")
        assert [(run.window[0].day, run.key, run.reason) for run in step.runs] == [
            (31, "acme", "FAILED")
        ]
        assert client.get_dataset("bills").problem == "FAILED"
        assert asyncio.run(repair())[0].backfill
        wait_until("the day is repaired", lambda: client.get_dataset("bills").updates)
        assert client.repair("bills") == []


def test_a_dismissed_run_leaves_its_day_empty(server, tmp_path):
    client, run = failed_day(server, tmp_path, "dismissals")
    with client:
        assert client.list_runs(unresolved=True)
        run.dismiss("the shop was closed")
        assert not client.list_runs(unresolved=True)
        assert "the shop was closed" in run.notes()[0].text
        assert client.get_dataset("bills").calendar == ((date(2026, 1, 31), "EMPTY"),)


def test_a_backfill_runs_only_the_given_keys(server, tmp_path):
    job = "name: load\nschedule: '@yearly'\nkey: customer\nkeys: [a, b, c]\nscript: exit"
    with apply(server, tmp_path, "backfilled", job) as client:
        for keys, expected in ((["a", "c"], ["a", "c"]), ("b", ["b"])):
            plan = client.backfill("load", "2020-01-01", "2020-01-01", keys=keys, dry_run=True)
            assert [time.key for time in plan.waiting] == expected


def test_a_python_job_has_keys_kinds_and_an_earliest_time(server, tmp_path):
    (tmp_path / "usage.py").write_text("""
from signalbox import job, task

@task(produces="bills", dataset_kind="cumulative", state={"last": 0}, backfill_state=False)
def add(customer: str, day: str) -> None: ...

@job(
    version=2,
    on={"all": ["usage"], "earliest": "06:00", "timezone": "Europe/Berlin"},
    key="customer",
    keys=["acme", "globex"],
)
def bill(customer: str, window_date: str) -> None:
    add(customer, window_date)
    task.sql("DELETE FROM drafts", dataset_key="eu", explicit_datasets=False)
""")
    cli("job", "apply", tmp_path / "usage.py", "-n", "decorated", "--server", server.address)

    with signalbox.Client(server.address, namespace="decorated") as client:
        assert client.get_dataset("bills").kind == "cumulative"
        assert client.get_dataset("drafts").producers == ("decorated/bill",)
        plan = client.backfill("bill", "2026-02-01", "2026-02-01", dry_run=True)
        assert [(each.time.hour, each.key) for each in plan.waiting] == [(5, "acme"), (5, "globex")]


def test_an_update_without_a_key_warns_of_keys_that_do_not_start(server, tmp_path, caplog):
    job = "{version: 2, name: bill, on: {all: sales}, key: customer, produces: b, script: exit}"
    with apply(server, tmp_path, "keyless", job) as client:
        client.update_dataset("sales", window="2026-01-30", key="acme")
        assert not caplog.records
        wait_until("b is written", lambda: client.get_dataset("b").updates)
        assert client.update_dataset("sales", window="2026-01-31") == ["keyless/bill"]
        client.update_dataset("b", window="2026-01-31", empty=True)
        assert client.get_dataset("b", key="acme").calendar[-1] == (date(2026, 1, 31), "EMPTY")
        assert "nothing has changed" not in caplog.text
        client.update_dataset("b", window="2026-02-05", empty=True)
        assert "nothing has changed" in caplog.text
    assert "keyless/bill does not start for 1 key" in caplog.text
    assert "signalbox repair keyless/bill --from 2026-01-31" in caplog.text
