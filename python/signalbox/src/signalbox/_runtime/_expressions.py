"""Evaluates the arguments of a task that was compiled from Python, when its attempt starts.

The argument `signalbox_part_call` holds all arguments as `_typed` JSON, with extra tags for
expressions. The expressions read their inputs from other arguments, which the server fills in.
"""

from __future__ import annotations

import json
from collections.abc import Mapping

from . import _exchange
from ._exchange import PART, ExchangeError
from ._typed import TAG, Decoder

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

CALL = PART + "call"
LOCAL = PART + "local"
"""The argument with a nested function's path. Also the name prefix of its closure's arguments."""
COMPUTED = {PART: "computed"}
"""Replaces an argument that has no plain JSON form, so that older workers fail instead of guess."""

_INPUTS = ("result", "param", "outside", "each", "item")


def settings(params: Mapping[str, list[str]]) -> dict[str, Any]:
    return dict(json.loads(params[CALL][0])) if CALL in params else {}


def bound(
    found: Any, params: Mapping[str, list[str]], home: str, is_plain: bool = False
) -> tuple[Any, dict[str, Any]]:
    """The task's function and its arguments. For a nested function, `found` is the outer one.

    With `is_plain`, the job passes values as release 0.5 did.
    """
    if LOCAL not in params:
        return found, _arguments(found, params, home, is_plain)
    import types

    values, outer = _arguments(None, params, home, False), _exchange.undecorated(found)
    code = outer.__code__
    for name in values.pop(LOCAL).split("."):
        [code] = (each for each in code.co_consts if getattr(each, "co_name", "") == name)
    cells = tuple(types.CellType(values.pop(f"{LOCAL}_{name}")) for name in code.co_freevars)
    function: Any = types.FunctionType(code, outer.__globals__, None, None, cells)
    function.function, function.is_signalbox_task = function, True
    return function, values


def _arguments(
    function: Any, params: Mapping[str, list[str]], home: str, is_plain: bool
) -> dict[str, Any]:
    call = settings(params)
    exact = call.get("arguments", {})
    kind = Evaluator
    if "sql" in call:
        from . import _sql_outputs

        kind = _sql_outputs.SqlEvaluator
        params = _sql_outputs.with_lists(function, params, call["sql"], home)
    converted = _exchange.arguments(function, params, home, exact)
    evaluator = kind(home, params, call)
    plain = {}
    if is_plain and exact:
        from . import _release05

        plain = _release05.arguments(function, params, home)
    for name, data in exact.items():
        if name in plain:
            converted[name] = plain[name]
        elif call.get("version", 1) > 1:
            converted[name] = evaluator.decode(data)
        else:
            converted[name] = _as_annotated(function, name, data, evaluator)
    for name in call.get("untyped", ()):
        converted[name] = _as_written(converted[name])
    for name in call.get("defaulted", ()):
        if converted[name] is None:
            del converted[name]
    return converted


def _as_written(text: Any) -> Any:
    """Reads a flow's parameter that has no type. A text that is not exactly JSON stays text."""
    try:
        value = json.loads(text)
    except (TypeError, ValueError):
        return text
    is_exact = isinstance(value, (list, dict)) or (
        json.dumps(value) == text and text[0] not in '"NI'
    )
    return value if is_exact else text


def _as_annotated(function: Any, name: str, data: Any, evaluator: Evaluator) -> Any:
    """In version 1, a value that does not fit the annotation is converted to it."""
    params = dict(evaluator.params)
    hint = _exchange.annotation(_exchange.undecorated(function), name)
    hint = hint or _exchange.type_of_default(_exchange.undecorated(function), name)
    has_plain_form = json.loads(params[name][1]) != COMPUTED
    try:
        value = evaluator.decode(data)
        if _conforms(hint, value):
            return value
        try:
            form = _exchange.plain(value, no_plain_form)
            params[name] = [form if isinstance(form, str) else json.dumps(form), json.dumps(form)]
        except TypeError:
            if not has_plain_form:
                return value
    except ImportError:
        # The value's class is installed only in the producing task's environment.
        if not has_plain_form:
            raise
    others = set(params) - {name}
    return _exchange.arguments(function, params, evaluator.home, others)[name]


