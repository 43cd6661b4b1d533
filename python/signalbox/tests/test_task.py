import datetime as dt
import json
import os
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

import numpy
import pandas
import pytest

import signalbox
from signalbox import task

UTC = dt.timezone.utc

EXTRACT = """
import datetime as dt
from signalbox import task
window = task.window()
task.set_outputs(
    shop=task.param("shop"),
    next_day=task.param("day", dt.date) + dt.timedelta(days=1),
    twice=2 * task.param("count", int),
    full=task.param("full", bool),
    limit=task.param("limit", int, default=7),
    tick=task.tick(),
    start=window.start,
    end=window.end,
    date=window.date,
    share=1e-7,
    names=["Smith, John", "Zoë"],
    me=[task.info().run_id, task.info().job, task.info().task, task.info().attempt],
)
"""


def test_a_real_task_reads_its_parameters_and_window_and_passes_outputs_on(server):
    load = "from signalbox import task; task.set_output('item', task.info().item)"
    job = {
        "name": "python-task",
        "schedule": {"cron": "0 8 * * *", "timezone": "Europe/Berlin"},
        "window": "1d",
        "params": {
            "shop": "north",
            "day": {"type": "date", "default": "2026-01-31"},
            "count": {"type": "integer", "default": 21},
            "full": {"type": "boolean", "default": False},
            "limit": {"type": "integer", "required": False},
        },
        "tasks": {
            "extract": {"command": [sys.executable, "-c", EXTRACT]},
            "load": {
                "needs": "extract",
                "if": "tasks.extract.share < 0.001",
                "for-each": "${tasks.extract.names}",
                "command": [sys.executable, "-c", load],
            },
        },
    }
    with signalbox.Client(server.address) as client:
        run = client.submit_job(job, params={"shop": "a=b é", "tick": "2026-03-30T06:00:00Z"})
        run.wait()
        outputs = run.outputs()

    assert outputs.pop("extract") == {
        "shop": "a=b é",
        "next_day": "2026-02-01",
        "twice": "42",
        "full": "false",
        "limit": "7",
        "tick": "2026-03-30T06:00:00+00:00",
        "start": "2026-03-29T00:00:00+01:00",
        "end": "2026-03-30T00:00:00+02:00",
        "date": "2026-03-29",
        "share": "0.0000001",
        "names": '["Smith, John","Zoë"]',
        "me": f'["{run.id}","python-task","extract",1]',
    }
    assert {each["item"] for each in outputs.values() if each} == {"Smith, John", "Zoë"}


def test_a_task_and_its_runner_add_warnings_to_the_run(server, tmp_path):
    (tmp_path / "steps.py").write_text(
        "import pandas\ndef totals():\n    return pandas.Series([1], index=['a'])\n"
    )
    own = "from signalbox import task; task.warn('only\\n3 rows', 'few-rows')"
    job = tmp_path / "warns.yaml"
    tasks = {
        "own": {"command": [sys.executable, "-c", own]},
        "totals": {"python": "steps.py:totals"},
    }
    job.write_text(json.dumps({"version": 2, "assets": ["steps.py"], "tasks": tasks}))
    with signalbox.Client(server.address) as client:
        run = client.submit_job(job)
        run.wait()
        info = run.info()
        assert [each.id for each in client.list_runs("warns", warning="few-rows")] == [info.id]
        assert client.list_runs("warns", warning="load.footer") == []

    assert set(info.warning_codes) == {"few-rows", "python.lost-value"}
    assert "task own: only\n3 rows" in info.warnings
    details = {each.code: each for each in info.warning_details}
    assert details["few-rows"] == signalbox.models.RunWarning("few-rows", "own", "only\n3 rows", "")
    assert details["python.lost-value"].remedy


def test_the_module_does_not_import_grpc():
    code = "import signalbox.task, sys; print({'grpc', 'google.protobuf'} & set(sys.modules))"
    assert subprocess.check_output([sys.executable, "-c", code], text=True) == "set()\n"


@pytest.fixture
def outside(monkeypatch):
    for name in list(os.environ):
        if name.startswith("SIGNALBOX_"):
            monkeypatch.delenv(name)


