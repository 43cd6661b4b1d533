"""Placeholders for the values that exist only when a job runs.

A placeholder is an expression. Python tasks evaluate it themselves (`_arguments`). For other tasks
it becomes a `${...}` reference if possible, or else the result of a task that the compiler adds.
"""

from __future__ import annotations

import copy
import datetime as dt
import functools
import operator
import os
import re
import typing
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NoReturn

from signalbox import _flow
from signalbox._flow import JobError
from signalbox._runtime import _exchange, _outputs, _typed

MARKER = re.compile(r"\$\{signalbox\.(\d+)\}")
"""Matches a marker: the text that represents placeholder `tracer().marked[N]` in a string."""

_WHOLE = ("result", "state")
"""Keys of a returned dict that do not become separate outputs, because the names are reserved."""

_SYMBOLS = {"eq": "==", "ne": "!=", "lt": "<", "le": "<=", "gt": ">", "ge": ">="}
COMPARISONS = {getattr(operator, name): symbol for name, symbol in _SYMBOLS.items()}

# The methods that a job may call on a placeholder. None of them mutates its object.
METHODS = {
    *(name for kind in (str, dt.datetime, dt.timedelta, float, frozenset) for name in dir(kind)),
    *("get", "keys", "values", "items", "quantize", "normalize", "decode", "model_dump"),
    *("with_name", "with_suffix", "with_stem", "joinpath", "as_posix", "relative_to"),
    *("head", "tail", "sum", "mean", "min", "max", "any", "all", "unique", "nunique", "item"),
    *("tolist", "to_list", "to_dict", "to_string", "is_empty", "describe"),
} - {"now", "today", "utcnow"}


def tracer() -> Any:
    return _flow.builder("a placeholder")


def hints(annotated: object) -> dict[str, Any]:
    try:
        return typing.get_type_hints(annotated)
    except (NameError, TypeError):
        return {}


def is_union(hint: Any) -> bool:
    return typing.get_origin(hint) is typing.Union or type(hint).__name__ == "UnionType"


def is_list(hint: Any) -> bool | None:
    """Whether a value of this type can be mapped over. None if the type does not say."""
    members = [each for each in typing.get_args(hint) if each is not type(None)]
    origin = typing.get_origin(hint) or hint
    if is_union(hint):
        return is_list(members[0]) if len(members) == 1 else None
    if hint is None or hint is Any or hint is object or not isinstance(origin, type):
        return False if origin is typing.Literal else None
    try:
        return origin in (tuple, set, frozenset, range, Iterator) or issubclass(list, origin)
    except TypeError:  # issubclass rejects TypedDicts and protocols.
        return False


def item_type(hint: Any) -> Any:
    if is_union(hint):
        hint = next(each for each in typing.get_args(hint) if each is not type(None))
    return next(iter(typing.get_args(hint)), None) if is_list(hint) else None


def require_table(value: object) -> None:
    """Rejects a result that is declared as records, where a data frame or a file is needed."""
    hint = getattr(value, "_hint", None)
    item = item_type(hint) or hint
    if has_fields(item) or (typing.get_origin(item) or item) is tuple:
        tracer().reject(f"{value!r} is not a table; return a data frame, or the path of a file")


def has_frame(hint: Any) -> bool:
    return bool(_exchange.frame_library(hint)) or any(map(has_frame, typing.get_args(hint)))


def has_fields(hint: Any) -> bool:
    """Whether a value of this type is a JSON object."""
    origin = typing.get_origin(hint) or hint
    marks = ("__dataclass_fields__", "__total__", "model_fields")
    return isinstance(origin, type) and (
        any(hasattr(origin, each) for each in marks) or issubclass(origin, Mapping)
    )


