"""Finds where a compiled job would silently differ from Python."""

from __future__ import annotations

import os
from collections.abc import Sequence
from typing import TYPE_CHECKING

from signalbox._flow import Task
from signalbox._runtime import _exchange, _variables

from ._references import Value, inside

if TYPE_CHECKING:
    from ._graph import Step, Tracer

LOOP = "python.loop-continued"
STOPPED = "the test stops at a failed item, but a run continues with the next one"

_VARIABLE = "SIGNALBOX_COMPILER_WARNING"
_KINDS_WITH_VARIABLES = {"command", "dbt", "python", "script", "sql"}
_IMMUTABLE = (bool, bytes, float, int, str, type(None))


def warn(code: str, text: str, tracer: Tracer, line: int = 0) -> None:
    """Warns now, and in each run."""
    place = f"{os.path.basename(tracer.file)}:{line or tracer.line()}"
    tracer.warnings.append(f"{place}: warning [{code}]: {text}")
    tracer.hazards.setdefault(code, f"{place}: {text}")


def check_branch(tracer: Tracer, before: _variables.Variables) -> None:
    """Both branches are compiled, and a loop's body once, whatever a run decides."""
    for variable in before.changed():
        warn(
            "python.compile-time-change",
            f"a branch or loop that depends on the run changes {variable} once, when the job is"
            " compiled; assign a local variable, or use @flow and @step",
            tracer,
        )


def check_variables(tracer: Tracer, changed: Sequence[str], decimals: object) -> None:
    """Tasks import their modules anew."""
    function = _exchange.undecorated(tracer.job)
    tasks = [each.task for each in tracer.steps.values() if each.task] if changed else []
    readers = {each: _variables.reader(each, None, dict.fromkeys(tasks)) for each in changed}
    readers["the decimal context"] = "a task" * (decimals != _variables.decimals())
    for variable in filter(readers.get, readers):
        warn(
            "python.compile-time-change",
            f"the job's function changes {variable}, but {readers[variable]} does not see that;"
            " pass the value as an argument, or use @flow and @step",
            tracer,
            function.__code__.co_firstlineno,
        )


def check_order(tracer: Tracer) -> None:
    """In version 1, calls run in parallel."""
    needed = {name for step in tracer.steps.values() for name in step.keys.get("needs", ())}
    steps = [step for step in tracer.steps.values() if not step.in_parallel]
    for first, second in zip(steps, steps[1:]):  # noqa: RUF007 - Python 3.9 lacks it.
        is_unordered = first.name not in needed and not {"if", "when"} & set(second.keys)
        if is_unordered and not second.keys.get("needs") and first.task is not second.task:
            tracer.warn(
                f"{first.name} and {second.name} run in parallel. To run calls in order, use"
                " job-version = 2; otherwise put them in `with job.parallel():`",
                second.line,
            )
            return


def check_loop(tracer: Tracer, body: Sequence[Step], is_sequential: bool) -> None:
    """A run warns only if an item fails. Several tasks often depend on the order of the items."""
    own = [each for each in body if each.task is not Task.evaluate]
    if is_sequential and len(own) > 1 and not tracer.job.keys.get("strict"):
        tracer.warn(
            "unlike Python's, this loop continues after an item has failed. To stop there, set"
            " strict=True, or use @flow and @step",
            own[0].line,
        )


def record(tracer: Tracer) -> None:
    """Tells the tasks what to watch, and adds the job's warnings to the first task that runs."""
    steps = list(tracer.steps.values())
    # By a value's id: the name of the next task that gets it.
    last = dict.fromkeys(map(id, _parts(tracer.returned)), "the job's result")
    for step in reversed(steps if tracer.version > 1 else []):
        for name, value in step.passed.items():
            later = last.get(id(value)) or last.get(id(_items(value)))
            later = later or ("the next iteration" if _outlives(value, step) else "")
            is_beside = (
                step.in_parallel and later in tracer.steps and tracer.steps[later].in_parallel
            )
            if later and _is_mutable(value) and not is_beside:
                step.arguments.call.setdefault("shared", {})[name] = later
        for value in step.passed.values() or step.given.values():
            last.update(dict.fromkeys(map(id, (value, _items(value), *_parts(value))), step.name))
    able = [each for each in steps if each.keys.keys() & _KINDS_WITH_VARIABLES]
    certain = [each for each in able if not each.may_skip and not each.loop and not each.mapped]
    for step in (certain[:1] or able) if tracer.hazards else ():
        lines = "\n".join(f"{code}: {text}" for code, text in tracer.hazards.items())
        step.keys["env"] = {**step.keys.get("env", {}), _VARIABLE: lines.replace("$", "")}


def _items(value: object) -> object:
    """The list of which a loop's variable is an item. Any other value is returned itself."""
    if isinstance(value, Value) and value._tag == "variable":
        return getattr(value._operands[0], "items", value)
    return value


def _outlives(value: object, step: Step) -> bool:
    """Whether the value is a result from before the task's loop."""
    source = value._operands[0] if isinstance(value, Value) and value._tag == "result" else None
    return bool(
        source and step.loop and step.loop.is_sequential() and not step.loop.contains(source)
    )


def _is_mutable(value: object) -> bool:
    if isinstance(value, Value):
        return value._tag != "text" and value._hint not in _IMMUTABLE
    return isinstance(value, (dict, list, set)) or _variables.is_own(type(value))


def _parts(value: object) -> list[Value]:
    """The placeholders that the value is computed from."""
    found = list(inside(value))
    seen = set(map(id, found))
    for each in found:
        for source in each._inputs:
            found += [source] * (id(source) not in seen)
            seen.add(id(source))
    return found
