"""Builds Arrow tables and data frames. The libraries are optional, and imported on first use."""

import importlib
import json
import warnings
from collections.abc import Sequence
from itertools import groupby
from typing import Any

from signalbox import _values
from signalbox.events import Column

# Arrow has UUIDs as text.
_PARSERS = {kind: parse for kind, parse in _values.PARSERS.items() if kind != "uuid"}


def require(module: str) -> Any:
    try:
        return importlib.import_module(module)
    except ImportError as error:
        packages = module if module == "pyarrow" else f"{module} pyarrow"
        raise ImportError(f"this needs {module}; run: pip install {packages}") from error


def to_arrow(columns: Sequence[Column], responses: Sequence[Any]) -> Any:
    """Servers send plain rows if they are old, and for values that do not fit their Arrow type."""
    pa = require("pyarrow")
    schema = None
    parts: list[Any] = []
    for plain, group in groupby(responses, _values.has_rows):
        if plain:
            parts.append(_PlainRows(list(group)))
        else:
            parts += [pa.ipc.open_stream(each.arrow_rows.data).read_all() for each in group]
            schema = parts[-1].schema
    if parts and not any(isinstance(part, _PlainRows) for part in parts):
        return pa.concat_tables(parts)
    arrays = [
        _column(pa, parts, index, column, schema.field(index).type if schema else None)
        for index, column in enumerate(columns)
    ]
    fields = [
        pa.field(column.name, array.type, metadata={"signalbox.type": column.type})
        for column, array in zip(columns, arrays)
    ]
    return pa.Table.from_arrays(arrays, schema=pa.schema(fields))


class _PlainRows:
    def __init__(self, responses: list[Any]) -> None:
        self.typed = _values.all_rows(responses, _PARSERS)
        self.untyped = _values.all_rows(responses, {})


def _column(pa: Any, parts: list[Any], index: int, column: Column, arrow_type: Any) -> Any:
    """A column of its Arrow type, which is inferred if it is None. Failing that, it is text."""

    def chunks(convert_plain: Any, convert_arrow: Any) -> list[Any]:
        return [
            convert_plain(part)
            if isinstance(part, _PlainRows)
            else convert_arrow(part.column(index))
            for part in parts
        ]

    def typed(part: _PlainRows) -> Any:
        values = [row[index] for row in part.typed]
        if len({type(value) for value in values if value is not None}) > 1:
            return text(part).cast(arrow_type or pa.decimal128(38, 0))
        array = pa.array(values)
        return array if arrow_type is None else array.cast(arrow_type)

    def text(part: _PlainRows) -> Any:
        return pa.array([_text(row[index]) for row in part.untyped], pa.string())

    if arrow_type != pa.string():
        try:
            return _concat(pa, chunks(typed, lambda array: array))
        except (pa.ArrowException, OverflowError):
            warnings.warn(
                f"column {column.name!r} is text, because Arrow cannot hold all of its values as"
                f" {column.type}",
                stacklevel=2,
            )
    return _concat(pa, chunks(text, lambda array: _as_text(pa, array)))


def _concat(pa: Any, arrays: list[Any]) -> Any:
    chunks = [chunk for array in arrays for chunk in getattr(array, "chunks", [array])]
    return pa.chunked_array(chunks, arrays[0].type if arrays else pa.null())


def _as_text(pa: Any, array: Any) -> Any:
    if pa.types.is_list(array.type) or pa.types.is_binary(array.type):
        return pa.array(map(_text, array.to_pylist()), pa.string())
    return array.cast(pa.string())


def _text(value: Any) -> str | None:
    if value is None or isinstance(value, str):
        return value
    if isinstance(value, bytes):
        return "\\x" + value.hex()
    if isinstance(value, (list, bool)):
        return json.dumps(value, ensure_ascii=False, separators=(",", ":"), default=_text)
    return str(value)


def to_pandas(table: Any) -> Any:
    """Differs from pyarrow's defaults where those lose information, as for NULL in integers."""
    pa, pd = require("pyarrow"), require("pandas")
    series = {}
    for index, column in enumerate(table.columns):
        kind = column.type
        if column.null_count and (pa.types.is_integer(kind) or pa.types.is_boolean(kind)):
            name = str(kind).replace("uint", "UInt").replace("int", "Int")
            dtype = pd.api.types.pandas_dtype("boolean" if name == "bool" else name)
            series[index] = column.to_pandas(types_mapper={kind: dtype}.get)
        elif pa.types.is_list(kind):
            series[index] = pd.Series(column.to_pylist(), dtype=object)
        elif kind == pa.time64("ns"):
            series[index] = column.to_pandas(types_mapper=pd.ArrowDtype)
        else:
            series[index] = column.to_pandas(date_as_object=False)
    # The copy makes the frame writable: a column may be a view of Arrow's read-only buffer.
    frame = pd.DataFrame(series, copy=True)
    frame.columns = table.column_names
    return frame


def to_polars(table: Any) -> Any:
    """Polars needs unique names, so a repeated one gets a suffix."""
    names: list[str] = []
    for name in table.column_names:
        unique, count = name, 0
        while unique in names or (count and unique in table.column_names):
            count += 1
            unique = f"{name}_{count}"
        names.append(unique)
    return require("polars").from_arrow(table.rename_columns(names))
