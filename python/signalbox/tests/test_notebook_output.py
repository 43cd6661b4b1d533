"""What a cell shows for a sequence of events."""

import base64
import datetime as dt
from xml.etree import ElementTree

import pytest

from signalbox.events import Column, Head, LogLine, Rows, StatementEnd, StatusChange
from signalbox.notebook import _html, _magics, _text
from signalbox.notebook._progress import Progress
from signalbox.notebook._training import POINTS_MAX


def progress_of(*events, url=""):
    progress = Progress("r1", url)
    for event in events:
        progress.add(event)
    return progress


def log(text, partial=False):
    return LogLine("t", 1, "stdout", text, partial)


def result(value, kind="VARCHAR", attempt=1, error=""):
    return (
        Head("t", attempt, 1, (Column("c", kind),)),
        Rows("t", attempt, [(value,)]),
        StatementEnd("t", attempt, 1, 1, dt.timedelta(), error, ""),
    )


def test_a_cell_has_a_fetch_timeout_by_default():
    assert _magics.cell_parser().parse_line("", {}).fetch_timeout == 60


def test_a_picture_is_never_markup_of_the_page():
    svg = "<svg xmlns='http://www.w3.org/2000/svg' onload='alert(1)'/>"
    html = _html.render(progress_of(*result(svg, "image/svg+xml")))
    assert "onload" not in html
    assert f'<img src="data:image/svg+xml;base64,{base64.b64encode(svg.encode()).decode()}"' in html


def test_markup_in_types_metrics_and_messages_is_escaped():
    progress = progress_of(
        *result(1, 'ENUM("><b>)'),
        log('epoch 1/2: "><b>=1'),
        StatusChange("other", 0, "FAILED", "<b>", None, None),
        StatusChange("", 0, "FAILED", "<b>", None, None),
        url='http://host/"><b>',
    )
    assert "<b>" not in _html.render(progress)
    [chart] = progress.blocks[1].charts().values()
    assert '"><b>' in ElementTree.fromstring(chart).itertext()


def test_only_a_web_address_becomes_a_link():
    assert "href" not in _html.render(progress_of(url="javascript:alert(1)"))


def test_the_log_shows_what_a_terminal_would():
    progress = progress_of(
        log("\x1b[31mred\x1b[0m\x07\r"), log("10%\r", True), log("50%", True), log("\r99%", True)
    )
    assert progress.log_lines() == ["red\ufffd", "99%"]


def test_large_output_is_bounded_and_says_so():
    events = [log(f"line {i}") for i in range(1000)]
    for _ in range(60):
        events += result("x" * 10_000)
    html = _html.render(progress_of(*events))
    assert "[800 earlier lines" in html
    assert "line 999" in html
    assert "10 earlier results" in html
    assert html.count("x" * 300 + "…") == 50
    assert len(html) < 50_000


def test_results_of_failed_attempts_and_statements_are_removed():
    text = _text.render(progress_of(*result("stale"), *result("fresh", attempt=2)))
    assert "fresh" in text
    assert "stale" not in text
    assert not progress_of(*result("incomplete", error="out of memory")).blocks


def test_a_long_training_keeps_its_whole_range_in_few_points():
    events = [log(f"epoch {i}/5000: loss={1 / i}") for i in range(1, 5001)]
    [training] = progress_of(*events).blocks
    steps = [step for step, _ in training.series["loss"]]
    assert (steps[0], steps[-1]) == (1, 5000)
    assert steps == sorted(steps)
    assert POINTS_MAX / 4 < len(steps) <= POINTS_MAX


def test_each_training_has_its_own_charts():
    lines = ["epoch 1/2, row 5: a=9", "epoch 1/2: a=3 b=nan", "epoch 2/2: a=2", "epoch 1/2: a=7"]
    first, second = progress_of(*map(log, lines)).blocks
    assert first.series == {"a": [(1, 3), (2, 2)]}
    assert second.series == {"a": [(1, 7)]}


@pytest.mark.parametrize("line", ["round 1/2: winner=north", "epoch 1/2: starting"])
def test_other_lines_stay_in_the_log(line):
    assert progress_of(log(line)).log_lines() == [line]
