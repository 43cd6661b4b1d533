"""Reads the outputs of SQL tasks as the columns, decimals and dates that they are.

An output is plain JSON: one row is a value, a decimal is a float, and a date is a string. Jobs rely
on those forms, so they stay wherever they have a meaning. The setting `sql` of the call says which
arguments hold such an output, and how it is used:

- "value": a part of a column, such as a loop's item.
- "column": a whole column.
- "iterated": a column that the task's own code iterates over.
- "list": a column for a parameter that is annotated as a list.
- "loop": the items of a loop that runs tasks.
- "rows": a column that can only be meant as a list.
"""

from __future__ import annotations

import contextlib
import datetime as dt
import decimal
import json
import operator
import re
from collections.abc import Mapping
from decimal import Decimal

from . import _exchange
from ._expressions import Evaluator
from ._typed import TAG

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

_MODULES = ("builtins", "collections", "itertools", "statistics", "_operator")
_ITERATE_FIRST = {
    *("all", "any", "contains", "Counter", "enumerate", "frozenset", "len", "list", "mean"),
    *("median", "reversed", "set", "sorted", "sum", "tuple"),
}
_ITERATE_EACH = ("chain", "product", "zip")
_COMPARISONS = {getattr(operator, x) for x in ("contains", "eq", "ne", "lt", "le", "gt", "ge")}
_ARITHMETIC = {abs, sum, *(getattr(operator, x) for x in ("add", "sub", "mul", "truediv", "neg"))}
_TIME = re.compile(r"\d{4}-\d\d-\d\d([T ]\d\d:\d\d[\d:.+Z-]*)?")
_DIGITS_MAX = 15
"""A float keeps this many digits. A number with more is not taken for a decimal."""


def rows(value: Any) -> list[Any]:
    """A column as a list. As in `for-each`, NULL and the empty text have no rows."""
    return value if isinstance(value, list) else [] if value in (None, "") else [value]


def _has_items(value: Any) -> bool:
    """Whether the value is one row, and Python can also iterate over it."""
    return isinstance(value, (str, dict)) and value != ""


def _warn(value: Any) -> None:
    parts, kind = ("letters", "str") if isinstance(value, str) else ("keys", "dict")
    _exchange.warn(
        "python.one-row",
        f"a query has returned one row, so the job uses the {parts} of its output instead of a"
        f' list of rows. For the rows, write RESULT.column("NAME"); for the {parts},'
        f" {kind}(RESULT.NAME)",
    )


def with_lists(
    function: Any, params: Mapping[str, list[str]], uses: Mapping[str, str], home: str
) -> dict[str, list[str]]:
    """The arguments, in which a column is a list if it is used as one."""
    changed = dict(params)
    for name, use in uses.items():
        if use in ("value", "column") or isinstance(value := json.loads(params[name][-1]), list):
            continue
        if use == "iterated" or (use == "loop" and isinstance(value, dict)):
            if _has_items(value):
                _warn(value)
        elif use != "list" or not _fits(function, name, params, home):
            changed[name] = [f"[{params[name][-1]}]" if rows(value) else "[]"] * 2
    return changed


def _fits(function: Any, name: str, params: Mapping[str, list[str]], home: str) -> bool:
    try:
        return bool(function and _exchange.arguments(function, {name: params[name]}, home))
    except _exchange.ExchangeError:
        return False


