"""Observes the I/O that a job's function does while it is compiled, which no run repeats."""

from __future__ import annotations

import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from signalbox import _flow

from . import _hazards, _sources

_READS = ("glob.glob", "os.listdir", "os.scandir", "os.walk", "pathlib.Path.glob")
_EFFECTS = {
    **dict.fromkeys(("os.mkdir", "os.remove", "os.rename", "os.rmdir"), "changes files"),
    **dict.fromkeys(("os.symlink", "os.truncate", "shutil.rmtree"), "changes files"),
    **dict.fromkeys(("os.posix_spawn", "os.system", "subprocess.Popen"), "runs a program"),
    **dict.fromkeys(("socket.connect", "socket.getaddrinfo", "socket.sendto"), "uses the network"),
    "sqlite3.connect": "uses a database",
}
# Python raises no audit event for these, nor for what a native library does.
_TESTS = ("exists", "getmtime", "getsize", "is_dir", "is_file", "isdir", "isfile", "stat")
_NATIVE_READS = ("read_csv", "read_parquet", "read_table", "scan_csv", "scan_parquet")
_QUERIES = ("connect", "execute", "executemany", "executescript", "sql")

_tracers: list[Any] = []
_is_hooked = False


@contextmanager
def observed(tracer: Any) -> Iterator[None]:
    global _is_hooked
    if not _is_hooked:
        _is_hooked = True
        sys.addaudithook(_audit)
    _tracers.append(tracer)
    try:
        yield
    finally:
        _tracers.pop()


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if not _tracers:
        return
    if event == "open" and arguments[2] & (os.O_WRONLY | os.O_RDWR):
        what = "changes files" * (not isinstance(arguments[0], int))
    elif event == "open" or event in _READS:
        what = _read(arguments[0])
    else:
        what = _EFFECTS.get(event, "")
    if what and _is_by_job(sys._getframe(1)):
        _report(what)


def _read(path: object) -> str:
    """The project's files are deployed with the job, and so are the same for each run."""
    if not isinstance(path, (str, bytes, os.PathLike)):
        return ""
    full = os.path.abspath(os.fsdecode(path))
    fixed = (_tracers[-1].root, os.path.dirname(_tracers[-1].file), os.getcwd(), sys.prefix)
    is_fixed = any((full + os.sep).startswith(os.path.join(os.path.abspath(x), "")) for x in fixed)
    is_system = "/zoneinfo/" in full or full.startswith(
        ("/dev/", "/etc/localtime", "/proc/", "/sys/", "/usr/")
    )
    return "" if is_fixed or is_system or not _sources.is_own(full) else "reads files"


def _is_by_job(frame: Any) -> bool:
    """False for the I/O of an import, and for the compiler's own."""
    for each, _ in traceback.walk_stack(frame):
        module = each.f_globals.get("__name__", "")
        if each.f_code.co_name == "<module>" or module.startswith(("importlib", "_frozen")):
            return False
        if module.partition(".")[0] == "signalbox":
            return each.f_code.co_name in ("_call", "trace")
    return False


def called(function: Any, owner: Any, args: tuple[Any, ...]) -> None:
    """Reports a call of a library whose I/O raises no audit event."""
    name = getattr(function, "__name__", "")
    if name in _QUERIES:
        _report("uses a database")
    elif name in (*_TESTS, *_NATIVE_READS) and _tracers:
        path = owner if isinstance(owner, os.PathLike) else next(iter(args), None)
        if what := "uses the network" if "://" in str(path) else _read(path):
            _report(what)


def _report(what: str) -> None:
    if _tracers and _flow.active() is _tracers[-1]:
        _hazards.warn(
            "python.compile-time-work",
            f"the job's function {what} once, when it is compiled, and not in each run; move that"
            " into a task, or use @flow and @step",
            _tracers[-1],
        )