def members(value: Any) -> list[Any]:
    """Returns a container's direct members, including dict keys and dataclass attributes."""
    if isinstance(value, (list, tuple, set, frozenset, deque, type({}.values()), type({}.items()))):
        return list(value)
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, slice):
        return [value.start, value.stop, value.step]
    if isinstance(value, functools.partial):
        return [*value.args, *value.keywords.values()]
    if isinstance(value, BaseException):
        return list(value.args)
    return [] if isinstance(value, type) else list((_typed.attributes(value) or {}).values())


def inside(value: Any) -> list[Value]:
    """Returns the placeholders that a value contains. Does not descend into their operands."""
    found: list[Value] = []
    pending, seen = [value], set()
    while pending:
        each = pending.pop()
        if isinstance(each, Value):
            found.append(each)
        elif isinstance(each, (str, os.PathLike)):
            found += (tracer().marked[int(number)] for number in MARKER.findall(str(each)))
        elif type(each) not in (int, float, bool, type(None)) and id(each) not in seen:
            seen.add(id(each))
            pending += members(each)[::-1]
    return found


def _copied(value: Any) -> Any:
    if type(value) in (list, tuple, set):
        return type(value)(map(_copied, value))
    if type(value) is dict:
        return {key: _copied(each) for key, each in value.items()}
    return copy.copy(value) if not isinstance(value, Value) and members(value) else value


def _operator(function: Callable[..., Any], reflected: bool = False) -> Any:
    def method(self: Value, *others: object) -> Value:
        return operation(function, *((*others, self) if reflected else (self, *others)))

    return method


