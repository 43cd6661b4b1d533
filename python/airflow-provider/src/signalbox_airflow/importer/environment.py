"""Decides which environment variables tasks get."""

import contextlib
import json
import linecache
import os
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from signalbox_airflow._imported import is_own, serves
from signalbox_airflow.importer.model import BadInput, Options

KIND = "environment variable"
# The worker, the shell or the shim sets these variables, so jobs do not pass them.
_PROVIDED = re.compile(
    r"(SIGNALBOX_|AIRFLOW_(HOME|CTX_|CONN_|VAR_|_)|LC_|BASH|PYTHON)\w*"
    r"|HOME|PATH|USER|LOGNAME|LANG|TMPDIR|SHELL|HOSTNAME|(OLD)?PWD|E?UID|PPID|RANDOM|SECONDS"
    r"|TERM|TZ|COLUMNS|LINES|VIRTUAL_ENV|SYNC_\w+|_\w*|SHLVL|JAVA_HOME|DO_NOT_TRACK|SCARF_\w+"
)
_LINE = re.compile(
    r"""[ \t]*(?:(?:export +)?(\w+)[ \t]*=[ \t]*(?:'([^']*)'|"((?:\\.|[^"\\])*)"|(?!["'])(.*?)))?"""
    r"(?:(?:(?<![^\s])|[ \t]+)#.*)?[ \t]*(?:\n|\Z)"
)
# A single letter is too common in text, so it counts only as in $T or environ["T"].
_LETTER = re.compile(r"(?:\$\{?|(?i:env|environ|env\w*\.get)\W{1,3})(\w)\b")
_SEARCHED_BYTES_MAX = 1 << 20


def is_passed(name: str) -> bool:
    return name.isascii() and name.isidentifier() and not _PROVIDED.fullmatch(name)


def read_file(path: str) -> dict[str, str]:
    """Parses an env file in the format of `docker run --env-file`, Compose, systemd or a shell."""
    try:
        data = Path(path).read_bytes()
        text = data.decode(json.detect_encoding(data)).replace("\r\n", "\n")
    except (OSError, ValueError):
        raise BadInput(f"cannot read {path} as text") from None
    found, at = {}, 0
    while at < len(text):
        line = _LINE.match(text, at)
        place = f"{path}, line {text.count(chr(10), 0, at) + 1}"
        if not line:
            raise BadInput(f"{place} is not NAME=VALUE")
        name, single, double, plain = line.groups()
        if "${" in (double or plain or ""):
            raise BadInput(f"{place} refers to another variable; write its value, or single quotes")
        if double is not None:
            double = re.sub(r'\\([n"\\$])', lambda e: e[1].replace("n", "\n"), double)
        if name:
            found[name] = next(each for each in (single, double, plain) if each is not None)
        at = line.end()
    return found


def passed(options: Options, sent: list[Path], read: set[str]) -> tuple[set[str], set[str]]:
    """The names of the environment variables to pass to tasks, and of those withheld.

    Without --env-file, only names that the project mentions pass: others may be personal secrets.
    """
    if options.env_file is not None:
        return set(filter(is_passed, options.env_file)) | (read & set(os.environ)), set()
    others = set(filter(is_passed, os.environ)) - read
    for file in (e for path in sent for e in (path, *path.rglob("*")) if others and e.is_file()):
        if file.stat().st_size <= _SEARCHED_BYTES_MAX and file.suffix not in (".pyc", ".md"):
            text = file.read_text(errors="replace")
            others -= {*re.findall(r"\w\w+", text), *_LETTER.findall(text)}
    return set(filter(is_passed, os.environ)) - others, others


@contextlib.contextmanager
def recording(
    root: Path, read: set[tuple[str, str]], replace: Callable[[str], Any] | None = None
) -> Iterator[None]:
    """Adds to `read` each environment variable that code below `root` reads, even via a library.

    With `replace`, reading a variable that tasks would get returns `replace(name)` instead.
    """
    original = type(os.environ).__getitem__

    def get(environ: Any, name: str) -> Any:
        frame: Any = sys._getframe(1)
        while frame.f_globals.get("__name__") in ("os", "collections.abc") and (
            frame.f_code.co_name in ("get", "getenv", "__contains__")
        ):
            frame = frame.f_back
        file = frame.f_code.co_filename
        # dict(os.environ) also calls this method directly, for every name.
        line = linecache.getline(file, frame.f_lineno)
        by_name = frame is not sys._getframe(1) or "environ[" in line
        if by_name and is_own(file, root):
            read.add((KIND, name))
        value = original(environ, name)
        if by_name and serves(frame, root):
            read.add((KIND, name))
            if replace and is_passed(name):
                return replace(name)
        return value

    with mock.patch.object(type(os.environ), "__getitem__", get):
        yield
