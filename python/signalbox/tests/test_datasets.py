import asyncio
from datetime import date, datetime, timezone

import pytest

import signalbox
from signalbox import errors
from signalbox_testing import cli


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
