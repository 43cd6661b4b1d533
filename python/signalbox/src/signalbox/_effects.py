"""Observes what a step leaves in its process and on its machine, which a reused call would not."""

from __future__ import annotations

import functools
import os
import sys
import time
import types
from contextvars import ContextVar

from signalbox import _digest
from signalbox._runtime import _variables
from signalbox._step_caches import Caches

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence
    from typing import Any

_FILES_MAX = 50
# Each call lists the directories that are watched, so there are few, and they are small.
_DIRECTORIES_MAX, _ENTRIES_MAX = 10, 200
# A database deletes these itself.
_TRANSIENT = ("-journal", "-shm", "-wal", ".lock", ".tmp", ".wal")
_DATA = ("builtins", "collections", "numpy", "pandas", "polars", "types")
_PLAIN = ("builtins", "datetime", "decimal", "pathlib", "uuid")
# A global whose hash takes longer is taken for a constant after a few calls have left it alone.
_SLOW_S = 0.01
_CALLS_TO_TRUST = 3

_written: ContextVar[tuple[set[str], ...]] = ContextVar("written", default=())
_replaced: set[str] = set()
"""The files that this process has truncated or replaced."""
_produced: dict[str, str] = {}
"""The hashes of the files that finished or reused steps have replaced, as they left them."""
_removed: dict[str, float] = {}
"""The files that code outside steps has deleted, with the time of their last change."""
_directories: dict[str, dict[str, str]] = {}
"""The directories that this process has tried to create, each with its entries at that time."""
_unchanged: dict[tuple[object, str], int] = {}


def _observe(event: str, arguments: tuple[Any, ...]) -> None:
    if (
        event == "open"
        and arguments[2] & (os.O_WRONLY | os.O_RDWR)
        and not isinstance(arguments[0], int)
    ):
        path, replaces = arguments[0], arguments[2] & os.O_TRUNC
    elif event == "os.rename":
        path, replaces = arguments[1], True
    elif event in ("tempfile.mkdtemp", "tempfile.mkstemp"):
        path = os.path.abspath(os.fsdecode(arguments[0]))
        _digest.temporary.setdefault(os.path.dirname(path), set()).add(os.path.basename(path))
        path, replaces = arguments[0], False
    elif event == "os.mkdir":
        _watch(os.path.abspath(os.fsdecode(arguments[0])))
        return
    else:
        if event in ("os.remove", "shutil.rmtree") and not _written.get():
            _note_removal(os.path.abspath(os.fsdecode(arguments[0])))
        return
    path = os.path.abspath(os.fsdecode(path))
    if replaces:
        _replaced.add(path)
        _produced.pop(path, None)
    for each in _written.get():
        each.add(path)


def _watch(directory: str) -> None:
    """What a subprocess or a native library writes can be seen only in a directory's listing."""
    is_seen = (directory + os.sep).startswith(_digest.HOME + os.sep) or directory in _directories
    is_shared = directory in ("/tmp", "/var/tmp", os.environ.get("TMPDIR"))
    is_skipped = _digest.temporary_root(directory) or "__pycache__" in directory
    if not (is_seen or is_shared or is_skipped):
        _directories[directory] = _variables.listing(directory)
        for each in list(_directories)[:-_DIRECTORIES_MAX]:
            _directories.pop(each, None)


def _listings() -> dict[str, dict[str, str]]:
    small = [x for x, then in list(_directories.items()) if len(then) <= _ENTRIES_MAX]
    found = {each: _variables.listing(each) for each in small}
    # A large one stays known, so that it is not listed again.
    _directories.update((x, now) for x, now in found.items() if len(now) > _ENTRIES_MAX)
    return found


def _note_removal(path: str) -> None:
    if not path.startswith(_digest.HOME + os.sep) and not _digest.temporary_root(path):
        for each in _variables.listing(path) or [path]:
            try:
                if os.path.isfile(each) and len(_removed) < _variables.ITEMS_MAX:
                    _removed[each] = os.path.getmtime(each)
            except OSError:
                continue


def removed(started: float, ended: float) -> str:
    """Names a deleted file that was written between these times, by a library or a subprocess."""
    # A file's time may lag by a tick of the kernel's clock.
    return next((x for x, time in list(_removed.items()) if started - 0.01 <= time <= ended), "")