class Value:
    """A placeholder. `x.name` selects a field at run time, so its own attributes start with `_`."""

    _is_lazy = False
    """Whether the value is a generator expression that calls tasks."""
    _iterator: list[Any] | None = None
    """For an iterator: [the loop that created it] until it is consumed, and then []."""
    _nullable: Value | None = None
    """For a parameter that is empty if omitted: the same parameter, but None if omitted."""
    _use = ""
    """For a query's output: its use, as in `_sql_outputs`. For a loop's item, that of its list."""

    def __init__(
        self,
        tag: str,
        *operands: Any,
        hint: Any = None,
        path: str = "",
        template: str | None = None,
    ) -> None:
        """`path` is the job file reference. `template` is the value as a string with `MARKER`s."""
        self._tag = tag
        # Copies operands, so later mutations do not affect them. A branch must keep their identity.
        self._operands = operands if tag in ("if", "and", "or") else _copied(operands)
        self._hint = hint
        self._path = path
        self._template = template
        self._inputs = inside(operands)
        if tag == "field" or (not path and template is None and tag != "refused"):
            tracer().require_plain_flow(self)

    def __getattr__(self, name: str) -> Value:
        if name.startswith("_"):
            raise AttributeError(name)
        return self._field(name, False)

    def __setattr__(self, name: str, value: object) -> None:
        if not name.startswith("_"):
            self._refuse()
        super().__setattr__(name, value)

    def __getitem__(self, key: object) -> Value:
        return self._field(key, True)

    def _field(self, name: Any, by_key: bool) -> Value:
        step = self._operands[0] if self._tag == "result" else None
        is_name = type(name) in (str, int) and str(name).replace("_", "a").isalnum()
        if step and not step.task:
            if not is_name:
                self._refuse()
            found = Value("outside", step, path=f"tasks.{step.name}.{name}")
            found._use = "column" if name != "state" and tracer().has_columns(step) else ""
            return found
        if self._tag == "variable" and isinstance(name, str) and (by_key or not hasattr(str, name)):
            self._use = "rows"
        if self._tag == "outside" and is_name and (by_key or not hasattr(dt.datetime, name)):
            return Value("outside", *self._operands, self, name, path=f"{self._path}.{name}")
        hint = _field_type(self._hint, name) if is_name else None
        is_output = bool(step) and _exchange.is_output_name(name) and name not in _WHOLE
        output = step.path(name) if step and is_output else ""
        path = output or (f"{self._path}.{name}" if self._path and is_name else "")
        if (
            step
            and type(name) is int
            and 0 <= name < length(self._hint) <= _outputs.TUPLE_ITEMS_MAX
        ):
            path = f"{self._path}_{name}"
        if not self._has_plain_field(name, by_key):
            path = ""
        if step and step.mapped and isinstance(name, str):
            return Value("fields", self, name, by_key, output, hint=list, path=path)
        return Value("field", self, name, by_key, output, hint=hint, path=path)

    def _has_plain_field(self, name: Any, by_key: bool) -> bool:
        """Whether the value's JSON has the field, as far as its annotation says."""
        hint = self._hint
        if self._tag == "result" and self._operands[0].mapped and isinstance(name, str):
            hint = item_type(hint)
        if hint in (None, Any, type(None)) or is_union(hint):
            return tracer().version == 1 or (by_key and isinstance(name, str)) or hint is type(None)
        if has_fields(hint):
            return by_key or name in hints(hint) or not hasattr(hint, name)
        is_own = hasattr(typing.get_origin(hint) or hint, str(name))
        if _exchange.frame_library(hint) or (is_own and name not in getattr(hint, "_fields", ())):
            return False
        return bool(is_list(hint)) or self._tag == "result" and isinstance(name, str)

    def __call__(self, *args: object, **kwargs: object) -> Any:
        if self._tag == "outside" and self._path.endswith(".column") and len(self._operands) == 1:
            return tracer().column(self, args, kwargs)
        if self._tag not in ("field", "fields", "outside") or len(self._operands) < 2:
            self._refuse()
        owner, name = self._operands[-2:] if self._tag == "outside" else self._operands[:2]
        if name not in METHODS or "inplace" in kwargs:
            raise JobError(
                f"{name}() cannot be called on {owner!r}, which is known only when the job runs;"
                " pass the value to a task, and call it there"
            )
        return method(owner, name, args, kwargs)

    def __len__(self) -> int:
        return length(self._hint) or self._refuse()

    def __iter__(self) -> Iterator[Value]:
        if length(self._hint):
            return iter(unpack(self, len(self)))
        raise JobError(
            f"the items of {self!r} are known only when the job runs; to run a task for each, write"
            " TASK.map(ITEMS), a `for` statement, or a comprehension with one `for`; to pass them"
            " to a function, write it without `*`"
        )

    def __bool__(self) -> NoReturn:
        raise JobError(
            f"{self!r} is known only when the job runs, so it cannot be tested here; use it in an"
            " `if` statement of the job or its helper functions, or in `with job.when(...):`"
        )

    def __format__(self, spec: str) -> str:
        return str(tracer().mark(formatted(self, "", spec)))

    def __str__(self) -> str:
        return format(self)

    def __deepcopy__(self, _: object) -> Value:
        return self

    def __repr__(self) -> str:
        if not getattr(_flow.active(), "rewrites", True):
            return format(self)
        origin = self
        while origin._inputs and not origin._path:
            origin = origin._inputs[0]
        is_result = origin._tag == "result"
        name = f"the result of {origin._operands[0].name}" if is_result else origin._path
        return name if name and origin is self else f"a value from {name or 'the run'}"

    def _refuse(self, *_: object) -> NoReturn:
        raise JobError(
            f"{self!r} is known only when the job runs; pass it to a task, and use it there"
        )

    __contains__ = __int__ = __float__ = __index__ = __hash__ = _refuse
    __setitem__ = __delitem__ = __enter__ = __exit__ = __await__ = _refuse
    # Makes NumPy call the reflected operators, instead of converting the placeholder to an array.
    __array_ufunc__ = None

    __eq__, __ne__ = _operator(operator.eq), _operator(operator.ne)
    __lt__, __le__ = _operator(operator.lt), _operator(operator.le)
    __gt__, __ge__ = _operator(operator.gt), _operator(operator.ge)
    __neg__, __pos__ = _operator(operator.neg), _operator(operator.pos)
    __invert__ = _operator(operator.invert)


