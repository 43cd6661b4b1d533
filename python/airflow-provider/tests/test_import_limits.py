"""The limits on the processes of the import and of the shim."""

import multiprocessing
import os
import resource
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest

from signalbox_airflow.importer import placeholders
from signalbox_airflow.shim import preload


def test_a_load_with_placeholders_is_killed_if_it_hangs(monkeypatch: pytest.MonkeyPatch) -> None:
    def hang(*_: Any) -> dict[str, bool]:
        time.sleep(10)
        return {"has ended": True}

    monkeypatch.setattr(placeholders, "_arguments", hang)
    monkeypatch.setattr(placeholders, "_TIMEOUT_S", 0.1, raising=False)
    before = multiprocessing.active_children()

    assert placeholders.load("dag.py", None) == {}
    assert multiprocessing.active_children() == before


def test_an_interpreter_that_is_stuck_while_it_loads_is_killed(tmp_path: Path) -> None:
    (tmp_path / "airflow.py").write_text("import time; time.sleep(10)")
    start = "from signalbox_airflow.shim import preload as p; p._LOAD_SECONDS_MAX = 1"
    with socket.socket(socket.AF_UNIX) as listener:
        command = [sys.executable, "-c", start + "; p.main(['60000', 'serve'])"]
        env = os.environ | {"PYTHONPATH": str(Path(preload.__file__).parents[2])}
        process = subprocess.run(command, cwd=tmp_path, env=env, stdin=listener, check=False)

    assert process.returncode == -signal.SIGALRM


def test_a_task_starts_cold_if_eight_interpreters_do_not_answer(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    listeners: list[int] = []
    monkeypatch.setattr(preload, "_start", lambda own, *_: listeners.append(os.dup(own)))
    monkeypatch.setattr(preload, "_LOAD_SECONDS_MAX", 0.1, raising=False)
    monkeypatch.setattr(resource, "getrlimit", lambda _: (1 << 62, -1))
    monkeypatch.setenv("SIGNALBOX_ATTEMPT", f"test{os.getpid()}-1")

    for run in range(10):
        monkeypatch.setenv("SIGNALBOX_RUN", f"r{run}")
        assert preload._run_forked([]) is None
    for each in listeners:
        os.close(each)

    assert len(listeners) == 8
