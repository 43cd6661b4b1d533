"""Decides which arguments `map` iterates over, and how the items reach the task."""

from __future__ import annotations

import ast
import inspect
import re
from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING, Any

from signalbox._flow import JobError, Task
from signalbox._runtime import _exchange, _outputs, _typed

from . import _parameters, _sources
from ._references import Value, hints, inside, is_list, is_union, item_type

if TYPE_CHECKING:
    from ._graph import Tracer

_LISTS = (list, tuple, range, set)
_TEXT = re.compile(r"[^\s\[{$][^$]*")


def bind(
    function: Callable[..., Any], args: Any, kwargs: Any, partial: bool = False
) -> dict[str, Any]:
    """Binds a call's arguments to the function's signature, and returns them by name."""
    signature = inspect.signature(function)
    try:
        given = (signature.bind_partial if partial else signature.bind)(*args, **kwargs).arguments
    except TypeError as error:
        raise JobError(f"{function.__name__}(): {error}") from None
    named: dict[str, Any] = {}
    for name, value in given.items():
        kind = signature.parameters[name].kind
        if kind in (inspect.Parameter.POSITIONAL_ONLY, inspect.Parameter.VAR_POSITIONAL):
            raise JobError(f"{function.__name__}() gets its arguments by name; make {name} a list")
        named.update(value if kind is inspect.Parameter.VAR_KEYWORD else {name: value})
    return named


def mapped_arguments(function: Callable[..., Any], arguments: Mapping[str, Any]) -> list[str]:
    """The names of the arguments to map over: lists passed to parameters that take one item."""
    wanted = hints(function)
    certain: list[str] = []
    possible: list[str] = []
    for name, value in arguments.items():
        if isinstance(value, Value):
            outer, inner = is_list(value._hint), is_list(item_type(value._hint))
        else:
            outer = isinstance(value, _LISTS)
            inner = outer and bool(value) and all(isinstance(each, (list, tuple)) for each in value)
        if is_list(wanted.get(name)) and len(arguments) > 1:
            outer = bool(inner) and not is_list(item_type(wanted.get(name)))
        if outer is not False:
            (certain if outer else possible).append(name)
    if not certain and len(possible) != 1:
        raise JobError(
            f"{function.__name__}.map() needs an argument that is a list of what its parameter"
            f" takes, and cannot tell that of {', '.join(possible or arguments)}. Annotate the"
            ' parameters and results, pass the rows of a query as RESULT.column("NAME"), or write'
            " [TASK(item, other) for item in ITEMS]"
        )
    return certain or possible


def unknown(function: Any, arguments: Mapping[str, Any], mapped: list[str]) -> list[str]:
    """The arguments that each call gets whole, only because nothing says that they are lists."""
    others = arguments.keys() - {*mapped, *hints(function)}
    values = {name: arguments[name] for name in others if isinstance(arguments[name], Value)}
    return sorted(name for name, each in values.items() if is_list(each._hint) is None)


def used_as(value: Any, use: str) -> Any:
    """Copies a query's column, with a use that `_sql_outputs` describes. Keeps other values."""
    if not isinstance(value, Value) or value._use != "column":
        return value
    found = Value(value._tag, *value._operands, path=value._path)
    found._use = use
    return found


