"""Compiles both branches of an `if` whose test is known only at run time, and merges them."""

from __future__ import annotations

import contextlib
import io
import sys
import types
from collections.abc import Callable, Container, Iterator
from typing import Any

from signalbox._flow import JobError
from signalbox._runtime import _variables

from . import _hazards, _references, _rewrite, _sources
from ._conditions import Guard, Test
from ._references import Value, tracer

_UNSET = object()


class When:
    """The context manager of `job.when`."""

    def __init__(self, guard: Guard) -> None:
        self.guard = guard

    def __enter__(self) -> None:
        tracer().guards += (self.guard,)

    def __exit__(self, *_: object) -> None:
        tracer().guards = tracer().guards[:-1]


class _Left(BaseException):
    """Raised to exit a branch that has reached `return`, `continue` or `raise`."""

    def __init__(self, statement: str, value: object = None) -> None:
        self.statement = statement
        self.value = value


class Block:
    """An ordinary `with` statement, or an `if` whose test is known at compile time."""

    is_open = False

    def __init__(self, holds: bool, manager: Any = None) -> None:
        self.outcomes = [not holds and manager is None, holds]
        self.managers = [None, manager]

    def __enter__(self) -> None:
        if self.managers[-1] is not None:
            self.managers[-1].__enter__()

    def enters(self) -> bool:
        return self.outcomes.pop()

    def __exit__(self, *error: object) -> Any:
        manager = self.managers.pop()
        return manager is not None and manager.__exit__(*error)


class Branch:
    """An `if` decided at run time. The rewritten function executes both of its branches in turn."""

    is_open = True

    def __init__(
        self,
        guard: Guard,
        names: dict[str, bool | None],
        variables: dict[str, Any],
        tails: tuple[bool, bool],
        arguments: list[str],
        used: list[str],
    ) -> None:
        """`names` has the variables that the branches assign, with None for a global."""
        if None in names.values():
            raise JobError("a branch that depends on the run cannot assign a global variable")
        refuse_iterators(variables, used)
        self.tracer = tracer()
        self.guard = guard
        self.names = names
        self.before = variables
        self.tails = tails
        self.arguments = arguments
        self.start = self.tracer.last
        self.ends: list[tuple[dict[str, Any], _Left | None, frozenset[str]]] = []
        self.left: _Left | None = None
        self.returns = False
        self.value: Any = None
        self.contents = contents(variables, names)
        self.of_project = _variables.Variables(self.tracer.modules)

    def __enter__(self) -> None:
        self.left, self.tracer.last = None, self.start
        self.tracer.guards += (Guard(self.guard.test, self.guard.holds != bool(self.ends)),)

    def enters(self) -> bool:
        return True

    def __exit__(self, kind: object, error: object, _: object) -> bool:
        self.tracer.guards = self.tracer.guards[:-1]
        self.left = error if isinstance(error, _Left) else None
        return self.left is not None

    def _end(self, variables: dict[str, Any]) -> None:
        statement = self.ends[0][1].statement if self.ends and self.ends[0][1] else ""
        now = contents({**self.before, **variables}, self.names, self.before)
        for name in self.contents:
            # After `return`, only changes to the function's arguments are still visible.
            matters = statement != "raise" and (statement != "return" or name in self.arguments)
            if matters and now[name][0] != self.contents[name][0]:
                raise JobError(
                    f"a branch that depends on the run cannot change {name} in place; assign a new"
                    f" value, as in `{name} = [*{name}, item]`"
                )
        _hazards.check_branch(self.tracer, self.of_project)
        self.ends.append((variables, self.left, self.tracer.last))

    def switch(self, variables: dict[str, Any]) -> list[Any]:
        self._end(variables)
        return [self.before[name] if name in self.before else _unbound(name) for name in self.names]

    def join(self, variables: dict[str, Any]) -> list[Any]:
        self._end(variables)
        (first, first_left, first_last), (second, second_left, second_last) = self.ends
        self.tracer.last = first_last | second_last
        statements = [each.statement if each else "" for each in (first_left, second_left)]
        self.returns = "return" in statements and (self.tails[0] or "" not in statements)
        if self.returns:
            values = [each.value if each else None for each in (first_left, second_left)]
            self.value = self._choice(statements, values, "")
        elif "return" in statements:
            raise JobError(_only_last("return", "function"))
        return [
            self._choice(statements, [each.get(name, _UNSET) for each in (first, second)], name)
            for name in self.names
        ]

    def _choice(self, statements: list[str], values: list[Any], name: str) -> Any:
        first, second = (_unbound(name) if each is _UNSET else each for each in values)
        if "raise" in statements:
            return second if statements[0] == "raise" else first
        sides = (first, second) if self.guard.holds else (second, first)
        return either(self.guard.test, *sides)


