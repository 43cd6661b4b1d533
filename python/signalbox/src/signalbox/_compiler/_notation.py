"""Writes the keys of a job in the notation of the job file, with references for placeholders."""

from __future__ import annotations

import datetime as dt
import functools
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from signalbox import _keys
from signalbox._flow import JobError, Task
from signalbox._runtime import _exchange

from . import _maps, _parameters
from ._arguments import Arguments
from ._conditions import Test
from ._references import MARKER, Value, inside

if TYPE_CHECKING:
    from ._graph import Step

_TASK_LISTS = ("needs", "tears-down", "artifacts-from")


class Notation:
    """The base class of `Tracer` that converts Python values to job file values."""

    def __init__(self) -> None:
        self.marked: list[Value] = []
        self._markers: dict[int, str] = {}
        self._computed: dict[tuple[int, object], tuple[Value, Value]] = {}

    def _arguments(self: Any, arguments: Mapping[str, Any], serializer: Any) -> Arguments:
        params = Arguments(self)
        params.add(arguments)
        if serializer:
            params.call["serializer"] = getattr(serializer, "__name__", serializer)
        return params

    def _computed_sources(self, written: object, params: Arguments | None) -> set[str]:
        text = str([written, params.params if params else ""])
        names = (result._operands[0].name for _, result in self._computed.values())
        return {name for name in names if f"${{tasks.{name}." in text}

    def has_columns(self: Any, step: Step) -> bool:
        """Whether the task's outputs are typed columns, which have no brackets with one row."""
        is_typed = dashed({**self.defaults, **step.keys}).get("typed-values", True)
        return self.version > 1 and "sql" in step.keys and not step.mapped and bool(is_typed)

    def column(self, method: Value, args: Any, kwargs: Any) -> Value:
        """Compiles `RESULT.column("NAME")`, which is a list for any number of rows."""
        if not method._use or kwargs or [type(each) for each in args] != [str]:
            raise JobError(
                'column("NAME") reads the output "values.NAME" of a task.sql that has no for_each.'
                " It needs job version 2"
            )
        step = method._operands[0]
        return Value("rows", Value("result", step, path=step.path("result"))[args[0]], hint=list)

    def mark(self, value: Value) -> str:
        if id(value) not in self._markers:
            self._markers[id(value)] = f"${{signalbox.{len(self.marked)}}}"
            self.marked.append(value)
        return self._markers[id(value)]

    def has_reference(self, value: Value) -> bool:
        """Whether a `${...}` reference can express the value, so that no task has to compute it."""
        return bool(value._path) or (
            bool(value._template) and all(map(self.has_reference, inside(value._template)))
        )

    def written(self: Any, value: Value, lenient: bool = False) -> str:
        """Returns the value's `${...}` reference. With `lenient`, a missing output is empty."""
        if value._template and not value._path:
            return MARKER.sub(lambda each: self.written(self.marked[int(each[1])]), value._template)
        if not value._path:
            key = (id(value), (self.guards, self.loop))
            if key not in self._computed:
                with self.at(self.place()):
                    self._computed[key] = (value, self.compute("value", value))
            return str(self.written(self._computed[key][1], lenient))
        name, _, rest = value._path.removeprefix("tasks.").partition(".")
        step = self.steps.get(name) if value._path.startswith("tasks.") else None
        if step and value._tag == "result" and not step.task:
            return _table_of(step)
        if step and step.task and value._tag != "outside":
            settings = dashed({**self.defaults, **step.keys})
            may_lack = step.may_skip or settings.get("optional") or value._hint is type(None)
            if lenient and (may_lack or value._tag != "result"):
                return f"${{{value._path}:-}}"
            if not lenient and self.version > 1:
                plain = step.arguments.call.setdefault("plain", [])
                plain += {rest.partition(" ")[0].partition(".")[0]} - set(plain)
        return f"${{{value._path}}}"

    def value(self: Any, value: Any, table: str) -> Any:
        """Converts a key's value. `table` names its schema in `_keys`; `*T` means a map of T."""
        if isinstance(value, Task):
            value = functools.partial(value)
        if isinstance(value, functools.partial) and isinstance(value.func, Task):
            keys = {"python": self.locate(value.func), **value.func.keys}
            arguments = _maps.bind(value.func.function, value.args, value.keywords, partial=True)
            params = self._arguments(arguments, keys.pop("serializer", None)).written()
            return {**self.value(keys, table), **({"params": params} if params else {})}
        if isinstance(value, _parameters.Literal):
            return self.constant(value.value)
        if isinstance(value, dt.timedelta):
            return f"{value // dt.timedelta(milliseconds=1)}ms".replace("000ms", "s")
        if isinstance(value, (list, tuple)):
            return [self.value(each, table) for each in value]
        if not isinstance(value, Mapping):
            return self.constant(value)
        if table.startswith("*") or not table:
            return {str(name): self.value(each, table[1:]) for name, each in value.items()}
        written: dict[str, Any] = {}
        for key, each in dashed(value).items():
            if key in _TASK_LISTS:
                written[key] = list(dict.fromkeys(self._task_names(each)))
            elif key == "if":
                written[key] = Test(self, each, True).text()
            elif key == "for-each" and isinstance(each, (list, tuple)):
                written[key] = self.constant(each)
            else:
                written[key] = self.value(each, _keys.NESTED.get(table, {}).get(key, ""))
        return written

    def _task_names(self: Any, value: object) -> list[str]:
        if isinstance(value, (list, tuple)):
            return [name for each in value for name in self._task_names(each)]
        if isinstance(value, Value):
            return sorted(self.sources(value)[0])
        return [] if value is None and self.version > 1 else [str(value)]

    def constant(self: Any, value: object, lenient: bool = False) -> Any:
        """Converts the value to JSON's types, with references in place of placeholders."""

        def special(each: object) -> str | None:
            if not isinstance(each, Value):
                raise JobError(
                    f"a {type(each).__name__} cannot be a constant; return it from a task"
                )
            is_void = each._hint is type(None) and not lenient and self.version == 1
            return None if is_void else self.written(each, lenient)

        def texts(each: Any) -> Any:
            if isinstance(each, dict):
                return {texts(key): texts(field) for key, field in each.items()}
            if isinstance(each, str):
                return MARKER.sub(lambda found: self.written(self.marked[int(found[1])]), each)
            return list(map(texts, each)) if isinstance(each, list) else each

        return texts(_exchange.plain(value, special))


def dashed(keys: Mapping[str, Any]) -> dict[str, Any]:
    return {name.removesuffix("_").replace("_", "-"): each for name, each in keys.items()}


def _table_of(step: Step) -> str:
    """Makes a SQL task store its result, and returns the file's path."""
    path = f"{_exchange.RESULTS}/{step.name}.parquet"
    into = {"artifact": path}
    if "sql" not in step.keys or step.mapped or step.keys.setdefault("into", into) != into:
        raise JobError(
            f"the task {step.name} has no result; use one of its outputs, as in"
            f" {step.name}.rows, or name it in needs"
        )
    return path