def no_plain_form(value: object) -> object:
    raise TypeError(type(value).__name__)


def _conforms(hint: Any, value: Any) -> bool:
    hint = getattr(hint, "__supertype__", None) or getattr(hint, "__value__", hint)
    origin = getattr(hint, "__origin__", hint)
    members: tuple[Any, ...] = getattr(hint, "__args__", ())
    kind = getattr(origin, "__name__", None) or str(origin).removeprefix("typing.")
    if hasattr(hint, "__metadata__"):
        return _conforms(origin, value)
    if hint is None or kind in ("Any", "object") or type(hint).__name__ == "TypeVar":
        return True
    if kind == "Union" or type(hint).__name__ == "UnionType":
        return any(_conforms(each, value) for each in members)
    if kind == "Literal":
        return any(type(each) is type(value) and each == value for each in members)
    if hasattr(origin, "__total__"):
        import typing

        hints = typing.get_type_hints(origin)
        return isinstance(value, dict) and all(_conforms(hints.get(k), value[k]) for k in value)
    try:
        if not isinstance(value, origin) or (origin is int and isinstance(value, bool)):
            return False
    except TypeError:  # A protocol cannot be checked.
        return True
    if isinstance(value, Mapping) and len(members) == 2:
        return all(_conforms(members[0], k) and _conforms(members[1], value[k]) for k in value)
    if origin is tuple and members and ... not in members:
        return len(members) == len(value) and all(map(_conforms, members, value))
    is_collection = members and isinstance(value, (list, tuple, set, frozenset))
    return not is_collection or all(_conforms(members[0], each) for each in value)


