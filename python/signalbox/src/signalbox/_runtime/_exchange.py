"""Converts values to and from their plain form, which is JSON without type names."""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Callable, Container, Iterator, Mapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

RESULTS = "signalbox-results"
"""The directory for results stored as files. Workers transfer the files that an output names."""

PART = "signalbox_part_"
"""The name prefix of arguments that hold a part of another argument. See `arguments`."""

_FRAMES = {
    "pandas": ("DataFrame",),
    "polars": ("DataFrame", "LazyFrame"),
    "pyarrow": ("Table", "RecordBatch"),
}


class ExchangeError(Exception):
    """An argument does not fit its parameter, or a result cannot be passed on."""


def frame_library(kind: Any) -> str | None:
    """The library's name if the class is a pandas, Polars or Arrow table, and otherwise None."""
    for each in getattr(kind, "__mro__", ()):
        library = each.__module__.partition(".")[0]
        if each.__name__ in _FRAMES.get(library, ()):
            return str(library)
    return None


def undecorated(function: Any) -> Any:
    while hasattr(function, "__wrapped__"):
        function = function.__wrapped__
    return function


def annotation(function: Any, name: str) -> Any:
    try:
        hint = getattr(function, "__annotations__", {}).get(name)
        while isinstance(hint, str):
            hint = eval(hint, getattr(function, "__globals__", {}))
    except NameError as error:
        raise ExchangeError(
            f'cannot read the type of "{name}": {error}; import it outside of TYPE_CHECKING'
        ) from None
    return hint


def arguments(
    function: Any,
    params: Mapping[str, list[str]],
    home: str = "",
    omitted: Container[str] = (),
    kind: type[Reader] | None = None,
) -> dict[str, Any]:
    """Converts arguments, each given as its text and its JSON, to the function's types.

    In an argument's JSON, `{PART: NAME}` stands for the value of the argument PART + NAME.
    With the key "optional", an empty value stands for None.
    Paths of results are relative to `home`.
    """
    exact = hasattr(function, "is_signalbox_task")
    plain, reader = undecorated(function), (kind or Reader)(home, exact)
    parts = {name: json.loads(each[1]) for name, each in params.items() if name.startswith(PART)}

    def joined(fields: dict[str, Any]) -> object:
        found = reader.in_text(parts[PART + fields[PART]]) if PART in fields else fields
        return None if found == "" and "optional" in fields else found

    converted = {}
    for name, (text, *forms) in params.items():
        typed = forms[-1 if exact else 0]
        if name in parts or name in omitted:
            continue
        try:
            value = json.loads(typed, object_hook=joined)
            if isinstance(value, str) and RESULTS in value:
                value = text = reader.in_text(value)
            hint = annotation(plain, name)
            converted[name] = (
                reader.convert(hint, value, _text(value) if parts and PART in typed else text)
                if hint
                else reader.like_default(plain, name, value)
            )
        except (ValueError, TypeError, ArithmeticError, OSError) as error:
            raise ExchangeError(
                f'the argument "{name}" has the invalid value {text[:80]!r}: {error}'
            ) from None
    return converted


def convert(hint: Any, value: Any, text: str, home: str) -> Any:
    return Reader(home, True).convert(hint, value, text)


def loaded(value: Any, home: str) -> Any:
    return Reader(home, True).loaded(value)


def in_text(value: Any, home: str) -> Any:
    return Reader(home, True).in_text(value)


def type_of_default(function: Any, name: str) -> Any:
    """The type of the argument's default, if that is a boolean or a number."""
    code = getattr(function, "__code__", None)
    names = code.co_varnames[: code.co_argcount] if code else ()
    known = dict(zip(reversed(names), reversed(getattr(function, "__defaults__", None) or ())))
    kind = type({**known, **(getattr(function, "__kwdefaults__", None) or {})}.get(name))
    return kind if kind in (bool, int, float) else None


def is_result(value: object) -> bool:
    return isinstance(value, str) and value.startswith(RESULTS + "/")


def _text(value: object) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def _choice(choices: dict[str, Any], text: str) -> Any:
    if text not in choices:
        raise ValueError("expected one of " + ", ".join(choices))
    return choices[text]


