"""Warns if a task leaves variables or files that another task is written to read."""

from __future__ import annotations

import json
import os

from . import _variables
from ._exchange import RESULTS, undecorated, warn
from ._outputs import ARTIFACTS
from ._typed import TAG
from ._variables import ENVIRON

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence
    from typing import Any

_ADVICE = "return it, or use @flow and @step"
_LISTINGS = {"glob", "iglob", "iterdir", "listdir", "rglob", "scandir", "walk"}
_TESTS = {"FileNotFoundError", "OSError", "connect", "exists", "is_file", "isfile"}


class Watch:
    """Watches one call of a task's function."""

    def __init__(self, task: Any, others: Iterable[Any] | None, home: str | None) -> None:
        """`others` defaults to the tasks that are loaded. `home` is a directory of its own."""
        self._function, self._home = undecorated(task), home
        modules = _variables.modules(self._function)
        if others is None:
            values = (each for module in modules for each in vars(module).values())
            others = (each for each in values if hasattr(type(each), "is_signalbox_task"))
        self._others = [each for each in others if undecorated(each) is not self._function]
        self._variables = _variables.Variables(modules)
        self._environment = dict(os.environ)
        self._files = _variables.listing(home) if home and self._others else {}

    def ended(self, kept: Sequence[str], params: object, outputs: Mapping[str, str]) -> None:
        """`kept` has the patterns of the task's artifacts."""
        changed = self._variables.changed()
        changed += (
            f"{ENVIRON}.{k}" for k, v in os.environ.items() if self._environment.get(k) != v
        )
        for variable in changed:
            if other := _variables.reader(variable, self._function, self._others):
                warn(
                    "python.shared-variable",
                    f"the task has changed the global {variable}, but {other} runs in another"
                    f" process and does not see that; {_ADVICE}",
                )
            elif self._is_only_set(variable):
                warn(
                    "python.shared-variable",
                    f"the task has changed the global {variable}, which no other task sees; {_ADVICE}",
                )
        if self._home and self._others:
            kept = [*kept, *json.loads(outputs.get(ARTIFACTS, "[]"))]
            self._check_files(self._home, kept, str(params), str(outputs))

    def _is_only_set(self, variable: str) -> bool:
        """Whether it is another module's, and this task has no use for it. Its readers are not loaded."""
        functions = _variables.reach(self._function)
        owner, _, name = variable.rpartition(".")
        return (
            owner != ENVIRON
            and not any(variable.startswith(each.__module__ + ".") for each in functions)
            and sum(name in _variables.names(each) for each in functions) == 1
        )

    def _check_files(self, home: str, kept: Sequence[str], params: str, outputs: str) -> None:
        left = []
        for path, now in _variables.listing(home).items():
            name = path[len(home) + 1 :]
            if now not in ("directory", self._files.get(path)) and not name.startswith(RESULTS):
                # A change to another task's artifact is passed on.
                theirs = [x.keys.get("artifacts", ()) for x in self._others if path in self._files]
                patterns = [
                    x for each in theirs for x in ([each] if isinstance(each, str) else each)
                ]
                is_passed = name in outputs or (name in params and path in self._files)
                if not is_passed and not matches(name, [*kept, *patterns]):
                    left.append(name)
        shared = _variables.reach(self._function) if left else []
        for other in self._others if left else ():
            functions = [each for each in _variables.reach(other) if each not in shared]
            texts = _variables.texts(functions)
            names = {name for each in functions for name in _variables.names(each)}
            patterns = [x.removeprefix(home + os.sep) for x in texts if any(map(str.isalnum, x))]
            if names & _LISTINGS:
                # It may list its directory, and select the files by their ending.
                patterns += (
                    "*" + each for each in texts if each.startswith(".") and each[1:].isalnum()
                )
            if functions and functions[0].__code__.co_argcount:
                # It may get the same argument.
                patterns += (each for each in left if each in params)
            # Otherwise a task that lacks a new file fails, or else writes its own.
            appends = "open" in names and texts & {"a", "a+", "ab"}
            is_tolerant = appends or names & (_LISTINGS | _TESTS)
            missed = left if is_tolerant else [x for x in left if f"{home}/{x}" in self._files]
            for name in (each for each in missed if matches(each, patterns)):
                warn(
                    "python.shared-file",
                    f"the task has written {name}, but {undecorated(other).__name__} has another"
                    ' directory and does not see that; return its Path, or list it in "artifacts"',
                )
                return


def missing_paths(params: Mapping[str, list[str]], call: Mapping[str, Any]) -> list[str]:
    """The temporary files and directories that other tasks' results name, but that are not here."""
    nodes = (each[TAG] for each in call.get("nodes", ()))
    results = "".join(params[x[1]][-1] for x in nodes if x[0] in ("result", "each", "item"))
    found: list[str] = []
    for root in {"/tmp", "/var/tmp", os.environ.get("TMPDIR", "").rstrip("/") or "/tmp"}:
        names = {x.partition('"')[0].partition("/")[0] for x in results.split(f'"{root}/')[1:]}
        found += (f"{root}/{each}" for each in names if "\\" not in each)
    return [each for each in sorted(found) if not os.path.lexists(each)]


def check_paths(missing: list[str]) -> None:
    """Warns of a path that the task has not created either."""
    for path in [each for each in missing if not os.path.lexists(each)][:1]:
        warn(
            "python.shared-file",
            f"an earlier task has returned {path}, which does not exist on this machine; write it"
            " in the working directory, and return its Path",
        )


def matches(name: str, patterns: Iterable[str]) -> bool:
    """Whether a pattern matches the relative path or one of its directories."""
    from fnmatch import fnmatchcase

    parts = name.split("/")
    paths = [".", *("/".join(parts[: at + 1]) for at in range(len(parts)))]
    return any(
        fnmatchcase(path, os.path.normpath(pattern).replace("**/", "*"))
        for pattern in patterns
        if 0 < len(pattern) < 200
        for path in paths
    )
