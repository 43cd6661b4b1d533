"""Observes changes to a project's variables and files, and finds the code that would read them.

Tasks share no memory, and a reused step does not run, so other code does not see such a change.
"""

from __future__ import annotations

import os
import stat
import sys
import types
from itertools import islice

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator
    from typing import Any

ITEMS_MAX = 2000
"""How many parts of a variable are compared."""
ENVIRON = "environ"

_ENTRIES_MAX = 2000
_SKIPPED = ("__pycache__", "node_modules", "venv")
_SCALARS = (type(None), bool, int, float, complex, str, bytes)
_SEQUENCES = ("list", "tuple", "set", "frozenset", "deque")
_TABLES_IN_MEMORY = """
select format('"{}"."{}"."{}"', database_name, schema_name, replace(table_name, '"', '""'))
from duckdb_tables() join duckdb_databases() using (database_name) where path is null order by 1
"""
_GLOBAL_LOADS = ("LOAD_GLOBAL", "LOAD_NAME")
_MUTATORS = {
    *("add", "append", "appendleft", "clear", "discard", "extend", "insert", "load_dotenv", "pop"),
    *("popitem", "popleft", "remove", "setattr", "setdefault", "update"),
}


def is_own(value: Any) -> bool:
    """Whether the module, function, class or object is defined in the project."""
    if not isinstance(value, types.ModuleType):
        owner = value if isinstance(value, (type, types.FunctionType)) else type(value)
        value = sys.modules.get(getattr(owner, "__module__", None) or "")
    file = vars(value).get("__file__") if isinstance(value, types.ModuleType) else None
    return (
        isinstance(file, str)
        and "/lib/python" not in file
        and "-packages/" not in file
        and value.__name__.partition(".")[0] not in ("signalbox", "signalbox_runner")
    )


class _Identity:
    """Equal only for the same object, which it keeps alive."""

    def __init__(self, value: object) -> None:
        self.value = value

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Identity) and other.value is self.value

    __hash__ = None  # type: ignore[assignment]


def state(value: object, items_max: int = sys.maxsize) -> list[object]:
    """A list that is equal to an earlier one if the value has not changed since."""
    found: list[object] = []
    pending: list[Any] = [value]
    seen: set[int] = set()
    for each in pending:
        kind = type(each)
        if kind in _SCALARS:
            found.append(each)
        elif id(each) not in seen:
            seen.add(id(each))
            parts, summary = _parts(each)
            found += (kind, summary)
            pending += islice(parts, max(0, items_max - len(pending)))
    return found


def _parts(value: Any) -> tuple[Iterable[object], object]:
    kind = type(value)
    library = kind.__module__.partition(".")[0] if isinstance(kind.__module__, str) else ""
    if issubclass(kind, dict):
        return (part for item in dict.items(value) for part in item), dict.__len__(value)
    if library in ("builtins", "collections") and kind.__name__ in _SEQUENCES:
        return value, len(value)
    if library == "pandas" and kind.__name__ == "DataFrame":
        return (value.columns, value.index, *(each for _, each in value.items())), value.shape
    if library in ("numpy", "pandas", "polars") and hasattr(kind, "shape"):
        return (), _hash(
            value.array if kind.__name__ == "Series" and library == "pandas" else value
        )
    is_record = kind is types.SimpleNamespace or (is_own(kind) and not callable(value))
    if is_record and hasattr(value, "__dict__"):
        # A cached property adds a variable when it is first read.
        own = {k: v for k, v in vars(value).items() if not hasattr(getattr(kind, k, 0), "attrname")}
        return own.values(), list(own)
    return _of_library(value, library), _Identity(value)


def _of_library(value: Any, library: str) -> Iterable[object]:
    """What a library's object holds for its user. Its caches and pools change on any use."""
    name = type(value).__name__
    try:
        if library in ("httpx", "requests") and name.endswith(("Client", "Session")):
            return dict(value.headers), value.auth, dict(value.params)
        if library == "sqlite3" and name == "Connection":
            is_in_memory = not value.execute("pragma database_list").fetchone()[2]
            schema = value.execute("pragma schema_version").fetchone()[0]
            return (value.total_changes, schema) if is_in_memory else ()
        if library in ("duckdb", "_duckdb") and name == "DuckDBPyConnection":
            # A cursor is another connection, so it leaves this one's pending result alone.
            with value.cursor() as own:
                tables = own.execute(_TABLES_IN_MEMORY).fetchall()
                query = "select sum(hash(each)) from {} each"
                return [(x, own.execute(query.format(x)).fetchone()) for (x,) in tables]
        if library == "_io" and not str(getattr(value, "name", "")).endswith((".log", ">")):
            return (value.tell(),)
        if library == "queue":
            return (value.qsize(),)
        if library == "itertools":
            return (repr(value),)
        return (value.__length_hint__(),) if name.endswith("iterator") else ()
    except Exception:  # noqa: BLE001 - it is closed, or belongs to another thread
        return ()


