"""Finds the environment variables that the user's code reads."""

import contextlib
import linecache
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

KIND = "environment variable"
# The worker, the shell or the shim sets these.
_PROVIDED = re.compile(
    r"(SIGNALBOX_|AIRFLOW_(HOME|CTX_|CONN_|VAR_|_)|LC_|BASH|PYTHON)\w*"
    r"|HOME|PATH|USER|LOGNAME|LANG|TMPDIR|SHELL|HOSTNAME|(OLD)?PWD|E?UID|PPID|RANDOM|SECONDS"
    r"|TERM|TZ|COLUMNS|LINES|VIRTUAL_ENV|SYNC_\w+|LINENO|IFS|PIPESTATUS|NF|NR"
)


def is_passed(name: str) -> bool:
    return name.isascii() and name.isidentifier() and not _PROVIDED.fullmatch(name)


def read_by_shell(command: str) -> set[str]:
    """The upper-case variables that a command expands and does not assign."""
    return {
        name
        for name in re.findall(r"\$\{?([A-Z][A-Z0-9_]*)\b", command)
        if not re.search(rf"\b{name}=(?![\"']?\$\{{?{name}\b)|\b(for|read( -r)?) {name}\b", command)
    }


@contextlib.contextmanager
def recording(root: Path, read: set[tuple[str, str]]) -> Iterator[None]:
    """Adds to `read` each variable that is asked for by name, by or for a file below `root`."""
    original = type(os.environ).__getitem__

    def get(environ: Any, name: str) -> str:
        frame: Any = sys._getframe(1)
        while frame.f_globals.get("__name__") in ("os", "collections.abc") and (
            frame.f_code.co_name in ("get", "getenv", "__contains__")
        ):
            frame = frame.f_back
        file = frame.f_code.co_filename
        # dict(os.environ) also calls this method directly, for every name.
        line = linecache.getline(file, frame.f_lineno)
        by_name = frame is not sys._getframe(1) or "environ[" in line
        if by_name and _is_own(file, root):
            read.add((KIND, name))
        value = original(environ, name)
        if by_name and _serves(frame, root):
            read.add((KIND, name))
        return value

    with mock.patch.object(type(os.environ), "__getitem__", get):
        yield


def _is_own(file: str, root: Path) -> bool:
    return file.startswith(str(root)) and "site-packages" not in file


def _serves(frame: Any, root: Path) -> bool:
    """Whether the project's code has called a library, which is not just being imported."""
    while frame and not _is_own(frame.f_code.co_filename, root):
        module = frame.f_globals.get("__name__", "")
        if frame.f_code.co_name == "<module>" or module.startswith(
            ("airflow.", "signalbox_airflow.")
        ):
            return False
        frame = frame.f_back
    return frame is not None
