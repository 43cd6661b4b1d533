"""Placeholders for the values that exist only when a job runs."""

from __future__ import annotations

import json
import typing
from collections.abc import Iterator
from typing import Any, NoReturn

from signalbox import _exchange
from signalbox._flow import JobError

WHOLE = ("result", "state")
"""The fields of a dictionary that are not outputs of their own."""


def hints(annotated: object) -> dict[str, Any]:
    try:
        return typing.get_type_hints(annotated)
    except (NameError, TypeError):
        return {}


def is_list(hint: Any) -> bool | None:
    """Whether a value of this type can be mapped over. None if the type does not say."""
    members = [each for each in typing.get_args(hint) if each is not type(None)]
    origin = typing.get_origin(hint) or hint
    if origin is typing.Union or type(hint).__name__ == "UnionType":
        return is_list(members[0]) if len(members) == 1 else None
    if hint is None or hint is Any or hint is object or not isinstance(origin, type):
        return False if origin is typing.Literal else None
    return origin in (tuple, set, frozenset, range) or issubclass(list, origin)


def item_type(hint: Any) -> Any:
    return next(iter(typing.get_args(hint)), None) if is_list(hint) else None


class Condition:
    """A comparison of placeholders, which the cluster evaluates."""

    def __init__(self, text: str, sources: frozenset[str]) -> None:
        self._text = text
        self._sources = sources

    def __and__(self, other: object) -> Condition:
        return _combine(condition(self), "&&", condition(other), "({})")

    def __or__(self, other: object) -> Condition:
        return _combine(condition(self), "||", condition(other), "({})")

    __rand__ = __and__
    __ror__ = __or__

    def __str__(self) -> str:
        raise JobError(f"the condition {self._text} cannot be put into a string")

    def __bool__(self) -> NoReturn:
        raise JobError(
            f"{self._text} is known only when the job runs, so Python's if, and, or and not cannot"
            " use it. Write `with job.when(CONDITION):` or `with job.unless(CONDITION):`, and"
            " combine conditions with & and |"
        )


class Reference(Condition):
    """A parameter, a task's result, or a field of one. Its attributes and items are its fields."""

    def __init__(
        self, path: str, sources: frozenset[str], hint: Any, used: dict[str, Reference]
    ) -> None:
        """`used` collects the references that have been put into strings."""
        super().__init__(path, sources)
        self._hint = hint
        self._used = used

    def _field(self, name: str) -> Reference:
        members = typing.get_args(self._hint)
        if name.isdigit() and members:
            fixed = typing.get_origin(self._hint) is tuple and ... not in members
            hint = members[min(int(name), len(members) - 1) if fixed else 0]
        else:
            hint = members[1] if len(members) == 2 else hints(self._hint).get(name)
        return Reference(self._path(name), self._sources, hint, self._used)

    def _path(self, name: str) -> str:
        return f"{self._text}.{name}"

    def _whole(self) -> str:
        """What stands for it in the job file."""
        return "${" + self._text + "}"

    def __getattr__(self, name: str) -> Reference:
        if name.startswith("_"):
            raise AttributeError(name)
        return self[name]

    def __getitem__(self, key: object) -> Reference:
        if _exchange.frame_library(self._hint) or not (
            isinstance(key, (str, int)) and str(key).replace("_", "a").isalnum()
        ):
            self._refuse()
        return self._field(str(key))

    def _fixed_length(self) -> int:
        members = typing.get_args(self._hint)
        return len(members) if typing.get_origin(self._hint) is tuple and ... not in members else 0

    def __len__(self) -> int:
        return self._fixed_length() or self._refuse()

    def __iter__(self) -> Iterator[Reference]:
        if self._fixed_length():
            return (self[at] for at in range(len(self)))
        raise JobError(
            f"the items of {self._text} are known only when the job runs; use TASK.map(...) to run"
            " a task for each, or annotate the result as a tuple to unpack it"
        )

    def __format__(self, spec: str) -> str:
        text = self._whole()
        if "%" in spec:
            text = f"{text[:-1]} | format {spec}}}"
        elif spec:
            self._refuse()
        self._used[text] = self
        return text

    def __str__(self) -> str:
        return format(self)

    def __repr__(self) -> str:
        return format(self)

    def _refuse(self, *_: object, **__: object) -> NoReturn:
        raise JobError(
            f"{self._text} is known only when the job runs; pass it to a task, and compute there"
        )

    __call__ = __contains__ = __int__ = __float__ = __index__ = __neg__ = _refuse
    __add__ = __radd__ = __sub__ = __rsub__ = __mul__ = __rmul__ = __mod__ = _refuse
    __truediv__ = __rtruediv__ = __floordiv__ = _refuse
    __hash__ = _refuse

    def __eq__(self, other: object) -> Condition:  # type: ignore[override]
        return _combine(self, "==", _operand(other))

    def __ne__(self, other: object) -> Condition:  # type: ignore[override]
        return _combine(self, "!=", _operand(other))

    def __lt__(self, other: object) -> Condition:
        return _combine(self, "<", _operand(other))

    def __le__(self, other: object) -> Condition:
        return _combine(self, "<=", _operand(other))

    def __gt__(self, other: object) -> Condition:
        return _combine(self, ">", _operand(other))

    def __ge__(self, other: object) -> Condition:
        return _combine(self, ">=", _operand(other))