def with_uses(function: Any, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Marks the columns that the task's function takes as lists."""
    marked = dict(arguments)
    for name, value in arguments.items():
        if isinstance(value, Value) and value._use == "column":
            hint = hints(function).get(name)
            if is_list(hint) or (hint is None and _iterates(function, name)):
                marked[name] = used_as(value, "list" if hint else "iterated")
    return marked


def _iterates(function: Any, name: str) -> bool:
    """Whether the function iterates over or counts its argument, and never tests its type."""
    tree = _sources.definition(_exchange.undecorated(function))
    uses = set()
    for node in ast.walk(tree) if tree else ():
        if isinstance(node, (ast.For, ast.comprehension)) and getattr(node.iter, "id", "") == name:
            uses.add("iter")
        if isinstance(node, ast.Call) and node.args and getattr(node.args[0], "id", "") == name:
            uses.add(ast.unparse(node.func).rpartition(".")[2])
    iterates = uses & {"enumerate", "iter", "len", "list", "set", "sorted", "tuple", "zip"}
    joins = "join" in uses and f".join({name})" in ast.unparse(tree or ast.Pass())
    return bool(iterates or joins) and not uses & {"isinstance", "type"}


def loop(
    tracer: Tracer, task: Task[..., Any], lists: Mapping[str, Any]
) -> tuple[Any, dict[str, Any]]:
    """The value of `for-each`, and the task's arguments that come from the current item."""
    if len(lists) > 1:
        if any(isinstance(each, Value) for each in lists.values()):
            rows: Any = Value("zip", list(lists.values()))
        elif len({len(each) for each in lists.values()}) > 1:
            raise JobError(f"the lists {' and '.join(lists)} of a map have different lengths")
        else:
            rows = list(map(list, zip(*lists.values())))
        over, item = _exactly(tracer, rows)
        return over, {name: item[at] for at, name in enumerate(lists)}
    [(name, items)] = lists.items()
    hint = hints(task.function).get(name)
    if not _stays_plain(tracer, task, items, hint):
        over, item = _exactly(tracer, items)
        return over, {name: item}
    if (
        isinstance(items, _LISTS)
        and hint not in _parameters.TYPES
        and any(type(each) in (int, float, bool) for each in items)
    ):
        # Scalars in a `for-each` list become text. Wrapping each in an object keeps its type.
        return [{"item": each} for each in tracer.constant(items)], {name: tracer.ref("each.item")}
    return items, {name: tracer.ref("each")}


def _stays_plain(tracer: Tracer, task: Task[..., Any], items: Any, hint: Any) -> bool:
    """Whether the items are passed as plain JSON, which the task's annotation converts."""
    if isinstance(items, Value) and items._tag in ("result", "outside"):
        step = items._operands[0] if items._operands else None
        if items._tag == "outside" or not step.task:  # type: ignore[union-attr]
            return True
    if not all(map(tracer.has_reference, inside(items))):
        return False
    keys = {**tracer.defaults, **task.keys}
    if (
        "state" in keys
        or "${each" in str(_exchange.plain(keys, repr))
        or any(each._path.startswith("each") for each in inside(keys))
    ):
        return True
    if tracer.version > 1:
        return False
    is_scalar = getattr(hint, "__name__", "") in ("UUID", "Decimal") or (
        hint in _parameters.TYPES and hint is not dict
    )
    return is_scalar or not isinstance(items, Value) or items._path.startswith("params.")


def exact_items(tracer: Tracer, items: Value) -> Any:
    """The value of `for-each`, with items that keep their Python types."""
    is_plain = items._tag == "param" and item_type(items._hint) in (int, bool, str)
    return _exactly(tracer, items if is_plain else _as_result(tracer, items))[0]


def _as_result(tracer: Tracer, items: Any) -> Any:
    is_result = isinstance(items, Value) and items._tag == "result" and items._operands[0].task
    return items if is_result else tracer.compute("items", used_as(items, "loop"))


def _exactly(tracer: Tracer, items: Any) -> tuple[Any, Any]:
    """Returns a `for-each` value that preserves Python types, and the placeholder for one item."""
    each = Value("each", path="each", hint=item_type(getattr(items, "_hint", None)))
    if isinstance(items, _LISTS) and not inside(items):
        return _literal(tracer, list(items), each)
    is_param = isinstance(items, Value) and items._tag == "param" and not is_union(items._hint)
    if is_param and each._hint in _parameters.TYPES and each._hint is not dict:
        return items, Value("param", path="each", hint=each._hint)
    step = _as_result(tracer, items)._operands[0]
    step.arguments.call["item" if step.mapped else "items"] = True
    path = step.path(_outputs.ITEM if step.mapped else _outputs.ITEMS)
    return Value("outside", step, path=path), each


def _literal(tracer: Tracer, items: list[Any], each: Value) -> tuple[Any, Any]:
    """Encodes constant items. Strings and integers stay plain, as they appear in task names."""
    if all(type(x) is str and _TEXT.fullmatch(x) and _typed.is_plain_text(x) for x in items):
        return items, Value("param", path="each", hint=str)
    if all(type(item) is int for item in items):
        return items, Value("param", path="each", hint=int)
    try:
        encoder = _typed.Encoder(None, tracer.root)
        return [{"item": encoder.encode(item)} for item in items], each["item"]
    except _typed.UnsupportedError as error:
        raise JobError(f"this cannot be a constant: {error}; return it from a task") from None