if "SIGNALBOX_CHECKPOINTS" in os.environ:
    sys.addaudithook(_observe)


def _is_in_transaction(value: Any) -> bool:
    library = type(value).__module__.partition(".")[0]
    if library in ("sqlite3", "psycopg", "psycopg2") and hasattr(type(value), "fetchone"):
        value = value.connection
    try:
        if library == "sqlalchemy" and hasattr(type(value), "query_property"):
            value = value.registry.has() and value()
        if type(value).__name__ == "DuckDBPyConnection":
            # A query would discard a result that the caller has yet to read.
            is_read = (value.description or [["Count"]])[0][0] not in ("Count", "Success")
            query = "select txid_current()"
            return not is_read and value.sql(query).fetchall() == value.sql(query).fetchall()
        if library in ("sqlite3", "sqlalchemy"):
            found = getattr(value, "in_transaction", False)
            return bool(found() if callable(found) else found)
        if library in ("psycopg", "psycopg2"):
            return value.info.transaction_status in (2, 3)
        return library == "pymysql" and bool(value.server_status & 1)
    except Exception:  # noqa: BLE001 - it is closed, or is not a connection
        return False


def _is_being_read(value: Any) -> bool:
    """Whether it is a database cursor with the result of a query."""
    try:
        return hasattr(type(value), "fetchmany") and value.description is not None
    except Exception:  # noqa: BLE001 - it is closed, or is not a cursor
        return False


_reach = functools.lru_cache(maxsize=1000)(_variables.reach)


def _held(function: Any) -> list[Any]:
    """What the function and its helpers name, with the attributes of the project's objects."""
    found = [value for each in _reach(function) for value in _variables.named(each)]
    owners = (x for x in found if not isinstance(x, types.ModuleType) and _variables.is_own(x))
    return found + [value for each in owners for value in getattr(each, "__dict__", {}).values()]


@functools.lru_cache(maxsize=1000)
def _named(function: Any) -> tuple[list[str], list[types.ModuleType], set[str]]:
    """The names in the function's code, the modules of its helpers, and the names in those."""
    own = _variables.names(function) if hasattr(function, "__code__") else set()
    helpers = {name for each in _reach(function)[1:] for name in _variables.names(each)}
    return sorted(own), _variables.modules(function) if helpers else [], helpers


def inputs(function: Any, ignored: Collection[str]) -> dict[str, str]:
    """The hashes of the small values among the globals that the function names."""
    variables, found = getattr(function, "__globals__", {}), {}
    for name in _named(function)[0]:
        value = variables.get(name, sys)
        is_plain = type(value).__module__.partition(".")[0] in _PLAIN or _variables.is_own(
            type(value)
        )
        if (
            is_plain
            and name not in ignored
            and not callable(value)
            and type(value) is not type(sys)
        ):
            is_small = len(_variables.state(value, 100)) < 100
            found[name] = (is_small and _digest.of(value)) or ""
    return {name: digest[:12] for name, digest in found.items() if digest}


def context(function: Any, ignored: Collection[str]) -> object:
    """What a call may depend on besides its arguments. It is only compared within a process."""
    names = [each for each in _named(function)[0] if each not in ignored]
    values = list(map(getattr(function, "__globals__", {}).get, names))
    owners = [x for x in values if isinstance(x, (type, types.ModuleType)) and _variables.is_own(x)]
    values += (vars(owner).get(name) for owner in owners for name in names)
    state = _variables.state(values, _variables.ITEMS_MAX)
    return dict(os.environ), os.getcwd(), _context_values(function), state


@functools.lru_cache(maxsize=1000)
def _context_variables(function: Any) -> list[ContextVar[object]]:
    """Those of the project. A library's, such as a logger's fields, do not affect the data."""
    values = (x for module in _variables.modules(function) for x in list(vars(module).values()))
    return [each for each in values if isinstance(each, ContextVar)]


def _context_values(function: Any) -> object:
    return [_variables.state(each.get(None), 100) for each in _context_variables(function)]


