"""Which hazards of Python code become warnings, and when they end a strict task."""

import importlib
import os
import subprocess
import sys
from pathlib import Path

import pytest

from signalbox import job, task
from signalbox._runtime import _outputs
from signalbox_testing import ROOT


@pytest.fixture
def values(tmp_path, monkeypatch):
    file = tmp_path / "values"
    file.touch()
    monkeypatch.setenv("SIGNALBOX_VALUES", str(file))
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    monkeypatch.syspath_prepend(ROOT / "lib/python/src/main/resources")
    return file


@pytest.mark.parametrize(("strict", "code"), [("", 0), ("true,a,few", 0), ("true,fewer", 1)])
def test_a_strict_task_ends_at_a_warning_that_it_does_not_accept(values, strict, code):
    program = "from signalbox import task; task.warn('3', 'few'); print('went on')"
    ended = subprocess.run(
        [sys.executable, "-c", program],
        env={**os.environ, "SIGNALBOX_STRICT": strict},
        capture_output=True,
        check=False,
    )
    assert (ended.returncode, bool(ended.stdout)) == (code, not code)
    assert values.read_text() == 'signalbox_warning:="few: 3"\n'


def test_another_index_warns_before_the_installation(values, monkeypatch):
    indexes = importlib.import_module("signalbox_runner.indexes")
    monkeypatch.setenv("PIP_INDEX_URL", "file:///ours")
    monkeypatch.setenv("UV_DEFAULT_INDEX", "file:///ours/")
    indexes.for_uv()
    assert not values.read_text()
    monkeypatch.setenv("UV_DEFAULT_INDEX", "file:///other")
    monkeypatch.setenv("SIGNALBOX_STRICT", "true")
    with pytest.raises(SystemExit, match="does not accept"):
        indexes.for_uv()
    assert values.read_text().startswith("signalbox_warning=python.other-index: uv uses")


def test_a_project_that_could_not_be_installed_warns(values, tmp_path):
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/python").touch()
    (tmp_path / "ready").touch()
    (tmp_path / "no-project").write_text("no backend")
    importlib.import_module("signalbox_runner.install").build_once(str(tmp_path), "setup.py")
    assert values.read_text().startswith("signalbox_warning=python.not-installed: ")


def test_a_path_is_no_warning_because_the_job_may_pass_its_file(values, tmp_path):
    _outputs.Files(str(tmp_path), "t", refusal="in a container").pass_on("values")
    assert not values.read_text()


@task
def count() -> str:
    task.warn("only 3", "few-rows")
    return "long" * 10_000


@task
def size(text: str) -> int:
    return len(text)


@job
def counted():
    return size(count())


def test_a_local_test_has_the_codes_of_the_warnings(monkeypatch):
    monkeypatch.chdir(Path(__file__).parent)
    outcome = counted.test()
    assert (outcome.value, outcome.warning_codes) == (40_000, ["few-rows"])