class Evaluator(Decoder):
    def __init__(self, home: str, params: Mapping[str, list[str]], call: Mapping[str, Any]) -> None:
        super().__init__(home)
        self.params = params
        self.nodes: list[Any] = call.get("nodes", [])
        self.values: dict[int, Any] = {}
        self.variables: dict[int, Any] = {}

    def _input(self, name: str) -> Any:
        return json.loads(self.params[name][-1])

    def read_node(self, number: int) -> Any:
        if number not in self.values:
            self.values[number] = self.decode(self.nodes[number])
        return self.values[number]

    def read_result(self, name: str, typed: Any, mapped: bool) -> Any:
        """Returns an upstream task's result, or None if that task did not succeed."""
        value = self._input(name)
        if not mapped or value == "":
            return self._result(value, typed)
        return list(map(self._result, value, typed or [None] * len(value)))

    def _result(self, value: Any, typed: Any) -> Any:
        # Only the typed output may load classes, because a plain output can hold untrusted data.
        if typed:
            return Decoder(self.home).decode(typed[0])
        return None if value == "" else _exchange.loaded(value, self.home)

    def read_each(self, name: str) -> Any:
        return Decoder(self.home).decode(self._input(name))

    def read_outside(self, name: str) -> Any:
        return _exchange.loaded(_exchange.in_text(self._input(name), self.home), self.home)

    def read_item(self, name: str) -> Any:
        return Decoder(self.home).decode(json.loads(self.params[name][0]))

    def read_truth(self, value: Any) -> bool:
        """Converts a value to bool. Untyped outputs are text, so "false" and "0" are false."""
        found = self.decode(value)
        return found.lower() not in ("", "false", "0") if isinstance(found, str) else bool(found)

    def read_param(self, name: str, hint: Any, optional: bool, *default: Any) -> Any:
        text, value = self.params[name][0], self._input(name)
        if optional and (not text or value is None):
            return None
        if default and value == default[0]:
            return self.decode(default[1])
        try:
            return _exchange.convert(self.decode(hint), value, text, self.home)
        except (ValueError, TypeError, ArithmeticError) as error:
            raise ExchangeError(
                f"a parameter has the invalid value {text[:80]!r}: {error}"
            ) from None

    def read_hint(self, origin: Any, members: list[Any]) -> Any:
        import typing

        generic = getattr(typing, origin) if isinstance(origin, str) else self.decode(origin)
        return generic[tuple(... if each == "..." else self.decode(each) for each in members)]

    def read_call(self, function: Any, args: Any, kwargs: Any) -> Any:
        return self.decode(function)(*self.decode(args), **self.decode(kwargs))

    def read_method(self, owner: Any, name: str, args: Any, kwargs: Any) -> Any:
        return getattr(self.decode(owner), name)(*self.decode(args), **self.decode(kwargs))

    def read_listed(self, items: Any) -> Any:
        """Converts an iterator or dict view to a list, so that it can be reused and serialized."""
        return list(self.decode(items))

    def read_field(self, owner: Any, name: Any, by_key: bool, output: str) -> Any:
        """Reads a key or an attribute. If there is none, reads the task's output of that name."""
        value, name = self.decode(owner), self.decode(name)
        try:
            return _field(value, name, by_key)
        except (LookupError, AttributeError, TypeError):
            if not output or self._input(output) == "":
                raise
            return self.read_outside(output)

    def read_fields(self, owner: Any, name: str, by_key: bool, output: str) -> Any:
        """Reads the field `name` from each result of a mapped task."""
        values = self.decode(owner)
        try:
            return [_field(each, name, by_key) for each in values]
        except (LookupError, AttributeError, TypeError):
            if not output or self._input(output) == "":
                raise
            return self.read_outside(output)

    def read_unpack(self, items: Any, count: int) -> Any:
        values = list(self.decode(items))
        if len(values) != count:
            raise ValueError(f"cannot unpack {len(values)} values into {count} variables")
        return values

    def read_zip(self, lists: Any) -> Any:
        return self.zipped(self.decode(lists))

    def zipped(self, values: list[Any]) -> Any:
        if any(isinstance(each, str) for each in values):
            raise TypeError("cannot map over a str")
        values = [list(each) for each in values]
        if len(set(map(len, values))) > 1:
            lengths = " and ".join(str(len(each)) for each in values)
            raise ValueError(f"the lists of a map have different lengths: {lengths}")
        return list(map(list, zip(*values)))

    def read_text(self, parts: Any) -> str:
        return "".join(self.decode(parts))

    def read_if(self, test: Any, then: Any, otherwise: Any) -> Any:
        return self.decode(then if self.decode(test) else otherwise)

    def read_and(self, left: Any, right: Any) -> Any:
        return self.decode(left) and self.decode(right)

    def read_or(self, left: Any, right: Any) -> Any:
        return self.decode(left) or self.decode(right)

    def read_variable(self, number: int) -> Any:
        return self.variables[number]

    def items(self, data: Any) -> Any:
        """Decodes a value that is iterated over."""
        return self.decode(data)

    def read_comprehension(self, items: Any, variable: int, tests: list[Any], element: Any) -> Any:
        found, before = [], set(self.values)
        for item in self.items(items):
            self.variables[variable] = item
            if all(self.decode(each) for each in tests):
                found.append(self.decode(element))
            for number in set(self.values) - before:
                if self.nodes[number][TAG][0] not in _INPUTS:
                    del self.values[number]
        return found

    def read_unbound(self, name: str) -> Any:
        raise UnboundLocalError(f"{name} has no value, because the branch that sets it did not run")

    def read_raise(self, kind: Any, args: Any) -> Any:
        raise self.decode(kind)(*self.decode(args))


def _field(value: Any, name: Any, by_key: bool) -> Any:
    if by_key:
        has_items = hasattr(type(value), "__getitem__") and not hasattr(value, "_fields")
        by_name = isinstance(name, str) and not has_items and hasattr(value, name)
        return getattr(value, name) if by_name else value[name]
    return value[name] if isinstance(value, Mapping) and name in value else getattr(value, name)
