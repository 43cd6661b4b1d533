"""Encodes the arguments of a Python task. `_runtime._expressions` evaluates them at run time."""

from __future__ import annotations

import json
import re
import typing
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from signalbox._flow import JobError
from signalbox._runtime import _exchange, _outputs, _typed
from signalbox._runtime._exchange import PART
from signalbox._runtime._expressions import CALL, COMPUTED
from signalbox._runtime._typed import tagged

from . import _references
from ._references import Value, inside, is_list

if TYPE_CHECKING:
    from ._graph import Tracer


class Arguments(_typed.Encoder):
    """Builds the `params` key of one task from the arguments of its call."""

    def __init__(self, tracer: Tracer) -> None:
        super().__init__(None, tracer.root)
        self.tracer = tracer
        self.params: dict[str, Any] = {}
        self.call: dict[str, Any] = {"version": tracer.version} if tracer.version > 1 else {}
        self.sources: set[str] = set()
        self._nodes: dict[int, tuple[Value, int]] = {}
        self._variables: list[int] = []
        self._is_exact = True
        self.has_paths = False

    def add(self, arguments: Mapping[str, Any]) -> None:
        exact = {}
        for name, value in arguments.items():
            found = inside(value)
            whole = value if isinstance(value, Value) else None
            is_plain = all(map(self.tracer.has_reference, found))
            if self.tracer.version == 1:
                self.params[name] = self._as_released(value) if is_plain else COMPUTED
                needs_more = not is_plain or any(map(_is_result, found))
            else:
                # Outputs of non-Python tasks and raw references are converted by annotation.
                is_outside = _is_outside(whole) or (
                    isinstance(value, str) and not found and "${" in value
                )
                is_simple = whole is not None and whole._tag in ("result", "param", "each")
                is_constant = not found and type(value) in (str, int, float, bool)
                shown = is_outside or is_simple or (is_constant and self.encode(value) == value)
                self.params[name] = self.tracer.constant(value, lenient=True) if shown else COMPUTED
                needs_more = not is_outside
                if whole is not None and whole._tag == "outside" and whole._use:
                    self.call.setdefault("sql", {})[name] = whole._use
            if needs_more:
                exact[name] = value
        for name, value in exact.items():
            self.call.setdefault("arguments", {})[name] = self.expression(value)
        # References earlier tasks that took relative paths, so that this task receives their files.
        for step in self.tracer.steps.values() if self.has_paths else ():
            is_before = (
                step.name not in (self.tracer.parallel or ()) and step.loop is self.tracer.loop
            )
            if step.task and step.arguments.has_paths and is_before:
                self.sources.add(step.name)
                self._input(f"${{{step.path(_outputs.ARTIFACTS)}:-}}")

    def expression(self, value: Any) -> Any:
        self._is_exact = self.tracer.version > 1
        try:
            return self.encode(value)
        except _typed.UnsupportedError as error:
            raise JobError(f"this cannot be a constant: {error}; return it from a task") from None

    def _as_released(self, value: Any) -> Any:
        """Encodes for version 1. Nested references become arguments, to keep their types."""
        optional = self.tracer.optional

        def separate(each: Any) -> Any:
            if isinstance(each, dict):
                return {key: separate(field) for key, field in each.items()}
            if isinstance(each, list):
                return [separate(item) for item in each]
            if not isinstance(each, str) or "${" not in each:
                return each
            name = self._input(each, False).removeprefix(PART)
            return {PART: name, **({"optional": True} if each in optional else {})}

        plain = self.tracer.constant(value, lenient=True)
        return plain if isinstance(plain, str) and plain not in optional else separate(plain)

    def _input(self, reference: str, any_name: bool = True, use: str = "") -> str:
        """Returns the name of the argument that holds `reference`, adding one if necessary.

        Each `use` of a query's output has its own argument, as one may make a list of its row.
        """
        for name, each in self.params.items():
            is_same = each == reference and self.call.get("sql", {}).get(name, "") == use
            if is_same and (any_name or name.startswith(PART)):
                return name
        name = f"{PART}{sum(each.startswith(PART) for each in self.params)}"
        self.params[name] = reference
        if use:
            self.call.setdefault("sql", {})[name] = use
        return name

    def encode(self, value: Any) -> Any:
        if not self._is_exact:
            return self._as_plain(value)
        if isinstance(value, str) and "${" in value:
            found = _references.lifted(value)
            return (
                self.encode(found) if found is not value else tagged("outside", self._input(value))
            )
        if not isinstance(value, Value):
            return super().encode(value)
        if id(value) not in self._nodes:
            node = self._node(value)
            nodes = self.call.setdefault("nodes", [])
            self._nodes[id(value)] = (value, len(nodes))
            nodes.append(node)
        return tagged("node", self._nodes[id(value)][1])

    def _as_plain(self, value: Any) -> Any:
        """Encodes for version 1: task results keep their types, and all else becomes plain JSON."""

        def special(each: Any) -> Any:
            if not isinstance(each, Value):
                raise _typed.UnsupportedError(f"the type {type(each).__name__} is not supported")
            if each._nullable is not None:
                return tagged("or", special(each._nullable), [] if is_list(each._hint) else {})
            if _is_result(each) or not self.tracer.has_reference(each):
                return self.encode(each)
            text = self.tracer.constant(each)
            if text in self.tracer.optional:
                return tagged("param", self._input(text), None, True)
            return tagged("outside", self._input(text))

        def texts(each: Any) -> Any:
            if isinstance(each, dict):
                return each if _typed.TAG in each else {key: texts(x) for key, x in each.items()}
            return list(map(texts, each)) if isinstance(each, list) else self.encode(each)

        self._is_exact = True
        return texts(_exchange.plain(value, special))

    def _node(self, value: Value) -> Any:
        tag, operands = value._tag, value._operands
        if tag == "result" and operands[0].task:
            step = operands[0]
            self.sources.add(step.name)
            typed = f"${{{step.path(_outputs.TYPED)}:-null}}"
            return tagged(
                tag, self._input(self.tracer.written(value, True)), "\0" + typed, step.mapped
            )
        if tag in ("result", "outside"):
            self.sources |= {operands[0].name} if operands and operands[0] else set()
            use = value._use or "value" * _is_of_query(value)
            return tagged("outside", self._input(self.tracer.written(value, True), use=use))
        if tag == "param":
            text = self.tracer.written(value)
            hint = self._hint(value._hint, value._path)
            self.has_paths |= value._hint is Path
            optional = text in self.tracer.optional
            return tagged(tag, self._input(text), hint, optional, *self._default(operands))
        if tag == "each":
            return tagged(tag, self._input("${each}"))
        if tag in ("field", "fields"):
            output = operands[3] and self._input(f"${{{operands[3]}:-}}")
            return tagged(tag, *self.encode(list(operands[:3])), output)
        if tag == "items":
            self.sources.add(operands[0].name)
            return tagged("each", self._input(f"${{{operands[0].path('item')}:-}}"))
        if tag == "variable":
            if id(value) in self._variables:
                return tagged(tag, self._variables.index(id(value)))
            use = "value" * _is_of_query(value)
            return tagged("item", self._input(f"${{params.{operands[0].param}}}", use=use))
        if tag == "comprehension":
            self._variables.append(id(operands[1]))
            items, _, tests, element = self.encode(list(operands))
            return tagged(tag, items, self._variables.index(id(operands[1])), tests, element)
        if tag == "if":
            return tagged(tag, *self.encode([operands[3].outcome(), *operands[1:3]]))
        return tagged(tag, *self.encode(list(operands)))

    def _default(self, operands: tuple[Any, ...]) -> list[Any]:
        """Returns a parameter's default as [plain JSON, typed JSON], or [] if they agree."""
        if not operands or not _references.members(operands[0]):
            return []
        plain, exact = self.tracer.constant(operands[0]), self.encode(operands[0])
        return [] if plain == exact or "${" in str(plain) else [plain, exact]

    def _other(self, value: Any) -> Any:
        if isinstance(value, Path) and not value.is_absolute():
            self.has_paths = True
        return super()._other(value)

    def _hint(self, hint: Any, path: str) -> Any:
        hint = getattr(hint, "__supertype__", None) or getattr(hint, "__value__", hint)
        origin, members = typing.get_origin(hint), typing.get_args(hint)
        if hint is type(None):
            return None
        if origin is typing.Literal:
            return tagged("hint", "Literal", self.encode(list(members)))
        if origin is not None and members:
            generic = "Union" if _references.is_union(hint) else self._hint(origin, path)
            own = ["..." if each is ... else self._hint(each, path) for each in members]
            return tagged("hint", generic, own)
        return (
            self.encode(origin or hint)
            if isinstance(origin or hint, type) and hint is not Any
            else None
        )

    def written(self) -> dict[str, Any]:
        if not self.call:
            return self.params
        text = json.dumps(self.call, separators=(",", ":"))
        # Removes the quotes around NUL-prefixed references, which the server replaces with JSON.
        return {**self.params, CALL: re.sub(r'"\\u0000([^"]*)"', r"\1", text)}


def _is_result(value: Value) -> bool:
    """Whether the value is a Python task's result or a loop item, or a part of either."""
    while value._tag in ("field", "fields", "unpack"):
        value = value._operands[0]
    return value._tag == "each" or (value._tag == "result" and bool(value._operands[0].task))


def _is_of_query(value: Any) -> bool:
    """Whether the value is a query's column, or only selects from columns."""
    if not isinstance(value, Value):
        return False
    if value._tag == "variable":
        return _is_of_query(value._operands[0].items)
    if value._tag == "outside" and value._use:
        return True
    selects = value._tag in ("outside", "rows", "zip") and bool(value._inputs)
    return selects and all(map(_is_of_query, value._inputs))


def _is_outside(value: Value | None) -> bool:
    if value is None:
        return False
    return value._tag == "outside" or (value._tag == "result" and not value._operands[0].task)