@pytest.fixture
def values(outside, monkeypatch, tmp_path):
    """Imitates a task's environment, and returns its file of outputs."""
    monkeypatch.setenv("SIGNALBOX_RUN", "r1")
    monkeypatch.setenv("SIGNALBOX_VALUES", str(tmp_path / "values"))
    return tmp_path / "values"


@pytest.mark.parametrize(
    ("text", "kind", "expected"),
    [
        ("", str, ""),
        ("true", bool, True),
        ("2.5", float, 2.5),
        ("[1]", json.loads, [1]),
        ("2026-01-31", dt.datetime, dt.datetime(2026, 1, 31, tzinfo=UTC)),
        ("2026-01-31T03:00:00.5Z", dt.datetime, dt.datetime(2026, 1, 31, 3, 0, 0, 500_000, UTC)),
    ],
)
def test_a_parameter_is_converted(values, monkeypatch, text, kind, expected):
    monkeypatch.setenv("SIGNALBOX_PARAM_p", text)
    assert task.param("p", kind) == expected
    assert task.params() == {"p": text}


@pytest.mark.parametrize("kind", [bool, int, Decimal, dt.date, dt.datetime])
def test_an_invalid_parameter_is_named_with_its_value(values, monkeypatch, kind):
    monkeypatch.setenv("SIGNALBOX_PARAM_p", "yes")
    with pytest.raises(task.TaskError, match="parameter \"p\" has the invalid value 'yes'"):
        task.param("p", kind)


def test_what_the_run_lacks_is_an_error_with_advice(values, monkeypatch):
    monkeypatch.setenv("SIGNALBOX_PARAM_day", "1")
    with pytest.raises(task.TaskError, match='no parameter "dya"; it has day'):
        task.param("dya")
    with pytest.raises(task.TaskError, match="give the job a schedule"):
        task.window()
    with pytest.raises(task.TaskError, match="has no assets"):
        task.assets_dir()


def test_outside_a_task_only_defaults_work(outside):
    assert not task.in_task()
    assert task.param("day", default=None) is None
    for call in (task.info, task.window, task.assets_dir, lambda: task.set_output("a", 1)):
        with pytest.raises(task.TaskError, match="not running as a Signalbox task"):
            call()


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (None, ""),
        (2.5e22, "25000000000000000000000"),
        (Decimal("1.50"), "1.50"),
        (Path("out/a.csv"), "out/a.csv"),
        (numpy.int64(3), "3"),
        (numpy.float64(0.1), "0.1"),
        (numpy.bool_(True), "true"),
        (numpy.array([1, 2]), "[1,2]"),
        (numpy.datetime64("2026-01-31T12:00", "ns"), "2026-01-31T12:00:00"),
        (numpy.datetime64("2026-01-31T12:00:00.000000001"), "2026-01-31T12:00:00.000000001"),
        (numpy.array(["2026-01-31", "NaT"], "datetime64[ns]"), '["2026-01-31T00:00:00",null]'),
        (numpy.datetime64("NaT", "ns"), ""),
        (pandas.NaT, ""),
        (pandas.NA, ""),
        ({"day": dt.date(2026, 1, 31), "note": "a\nb"}, '{"day":"2026-01-31","note":"a\\nb"}'),
    ],
)
def test_an_output_is_one_line(values, value, text):
    task.set_output("first", 1)
    task.set_output("v", value)
    assert values.read_text() == f"first=1\nv={text}\n"


@pytest.mark.parametrize(
    ("name", "value", "message"),
    [
        ("state", 1, "reserved"),
        ("a-b", 1, "not a valid output name"),
        ("a", "x\nother=1", "line break"),
        ("a", "x\rother=1", "line break"),
        ("a", numpy.timedelta64(1, "ns"), "timedelta64.* is not supported"),
        ("a", b"x", "bytes is not supported"),
    ],
)
def test_an_invalid_output_sets_nothing(values, name, value, message):
    with pytest.raises(task.TaskError, match=message):
        task.set_outputs({"valid": 1, name: value})
    assert not values.exists()
