"""Runs a job's function in this process, for tests.

Tasks run in the order of their calls. Their results pass through the same conversions as on a
cluster. Retries, timeouts and the other keys that need a server have no effect.
"""

from __future__ import annotations

import asyncio
import inspect
import json
import os
import tempfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from unittest import mock

from signalbox import _exchange, _graph
from signalbox._flow import Job, JobError, Task


@dataclass
class Outcome:
    """What a job did in a test."""

    value: Any = None
    """What its function returned."""
    results: dict[str, Any] = field(default_factory=dict)
    """By task, in the order in which they ran."""
    skipped: list[str] = field(default_factory=list)


class _Skipped:
    """The result of a task that did not run, and of every expression with it."""

    def _same(self, *_: object) -> Any:
        return self

    __getitem__ = __eq__ = __ne__ = __lt__ = __le__ = __gt__ = __ge__ = _same
    __and__ = __rand__ = __or__ = __ror__ = _same
    __hash__ = object.__hash__

    def __getattr__(self, name: str) -> Any:
        return self

    def __bool__(self) -> bool:
        return False

    def __iter__(self) -> Iterator[Any]:
        raise JobError("a test cannot unpack the result of a skipped task; index it instead")

    def __format__(self, spec: str) -> str:
        return _SKIPPED_TEXT


_SKIPPED_TEXT = "<the result of a skipped task>"


class _Fields(dict[str, Any]):
    """As in a job, an output can be read as an attribute too."""

    def __getattr__(self, name: str) -> Any:
        if name not in self:
            raise AttributeError(f"there is no output {name}")
        return self[name]


def _has_skipped(value: object) -> bool:
    if isinstance(value, Mapping):
        return any(map(_has_skipped, value.values()))
    if isinstance(value, (list, tuple)):
        return any(map(_has_skipped, value))
    return isinstance(value, _Skipped) or (isinstance(value, str) and _SKIPPED_TEXT in value)


class Direct:
    """Maps a function outside a job."""

    def call(self, task: Task[..., Any], args: Any, kwargs: Any, mapped: bool) -> Any:
        arguments = _graph.bind(task.function, args, kwargs)
        name = _graph.mapped_argument(task.function, arguments)
        return [task.function(**{**arguments, name: each}) for each in arguments[name]]


