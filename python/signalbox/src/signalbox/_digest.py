"""Hashes the arguments of a step. Equal values give equal hashes in every process.

Pickle alone does not: its bytes depend on the order of sets, and on which objects are shared.
"""

from __future__ import annotations

import os
import sys
import types

try:
    from _blake2 import blake2b  # type: ignore[import-not-found,unused-ignore]
except ImportError:
    from hashlib import blake2b

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

HOME = os.getcwd()
"""The task's directory, whose path differs between attempts."""

temporary: dict[str, set[str]] = {}
"""For each directory, the names that `tempfile` has drawn in it. They differ between attempts."""

_SCALARS = (type(None), bool, int, float, complex)
_CLIENTS = ("botocore", "httpx", "psycopg", "psycopg2", "pymysql", "sqlalchemy", "sqlite3")
_FUNCTIONS = (types.FunctionType, types.BuiltinFunctionType)


def of_text(text: str) -> str:
    return str(blake2b(text.encode("utf-8", "surrogatepass"), digest_size=12).hexdigest())


def of_file(path: str) -> str:
    digest = blake2b()
    with open(path, "rb") as file:
        while data := file.read(1 << 20):
            digest.update(data)
    return str(digest.hexdigest())


def temporary_root(value: object) -> str:
    """The temporary file or directory that a path is in; empty for any other value."""
    path = os.fspath(value) if isinstance(value, os.PathLike) else value
    for parent, names in list(temporary.items()):
        if isinstance(path, str) and path.startswith(parent + os.sep):
            name = path[len(parent) + 1 :].partition(os.sep)[0]
            if name in names:
                return os.path.join(parent, name)
    return ""


def _of_temporary(path: str, root: str) -> str:
    """A temporary path counts as its content. One that is not a file may stand for any in `root`."""
    below = (os.path.join(at, name) for at, _, names in os.walk(root) for name in names)
    files = [path] if os.path.isfile(path) else sorted(filter(os.path.isfile, below))
    return "~~" + repr((path[len(root) :], [(x[len(root) :], of_file(x)) for x in files]))


def of(value: object) -> str | None:
    """None if the value cannot be compared, such as a connection or an iterator."""
    try:
        return of_text(_describe(value, []))
    except Exception:  # noqa: BLE001 - each library has its own error for that
        return None


def _describe(value: Any, path: list[int]) -> str:
    kind = type(value)
    if kind in _SCALARS:
        return repr(value)
    if kind is str:
        if temporary and (root := temporary_root(value)):
            return _of_temporary(value, root)
        is_inside = value.startswith(HOME) and value[len(HOME) : len(HOME) + 1] in ("", os.sep)
        return "~" + repr(value[len(HOME) :]) if is_inside else repr(value)
    if kind in (bytes, bytearray, memoryview):
        return "b" + str(blake2b(value).hexdigest())
    if id(value) in path:
        return f"^{path.index(id(value))}"
    path.append(id(value))
    if kind in (list, tuple):
        items = [_describe(each, path) for each in value]
    elif kind is dict:
        items = sorted(f"{_describe(k, path)}:{_describe(v, path)}" for k, v in value.items())
    elif kind in (set, frozenset):
        items = sorted(_describe(each, path) for each in value)
    else:
        items = [_describe(each, path) for each in _parts(value)]
    path.pop()
    text = f"{kind.__qualname__}({','.join(items)})"
    return text if len(text) < 1000 else of_text(text)


