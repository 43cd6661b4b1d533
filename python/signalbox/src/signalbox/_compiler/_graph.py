"""Calls a job's function with placeholders, and records its tasks as a job document."""

from __future__ import annotations

import inspect
import os
import sys
import traceback
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from signalbox import _flow
from signalbox._flow import Job, JobError, Task
from signalbox._runtime import _exchange, _variables

from . import (
    _branches,
    _calls,
    _gates,
    _hazards,
    _loops,
    _maps,
    _misuse,
    _parameters,
    _sources,
    _work,
)
from ._conditions import Guard, Test, all_of
from ._notation import Notation, dashed
from ._references import Value, has_frame, hints, inside, require_table

_SKIPS = ("if", "when", "tears-down", "exit-codes", "on-timeout", "wait-for", "repeat", "job")
_ENVIRONMENT = ("container", "requirements", "runs_on", "workdir")

Place = tuple[tuple[Guard, ...], frozenset[str], Any]
"""Where a task is added: its branch conditions, the tasks that it follows, and its loop."""


@contextmanager
def active(builder: object) -> Iterator[None]:
    _flow.builders.append(builder)
    try:
        yield
    finally:
        _flow.builders.pop()


class Step:
    """One task of the job."""

    def __init__(self, name: str, given: Mapping[str, Any], task: Task[..., Any] | None) -> None:
        self.name = name
        self.given = given
        """The task's keys as the job's function passed them, before conversion."""
        self.task = task
        self.loop: Any = None
        """The loop that contains this task."""
        self.body: Any = None
        """The loop that this task runs as an inline job, if any."""
        self.called: Job[..., Any] | None = None
        self.arguments: Any = None
        self.passed: Mapping[str, Any] = {}
        """The arguments as the job's function passed them."""
        self.keys: dict[str, Any] = {}
        self.mapped = self.may_skip = self.in_parallel = False
        self.line = 0

    def path(self, output: str) -> str:
        return f"tasks.{self.name}.{output}"

    def ran(self) -> str:
        return f'{self.path("state")} != "skipped"'


