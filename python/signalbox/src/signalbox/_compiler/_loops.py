"""Compiles loops over lists that are known only when the job runs.

A comprehension without tasks is an expression. Any other loop is an inline job with `for-each`.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from signalbox._flow import JobError
from signalbox._runtime import _outputs, _variables

from . import _branches, _hazards, _maps, _references
from ._conditions import Guard, Test
from ._references import Value, tracer

if TYPE_CHECKING:
    from ._graph import Step

_NOTHING = object()
_OUTPUT = re.compile(r"(?<![\w.])tasks\.([\w-]+)\.(\w+)")


class Loop:
    """A loop over a run-time list. The tasks added between `begin` and `end` form its body."""

    def __init__(self, items: Any) -> None:
        self.tracer = tracer()
        _references.consume(items)
        self.items = items
        self.outer: Loop | None = self.tracer.loop
        self.param: str = self.outer.param + "_" if self.outer else "loop_item"
        self.item = Value("variable", self, hint=_references.item_type(getattr(items, "_hint", 0)))
        self.tests: list[Test] = []
        self.result: Step | None = None
        self._place = self.tracer.place()
        self._parallel = self.tracer.parallel

    def begin(self, length: int = 0) -> Any:
        """Starts the body, and returns the item's placeholder, or `length` parts of it if set."""
        own = self.tracer
        own.loop, own.guards, own.last, own.parallel = self, (), frozenset(), None
        return _references.unpack(self.item, length) if length else self.item

    def steps(self) -> list[Step]:
        return [each for each in self.tracer.steps.values() if each.loop is self]

    def is_sequential(self) -> bool:
        return self._parallel is None

    def contains(self, step: Step) -> bool:
        loop = step.loop
        while loop and loop is not self:
            loop = loop.outer
        return loop is self

    def end(self, element: Any = _NOTHING, in_parallel: bool = False) -> Value | None:
        """Ends the body, and returns a placeholder for the list of each iteration's `element`."""
        own = self.tracer
        own.guards = ()
        if self.item._use:
            # The body reads a field of its item, which no letter or key has.
            self.items = _maps.used_as(self.items, self.item._use)
        if self.steps() and own.version == 1:
            raise JobError("in version 1, only TASK.map(ITEMS) runs a task for each item")
        if self.steps() and element is not _NOTHING:
            self._collect(element)
        own.guards, own.last, own.loop = self._place
        own.parallel = self._parallel
        hint = list[element._hint] if isinstance(element, Value) and element._hint else list
        if not self.steps():
            tests = [each.value for each in self.tests]
            operands = self.items, self.item, tests, element
            return None if element is _NOTHING else Value("comprehension", *operands, hint=hint)
        keys = {} if in_parallel or own.parallel is not None else {"at_most": 1}
        strict = own.job.keys.get("strict")
        if keys and strict and _hazards.LOOP not in str(strict):
            keys["fail_fast"] = True
        needs = {name for step in self.steps() for name in step.keys.get("needs", ())}
        outside = {x for x in needs if x not in own.steps or not self.contains(own.steps[x])}
        step = own.add_loop(self, {"for_each": _maps.exact_items(own, self.items), **keys}, outside)
        found = Value("items", step, hint=hint)
        return Value("call", sum, (found, []), {}, hint=hint) if self.tests else found

    def _collect(self, element: Any) -> None:
        element = [element] if self.tests else element
        for test in reversed(self.tests):
            element = _branches.either(test, element, [])
        step = element._operands[0] if getattr(element, "_tag", "") == "result" else None
        if not (step and step.task and step.loop is self) or step.may_skip or step.mapped:
            step = self.tracer.compute("item", element)._operands[0]
        step.arguments.call["item"] = True
        self.result = step

    def keys(self, tasks: Mapping[str, Any]) -> dict[str, Any]:
        """Returns the keys of the inline job, which takes the item and outer outputs as params."""
        steps, params = self.tracer.steps, {self.param: "${each | json}"}

        def passed(found: re.Match[str]) -> str:
            if found[1] not in steps or self.contains(steps[found[1]]):
                return found[0]
            name = re.sub(r"\W", "_", f"of_{found[1]}_{found[2]}")
            params[name] = f"${{{found[0]}:-}}"
            return "params." + name

        job = {"tasks": json.loads(_OUTPUT.sub(passed, json.dumps(tasks)))}
        for keys in job["tasks"].values():
            keys["needs"] = [each for each in keys.get("needs", ()) if each in tasks]
            if not keys["needs"]:
                del keys["needs"]
                keys.pop("when", None)
        if self.result:
            job["outputs"] = {"item": f"${{{self.result.path(_outputs.ITEM)}}}"}
        return {"params": params, "job": job}


