"""The hooks that rewritten functions call in place of Python's own syntax. See `_rewrite`."""

from __future__ import annotations

import enum
import operator
import sys
from collections.abc import Callable, Mapping
from typing import Any

from signalbox._flow import JobError

from . import _branches, _calls, _loops, _references
from ._references import Value, inside, tracer

block, branch, choice = _branches.block, _branches.branch, _branches.choice
context, leaving, logical = _branches.context, _branches.leaving, _branches.logical
protected, raising, returning = _branches.protected, _branches.raising, _branches.returning
For, comprehension, keeps = _loops.For, _loops.comprehension, _loops.keeps
callee, formatted, text = _calls.callee, _references.formatted, _references.text

_OPERATORS = {"Eq": "eq", "NotEq": "ne", "Lt": "lt", "LtE": "le", "Gt": "gt", "GtE": "ge"}


def locals() -> dict[str, Any]:
    """Returns the caller's local variables, and the globals that its code refers to."""
    frame = sys._getframe(1)
    shared = {
        name: frame.f_globals[name] for name in frame.f_code.co_names if name in frame.f_globals
    }
    return {**shared, **frame.f_locals}


def frozen(name: str, value: object) -> Any:
    return _calls.frozen(name, lambda: value)


def subject(value: Any) -> Any:
    if inside(value):
        raise JobError("`match` cannot test a value that is known only when the job runs; use `if`")
    return value


def unpack(value: Any, count: int) -> Any:
    return _references.unpack(value, count) if isinstance(value, Value) else value


def repeats(test: Any) -> Any:
    if isinstance(test, Value):
        raise JobError("`while` cannot depend on the run; put it into a task, or use `repeat`")
    return test


def spread(items: Any) -> Any:
    is_open = isinstance(items, Value) and not _references.length(items._hint)
    return callee(list)(items) if is_open else [*items]


def joined(kind: str, parts: list[Any]) -> Any:
    """Builds a list or tuple literal that uses `*` unpacking."""
    if any(isinstance(each, Value) for each in parts):
        whole = Value("call", sum, (parts, []), {}, hint=list)
        return whole if kind == "List" else Value("call", tuple, (whole,), {})
    return (list if kind == "List" else tuple)(item for each in parts for item in each)


def merged(parts: list[Any]) -> Any:
    """Builds a dict literal that uses `**` unpacking."""
    whole: Any = {}
    for each in parts:
        whole = whole | (Value("call", dict, (each,), {}) if isinstance(each, Value) else {**each})
    return whole


def modulo(left: Any, right: Any) -> Any:
    if isinstance(left, str) and inside(right):
        return _references.call(operator.mod, (left, right), {})
    return left % right


def negation(value: Any) -> Any:
    return (
        Value("call", operator.not_, (value,), {}, hint=bool)
        if isinstance(value, Value)
        else not value
    )


class Indexed:
    def __init__(self, owner: Any) -> None:
        self.owner = owner

    def __getitem__(self, key: Any) -> Any:
        if not isinstance(self.owner, Value) and type(key) not in (int, str) and inside(key):
            return Value("field", self.owner, key, True, "")
        return self.owner[key]


def compare(names: list[str], left: Any, right: Any, others: list[Callable[[], Any]]) -> Any:
    result = _compare(names[0], left, right)
    if not others:
        return result
    return logical("and", result, [lambda: compare(names[1:], right, others[0](), others[1:])])


def _compare(name: str, left: Any, right: Any) -> Any:
    if name in ("IsNot", "NotIn"):
        return negation(_compare(name.replace("Not", ""), left, right))
    if name == "Is":
        return _is(left, right) if isinstance(left, Value) else _is(right, left)
    function = operator.contains if name == "In" else getattr(operator, _OPERATORS[name])
    left = _references.or_none(left) if right is None else left
    operands = (right, left) if name == "In" else (left, right)
    by_key = name == "In" and isinstance(right, (Mapping, set, frozenset))
    if by_key and inside(left):
        return Value("call", function, (list(right), left), {}, hint=bool)
    if not by_key and inside(operands):
        return Value("call", function, operands, {}, hint=bool)
    return function(*operands)


def _is(value: Any, other: Any) -> Any:
    if not isinstance(value, Value) or value is other:
        return value is other
    value = _references.or_none(value)
    if other is None and _calls.is_never_none(value):
        return False
    if other is None or isinstance(other, (bool, enum.Enum)):
        return Value("call", operator.is_, (value, other), {}, hint=bool)
    if isinstance(other, (Value, str, int, float)):
        raise JobError("`is` can compare a value of the run only with None, True or False; use ==")
    return False


def augmented(name: str, target: str, left: Any, right: Any, shared: list[str]) -> Any:
    """Handles `+=` and `|=`. With a placeholder they copy, so an aliased target is rejected."""
    kinds = (list, dict, set)
    if (isinstance(left, kinds) and isinstance(right, Value)) or (
        isinstance(left, Value) and (isinstance(right, kinds) or _references.is_list(left._hint))
    ):
        held = _branches.contents(dict(sys._getframe(1).f_locals), [])
        if target in shared or any(id(left) in held[each][0] for each in held if each != target):
            raise JobError(
                f"{target} cannot change in place with a value of the run; assign a new value, as in"
                f" `{target} = {target} + more`"
            )
    return getattr(operator, name)(left, right)


def discarded(value: Any) -> None:
    """Adds a task for a call whose result is unused, such as a validation, since it can raise."""
    if isinstance(value, Value) and value._tag in ("call", "method") and tracer().version > 1:
        tracer().compute("check", Value("call", callable, (value,), {}))