class Result(Reference):
    """The result of a task. Its fields are the task's outputs."""

    def __init__(
        self, name: str, keys: dict[str, Any], hint: Any, used: dict[str, Reference]
    ) -> None:
        super().__init__(f"tasks.{name}.result", frozenset([name]), hint, used)
        self._name = name
        self._keys = keys

    def _path(self, name: str) -> str:
        if name.isdigit() and 0 < self._fixed_length() <= _exchange.ITEMS_MAX:
            return f"{self._text}_{name}"
        own = _exchange.is_output_name(name) and not ("python" in self._keys and name in WHOLE)
        return f"tasks.{self._name}.{name}" if own else super()._path(name)

    def _field(self, name: str) -> Reference:
        found = super()._field(name)
        if "for-each" in self._keys and not name.isdigit():
            found._hint = list
        return found

    def _whole(self) -> str:
        if "python" in self._keys:
            return super()._whole()
        path = f"{_exchange.RESULTS}/{self._name}.parquet"
        into = {"artifact": path}
        if (
            "sql" not in self._keys
            or "for-each" in self._keys
            or self._keys.setdefault("into", into) != into
        ):
            raise JobError(
                f"the task {self._name} has no result; use one of its outputs, as in"
                f" {self._name}.rows, or name it in needs"
            )
        return path


def _operand(value: object) -> Condition:
    if isinstance(value, Condition):
        return value
    constant = _exchange.plain(value, _not_comparable)
    if isinstance(constant, (list, dict)):
        _not_comparable(value)
    if isinstance(constant, str) and "${" in constant:
        raise JobError("a condition cannot compare with a string that has a value in it")
    if isinstance(constant, float):
        from decimal import Decimal

        return Condition(format(Decimal(str(constant)), "f"), frozenset())
    return Condition(
        json.dumps("" if constant is None else constant, ensure_ascii=False), frozenset()
    )


def _not_comparable(value: object) -> NoReturn:
    raise JobError(f"a condition cannot compare with a {type(value).__name__}")


def condition(value: object) -> Condition:
    """A string is a condition in the syntax of the job file."""
    hint = value._hint if isinstance(value, Reference) else None
    if (typing.get_origin(hint) or hint) in (int, float, str, list, dict, set, tuple):
        raise JobError(f"{value} is not a bool; compare it with a value")
    if isinstance(value, Condition):
        return value
    if isinstance(value, bool):
        return Condition("1 == 1" if value else "1 == 0", frozenset())
    if not isinstance(value, str):
        raise JobError(f"a {type(value).__name__} is not a condition; compare it with a value")
    return Condition(value, frozenset())


def negation(value: object) -> Condition:
    inner = condition(value)
    return Condition(f"!({inner._text})", inner._sources)


def _combine(left: Condition, operator: str, right: Condition, form: str = "{}") -> Condition:
    text = f"{form.format(left._text)} {operator} {form.format(right._text)}"
    return Condition(text, left._sources | right._sources)