def default_duckdb() -> object:
    """The state of the tables in DuckDB's default connection."""
    module = sys.modules.get("duckdb")
    # It is an attribute before DuckDB 1.2.
    default = getattr(module, "default_connection", None)
    return list(_of_library(default() if callable(default) else default, "duckdb"))


def generators() -> dict[str, int]:
    """A hash of the state of each global random generator."""
    found = {}
    if hasattr(module := sys.modules.get("random"), "getstate"):
        found["random"] = hash(module.getstate()[1])  # type: ignore[union-attr]
    if hasattr(module := sys.modules.get("numpy.random"), "get_state"):
        own = module.get_state(legacy=False)["state"]  # type: ignore[union-attr]
        found["numpy.random"] = hash((*own["key"][:4].tolist(), own["pos"])) if "key" in own else 0
    return found


def chooses_none(function: Any) -> bool:
    """Whether the function returns None in one place, and a value in another."""
    if not isinstance(function, types.FunctionType):
        return False
    import dis

    steps = list(dis.get_instructions(function))
    constants = {
        ("CONST" in x.opname and x.argval is None)
        or (x.opname == "RETURN_VALUE" and before.opname == "LOAD_CONST" and before.argval is None)
        for before, x in zip(steps[:1] + steps, steps)
        if x.opname in ("RETURN_VALUE", "RETURN_CONST")
    }
    return len(constants) == 2


def listed(items: Iterable[Any]) -> list[Any]:
    """Lists each item as it was when it was yielded. A generator may go on to reuse it."""
    import pickle

    def frozen(item: object) -> bytes:
        is_mutable = isinstance(item, (dict, list, set, tuple, bytearray)) or is_own(type(item))
        try:
            return pickle.dumps(item, 5) if is_mutable else b""
        except Exception:  # noqa: BLE001 - each library has its own error for that
            return b""

    found = [(each, frozen(each)) for each in items]
    return [pickle.loads(then) if then and frozen(each) != then else each for each, then in found]


def decimals() -> object:
    """The settings of this thread's decimal arithmetic, or None if they are the defaults."""
    module = sys.modules.get("decimal")
    found = module and (module.getcontext().prec, module.getcontext().rounding)
    return None if found == (28, "ROUND_HALF_EVEN") else found


def _hash(value: object) -> object:
    import hashlib
    import pickle

    digest = hashlib.sha256()
    try:
        pickle.Pickler(types.SimpleNamespace(write=digest.update), 5).dump(value)
    except Exception:  # noqa: BLE001 - each library has its own error for that
        return None
    return digest.digest()


def _function(value: Any) -> Any:
    """The plain function of a task, step, method or other wrapper."""
    for _ in range(20):
        if isinstance(value, (staticmethod, classmethod, types.MethodType)):
            value = value.__func__
        elif isinstance(value, property):
            value = value.fget
        elif callable(value) and "__wrapped__" in getattr(value, "__dict__", ()):
            value = value.__wrapped__
    return value if isinstance(value, types.FunctionType) and is_own(value) else None


def _codes(function: Any) -> list[types.CodeType]:
    codes = [function.__code__]
    for code in codes:
        codes += (each for each in code.co_consts if isinstance(each, types.CodeType))
    return codes


def names(function: Any) -> set[str]:
    """The globals and attributes that the function's code names."""
    return {name for code in _codes(function) for name in code.co_names}


def _instructions(function: Any) -> list[Any]:
    import dis

    return [each for code in _codes(function) for each in dis.get_instructions(code)]


def named(function: Any, exact: bool = False) -> list[Any]:
    """The values that the function names, also as attributes of the project's modules.

    Unless `exact`, which is slower, a global also counts if only an attribute has its name.
    """
    own = loaded = names(function)
    if exact:
        loaded = {x.argval for x in _instructions(function) if x.opname in _GLOBAL_LOADS}
    found = [function.__globals__[name] for name in loaded if name in function.__globals__]
    for each in found:
        if isinstance(each, types.ModuleType) and is_own(each):
            inner = (vars(each)[name] for name in own if name in vars(each))
            found += [x for x in inner if not any(x is known for known in found)]
    return found