class Reader:
    def __init__(self, home: str, keeps_naive_times: bool) -> None:
        self.home = home
        self.keeps_naive_times = keeps_naive_times

    def in_text(self, value: Any) -> Any:
        """Replaces the paths of result files inside a longer string with their content."""
        import re

        path = RESULTS + r"/\w+-[0-9a-f]{8}\.json"
        if not isinstance(value, str) or re.fullmatch(path, value):
            return value
        return re.sub(path, lambda found: _text(self.stored(found[0])), value)

    def like_default(self, function: Any, name: str, value: object) -> object:
        """Converts an unannotated argument to its default's type, so that "false" becomes False."""
        kind = type_of_default(function, name)
        if not isinstance(value, str) or not kind:
            return self.loaded(value)
        return self.union((bool,) if kind is bool else (kind, float), value, value)

    def convert(self, hint: Any, value: Any, text: str) -> Any:
        """Converts a JSON value, or its text, to an annotated type."""
        hint = getattr(hint, "__supertype__", None) or getattr(hint, "__value__", hint)
        origin, members = getattr(hint, "__origin__", hint), getattr(hint, "__args__", ())
        kind = getattr(origin, "__name__", None) or str(origin).removeprefix("typing.")
        if hasattr(hint, "__metadata__"):
            return self.convert(origin, value, text)
        if hint is None or kind in ("Any", "object"):
            return self.loaded(value)
        if is_result(value) and value.endswith(".json") and kind != "Path":
            value = self.stored(value)
            text = _text(value)
        if kind == "Union" or type(hint).__name__ == "UnionType":
            return self.union(members, value, text)
        if kind == "Literal":
            return _choice({_text(each): each for each in members}, text)
        if value is None:
            raise ValueError(f"expected {kind}")
        if frame_library(origin):
            if not isinstance(value, str) or not value.endswith(".parquet"):
                raise ValueError("expected a table, or the path of a Parquet file")
            return self.frame(value, str(frame_library(origin)), kind)
        if hint is bytes:
            return self.stored(value) if is_result(value) else text.encode()
        if kind in ("ndarray", "Series"):
            library = sys.modules[origin.__module__.partition(".")[0]]
            return (library.asarray if kind == "ndarray" else origin)(json.loads(text))
        return (
            self.scalar(hint, kind, text)
            if _is_scalar(hint, kind)
            else self.structure(origin, members, json.loads(text))
        )

    def scalar(self, hint: Any, kind: str, text: str) -> Any:
        if hint is bool:
            return _choice({"true": True, "false": False}, text)
        if hasattr(hint, "__members__"):
            return _choice({**hint.__members__, **{_text(each.value): each for each in hint}}, text)
        if hasattr(hint, "fromisoformat"):
            time = hint.fromisoformat(text.replace("Z", "+00:00"))
            is_naive = hasattr(time, "astimezone") and not (time.tzinfo or self.keeps_naive_times)
            return hint.fromisoformat(time.isoformat() + "+00:00") if is_naive else time
        return _duration(hint, text) if kind == "timedelta" else hint(text)

    def structure(self, kind: Any, members: tuple[Any, ...], value: Any) -> Any:
        def item(hint: Any, each: Any) -> Any:
            return self.convert(hint, each, _text(each))

        if hasattr(kind, "model_validate"):
            return kind.model_validate(self.loaded(value))
        named = hasattr(kind, "__dataclass_fields__") or hasattr(kind, "__total__")
        if (isinstance(value, dict) and named) or hasattr(kind, "_fields"):
            import typing

            hints = typing.get_type_hints(kind)
            fields = value.items() if isinstance(value, dict) else zip(kind._fields, value)
            return kind(**{name: item(hints.get(name), each) for name, each in fields})
        if isinstance(value, dict) and issubclass(kind, Mapping):
            keys, values, *_ = (*members, None, None)
            entries = {item(keys, key): item(values, each) for key, each in value.items()}
            return kind(entries) if kind.__name__ in ("Counter", "OrderedDict") else entries
        if isinstance(value, list) and kind is tuple and members and ... not in members:
            if len(members) != len(value):
                raise ValueError(f"expected {len(members)} items")
            return tuple(item(members[at], each) for at, each in enumerate(value))
        if isinstance(value, list) and (kind in (tuple, set, frozenset) or issubclass(list, kind)):
            items = [item(members[0] if members else None, each) for each in value]
            return items if issubclass(list, kind) else kind(items)
        if isinstance(value, list) and issubclass(kind, Iterator):
            return iter([item(members[0] if members else None, each) for each in value])
        raise ValueError(f"cannot convert it to {getattr(kind, '__name__', kind)}")

    def union(self, members: tuple[Any, ...], value: Any, text: str) -> Any:
        if type(value) in members and RESULTS not in text:
            return value
        if (value is None or not text) and type(None) in members:
            return None
        kinds = (each for each in members if each is not type(None))
        *others, last = sorted(kinds, key=lambda each: each is str and is_result(value))
        for member in others:
            try:
                return self.convert(member, value, text)
            except (ValueError, TypeError, ArithmeticError):
                continue
        return self.convert(last, value, text)

    def loaded(self, value: Any) -> Any:
        """Replaces each result file path in the value with that file's content."""
        if isinstance(value, dict):
            return {key: self.loaded(each) for key, each in value.items()}
        if isinstance(value, list):
            return [self.loaded(each) for each in value]
        if not is_result(value):
            return value
        if not value.endswith(".parquet"):
            return self.loaded(self.stored(value))
        from importlib.util import find_spec

        writer = value.split(".")[-2]
        library = writer if writer in _FRAMES else next(filter(find_spec, _FRAMES), "pandas")
        return self.frame(value, library, "")

    def stored(self, path: str) -> Any:
        with open(os.path.join(self.home, path), "rb") as file:
            return json.load(file) if path.endswith(".json") else file.read()

    def frame(self, path: str, library: str, kind: str) -> Any:
        from importlib import import_module

        if library == "pandas" and path.endswith(".pandas.parquet"):
            from ._typed_tables import read_frame

            return read_frame(self.home, path)
        path = os.path.join(self.home, path)
        if library == "polars":
            polars = import_module(library)
            return (polars.scan_parquet if kind == "LazyFrame" else polars.read_parquet)(path)
        table = import_module("pyarrow.parquet").read_table(path)
        if library == "pandas":
            return _to_pandas(import_module(library), table)
        return table.combine_chunks().to_batches()[0] if kind == "RecordBatch" else table