def refuse_iterators(variables: dict[str, Any], used: list[str]) -> None:
    """Rejects iterators, because compiling one branch would consume the other's items."""
    for name in (each for each in used if isinstance(variables.get(each), Iterator)):
        raise JobError(f"{name} is an iterator, and its use depends on the run; make it a list")


def unchanged(function: Any, *args: Any) -> Any:
    """Compiles a conditional or repeated expression, and rejects it if it changes a variable."""
    variables = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        with contextlib.suppress(ValueError):
            variables[name] = cell.cell_contents
    refuse_iterators(variables, list(variables))
    before, of_project = contents(variables, ()), _variables.Variables(tracer().modules)
    result = function(*args)
    _hazards.check_branch(tracer(), of_project)
    for name, (held, _) in contents(variables, ()).items():
        if held != before[name][0]:
            raise JobError(f"an expression that depends on the run cannot change {name} in place")
    return result


def _unbound(name: str) -> Value:
    return Value("unbound", name, template="")


def either(test: Test, first: Any, second: Any) -> Any:
    if first is second or (type(first) is type(second) in (str, int, bool) and first == second):
        return first
    if type(first) is type(second) is tuple and len(first) == len(second):
        return tuple(either(test, *pair) for pair in zip(first, second))
    sides = [
        each for each in (first, second) if not (isinstance(each, Value) and each._tag == "unbound")
    ]
    kinds = [each._hint if isinstance(each, Value) else type(each) for each in sides]
    same = kinds and all(each == kinds[0] for each in kinds)
    hint = kinds[0] if same else list if kinds and all(map(_references.is_list, kinds)) else None
    return Value("if", test.value, first, second, test, hint=hint)


def contents(
    variables: dict[str, Any], assigned: Container[str], before: dict[str, Any] | None = None
) -> dict[str, tuple[list[int], list[Any]]]:
    """Snapshots the ids of the objects in each variable. Keeps the objects, so no id is reused."""
    found = {}
    for name, value in variables.items():
        if name.startswith(_rewrite.HOOKS):
            continue
        held = [(before or variables).get(name) if name in assigned else value]
        seen: set[int] = set()
        for each in held:
            if id(each) not in seen:
                seen.add(id(each))
                held += _parts(each)
        found[name] = [id(each) for each in held], held
    return found


def _parts(value: Any) -> list[Any]:
    opaque = (Value, type, types.ModuleType, types.FunctionType, types.MethodType)
    if isinstance(value, opaque) or type(value).__module__.startswith("signalbox."):
        return []
    if isinstance(value, (type({}.items()), BaseException)):
        return []
    module = sys.modules.get(type(value).__module__)
    is_own = _sources.is_own(getattr(module, "__file__", None) or "<frozen")
    return _references.members(value) or (list(getattr(value, "__dict__", {}).values()) * is_own)


def _only_last(statement: str, scope: str) -> str:
    return (
        f"`{statement}` depends on the run here, so it must end an `if` that is directly in its"
        f" {scope}; combine the tests with `and`, or move the following code into `else`"
    )