class Effects:
    """Watches one call, from its creation until `stop`."""

    def __init__(self, function: Any, ignored: Collection[str], given: Sequence[object]) -> None:
        self._function, self._given, self._given_states = function, given, _states(given)
        self._globals = getattr(function, "__globals__", {})
        self._names, self._among, of_helpers = _named(function)
        self._of_helpers = _variables.Variables(self._among, of_helpers - {*ignored})
        self._slow: set[str] = set()
        self._before = {x: self._global(x) for x in self._names if x not in ignored}
        self._environment = dict(os.environ._data)  # type: ignore[attr-defined]
        self._context, self._modules = _context_values(function), len(sys.modules)
        self._directory, self._decimals = os.getcwd(), _variables.decimals()
        self._generators = _variables.generators()
        self._entries = _variables.listing(_digest.HOME)
        self._listings = _listings()
        self._paths: set[str] = set()
        self._caches = Caches(_held(function))
        self._token = _written.set((*_written.get(), self._paths))

    def stop(self) -> None:
        _written.reset(self._token)
        self._caches.stop()

    def _global(self, name: str) -> object:
        value = self._globals.get(name)
        if _unchanged.get((self._function, name), 0) >= _CALLS_TO_TRUST:
            return id(value)
        started = time.monotonic()
        if isinstance(value, (type, types.ModuleType)) and _variables.is_own(value):
            found = [_content(vars(value).get(each)) for each in self._names]
        elif (value.__name__ if isinstance(value, types.ModuleType) else name) == "duckdb":
            found = [_variables.default_duckdb()]
        else:
            found = [_content(value)]
        if time.monotonic() - started > _SLOW_S:
            self._slow.add(name)
        return found

    def problem(self, arguments: Iterable[object]) -> str:
        """Says what the call has left in the process."""
        used = [*arguments, *map(self._globals.get, self._names)]
        if any(map(_is_in_transaction, (*used, *_held(self._function), *self._caches.results()))):
            return "it leaves a transaction open"
        if name := self._caches.changed():
            return f"it changes the cached result of {name}"
        names = {*self._names, *_named(self._function)[2]}
        reads = any(x.startswith(("fetch", "islice", "next")) for x in names)
        if reads and "execute" not in names and any(map(_is_being_read, used)):
            return "it reads from a cursor"
        # Some libraries set variables as they are imported, and do so again in the next attempt.
        if os.environ._data != self._environment and not _has_imported(self._modules):  # type: ignore[attr-defined]
            return "it changes os.environ"
        if os.getcwd() != self._directory:
            return "it changes the working directory"
        if _context_values(self._function) != self._context:
            return "it sets a context variable"
        if _variables.decimals() != self._decimals:
            return "it changes the decimal context"
        if "seed" in names and self.drawn():
            return "it seeds a random generator"
        for name, before in self._before.items():
            if (
                isinstance(before, list)
                and _unchanged.get((self._function, name), 0) >= _CALLS_TO_TRUST
            ):
                continue
            if self._global(name) != before:
                return f"it changes {name}"
        for variable in self._of_helpers.changed():
            functions = (each for module in self._among for each in vars(module).values())
            if _variables.reader(variable, self._function, functions, direct=True):
                return f"it changes {variable.rpartition('.')[2]}"
        for name in self._slow:
            _unchanged[self._function, name] = _unchanged.get((self._function, name), 0) + 1
        return ""

    def drawn(self) -> dict[str, int]:
        """The global random generators that the call has used, each with its state before."""
        now = _variables.generators()
        return {name: then for name, then in self._generators.items() if now.get(name) != then}

    def files(self, named: Sequence[object]) -> dict[str, int | str]:
        """The files that the call has changed, and those that its result names.

        One in the task's directory has its exact state. Any other has its size, because other
        programs may append to it.
        """
        now = _variables.listing(_digest.HOME)
        found: dict[str, int | str] = {
            path: now.get(path, "")
            for path in {*now, *self._entries}
            if now.get(path) != self._entries.get(path)
        }
        paths = _paths(named)
        for path in {os.path.abspath(each) for each in paths} | self._paths:
            is_own = "__pycache__" not in path and path != os.environ.get("SIGNALBOX_VALUES")
            if path not in found and is_own and _size(path) >= 0:
                found[path] = _size(path)
        for directory, entries in _listings().items():
            then = self._listings.get(directory, _directories.get(directory, entries))
            changed = (x for x, state in entries.items() if state != then.get(x))
            # Only its existence counts, because it may be a database that others change too.
            found.update((x, 0) for x in changed if x not in found and not x.endswith(_TRANSIENT))
        written = _states(self._given).items() - self._given_states.items()
        found.update((x, 0) for x, state in written if x not in found and state != "directory")
        for path in found.keys() & _logs(found) - paths:
            del found[path]
        for path in [x for x in found if _digest.temporary_root(x)]:
            # Only its result can name a temporary file that the call itself has created.
            if _digest.temporary_root(path) in self._paths:
                del found[path]
            else:
                found[path] = "temporary"
        found.update((str(x), "temporary") for x in named if _digest.temporary_root(x))
        # Directories come last, because one says least about its content.
        first = sorted(found, key=lambda path: (found[path] == "directory", path))[:_FILES_MAX]
        return {path: found[path] for path in first}

    def produced(self, files: dict[str, int | str]) -> dict[str, str]:
        """The hashes of those among the `files` outside the task's directory that it has replaced."""
        paths = (x for x in self._paths & _replaced if isinstance(files.get(x), int))
        found = {x: _digest.of_file(x) for x in paths if x not in _produced and os.path.isfile(x)}
        _produced.update(found)
        return found