def reach(
    start: Any, is_skipped: Callable[[Any], bool] = lambda _: False, exact: bool = False
) -> list[Any]:
    """The function, and those of the project that it may call."""
    found = list(filter(None, [_function(start)]))
    for function in found:
        values = named(function, exact)
        kinds = [x if isinstance(x, type) else type(x) for x in values]
        values += (x for kind in kinds for c in kind.__mro__ if is_own(c) for x in vars(c).values())
        values = [each for each in values if not (callable(each) and is_skipped(each))]
        found += dict.fromkeys(x for x in map(_function, values) if x and x not in found)
    return found


def modules(function: Any) -> list[types.ModuleType]:
    """The function's module, and the project's modules that it imports from, directly or not."""
    first = sys.modules.get(getattr(function, "__module__", None) or "")
    found = [first] if first and is_own(first) else []
    for module in found:
        values = list(vars(module).values())
        owners = (x.__module__ for x in values if isinstance(x, (type, types.FunctionType)))
        values += map(sys.modules.get, set(owners))
        others = (x for x in values if isinstance(x, types.ModuleType) and x not in found)
        found += dict.fromkeys(filter(is_own, others))
    return found


def _variables(among: Iterable[types.ModuleType]) -> Iterator[tuple[str, object]]:
    for module in among:
        for name, value in list(vars(module).items()):
            if isinstance(value, type) and value.__module__ == module.__name__:
                inner = vars(value).items()
                yield from (
                    (f"{module.__name__}.{name}.{key}", each)
                    for key, each in inner
                    if key[0] + key[-1] != "__" and not hasattr(type(each), "__get__")
                )
            elif not (name.startswith("__") or callable(value) or type(value) is type(sys)):
                yield f"{module.__name__}.{name}", value


class Variables:
    """The variables of modules and of their classes at one moment."""

    def __init__(self, among: list[types.ModuleType], only: Collection[str] | None = None) -> None:
        self._among, self._only = among, only
        self._before = self._states()

    def _states(self) -> dict[str, object]:
        return {
            name: state(value, ITEMS_MAX)
            for name, value in _variables(self._among)
            if self._only is None or name.rpartition(".")[2] in self._only
        }

    def changed(self) -> list[str]:
        """The qualified names of those that have changed since. A new one counts."""
        return [name for name, now in self._states().items() if now != self._before.get(name)]


def _changes(function: Any, name: str, is_shared: bool) -> bool:
    """Whether the function assigns the variable, or is shared and changes something in place."""
    if name not in names(function) and not (name == ENVIRON and "load_dotenv" in names(function)):
        return False
    steps = _instructions(function)
    if any(x.opname in ("STORE_GLOBAL", "STORE_ATTR") and x.argval == name for x in steps):
        return True
    stores = any(x.opname in ("STORE_SUBSCR", "STORE_ATTR", "DELETE_SUBSCR") for x in steps)
    return is_shared and (stores or bool(names(function) & _MUTATORS))


def texts(functions: Iterable[Any]) -> set[str]:
    """The strings and paths in the code of the functions, and in the globals that they name."""
    found: list[Any] = []
    for function in functions:
        found += (each for code in _codes(function) for each in code.co_consts)
        found += named(function)
    found += [item for each in found if type(each) in (tuple, list) for item in each[:100]]
    paths = (os.fspath(each) for each in found if isinstance(each, (str, os.PathLike)))
    return {each for each in paths if isinstance(each, str)}


def reader(variable: str, writer: Any, others: Iterable[Any], direct: bool = False) -> str:
    """Names one of the other functions that reads the variable without setting it itself.

    A function that fills a cache when it needs it does not count. `environ.NAME` stands for an
    environment variable. With `direct`, the functions that the others call do not count.
    """
    owner, _, last = variable.rpartition(".")
    name, shared = ENVIRON if owner == ENVIRON else last, reach(writer)
    for other in others:
        functions = list(filter(None, [_function(other)])) if direct else reach(other)
        reads = (
            last in texts(functions)
            if owner == ENVIRON
            else any(name in names(each) for each in functions)
        )
        if reads and not any(_changes(x, name, x in shared or name == ENVIRON) for x in functions):
            return str(functions[0].__name__)
    return ""


def file_state(entry: os.stat_result) -> str:
    return "directory" if stat.S_ISDIR(entry.st_mode) else f"{entry.st_size} {entry.st_mtime_ns}"


def listing(home: str) -> dict[str, str]:
    """The entries below a directory, nearest first, without hidden directories."""
    found: dict[str, str] = {}
    directories = [home]
    for directory in directories:
        try:
            for each in os.scandir(directory):
                if each.is_dir(follow_symlinks=False):
                    if each.name[0] == "." or each.name in _SKIPPED:
                        continue
                    directories.append(each.path)
                found[each.path] = file_state(each.stat(follow_symlinks=False))
        except OSError:
            continue
        if len(found) > _ENTRIES_MAX:
            break
    return found
