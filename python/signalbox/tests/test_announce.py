import datetime as dt
import json
from pathlib import Path

import pytest

from signalbox import task


def test_an_announcement_is_one_typed_line(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    values = tmp_path / "values"
    monkeypatch.setenv("SIGNALBOX_VALUES", str(values))
    noon = dt.datetime.fromisoformat("2026-01-31T12:00")
    task.announce("a")
    task.announce("b", {"rows": 3}, window=noon.date())
    task.announce("c", window=(noon, "2026-02-01"))
    with pytest.raises(task.TaskError, match="is not a window"):
        task.announce("d", window=noon)
    lines = values.read_text().splitlines()
    end = {"window_end": "2026-02-01"}
    assert [json.loads(line.removeprefix("signalbox_update:=")) for line in lines] == [
        {"dataset": "a", "fields": None},
        {"dataset": "b", "fields": {"rows": 3}, "window_start": "2026-01-31", **end},
        {"dataset": "c", "fields": None, "window_start": "2026-01-31T12:00:00+00:00", **end},
    ]


def test_details_and_events_are_typed_lines(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    values = tmp_path / "values"
    monkeypatch.setenv("SIGNALBOX_VALUES", str(values))
    task.announce("a", rows=0, columns={"id": "int64"}, description="Orders")
    task.send("file", 7, {"path": "a\nb"})
    lines = [line.split(":=", 1) for line in values.read_text().splitlines()]
    details = {"rows": 0, "columns": {"id": "int64"}, "description": "Orders"}
    assert [(name, json.loads(value)) for name, value in lines] == [
        ("signalbox_update", {"dataset": "a", "fields": None, **details}),
        ("signalbox_event", {"event": "file", "id": "7", "fields": {"path": "a\nb"}}),
    ]
