"""Pickles a step's result. A part of it that is a part of an argument is that part again on reuse."""

from __future__ import annotations

import io
import sys

from signalbox import _digest
from signalbox._runtime import _variables

try:
    from _pickle import Pickler, Unpickler, dumps
except ImportError:
    from pickle import Pickler, Unpickler, dumps

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Mapping
    from typing import Any

# A shorter part of a secret result, such as a user's name, would match ordinary text.
MASK_CHARS_MIN = 8


def items(value: object) -> list[object]:
    """The value, and those inside its collections and attributes."""
    found, seen = [value], {id(value)}
    for each in found:
        inner: Any = each if isinstance(each, (dict, list, tuple, set, frozenset)) else ()
        inner = inner or (() if callable(each) else getattr(each, "__dict__", ()))
        for item in inner.values() if isinstance(inner, dict) else inner:
            if id(item) not in seen and len(found) < 1000:
                seen.add(id(item))
                found.append(item)
    return found


def _is_mutable(value: object) -> bool:
    kind = type(value)
    is_frame = kind.__module__.startswith(("numpy", "pandas")) and hasattr(kind, "__setitem__")
    return (
        kind in (dict, list, set) or is_frame or (_variables.is_own(kind) and not callable(value))
    )


def _parts(arguments: Mapping[str, object]) -> list[object]:
    """The mutable objects in the arguments, in an order that equal arguments share."""
    found: list[Any] = [dict(arguments)]
    seen: set[int] = set()
    for each in found:
        fields = getattr(each, "__dict__", each) if _variables.is_own(type(each)) else each
        if isinstance(fields, dict):
            fields = [fields[key] for key in sorted(fields, key=lambda x: _digest.of(x) or "")]
        for part in fields if isinstance(fields, (list, tuple)) else ():
            if id(part) not in seen and _is_mutable(part):
                seen.add(id(part))
                found.append(part)
            elif type(part) is tuple:
                found.append(part)
    return [each for each in found[1:] if type(each) is not tuple]


def dump(result: object, arguments: Mapping[str, object]) -> bytes:
    if any(type(each) is object for each in items(result)):
        raise TypeError("a copy of a sentinel would be another object")
    given = set(map(id, items(list(arguments.values()))))
    # Code tests for these by identity.
    nans = {id(sys.modules[name].nan): name for name in ("math", "numpy") if name in sys.modules}
    if not any(id(x) in nans or (id(x) in given and _is_mutable(x)) for x in items(result)):
        return dumps(result, 5)
    positions = {id(each): at for at, each in enumerate(_parts(arguments))} | nans

    class Writer(Pickler):
        def persistent_id(self, value: object) -> int | str | None:
            return positions.get(id(value))

    Writer(data := io.BytesIO(), 5).dump(result)
    return data.getvalue()


def load(data: bytes, arguments: Mapping[str, object]) -> Any:
    parts: list[object] = []

    class Reader(Unpickler):
        def persistent_load(self, position: int | str) -> object:
            if isinstance(position, str):
                return __import__(position).nan
            parts.extend(() if parts else _parts(arguments))
            return parts[position]

    return Reader(io.BytesIO(data)).load()


def masks(result: object) -> list[str]:
    """The texts of a secret result."""
    texts = (
        x.decode(errors="ignore") if isinstance(x, bytes) else x for x in items(result)
    )
    least = 1 if isinstance(result, (str, bytes)) else MASK_CHARS_MIN
    return sorted({each for each in texts if isinstance(each, str) and len(each) >= least})


def is_empty(result: Any) -> bool:
    has_rows = type(result) in (list, dict, set, tuple) or type(result).__name__ == "DataFrame"
    is_zero = type(result) is int and not result
    return is_zero or (has_rows and hasattr(result, "__len__") and not len(result))


def is_failure(result: object) -> bool:
    """Whether a step reports a failure as its result, instead of raising it."""
    fields = result if isinstance(result, dict) else getattr(result, "__dict__", {})
    codes = [fields.get(name) for name in ("returncode", "status_code")]
    return (
        result is False
        or any(fields.get(name) is False for name in ("ok", "success"))
        or (type(codes[0]) is int and codes[0] != 0)
        or (type(codes[1]) is int and codes[1] >= 400)
    )