def _is_known(items: Any) -> bool:
    return not isinstance(items, Value) or bool(_references.length(items._hint))


def keeps(test: Any) -> bool:
    own = tracer()
    own.loop.tests.append(Test(own, test if isinstance(test, Value) else bool(test)))
    own.guards += (Guard(own.loop.tests[-1], True),)
    return True


def comprehension(items: Any, whole: Any, once: Any, length: int, kind: int) -> Any:
    """Compiles a comprehension. `whole` is the original; `once` is a list version for one item."""
    if _is_known(items):
        return whole(items)
    loop = Loop(items)
    found = loop.end(*_branches.unchanged(once, [loop.begin(length)]))
    assert found is not None
    found._is_lazy = kind == 3 and bool(loop.steps())
    if kind == 3:
        return _references.iterator(found)
    return found if kind == 0 else Value("call", (set, dict)[kind - 1], (found,), {})


def mapped(call: Callable[..., Any], arguments: Mapping[str, Any], names: list[str]) -> Any:
    """Calls a job for each item of the named arguments, in parallel."""
    loop = Loop(Value("zip", [arguments[name] for name in names]))
    item = loop.begin()
    result = call(**{**arguments, **{name: item[at] for at, name in enumerate(names)}})
    return loop.end(result, True)


class _Collected:
    """Replaces a list inside a loop's body, and records what the body appends to it."""

    def __init__(self, loop: Loop) -> None:
        self.loop = loop
        self.added: list[tuple[Any, tuple[Guard, ...]]] = []

    def append(self, item: Any) -> None:
        if tracer().loop is not self.loop:
            raise JobError("an inner loop cannot append to this list; use a comprehension for it")
        self.added.append((item, tracer().guards))

    def end(self, start: list[Any]) -> Value | None:
        """Ends the loop, and returns the list."""
        if len(self.added) == 1 and not self.added[0][1]:
            found = self.loop.end(self.added[0][0])
            return Value("call", sum, ([found], start), {}, hint=list) if start else found
        parts = []
        for item, guards in self.added:
            part = [item]
            for guard in reversed(guards):
                part = _branches.either(guard.test, *((part, []) if guard.holds else ([], part)))
            parts.append(part)
        found = self.loop.end(Value("call", sum, (parts, []), {}, hint=list))
        return Value("call", sum, (found, start), {}, hint=list)


class For:
    """A `for` statement. If only the run knows the items, the body is compiled once."""

    def __init__(self, items: Any, length: int, obstacle: str) -> None:
        self.is_open = not _is_known(items)
        if self.is_open and obstacle:
            raise JobError(
                f"a loop over {items!r} cannot have `{obstacle}`; move the loop into a task"
            )
        self.items = items
        self.length = length

    def __iter__(self) -> Iterator[Any]:
        return iter([self.loop.begin(self.length)] if self.is_open else self.items)

    def begin(
        self, variables: dict[str, Any], names: list[str], collected: str, used: list[str]
    ) -> list[Any]:
        """Starts the body, which assigns the variables `names` and appends to list `collected`."""
        _branches.refuse_iterators(variables, used)
        self.loop = Loop(self.items)
        self.before, self.names = variables, names
        self.of_project = _variables.Variables(tracer().modules)
        self.contents = _branches.contents(variables, names)
        own = variables.get(collected)
        holders = [x for x, (ids, _) in self.contents.items() if id(own) in ids]
        self.start = own if type(own) is list and holders == [collected] else None
        self.collected = _Collected(self.loop)
        return [*self._unknown(), own if self.start is None else self.collected]

    def _unknown(self) -> list[Value]:
        advice = "collect values with a comprehension, as in [TASK(item) for item in ITEMS]"
        return [
            Value("refused", f"{name} has a value only in its own iteration; {advice}")
            for name in self.names
        ]

    def end(self, variables: dict[str, Any], collected: str) -> list[Any]:
        """Ends the loop. Returns the new values of the assigned variables and of `collected`."""
        now = _branches.contents(
            {**self.before, **variables}, [*self.names, collected], self.before
        )
        for name in (each for each in self.contents if now[each][0] != self.contents[each][0]):
            raise JobError(
                f"a loop over {self.items!r} cannot change {name} in place; append to one list,"
                " or move the loop into a task"
            )
        _hazards.check_branch(tracer(), self.of_project)
        _hazards.check_loop(tracer(), self.loop.steps(), self.loop.is_sequential())
        if self.start is not None and self.collected.added:
            return [*self._unknown(), self.collected.end(self.start)]
        self.loop.end()
        return [*self._unknown(), self.before.get(collected)]
