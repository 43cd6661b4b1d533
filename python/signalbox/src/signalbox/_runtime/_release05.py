"""Passes values as plain JSON, as release 0.5 did, or reports how typed values differ from that.

The worker passes the job's origin: the release that first compiled it. With "0.5", tasks get plain
JSON. With "unknown", they get typed values, and a warning if those differ. Version 2 has neither.
"""

from __future__ import annotations

import contextlib
import io
import json
import sys
from collections.abc import Iterator, Mapping

from . import _exchange, _expressions, _typed
from ._exchange import PART, ExchangeError
from ._typed import TAG

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

_ROWS_COMPARED = 100


class Encoder(_typed.Encoder):
    """Encodes values that are already plain, so a result file's path stays a reference to it."""

    is_plain = True

    def encode(self, value: Any) -> Any:
        return value if _exchange.is_result(value) else super().encode(value)


class _Reader(_exchange.Reader):
    def stored(self, path: str) -> Any:
        content = super().stored(path)
        if isinstance(content, dict) and TAG in content:
            raise ValueError("the value has no plain form")
        return content


class _ComparingReader(_Reader):
    """Reads arguments for comparison. Tables and bytes become `...`, to avoid a second load."""

    def stored(self, path: str) -> Any:
        return super().stored(path) if path.endswith(".json") else ...

    def frame(self, path: str, library: str, kind: str) -> Any:
        return ...


def arguments(
    function: Any, params: Mapping[str, list[str]], home: str, reader: type[_Reader] = _Reader
) -> dict[str, Any]:
    """The plain form of the arguments that contain results, if release 0.5 could pass them."""
    call = _expressions.settings(params)
    found: dict[str, Any] = {}
    evaluator = _expressions.Evaluator(home, params, call)
    for name, data in call.get("arguments", {}).items():
        form, own = json.loads(params[name][1]), dict(params)
        if form == _expressions.COMPUTED:
            continue
        try:
            for part, node in [(name, data)] if _is_tagged(data) else _parts(form, data):
                # Evaluates inputs that are empty (None, "" or an error) or have type tags.
                if not own[part][0] or f'"{TAG}"' in own[part][0]:
                    value = _exchange.plain(evaluator.decode(node), _expressions.no_plain_form)
                    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
                    own[part] = [value if isinstance(value, str) else text, text]
            found |= _exchange.arguments(function, own, home, set(own) - {name}, reader)
        except (ExchangeError, ImportError, TypeError, ValueError):
            continue
    return found


def _is_tagged(data: Any) -> bool:
    return isinstance(data, dict) and TAG in data


def _parts(form: Any, data: Any) -> Iterator[tuple[str, Any]]:
    """The references inside an argument, each with its expression."""
    if _is_tagged(data):
        if isinstance(form, dict) and PART in form and data[TAG][0] == "node":
            yield PART + form[PART], data
    elif isinstance(data, (list, dict)):
        for pair in zip(*(x.values() if isinstance(x, dict) else x for x in (form, data))):
            yield from _parts(*pair)


def difference(
    function: Any, params: Mapping[str, list[str]], home: str, given: Mapping[str, Any]
) -> str:
    """Describes an argument that release 0.5 passed differently. Names types, but no data."""
    # Converting a value runs the user's classes, whose errors must not fail a correct task.
    with contextlib.suppress(Exception):
        for name, then in arguments(function, params, home, _ComparingReader).items():
            for text in _differences(given[name], then):
                return f'its argument "{name}" has {text}'
    return ""


def _differences(now: Any, then: Any, part: str = "") -> Iterator[str]:
    kind = type(now).__name__
    if then is ...:
        if kind == "bytearray" or not _survives_parquet(now):
            yield f"a {kind} whose types release 0.5 changed"
    elif type(now) is not type(then):
        yield f"{part}the type {kind}, where release 0.5 passed {type(then).__name__}"
    elif isinstance(now, dict) and len(now) == len(then):
        for key, old_key in zip(now, then):
            yield from _differences(key, old_key, "a key with ")
            yield from _differences(now[key], then[old_key], "a value with ")
    elif isinstance(now, (list, tuple)) and len(now) == len(then):
        for item, old_item in zip(now, then):
            yield from _differences(item, old_item, "an item with ")
    elif _typed.attributes(now):
        yield from _differences(_typed.attributes(now), _typed.attributes(then))
    elif not isinstance(now, Iterator) and _shown(now) != _shown(then):
        yield f"another {kind} than release 0.5 passed"


def _shown(value: Any) -> object:
    return sorted(map(repr, value)) if isinstance(value, (set, frozenset)) else repr(value)


def _survives_parquet(value: Any) -> bool:
    if _exchange.frame_library(type(value)) != "pandas":
        return True
    sample = value.head(_ROWS_COMPARED)
    try:
        read = sys.modules["pandas"].read_parquet(io.BytesIO(sample.to_parquet()))
    except (ValueError, TypeError, NotImplementedError, OverflowError):
        return True  # Release 0.5 could not pass this frame at all.
    return len({repr([[*map(str, x.dtypes)], x.to_dict("split")]) for x in (sample, read)}) == 1