def branch(test: Any, *place: Any) -> Block | Branch:
    if not isinstance(test, Value):
        return Block(bool(test))
    return Branch(Guard(Test(tracer(), test), True), *place)


def block(manager: Any, names: dict[str, Any], variables: dict[str, Any], *place: Any) -> Any:
    if isinstance(manager, When) and tracer().version > 1:
        return Branch(manager.guard, names, variables, *place)
    if isinstance(manager, When):
        for name in (each for each in names if names[each] and each in variables):
            tracer().warn(
                f"after this block, {name} stands for the block's value even if the block is"
                " skipped, and tasks that get it are then skipped too. To join branches, write"
                " `if`, or use job-version = 2"
            )
    return Block(True, context(manager))


def context(manager: Any) -> Any:
    """Rejects tasks in a `with` block, which would exit at compile time, before they run."""
    harmless = (When, io.IOBase, contextlib.nullcontext, contextlib.ExitStack)
    is_parallel = getattr(manager, "is_signalbox_block", False)
    if isinstance(manager, harmless) or is_parallel or isinstance(manager, Value):
        return manager
    if tracer().version == 1 and not isinstance(manager, contextlib.suppress):
        return manager
    return _refusing(
        f"`with {type(manager).__name__}` would end before its tasks run; use it inside a task",
        manager,
    )


def protected(catches: bool) -> Any:
    message = (
        "`try` cannot catch an error of the run; handle it inside the task, or give the task"
        ' optional=True, or the next one when="any-failed"'
        if catches
        else '`finally` does not run after a failed task; give this task when="always"'
    )
    return _refusing(message, contextlib.nullcontext())


@contextlib.contextmanager
def _refusing(message: str, manager: Any) -> Iterator[Any]:
    with manager as entered:
        tracer().refusals.append(message)
        try:
            yield entered
        except JobError as error:
            # Records the error, because an `except` clause in the job could swallow it.
            tracer().error = tracer().error or error
            raise
        finally:
            tracer().refusals.pop()


def _open(branches: list[Any]) -> Branch | None:
    return next((each for each in reversed(branches) if each.is_open), None)


def returning(value: Any, branches: list[Any]) -> Any:
    if _open(branches):
        raise _Left("return", value)
    return value


def leaving(statement: str, branches: list[Any]) -> None:
    found = _open(branches)
    if found and statement == "break":
        raise JobError(
            "`break` cannot depend on the run; put the loop into a task, or use `repeat`"
        )
    if found and not found.tails[1]:
        raise JobError(_only_last(statement, "loop"))
    if found:
        raise _Left(statement)


def raising(error: Any, branches: list[Any]) -> Any:
    """Compiles `raise` in a branch to a task that fails. All later tasks depend on that task."""
    if not _open(branches) or isinstance(error, JobError):
        return error
    kind, args = (error, ()) if isinstance(error, type) else (type(error), error.args)
    step = tracer().compute("raise", Value("raise", kind, args))._operands[0]
    tracer().last |= {step.name}
    raise _Left("raise")


def choice(test: Any, first: Callable[[], Any], second: Callable[[], Any]) -> Any:
    if not isinstance(test, Value):
        return first() if test else second()
    own = Test(tracer(), test)
    with tracer().guarded(Guard(own, True)):
        then = unchanged(first)
    with tracer().guarded(Guard(own, False)):
        return either(own, then, unchanged(second))


def logical(name: str, first: Any, others: list[Callable[[], Any]]) -> Any:
    if not others or (not isinstance(first, Value) and bool(first) != (name == "and")):
        return first
    if not isinstance(first, Value):
        return logical(name, others[0](), others[1:])
    with tracer().guarded(Guard(Test(tracer(), first), name == "and")):
        rest = logical(name, unchanged(others[0]), others[1:])
    is_same = first._hint == (rest._hint if isinstance(rest, Value) else type(rest))
    is_default = name == "or" and isinstance(rest, list)
    return Value(name, first, rest, hint=first._hint if is_same else list if is_default else None)