def _parts(value: Any) -> list[object]:
    """The values that an object consists of."""
    if isinstance(value, types.ModuleType):
        return [value.__name__]
    if isinstance(value, type):
        return [value.__module__, value.__qualname__]
    if isinstance(value, _FUNCTIONS):
        return _function(value)
    if found := _address(value):
        return found
    if hasattr(type(value), "__next__"):
        raise TypeError("an iterator changes when it is read")
    if isinstance(value, os.PathLike) and type(value).__module__.startswith("pathlib"):
        return [os.fspath(value)]
    if isinstance(value, (set, frozenset)):
        return [set(value), getattr(value, "__dict__", None)]
    if found := _table(value):
        return found
    import copyreg

    own = copyreg.dispatch_table.get(type(value))
    reduced: Any = own(value) if own else value.__reduce_ex__(4)
    if isinstance(reduced, str):
        return [reduced]
    # The fourth and fifth part iterate over the items of a list and of a dict.
    return [list(x) if at in (3, 4) and x is not None else x for at, x in enumerate(reduced)]


def _address(value: Any) -> list[object]:
    """Identifies a connection or client by what it connects to, and a lock by its type.

    These are the libraries whose open transactions `_effects` sees, and some that have none.
    """
    kind, library = type(value), type(value).__module__.partition(".")[0]
    if library == "_thread":
        return [kind]
    if library not in _CLIENTS or not any(hasattr(kind, x) for x in ("close", "dispose")):
        return []
    if library == "sqlite3":
        own = getattr(value, "connection", value)
        path = own.execute("pragma database_list").fetchone()[2]
        return [kind, path or own.serialize()]
    if hasattr(kind, "fetchone") and library != "sqlalchemy":
        return [kind, value.connection]
    if (
        not kind.__name__.lower().endswith(("client", "connection", "engine"))
        and library != "botocore"
    ):
        return []
    paths = ("base_url", "db", "dsn", "engine.url", "host", "info.dsn", "meta.endpoint_url", "port")
    found: list[object] = [kind.__name__]
    for path in paths:
        part = value
        for name in path.split("."):
            part = getattr(part, name, None)
        found.append(str(part))
    return [*found, dict(value.headers)] if library == "httpx" else found


def _function(value: Any) -> list[object]:
    name = [value.__module__, value.__qualname__]
    if isinstance(value, types.BuiltinFunctionType):
        return [*name, value.__self__]
    if "<" not in value.__qualname__:
        return name
    # Lambdas and inner functions share their names.
    cells = [each.cell_contents for each in value.__closure__ or ()]
    return [*name, *code_of(value.__code__), cells, value.__defaults__]


def code_of(code: types.CodeType) -> list[object]:
    constants = [x.co_code if isinstance(x, types.CodeType) else x for x in code.co_consts]
    return [code.co_code, code.co_names, constants]


def _table(value: Any) -> list[object]:
    """The content of a data frame or an array. How it is split in memory must not count."""
    library = type(value).__module__.partition(".")[0]
    if library == "numpy" and hasattr(value, "tobytes"):
        data = value.tolist() if value.dtype.hasobject else value.tobytes()
        return [str(value.dtype), value.shape, data, getattr(value, "mask", None)]
    if library == "pandas":
        pandas = sys.modules["pandas"]
        if isinstance(value, pandas.DataFrame):
            return [value.columns, value.index, *(each.array for _, each in value.items())]
        if isinstance(value, pandas.Series):
            return [value.name, value.index, value.array]
        if isinstance(value, (pandas.Index, pandas.api.extensions.ExtensionArray)):
            array = value.to_numpy()
            # The conversion of a nullable integer to a float can round it.
            is_exact = str(array.dtype) == str(value.dtype)
            names = list(getattr(value, "names", ()))
            return [str(value.dtype), names, array if is_exact else value.tolist()]
    if library == "polars" and hasattr(value, "hash_rows"):
        return list(value.get_columns())
    if library == "polars" and hasattr(value, "to_physical") and hasattr(value, "to_list"):
        # Python's times have no nanoseconds.
        items = value.to_physical() if value.dtype.is_temporal() else value
        return [value.name, str(value.dtype), items.to_list()]
    if library == "pyarrow" and hasattr(value, "to_pydict"):
        return [str(value.schema), value.to_pydict()]
    return []