class _Runner:
    def __init__(self, home: str, stubs: Mapping[str, Any], values: Mapping[str, Any]) -> None:
        self.home = home
        self.stubs = stubs
        self.values = values
        self.outcome = Outcome()
        self.names: dict[str, None] = {}
        self.conditions: list[object] = []

    def _run(
        self, base: str, keys: Mapping[str, Any], inputs: object, work: Callable[[str], Any]
    ) -> Any:
        name = _graph.unique(base, keys.get("name"), self.names)
        self.names[name] = None
        conditions = [*self.conditions, keys.get("if_", True)]
        if any(isinstance(each, str) for each in conditions) and name not in self.stubs:
            raise JobError(f'a test cannot evaluate the text of a condition; give "{name}" a stub')
        when = str(keys.get("when", "success"))
        blocked = _has_skipped(inputs) or ("when" not in keys and _has_skipped(keys.get("needs")))
        if blocked or not all(conditions) or ("failed" in when and "none" not in when):
            self.outcome.skipped.append(name)
            return _Skipped()
        with _graph.active(None):
            self.outcome.results[name] = result = work(name)
        return _Fields(result) if type(result) is dict else result

    def call(self, task: Task[..., Any], args: Any, kwargs: Any, mapped: bool) -> Any:
        arguments = _graph.bind(task.function, args, kwargs)

        def work(name: str) -> Any:
            if not mapped:
                return self._once(name, task, arguments)
            each = _graph.mapped_argument(task.function, arguments)
            return [self._once(name, task, {**arguments, each: item}) for item in arguments[each]]

        return self._run(task.function.__name__, task.keys, arguments, work)

    def _once(self, name: str, task: Task[..., Any], arguments: Mapping[str, Any]) -> Any:
        writer = _exchange.Writer(self.home, name)
        params = {}
        for key, value in arguments.items():
            typed = writer.outputs(value, True)["result"]
            text = json.loads(typed)
            params[key] = [text if isinstance(text, str) else typed, typed]
        converted = _exchange.arguments(task, params, self.home)
        stub = self.stubs.get(name, task.function)
        result = stub(**converted) if callable(stub) else stub
        if inspect.iscoroutine(result):
            result = asyncio.run(result)
        if isinstance(result, Iterator):
            result = list(result)
        writer.outputs(result, True)
        return result

    def define(self, base: str, keys: Mapping[str, Any]) -> Any:
        def work(name: str) -> Any:
            if name not in self.stubs:
                raise JobError(
                    f'the task "{name}" is not a Python function; give its result, as in'
                    f' JOB.test(stubs={{"{name}": None}})'
                )
            stub = self.stubs[name]
            return stub(**keys) if callable(stub) else stub

        inputs = {key: value for key, value in keys.items() if key != "needs"}
        return self._run(base, keys, inputs, work)

    def nest(self, job: Job[..., Any], args: Any, kwargs: Any) -> Any:
        params = _graph.bind(job.function, args, kwargs, partial=True)

        def work(name: str) -> Any:
            return self.stubs[name] if name in self.stubs else test(job, params, {}).results

        return self._run(job.name, {}, params, work)

    @contextmanager
    def when(self, value: object, holds: bool) -> Iterator[None]:
        self.conditions.append(value if holds or isinstance(value, (str, _Skipped)) else not value)
        try:
            yield
        finally:
            self.conditions.pop()

    def ref(self, path: str) -> Any:
        if path != "each" and path not in self.values:
            raise JobError(f'give the value of {path}, as in JOB.test({{"{path}": ...}})')
        return self.values.get(path, "${each}")


def test(job: Job[..., Any], params: Mapping[str, Any], stubs: Mapping[str, Any]) -> Outcome:
    # What cannot be compiled must not pass a test.
    tracer = _graph.Tracer(job, lambda task: _graph.target(task, "."), _project_version(job))
    unknown = set(stubs) - set(tracer.document().get("tasks", ()))
    if unknown:
        raise JobError(f"the job has no task {', '.join(sorted(unknown))}")
    with tempfile.TemporaryDirectory() as home:
        report = {"run.job": job.name, "run.url": "", "run.failed": [], "run.errors": ""}
        runner = _Runner(home, stubs, params if tracer.version == 1 else {**report, **params})
        own = {name: value for name, value in params.items() if "." not in name}
        with _graph.active(runner), mock.patch.dict(os.environ, _variables(job, own)):
            runner.outcome.value = job.describe(**own)
    return runner.outcome


def _project_version(job: Job[..., Any]) -> int:
    """Finds the job's project as the command line does, in PythonJobs.projectOf."""
    above = list(Path(os.path.abspath(_exchange.undecorated(job).__code__.co_filename)).parents)
    top = next((at for at, each in enumerate(above) if (each / ".git").exists()), 1)
    for directory in above[: top + 1]:
        if any((directory / name).is_file() for name in ("pyproject.toml", "requirements.txt")):
            return _graph.project_version(directory)
    return 1


def _variables(job: Job[..., Any], params: Mapping[str, Any]) -> dict[str, str]:
    """What `task.param` reads."""
    given = inspect.signature(job.function).bind_partial(**params)
    given.apply_defaults()
    return {
        "SIGNALBOX_PARAM_" + name: value if isinstance(value, str) else json.dumps(value)
        for name, value in _exchange.plain(given.arguments, str).items()
        if value is not None
    }


def call(job: Job[..., Any], args: Any, kwargs: Any) -> Any:
    return test(job, _graph.bind(job.function, args, kwargs), {}).value