class Tracer(Notation):
    """Compiles one job by recording the task calls that its function makes."""

    def __init__(
        self, job: Job[..., Any], root: str, version: int, file: str = "", rewrites: bool = True
    ) -> None:
        """`root` is the directory of the code that workers get. Line numbers refer to `file`.

        If `rewrites` is false, the function of a version 1 job runs without `_rewrite`.
        """
        super().__init__()
        self.job = job
        self.root = root
        self.version = job.keys.get("version", version)
        self.file = file
        self.rewrites = rewrites or self.version > 1
        self.steps: dict[str, Step] = {}
        self.defaults: dict[str, Any] = dict(job.keys.get("defaults", {}))
        self.optional: set[str] = set()
        self.warnings: list[str] = []
        self.hazards: dict[str, str] = {}
        """For each warning code, the message that the job's runs get."""
        self.returned: Any = None
        self.has_code = False
        self.gates = _gates.Gates()
        self.guards: tuple[Guard, ...] = ()
        self.last: frozenset[str] = frozenset()
        """The tasks that the next added task must wait for."""
        self.parallel: set[str] | None = None
        """Inside `job.parallel`: the tasks that the code after the block must wait for."""
        self.refusals: list[str] = []
        """Error messages for the enclosing statements, such as `try`, that forbid tasks."""
        self.error: JobError | None = None
        self.loop: Any = None
        self._inherited: dict[str, Any] = {}
        self._nested: list[Job[..., Any]] = []
        self._globals = _exchange.undecorated(job).__globals__
        self._globals_on_workers = dict(self._globals)
        shared = {k: v for k, v in self._globals.items() if not k.startswith("__")}
        self._shared, self._contents = shared, _branches.contents(shared, [])
        self._read: set[str] = set()
        self.modules = _variables.modules(_exchange.undecorated(job))

    def document(self) -> dict[str, Any]:
        with active(self):
            return self._document()

    def _document(self) -> dict[str, Any]:
        function, keys = self.job.function, dict(self.job.keys)
        only_task = self.job.only_task
        if not only_task:
            _sources.check_job(_exchange.undecorated(function), self)
        params, references, settings = _parameters.of(self, function, bool(only_task))
        environment = dict(os.environ)
        if not self.rewrites and not only_task:
            _misuse.check(_exchange.undecorated(function))
        call = only_task or (_calls.callee(function) if self.rewrites else function)
        variables, decimals = _variables.Variables(self.modules), _variables.decimals()
        with _work.observed(self):
            self.returned = self.job.trace(call, references)
        if self.error:
            raise self.error
        if only_task:
            self.returned._operands[0].arguments.call.update(settings)
        self._check_changes(environment)
        _hazards.check_variables(self, variables.changed(), decimals)
        summary = (inspect.getdoc(function) or "").partition("\n\n")[0].replace("\n", " ")
        head = {"name": self.job.name, **({"description": summary} if summary else {}), **keys}
        if self.version != 1:
            head = {"version": self.version, **head, **self._outputs(keys.get("outputs", {}))}
        else:
            _hazards.check_order(self)
        if params:
            head["params"] = {**params, **keys.get("params", {})}
        document: dict[str, Any] = self.value(head, "job")
        _hazards.record(self)
        self.finish()
        if self.steps:
            document["tasks"] = {**document.pop("tasks", {}), **self._tasks(None)}
        return document

    def _tasks(self, loop: Any) -> dict[str, Any]:
        return {
            name: {**step.keys, **(step.body.keys(self._tasks(step.body)) if step.body else {})}
            for name, step in self.steps.items()
            if step.loop is loop
        }

    def finish(self) -> None:
        """Writes the tasks' arguments. This comes last, because a later task can add to them."""
        for step in self.steps.values():
            written = step.arguments.written() if step.arguments else {}
            step.keys.update({"params": written} if written else {})

    def _outputs(self, declared: Mapping[str, Any]) -> dict[str, Any]:
        """Declares the function's return value as the output `result`, for a calling job."""
        found = inside(self.returned)
        if (
            "result" in declared
            or not found
            or any(
                each._tag == "result" and (not each._operands[0].task or each._hint is type(None))
                for each in found
            )
        ):
            return {}
        result = self.returned
        if not (isinstance(result, Value) and result._tag == "result"):
            result = self.compute("return", result)
        return {"outputs": {**declared, "result": f"${{{result._path}}}"}}

    def line(self) -> int:
        frames = (each for each, _ in traceback.walk_stack(sys._getframe()))
        return next((each.f_lineno for each in frames if each.f_code.co_filename == self.file), 0)

    def warn(self, text: str, line: int = 0) -> None:
        self.warnings.append(
            f"{os.path.basename(self.file)}:{line or self.line()}: warning: {text}"
        )

    def reject(self, text: str, line: int = 0) -> None:
        """Raises for a likely mistake. Version 1 only warns, because some valid jobs trigger it."""
        if self.version == 1:
            self.warn(text, line)
        elif line:
            _sources.raise_at(_exchange.undecorated(self.job), line, text)
        else:
            raise JobError(text)

    # ---- calls ---------------------------------------------------------------------------------

    def call(self, task: Task[..., Any], args: Any, kwargs: Any, mapped: bool) -> Value:
        arguments = _maps.bind(task.function, args, kwargs)
        self._check_globals(_exchange.undecorated(task))
        names = _maps.mapped_arguments(task.function, arguments) if mapped else []
        lists = {name: arguments[name] for name in names}
        arguments = _parameters.nullable(task, arguments)
        keys = {"python": self.locate(task), **task.keys}
        if _sources.enclosing(task.function):
            arguments = _sources.local_arguments(task.function, arguments)
        arguments = _maps.with_uses(task.function, arguments)
        hint = hints(task.function).get("return")
        if lists:
            keys["for_each"], items = _maps.loop(self, task, lists)
            arguments = {**arguments, **items}
            hint = list[hint] if hint else list  # type: ignore[valid-type]
        has_files = has_frame(hint) or "serializer" in keys
        if keys.get("container") and "artifacts" not in keys and has_files:
            keys["artifacts"] = _exchange.RESULTS
        result = self._add(task.function.__name__, keys, hint, task, arguments)
        step = result._operands[0]
        step.passed = {**arguments, **lists}
        if lists and (unknown := _maps.unknown(task.function, step.passed, names)):
            step.arguments.call["whole"] = unknown
        return result

    def add_loop(self, body: Any, keys: Mapping[str, Any], needs: set[str]) -> Step:
        before = self.last
        self.last |= needs
        step: Step = self._add("loop", keys, None)._operands[0]
        self.last = self.last if self.parallel is None else before
        step.body = body
        return step

    def map_job(self, job: Job[..., Any], args: Any, kwargs: Any) -> Any:
        arguments = _maps.bind(job.function, args, kwargs)
        return _loops.mapped(job, arguments, _maps.mapped_arguments(job.function, arguments))

    def compute(self, name: str, value: object) -> Value:
        """Adds a task that evaluates `value`, in the environment of a task that `value` uses."""
        steps = (self.steps[each] for each in sorted(self.sources(value)[0]))
        source = next(
            (x for x in steps if x.task and not _sources.enclosing(x.task.function)), None
        )
        keys = (
            {key: each for key, each in source.given.items() if key in _ENVIRONMENT}
            if source
            else {}
        )
        owner = source.keys["python"].removesuffix(".evaluate") if source else "signalbox:task"
        self.has_code = True
        keys["python"] = owner + ".evaluate"
        keys.update(
            {"serializer": source.given["serializer"]}
            if source and "serializer" in source.given
            else {}
        )
        return self._add(name, keys, getattr(value, "_hint", None), Task.evaluate, {"value": value})

    def locate(self, task: Task[..., Any]) -> str:
        self.has_code = True
        return _sources.target(task, self.root, self.version)

    def _check_globals(self, function: Any) -> None:
        """Rejects a global that a loop of jobs reassigns, since workers see only its last value."""
        is_beside = function.__globals__ is self._globals
        for name in _sources.globals_read(function.__code__) if is_beside else ():
            self._read.add(name)
            if self._globals.get(name) is not self._globals_on_workers.get(name):
                raise JobError(
                    f"{function.__name__}() reads the global {name}, which has another value on a"
                    " worker; pass it as an argument"
                )

    def _check_changes(self, environment: dict[str, str]) -> None:
        """Rejects changes to globals or os.environ: tasks import the module anew and miss them."""
        now = _branches.contents({k: v for k, v in self._shared.items() if k in self._read}, [])
        changed = [name for name in now if now[name][0] != self._contents[name][0]]
        changed += ["os.environ"] * (environment != dict(os.environ))
        for name in changed:
            message = (
                f"the job changes {name}, but no task sees that; pass the value as an argument"
            )
            self.reject(message, _exchange.undecorated(self.job).__code__.co_firstlineno)

    def nest(self, job: Job[..., Any], args: Any, kwargs: Any) -> Any:
        """Compiles a call of another job to a nested run. Version 2 inlines it if possible."""
        params = _maps.bind(job.function, args, kwargs, partial=True)
        if self.version == 1 or {"hooks", "assets", "tasks", "params"} & set(job.keys):
            params = _parameters.nullable(job, params)
            keys = {"job": job.name, **({"params": params} if params else {})}
            result = self.define(job.name, keys)
            result._operands[0].called = job
            return result
        if job in self._nested or job is self.job:
            raise JobError(f"the job {job.name} calls itself")
        _maps.bind(job.function, args, kwargs)
        _sources.check_job(_exchange.undecorated(job), self)
        outer = self._inherited
        self._inherited = {**outer, **job.keys.get("defaults", {})}
        self._nested.append(job)
        try:
            return job.trace(_calls.callee(job.function), params)
        finally:
            self._inherited = outer
            self._nested.pop()

    def define(self, name: str, keys: Mapping[str, Any]) -> Value:
        own = dict(keys)
        for table in (own.get("load"), *own.get("tables", {}).values()):
            require_table(table)
        for at, (view, frame) in enumerate(own.pop("tables", {}).items()):
            path = self.constant(frame)
            if not isinstance(path, str) or not view.isidentifier():
                raise JobError(f'"{view}" in tables must be a name, with the result of one task')
            source = f"getvariable('{path[2:-1]}')" if path.startswith("${") else f"'{path}'"
            # A SQL task receives a loop's outputs only if a key other than `sql` refers to them.
            own["env"] = {**own.get("env", {}), f"SIGNALBOX_TABLE_{at}": frame}
            create = (
                f'CREATE TEMP VIEW "{view}" AS FROM read_parquet({source}, union_by_name = true);'
            )
            own["setup"] = f"{create}\n{own.get('setup', '')}"
        if inside(own.get("script")):
            raise JobError("values are not inserted into a task's script; pass them in env")
        sql = own.get("sql")
        if isinstance(sql, (str, Value)) and inside(sql) and not self._binds_sql(own):
            raise JobError(
                "values are not inserted into a task's sql without strict_references=True. That is"
                " the default with job-version = 2 under [tool.signalbox] in pyproject.toml"
            )
        if isinstance(sql, Value) and not sql._template:
            raise JobError("the text of SQL cannot be computed; put only values into its f-string")
        result = self._add(name, own, None)
        result._operands[0].given = keys
        return result

    def _binds_sql(self, keys: Mapping[str, Any]) -> bool:
        settings = dashed({**self.defaults, **keys})
        return settings.get("strict-references", self.version != 1) is True

    # ---- order and conditions ------------------------------------------------------------------

    def require_plain_flow(self, what: object) -> None:
        if self.refusals:
            self.reject(self.refusals[-1])

    def _add(
        self,
        base: str,
        keys: Mapping[str, Any],
        hint: Any,
        task: Task[..., Any] | None = None,
        arguments: Mapping[str, Any] | None = None,
    ) -> Value:
        self.require_plain_flow(base)
        own = {**(self._inherited if base != "loop" or task else {}), **keys}
        if description := own.pop("description", None):
            own["description"] = inspect.cleandoc(str(description))
        given, serializer = own.pop("name", None), own.pop("serializer", None)
        guards = [*self.guards]
        if "if_" in own:
            guards.append(Guard(Test(self, own.pop("if_"), self.version == 1), True))
        inputs, needed = self.sources([own, arguments])
        conditions = [each.text() for each in guards]
        written: dict[str, Any] = self.value(own, "task")
        params = self._arguments(arguments or {}, serializer) if task else None
        inputs |= self.sources([own, arguments])[0] | (params.sources if params else set())
        inputs |= self._computed_sources(written, params)
        listed = written.pop("needs", [])
        needed |= {each for each in listed if each not in inputs}
        for each in guards:
            inputs, needed = inputs | each.test.sources, needed | each.test.needed
        has_rule = "when" in written or "tears-down" in written
        inputs |= set() if has_rule and listed else self.last
        exempt = _gates.states_in([own, arguments])
        gate = "" if has_rule else self.gates.condition({*inputs, *listed}, exempt, self.loop)
        skippable = {name for name in {*inputs, *listed} if self._may_skip(name)}
        may_skip = bool(gate or conditions or skippable & needed) or any(
            key in _SKIPS for key in (*dashed(self.defaults), *written)
        )
        is_ordered = self.version > 1 and inputs - {*listed}
        if (skippable - needed or (skippable and is_ordered)) and not has_rule:
            written["when"] = "none-failed"
            ran = [f'tasks.{each}.state != "skipped"' for each in sorted(skippable & needed)]
            conditions = [*ran, *conditions]
        if gate or conditions:
            written["if"] = all_of([gate, *conditions])
        needs = listed + [each for each in self.steps if each in inputs and each not in listed]
        step = Step(self._unique(base, given), keys, task)
        step.arguments, step.line, step.in_parallel = params, self.line(), self.parallel is not None
        step.keys = {**({"needs": needs} if needs else {}), **written}
        step.mapped = "for-each" in written
        step.may_skip, step.loop = may_skip, self.loop
        self.steps[step.name] = step
        if self.version > 1:
            self.gates.add(step, {**dashed(self.defaults), **step.keys}, all_of(conditions))
        if self.parallel is not None:
            self.parallel.add(step.name)
        elif self.version > 1:
            self.last = frozenset([step.name, *(self.last if has_rule else ())])
        return Value("result", step, hint=hint, path=step.path("result"))

    def _may_skip(self, name: str) -> bool:
        return name not in self.steps or self.steps[name].may_skip

    def _unique(self, base: str, given: object) -> str:
        if given is not None:
            if str(given) in self.steps:
                raise JobError(f'two tasks are named "{given}"')
            return str(given)
        count = len(self.steps) + 2
        names = (base if number == 1 else f"{base}_{number}" for number in range(1, count))
        return next(name for name in names if name not in self.steps)

    def sources(self, value: object) -> tuple[set[str], set[str]]:
        """Returns the tasks that `value` depends on, and the subset it needs in every branch."""
        found: dict[bool, set[str]] = {True: set(), False: set()}
        pending, seen = [(each, True) for each in inside(value)], set()
        while pending:
            each, certain = pending.pop()
            if (id(each), certain) in seen:
                continue
            seen.add((id(each), certain))
            if each._tag == "refused":
                raise JobError(each._operands[0])
            if each._operands and isinstance(each._operands[0], Step):
                # A task's state is readable even if it was skipped, so that task is not required.
                is_state = self.version > 1 and _gates.reads_state(each)
                found[certain and not is_state].add(each._operands[0].name)
            has_branches = each._tag in ("if", "and", "or")
            pending += [(x, certain and not has_branches) for x in each._inputs]
            pending += [(x, certain) for x in inside(each._operands[:has_branches])]
        return found[True] | found[False], found[True]

    def place(self) -> Place:
        return self.guards, self.last, self.loop

    @contextmanager
    def at(self, place: Place) -> Iterator[None]:
        """Temporarily adds tasks at an earlier `place`. Later tasks do not wait for them."""
        before = self.guards, self.last, self.parallel, self.loop
        (self.guards, self.last, self.loop), self.parallel = place, set()
        try:
            yield
        finally:
            self.guards, self.last, self.parallel, self.loop = before

    @contextmanager
    def guarded(self, guard: Guard) -> Iterator[None]:
        before = self.guards
        self.guards = (*before, guard)
        try:
            yield
        finally:
            self.guards = before

    def when(self, value: object, holds: bool) -> _branches.When:
        return _branches.When(Guard(Test(self, value, self.version == 1), holds))

    def in_parallel(self) -> Any:
        manager: Any = self._in_parallel()
        manager.is_signalbox_block = True
        return manager

    @contextmanager
    def _in_parallel(self) -> Iterator[None]:
        outer, self.parallel = self.parallel, set()
        try:
            yield
        finally:
            ended, self.parallel = self.parallel, outer
            if outer is not None:
                outer |= ended
            elif self.version > 1:
                self.last |= ended

    @contextmanager
    def in_order(self) -> Iterator[None]:
        """Keeps the tasks of a helper function sequential, even inside `job.parallel`."""
        outer, last = self.parallel, self.last
        self.parallel = outer if self.version == 1 else None
        try:
            yield
        finally:
            self.parallel = outer
            if outer is not None and self.version > 1:
                outer |= self.last - last
                self.last = last

    def ref(self, path: str) -> Value:
        return Value("outside", None, path=path)