def reused(produced: dict[str, str]) -> None:
    _produced.update(produced)


def _paths(values: Sequence[object]) -> set[str]:
    found = {os.fspath(each) for each in values if isinstance(each, os.PathLike)}
    texts = (x for x in values if isinstance(x, str) and len(x) < 1000 and "." in x)
    return found | set(filter(os.path.isfile, texts))


def _states(values: Sequence[object]) -> dict[str, str]:
    """The state of each file that one of the values names."""
    found = {}
    for path in map(os.path.abspath, _paths(values)):
        try:
            found[path] = _variables.file_state(os.stat(path))
        except OSError:
            continue
    return found


def _logs(paths: Collection[str]) -> set[str]:
    """The log files among these. No step is repeated for its lines."""
    logging = sys.modules.get("logging") if paths else None
    loggers = [logging.root, *logging.root.manager.loggerDict.values()] if logging else []
    handlers = (each for logger in loggers for each in getattr(logger, "handlers", ()))
    own = {getattr(each, "baseFilename", "") for each in handlers}
    return own | {each for each in paths if each.endswith(".log")}


def _has_imported(count: int) -> bool:
    """Whether a library has been imported since there were this many modules."""
    files = (getattr(each, "__file__", None) or "" for each in list(sys.modules.values())[count:])
    return any("/site-packages/" in each for each in files)


def _content(value: Any) -> object:
    # A library's object, such as a logger or a session, changes its own caches.
    is_data = type(value).__module__.partition(".")[0] in _DATA or _variables.is_own(value)
    return (is_data and not callable(value) and _digest.of(value)) or _variables.state(
        value, _variables.ITEMS_MAX
    )


def _size(path: str) -> int:
    """0 for a directory or a device, and -1 if nothing is there."""
    return os.path.getsize(path) if os.path.isfile(path) else int(os.path.exists(path)) - 1


def lost(files: dict[str, int | str]) -> str:
    """Names a file that is not as a call has left it."""
    for path, state in files.items():
        if isinstance(state, int):
            if _size(path) < state or path in _replaced:
                return path
        # Another attempt's directory does not count, even if it still exists.
        elif not path.startswith(_digest.HOME + os.sep) or state != (
            _variables.file_state(os.lstat(path)) if os.path.lexists(path) else ""
        ):
            return path
    return ""


def contents(values: Iterable[object]) -> list[str]:
    """The hashes of the task's own files among these values. One name can stand for many inputs."""
    found = []
    for each in values:
        if isinstance(each, os.PathLike) or (isinstance(each, str) and "." in each[:1000]):
            path = os.path.abspath(each) if len(str(each)) < 1000 else ""
            is_own = path.startswith(_digest.HOME + os.sep) or path in _replaced
            if path in _produced:
                found.append(_produced[path])
            elif is_own and os.path.isfile(path):
                found.append(_digest.of_file(path))
    return found