for _name in ("add", "sub", "mul", "truediv", "floordiv", "mod", "pow", "and", "or", "xor"):
    setattr(Value, f"__{_name}__", _operator(getattr(operator, f"__{_name}__")))
    setattr(Value, f"__r{_name}__", _operator(getattr(operator, f"__{_name}__"), True))


def length(hint: Any) -> int:
    if isinstance(hint, type) and issubclass(hint, tuple) and hasattr(hint, "_fields"):
        return 0
    items = typing.get_args(hint)
    return len(items) if typing.get_origin(hint) is tuple and ... not in items else 0


def _field_type(hint: Any, name: object) -> Any:
    items = typing.get_args(hint)
    if isinstance(name, int) and items and is_list(hint):
        return items[min(name, len(items) - 1) if length(hint) else 0]
    return items[1] if len(items) == 2 and has_fields(hint) else hints(hint).get(str(name))


def iterator(value: Value) -> Value:
    """Marks a list placeholder as an iterator, so that `consume` rejects a second use."""
    value._iterator = [tracer().loop]
    return value


def consume(value: object) -> None:
    if isinstance(value, Value) and value._iterator is not None:
        if value._iterator != [tracer().loop]:
            raise JobError("this iterator is used more than once; make it a list")
        value._iterator = []


def unpack(value: Value, count: int) -> list[Value]:
    items = Value("unpack", value, count, template="")
    found = [value[at] for at in range(count)]
    return [
        Value(
            "field",
            items,
            at,
            True,
            "",
            hint=each._hint,
            path=each._path if length(value._hint) else "",
        )
        for at, each in enumerate(found)
    ]


def or_none(value: Any) -> Any:
    return value._nullable if isinstance(value, Value) and value._nullable is not None else value


def operation(function: Callable[..., Any], *operands: Any) -> Value:
    if function in COMPARISONS:
        operands = tuple(map(or_none, operands)) if operands[-1] is None else operands
        return Value("call", function, operands, {}, hint=bool)
    first, last = operands[0], operands[-1]
    is_day = isinstance(first, Value) and first._tag == "param" and first._hint is dt.date
    if is_day and function in (operator.add, operator.sub) and type(last) is dt.timedelta:
        path = f"{first._path} | add {last.days if function is operator.add else -last.days}d"
        return Value("call", function, operands, {}, hint=dt.date, path=path)
    return call(function, operands, {})


def call(function: Any, args: Any, kwargs: Any, hint: Any = None) -> Value:
    template = _template(function, args, kwargs)
    is_text = template is not None and function not in (operator.truediv,) and not hint
    return Value("call", function, args, kwargs, hint=str if is_text else hint, template=template)


def method(owner: Any, name: str, args: Any, kwargs: Any) -> Any:
    def run(own: Any, *others: object, **keywords: object) -> object:
        return getattr(own, name)(*others, **keywords)

    run.__name__ = name
    is_text = isinstance(owner, Value) and owner._template and tracer().version == 1
    for parts in on_text(run, (owner, *args), kwargs) if is_text and name == "split" else ():
        return lifted(parts)
    # `replace` must also apply to the run-time text, so it cannot be applied to a template now.
    changes = name == "replace" and tracer().version > 1 and isinstance(owner, Value)
    template = None if changes else _template(run, (owner, *args), kwargs)
    found = Value("method", owner, name, args, kwargs, hint=template and str, template=template)
    return Value("listed", found, hint=list) if name in ("keys", "values", "items") else found