class SqlEvaluator(Evaluator):
    """Evaluates the expressions of a task whose inputs include outputs of SQL tasks."""

    def __init__(self, home: str, params: Mapping[str, list[str]], call: Mapping[str, Any]) -> None:
        super().__init__(home, params, call)
        self.uses: Mapping[str, str] = call.get("sql", {})
        # The decimal or time that a float or string stands for, by id(), so that no value needs a
        # class of its own. Each entry holds its object, so that Python cannot reuse the id.
        self.exact: dict[int, tuple[Any, Any]] = {}
        self.has_warned = False

    def read_outside(self, name: str) -> Any:
        return self._noted(super().read_outside(name), name, -1)

    def read_item(self, name: str) -> Any:
        return self._noted(super().read_item(name), name, 0)

    def _noted(self, value: Any, name: str, form: int) -> Any:
        if name in self.uses:
            self._note(value, json.loads(self.params[name][form], parse_float=Decimal))
        return value

    def _note(self, value: Any, written: Any) -> None:
        if isinstance(value, list) and isinstance(written, list):
            for each in zip(value, written):
                self._note(*each)
        elif isinstance(value, dict) and isinstance(written, dict):
            for key in value:
                self._note(value[key], written.get(key))
        elif isinstance(value, float) and isinstance(written, Decimal):
            self.exact[id(value)] = value, written
        elif isinstance(value, str) and (time := _TIME.fullmatch(value)):
            with contextlib.suppress(ValueError):
                kind = dt.datetime if time[1] else dt.date
                self.exact[id(value)] = value, kind.fromisoformat(value.replace("Z", "+00:00"))

    # ---- columns -------------------------------------------------------------------------------

    def _is_column(self, data: Any) -> bool:
        if not isinstance(data, dict) or TAG not in data:
            return False
        tag, *fields = data[TAG]
        if tag == "node":
            return self._is_column(self.nodes[fields[0]])
        if tag == "if":
            return self._is_column(fields[1] if self.decode(fields[0]) else fields[2])
        return tag == "outside" and self.uses.get(fields[0], "value") != "value"

    def _iterated(self, operands: list[Any], is_certain: bool = False) -> list[Any]:
        """Decodes operands that are iterated together. A lone text or object keeps its items."""
        values = self.decode(operands)
        columns = [at for at, each in enumerate(operands) if self._is_column(each)]
        single = [at for at in columns if not isinstance(values[at], list)]
        if single and not is_certain and all(_has_items(values[at]) for at in single):
            if not self.has_warned:
                _warn(values[single[0]])
            self.has_warned = True
            return list(values)
        return [rows(each) if at in single else each for at, each in enumerate(values)]

    def items(self, data: Any) -> Any:
        return self._iterated([data])[0]

    def read_rows(self, column: Any) -> Any:
        return rows(self.decode(column))

    def read_zip(self, lists: Any) -> Any:
        if not isinstance(lists, list):
            return super().read_zip(lists)
        has_text = any(isinstance(each, str) for each in self.decode(lists))
        return self.zipped(self._iterated(lists, has_text))

    def read_method(self, owner: Any, name: str, args: Any, kwargs: Any) -> Any:
        if name == "join" and isinstance(owner, str) and len(_operands(args)) == 1:
            return self.decode(owner).join(self.items(_operands(args)[0]))
        return super().read_method(owner, name, args, kwargs)

    def read_field(self, owner: Any, name: Any, by_key: bool, output: str) -> Any:
        if self._is_column(owner) and isinstance(self.decode(name), (int, slice)):
            # A slice of a date, such as its month, is far likelier than one of a column of dates.
            value = self.decode(owner)
            is_text = isinstance(value, str) and (not value or id(value) in self.exact)
            found = value if is_text else self._iterated([owner], isinstance(value, dict))[0]
            return found[self.decode(name)]
        return super().read_field(owner, name, by_key, output)

    def read_call(self, function: Any, args: Any, kwargs: Any) -> Any:
        called, operands = self.decode(function), _operands(args)
        name = called.__name__ if getattr(called, "__module__", "") in _MODULES else ""
        is_first = name in _ITERATE_FIRST or (name in ("min", "max") and len(operands) == 1)
        count = len(operands) if name in _ITERATE_EACH else int(is_first)
        whole = self.decode(operands[0]) if called is operator.contains else None
        if isinstance(whole, (str, dict)):
            # The test is ambiguous only if it finds a part of a text.
            part = self.decode(operands[1])
            if not isinstance(part, str):
                return self._apply(called, [*self._iterated(operands[:1], True), part])
            count = int(isinstance(whole, str) and part in whole and part != whole)
        values = [*self._iterated(operands[:count]), *self.decode(operands[count:])]
        return called(*values, **self.decode(kwargs)) if kwargs else self._apply(called, values)

    # ---- decimals and times --------------------------------------------------------------------

    def _apply(self, function: Any, values: list[Any]) -> Any:
        """Calls the function with decimals and times if it can take them, and else as they are."""
        is_operator = function is Decimal or any(
            function is each for each in (*_COMPARISONS, *_ARITHMETIC)
        )
        parts = [x for each in values for x in _parts(function, each)] if is_operator else []
        if not any(id(each) in self.exact for each in parts):
            return function(*values)
        if function is Decimal and isinstance(values[0], float):
            return self.exact[id(values[0])][1]
        has_decimal = any(isinstance(each, Decimal) for each in parts)
        # Floats compare as their decimals do, once each result is rounded only at its end.
        has_floats = any(isinstance(each, float) for each in parts) and not has_decimal
        if function is Decimal or (has_floats and function in _COMPARISONS):
            return function(*values)
        try:
            with decimal.localcontext(decimal.Context(prec=60)):
                result = function(*(self._exactly(function, each) for each in values))
        except (TypeError, ArithmeticError):
            return function(*values)
        if has_decimal or not isinstance(result, Decimal):
            return result
        plain = float(result)
        self.exact[id(plain)] = plain, result
        return plain

    def _exactly(self, function: Any, value: Any) -> Any:
        """Raises TypeError for a value that has no exact form, such as an ordinary text."""
        if _parts(function, value) is value:
            return [self._exactly(None, each) for each in value]
        if type(value) is float and len(Decimal(repr(value)).as_tuple().digits) <= _DIGITS_MAX:
            return self.exact.get(id(value), (value, Decimal(repr(value))))[1]
        if isinstance(value, str) and id(value) in self.exact:
            return self.exact[id(value)][1]
        if type(value) in (int, Decimal) or isinstance(value, (dt.date, dt.timedelta)):
            return value
        raise TypeError


def _parts(function: Any, value: Any) -> Any:
    """The operands in a value: the items of a list that the function reads, or else itself."""
    is_read = function in (sum, operator.contains) and type(value) in (list, tuple, set)
    return value if is_read else [value]


def _operands(args: Any) -> list[Any]:
    """The encoded items of an encoded list or tuple."""
    return list(args[TAG][1] if isinstance(args, dict) else args)