def _to_pandas(pandas: Any, table: Any) -> Any:
    """Converts an Arrow table. Integer columns with nulls stay integers, as floats lose digits."""
    frame = table.to_pandas()
    for name, column in zip(table.column_names, table.columns):
        kind = str(column.type).replace("uint", "UInt").replace("int", "Int")
        if column.null_count and kind.startswith(("Int", "UInt")) and name in frame:
            nullable = {column.type: pandas.api.types.pandas_dtype(kind)}
            frame[name] = column.to_pandas(types_mapper=nullable.get).array
    return frame


def warn(code: str, text: str) -> None:
    """Logs a warning, and adds it to the run's result."""
    print("WARNING signalbox: " + text, file=sys.stderr)
    if "SIGNALBOX_VALUES" in os.environ:
        with open(os.environ["SIGNALBOX_VALUES"], "a", encoding="ascii") as file:
            file.write(f"signalbox_warning:={json.dumps(f'{code}: {text}')}\n")


def _is_scalar(hint: Any, kind: str) -> bool:
    names = ("bool", "str", "int", "float", "Decimal", "UUID", "Path", "timedelta")
    is_plain = isinstance(hint, type) and issubclass(hint, (str, int, float))
    return is_plain or kind in names or hasattr(hint, "__members__") or hasattr(hint, "fromisoformat")


def _duration(timedelta: Any, text: str) -> Any:
    """Parses a duration: PT90S as `plain` writes it, or 1h30m as in a job file."""
    import re

    if re.fullmatch(r"PT-?[\d.]+S", text):
        from decimal import Decimal

        return timedelta(microseconds=int(Decimal(text[2:-1]) * 1_000_000))
    if not re.fullmatch(r"(\d+(ms|[smhd]))+", text):
        raise ValueError("expected a duration such as 1h30m")
    units = {"ms": 1, "s": 1000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}
    parts = re.findall(r"(\d+)(ms|[smhd])", text)
    return timedelta(milliseconds=sum(int(count) * units[unit] for count, unit in parts))


def plain(
    value: Any, special: Callable[[Any], object], opaque: Callable[[Any], bool] | None = None
) -> Any:
    """Converts a value to JSON's types.

    `special` converts tables, bytes, unknown types, and the arrays that `opaque` accepts.
    """
    kind = type(value)
    if hasattr(kind, "__members__"):
        return plain(value.value, special, opaque)
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, (bytes, bytearray, type)) or frame_library(kind):
        return special(value)
    fields = _fields(value)
    if fields is not None:
        keys = [_text(plain(key, special)) for key in fields]
        if len(set(keys)) < len(keys):
            raise ValueError("two keys of a dictionary have the same text")
        return {key: plain(each, special, opaque) for key, each in zip(keys, fields.values())}
    if isinstance(value, (list, tuple, range, set, frozenset, Iterator)):
        items = [plain(each, special, opaque) for each in value]
        return sorted(items, key=_text) if isinstance(value, (set, frozenset)) else items
    if kind.__name__ in ("NaTType", "NAType"):
        return None
    if kind.__name__ == "Decimal":
        return format(value, "f")
    if kind.__name__ in ("UUID", "datetime64", "HttpUrl", "AnyUrl", "Url") or isinstance(
        value, os.PathLike
    ):
        return str(value)
    if hasattr(kind, "total_seconds"):
        micros = (value.days * 86_400 + value.seconds) * 1_000_000 + value.microseconds
        return f"PT{'-' * (micros < 0)}{abs(micros) // 1_000_000}.{abs(micros) % 1_000_000:06}S"
    if opaque and opaque(value):
        return special(value)
    # NumPy's tolist() turns times into integers.
    if not hasattr(kind, "dtype") or getattr(value.dtype, "kind", "") not in ("m", "M"):
        for method in ("isoformat", "tolist", "to_list", "to_pylist", "as_py"):
            if hasattr(kind, method):
                return plain(getattr(value, method)(), special, opaque)
    return special(value)


def _fields(value: Any) -> Mapping[Any, Any] | None:
    if isinstance(value, Mapping):
        return value
    if hasattr(type(value), "__dataclass_fields__"):
        import dataclasses

        return {
            each.name: getattr(value, each.name) for each in dataclasses.fields(value) if each.init
        }
    if hasattr(type(value), "model_dump"):
        dumped = value.model_dump(by_alias=True)
        return dumped if isinstance(dumped, dict) else {"root": dumped}
    return None


def is_output_name(name: object) -> bool:
    return isinstance(name, str) and name.isidentifier() and name.isascii()