def formatted(value: Any, conversion: str, spec: Any) -> Any:
    """Formats one `{value!conversion:spec}` field of an f-string, which may have placeholders."""
    if not inside((value, spec)):
        return format(
            {"s": str, "r": repr, "a": ascii}[conversion](value) if conversion else value, spec
        )
    if conversion in ("r", "a"):
        value = Value("call", repr if conversion == "r" else ascii, (value,), {})
    elif conversion:
        value = formatted(value, "", "") if spec else value
    if not isinstance(value, Value) or isinstance(spec, Value):
        return call(format, (value, spec), {})
    path = f"{value._path} | format {spec}" if value._path and "%" in spec[:-1] else ""
    template = None if spec else tracer().mark(value)
    return Value("call", format, (value, spec), {}, hint=str, path=path, template=template)


def text(parts: list[Any]) -> Any:
    if not any(isinstance(each, Value) for each in parts):
        return "".join(parts)
    template = "".join(tracer().mark(each) if isinstance(each, Value) else each for each in parts)
    return Value("text", parts, hint=str, template=template)


def lifted(value: Any) -> Any:
    """Converts each string that contains a `MARKER` to one placeholder for the whole string."""
    if isinstance(value, str) and MARKER.search(value):
        parts: list[Any] = MARKER.split(value)
        parts[1::2] = (formatted(tracer().marked[int(each)], "", "") for each in parts[1::2])
        return text(parts)
    if type(value) in (list, tuple):
        return type(value)(map(lifted, value))
    return {key: lifted(each) for key, each in value.items()} if type(value) is dict else value


def as_text(value: Any, written: Callable[[Value], str]) -> Any:
    """Replaces each placeholder in `value` with the text that `written` returns for it."""
    if isinstance(value, Value):
        if value._template:
            return MARKER.sub(
                lambda found: as_text(tracer().marked[int(found[1])], written), value._template
            )
        return written(value)
    if type(value) in (list, tuple):
        return type(value)(as_text(each, written) for each in value)
    if type(value) is dict:
        return {key: as_text(each, written) for key, each in value.items()}
    return value


def on_text(function: Callable[..., Any], args: Any, kwargs: Any) -> list[Any]:
    """Calls the function with `MARKER` text in place of placeholders, and returns [result].

    Returns [] unless calls with sample values show that the function keeps that text intact.
    """
    results: list[Any] = []
    try:
        for sample in ("", "2026-01-3", "Ab/c.d_e"):

            def written(value: Value, sample: str = sample) -> str:
                return MARKER.sub(sample + r"\1" if sample else r"\g<0>", tracer().mark(value))

            result = function(*as_text(tuple(args), written), **as_text(dict(kwargs), written))
            seen = repr(_exchange.plain(result, lambda each: vars(each)))
            if results and seen != MARKER.sub(sample + r"\g<1>", results[1]):
                return []
            results = results or [result, seen]
    except (TypeError, ValueError, LookupError, AttributeError, OSError):
        return []
    return results[:1] if MARKER.search(results[1]) else []


_BUILD_TEXT = {
    *("add", "mod", "truediv", "str", "format", "join", "joinpath", "Path", "PurePosixPath"),
    *("dedent", "cleandoc", "indent", "strip", "lstrip", "rstrip", "replace"),
}


def _template(function: Any, args: Any, kwargs: Any) -> str | None:
    """Returns the result as a string with `MARKER`s, if the call only adds text around them."""
    name = getattr(function, "__name__", "")
    if name not in _BUILD_TEXT and tracer().version > 1:
        return None
    texts = [each._template is not None for each in args if isinstance(each, Value)]
    has_text = any(texts) or any(isinstance(each, (str, os.PathLike)) for each in args)
    if name in ("add", "mod", "truediv", "mul") and not has_text:
        return None
    held = inside(members(args[0])) if function in (str, format) and args else ()
    if any(each._hint in (int, float) for each in held):
        return None  # In a template, the numbers in a container would be quoted like strings.
    is_other = args and isinstance(args[0], Value) and args[0]._template is None
    if is_other and name in dir(str) and function is not format:
        return None
    found = on_text(function, args, kwargs)
    return str(found[0]) if found and isinstance(found[0], (str, os.PathLike)) else None
