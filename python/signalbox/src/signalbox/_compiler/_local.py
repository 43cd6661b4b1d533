"""Runs the compiled graph of a job in this process, for tests.

Tasks run one at a time, with the arguments, results and files that they would have on a cluster.
Retries, timeouts, hooks and the other keys that need a server have no effect.
"""

from __future__ import annotations

import asyncio
import inspect
import json
import os
import re
import sys
import tempfile
from collections import ChainMap
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any
from unittest import mock

from signalbox import _compile, _keys
from signalbox._flow import Job, JobError, Task, finished
from signalbox._runtime import _exchange, _expressions, _outputs, _release05, _sharing, _variables
from signalbox._runtime._sql_outputs import SqlEvaluator, with_lists
from signalbox._runtime._typed import tagged

from . import _directories, _gates, _graph, _hazards, _maps, _parameters, _sources
from ._arguments import Arguments
from ._directories import Files
from ._graph import Step
from ._notation import dashed
from ._references import Value
from ._resolver import Resolver, Untyped, text_of

_TYPED = ("integer", "number", "boolean", "list", "object")
_REPORT = {"run.url": "", "run.state": "succeeded", "run.failed": [], "run.errors": ""}


@dataclass
class Outcome:
    """What a job did in a test."""

    value: Any = None
    """The return value of the job's function."""
    results: dict[str, Any] = field(default_factory=dict)
    """Each task's result, in the order in which the tasks ran."""
    skipped: list[str] = field(default_factory=list)
    warning_codes: list[str] = field(default_factory=list)
    """The code of each warning that a task has raised, in order."""


class Direct:
    """The builder for `TASK.map` outside a job: it calls the function directly for each item."""

    def call(self, task: Task[..., Any], args: Any, kwargs: Any, mapped: bool) -> Any:
        arguments = _maps.bind(task.function, args, kwargs)
        names = _maps.mapped_arguments(task.function, arguments)
        lists = [list(arguments[name]) for name in names]
        if len(set(map(len, lists))) > 1:
            raise ValueError(f"the lists {' and '.join(names)} of a map have different lengths")
        return [task.function(**{**arguments, **dict(zip(names, row))}) for row in zip(*lists)]


class _Probe(Arguments):
    """Encodes a value that `JOB.test` evaluates itself: the job's result, or a stub's arguments."""

    def __init__(self, tracer: _graph.Tracer, value: object) -> None:
        super().__init__(tracer)
        self.objects: list[object] = []
        self._is_exact = True
        self.call["arguments"] = {"value": self.encode(value)}

    def _other(self, value: Any) -> Any:
        try:
            return super()._other(value)
        except TypeError:
            self.objects.append(value)
            return tagged("given", len(self.objects) - 1)

    def _node(self, value: Value) -> Any:
        if value._tag == "result" and not value._operands[0].task:
            return tagged("stub", value._operands[0].name)
        return super()._node(value)


class _ProbeReader(SqlEvaluator):
    objects: list[object]
    results: Mapping[str, Any]

    def read_given(self, number: int) -> object:
        return self.objects[number]

    def read_stub(self, name: str) -> object:
        return self.results.get(name)


class _Run:
    def __init__(
        self, tracer: _graph.Tracer, scratch: Path, stubs: Mapping[str, Any], assets: Files | None
    ) -> None:
        """Without `assets`, all tasks run in the current directory."""
        self.tracer = tracer
        self.scratch = scratch
        self.stubs = stubs
        self.assets = assets
        self.values: dict[str, Any] = {}
        self.params: dict[str, Any] = {}
        self.outcome = Outcome()
        self.states: dict[str, str] = {}
        self.error: BaseException | None = None
        self.passed: dict[str, Files] = {}
        """For each task: its own artifacts, and those of its upstream tasks."""
        self.named: dict[str, Files] = {}
        self.starts: dict[object, Files] = {}
        """By loop, the artifacts that each iteration begins with."""
        self.attempts = 0
        with _graph.active(tracer):
            self.probes = {
                name: _Probe(tracer, step.given)
                for name, step in list(tracer.steps.items())
                if not step.task and (callable(stubs.get(name)) or step.called)
            }
            self.returned = _Probe(tracer, tracer.returned)
            tracer.finish()
        self.text = json.dumps([each.keys for each in tracer.steps.values()])
        self.loops = json.dumps([each.keys.get("for-each") for each in tracer.steps.values()])

    def run(self, loop: object = None) -> None:
        """Runs the job's own tasks, or one iteration of a loop."""
        pending = {name: each for name, each in self.tracer.steps.items() if each.loop is loop}
        for name in [
            each for each in self.values if each.partition("tasks.")[2].partition(".")[0] in pending
        ]:
            del self.values[name]
        while pending:
            ready = (x for x in pending.values() if not set(x.keys.get("needs", ())) & set(pending))
            step = next(ready, None)
            if step is None:
                raise JobError(f"the tasks {', '.join(pending)} need each other")
            del pending[step.name]
            self.states[step.name] = state = self._step(step)
            self.values[step.path("state")] = {"blocked": "skipped", "tolerated": "failed"}.get(
                state, state
            )
            if state in ("skipped", "blocked") and step.task is not Task.evaluate and not loop:
                self.outcome.skipped.append(step.name)

    def _iterate(self, step: Step, items: list[Any]) -> None:
        results = []
        self.starts[step.body] = dict(self.passed[step.name])
        for at, item in enumerate(items):
            self.values["params." + step.body.param] = json.dumps(item)
            self.run(step.body)
            for inner in step.body.steps():
                self.passed[step.name].update(self.passed[inner.name])
                self.named[step.name].update(self.named.get(inner.name, {}))
                if self.states[inner.name] == "failed":
                    continues = step.keys.get("at-most") == 1 and "fail-fast" not in step.keys
                    if at + 1 < len(items) and continues:
                        self.outcome.warning_codes.append(_hazards.LOOP)
                        print(f"warning [{_hazards.LOOP}]: {_hazards.STOPPED}", file=sys.stderr)
                    raise self.error or AssertionError
            path = step.body.result and step.body.result.path(_outputs.ITEM)
            results.append(self.values.get(path))
        self.values[step.path("item")] = results

    def _step(self, step: Step) -> str:
        keys = {**dashed(self.tracer.defaults), **step.keys}
        needs = [each for each in keys.get("needs", ()) if each in self.states]
        upstream = [self.starts.get(step.loop, {}), *(self.passed[each] for each in needs)]
        self.passed[step.name] = {k: v for each in upstream for k, v in each.items()}
        states = [self.states[each] for each in needs]
        rules = keys.get("when", "always" if "tears-down" in keys else "all-succeeded")
        if not all(
            _allows(each, states) for each in ([rules] if isinstance(rules, str) else rules)
        ):
            is_blocked = {"failed", "blocked"} & set(states) and "fail" not in str(rules).replace(
                "none-failed", ""
            )
            return "blocked" if is_blocked else "skipped"
        try:
            if not self._holds(step):
                return "skipped"
            if _gates.is_approval(keys) and self.stubs.get(step.name) is False:
                if keys.get("optional"):
                    return "skipped"
                raise RuntimeError(f"{step.name} is rejected")
            self._work(step)
        except SystemExit as exit:
            codes = keys.get("exit-codes", {}).get("skip", ())
            if exit.code in (codes if isinstance(codes, (list, tuple)) else [codes]):
                return "skipped"
            self.error = self.error or (exit if exit.code and not keys.get("optional") else None)
            return ("tolerated" if keys.get("optional") else "failed") if exit.code else "succeeded"
        except Exception as error:  # noqa: BLE001 - It is raised after the clean-up tasks.
            if keys.get("optional") and not isinstance(error, JobError):
                return "tolerated"
            self.error = self.error or error
            return "failed"
        return "succeeded"

    def _holds(self, step: Step) -> bool:
        try:
            return Resolver(self.values, self.params).holds(step.keys.get("if", "true"))
        except JobError as error:
            if step.name in self.stubs and str(error).startswith("give the value"):
                return True
            raise

    def _work(self, step: Step) -> None:
        self.named.setdefault(step.name, {})
        over = Resolver(self.values, self.params).resolve(step.keys.get("for-each"))
        if step.body:
            return self._iterate(step, _items(over, step))
        if not step.task or not step.mapped:
            result, outputs = self._attempt(step, {})
        else:
            ended = [self._attempt(step, {"each": each}) for each in _items(over, step)]
            result = [each for each, _ in ended]
            names = {name for _, each in ended for name in each}
            outputs = {name: [each.get(name) for _, each in ended] for name in names}
            if not ended:
                read = re.findall(rf"tasks\.{re.escape(step.name)}\.(\w+)", self.text)
                outputs = dict.fromkeys(["result", *read], [])  # noqa: RUF024
        self.values.update({step.path(name): each for name, each in outputs.items()})
        if step.loop and step.task is not Task.evaluate:
            self.outcome.results.setdefault(step.name, []).append(result)
        elif step.task is not Task.evaluate:
            self.outcome.results[step.name] = result

    def _attempt(self, step: Step, item: Mapping[str, Any]) -> tuple[Any, dict[str, Any]]:
        resolver = Resolver(ChainMap(dict(item), self.values), self.params)
        read = re.findall(r"tasks\.([\w-]+)\.", json.dumps(step.keys))
        received = {
            k: v for each in self.named if each in read for k, v in self.named[each].items()
        }
        # A loop item can refer to files of the task that made the list, so pass all such files.
        received.update(
            {k: v for x in self.named.values() for k, v in x.items()} if step.loop else {}
        )
        received.update(self.passed[step.name])
        env = {name: text_of(each) for name, each in item.items()}
        env = {"SIGNALBOX_EACH": env["each"]} if env else {}
        if step.task:
            declared = {**self.tracer.defaults.get("env", {}), **step.keys.get("env", {})}
            env.update(
                {
                    k: text_of(resolver.resolve(v))
                    for k, v in declared.items()
                    if self._can(resolver, v)
                }
            )
        with self._directory(received) as home, mock.patch.dict(os.environ, env):
            set_outputs = self.scratch / f"values-{self.attempts}"
            os.environ["SIGNALBOX_VALUES"] = str(set_outputs)
            result, outputs = (self._call if step.task else self._stub)(step, resolver, home)
            outputs = {**_read_values(set_outputs), **outputs}
            self.outcome.warning_codes += _warning_codes(set_outputs)
            if self.assets is not None:
                wanted = resolver.resolve(step.keys.get("artifacts", [])) if step.task else []
                wanted = (
                    []
                    if step.name in self.stubs
                    else [wanted]
                    if isinstance(wanted, str)
                    else wanted
                )
                passed, named = _directories.collected(home, received, wanted, outputs)
                self.passed[step.name].update(passed)
                self.named[step.name].update(named)
        return result, outputs

    def _can(self, resolver: Resolver, written: object) -> bool:
        try:
            resolver.resolve(written)
        except JobError:
            return False
        return True

    @contextmanager
    def _directory(self, received: Files) -> Iterator[Path]:
        self.attempts += 1
        if self.assets is None:
            yield self.scratch
            return
        home, before = self.scratch / str(self.attempts), os.getcwd()
        _directories.fill(home, {**self.assets, **received})
        os.chdir(home)
        try:
            yield home
        finally:
            os.chdir(before)

    def _params(self, written: Mapping[str, Any], resolver: Resolver) -> dict[str, list[str]]:
        values = {name: resolver.resolve(each) for name, each in written.items()}
        return {name: [text_of(each), json.dumps(each)] for name, each in values.items()}

    def _call(self, step: Step, resolver: Resolver, home: Path) -> tuple[Any, dict[str, Any]]:
        assert step.task
        params = self._params(step.keys.get("params", {}), resolver)
        outer = _sources.enclosing(step.task.function)
        found = step.task.function.__globals__[outer[0]] if outer else step.task
        task, arguments = _expressions.bound(found, params, str(home))
        is_open = self.tracer.version == 1 and "rules" not in self.tracer.job.keys
        if is_open and (text := _release05.difference(task, params, str(home), arguments)):
            _exchange.warn(
                "release.changed-result",
                f"task {step.name}: {text}. A job that was registered under that release still"
                ' gets its values. If the new ones are right, set rules="0.6" in @job',
            )
        files = _outputs.Files(str(home), step.name)
        call = _expressions.settings(params)
        watch = _outputs.Watch(arguments if self.tracer.version > 1 else {}, files, call)
        later = [
            x.task
            for x in self.tracer.steps.values()
            if x.task and (x.name not in self.states or x.loop)
        ]
        sharing = _sharing.Watch(task, later, None if self.assets is None else str(home))
        stub = self.stubs.get(step.name, task.function)
        result = stub(**arguments) if callable(stub) else stub
        if inspect.iscoroutine(result):
            result = asyncio.run(result)
        result = finished(result)
        is_lazy = _outputs.is_iterator(result)
        result = _variables.listed(result) if is_lazy else result
        lists = re.findall(rf"tasks\.{re.escape(step.name)}\.(\w+)", self.loops)
        watch.ended()
        outputs = _outputs.of(task, iter(result) if is_lazy else result, files, lists, call)
        kept = resolver.resolve(step.keys.get("artifacts", []))
        if not self.tracer.job.only_task:
            sharing.ended([kept] if isinstance(kept, str) else kept, params, outputs)
        return result, {name: json.loads(each) for name, each in outputs.items()}

    def _stub(self, step: Step, resolver: Resolver, home: Path) -> tuple[Any, dict[str, Any]]:
        called = step.called
        if step.name not in self.stubs and not called:
            raise JobError(
                f'the task "{step.name}" is not a Python function; give its result, as in'
                f' JOB.test(stubs={{"{step.name}": None}})'
            )
        result = self.stubs.get(step.name)
        if step.name not in self.stubs:
            nested = _run(called, self.evaluate(self.probes[step.name], home).get("params", {}), {})  # type: ignore[arg-type]
            own = {
                name.rpartition(".")[2]: x
                for name, x in nested.values.items()
                if name.startswith("tasks.")
            }
            self.outcome.warning_codes += nested.outcome.warning_codes
            return nested.outcome.results, own
        if callable(result):
            result = result(**self.evaluate(self.probes[step.name], home))
        files = _outputs.Files(str(home), step.name)
        outputs = _outputs.of(Task.evaluate, result, files, (), {})
        values = {name: json.loads(each) for name, each in outputs.items()}
        table = step.keys.get("into", {}).get("artifact", "")
        if table.startswith(_exchange.RESULTS) and _exchange.frame_library(type(result)):
            (home / table).write_bytes((home / values["result"]).read_bytes())
            self.passed[step.name][table] = home / table
        return result, values

    def evaluate(self, probe: _Probe, home: Path) -> Any:
        values = ChainMap(self.values, {"each": "${each}"})
        params = self._params(probe.written(), Resolver(values, self.params))
        call = _expressions.settings(params)
        params = with_lists(None, params, call.get("sql", {}), str(home))
        reader = _ProbeReader(str(home), params, call)
        reader.objects, reader.results = probe.objects, self.outcome.results
        return reader.decode(call["arguments"]["value"])

    def finish(self) -> None:
        files = {
            k: v for each in (*self.named.values(), *self.passed.values()) for k, v in each.items()
        }
        with self._directory(files) as home:
            self.outcome.value = self.evaluate(self.returned, home)


def _allows(rule: str, states: list[str]) -> bool:
    """Whether the trigger rule lets a task run, given the states of its dependencies."""
    amount, _, wanted = rule.partition("-")
    if rule == "all-succeeded":
        return set(states) <= {"succeeded", "tolerated"}
    failed = ("failed", "blocked") if rule == "none-failed" else ("failed", "blocked", "tolerated")
    done = ("succeeded", "failed", "tolerated") if amount == "first" else states
    found = [each in {"failed": failed, "done": done}.get(wanted, (wanted,)) for each in states]
    return not wanted or (all(found) if amount == "all" else any(found) != (amount == "none"))


def _items(over: Any, step: Step) -> list[Any]:
    if isinstance(step.keys["for-each"], list):
        return [each if isinstance(each, (dict, list)) else text_of(each) for each in over]
    items = over if isinstance(over, list) else [over] if over != "" else []
    if over is None or _exchange.is_result(over) or any(each in (None, "") for each in items):
        raise JobError(f"the task {step.name} cannot loop over {text_of(over)[:80]}")
    return items


def _read_values(file: Path) -> dict[str, Any]:
    """Reads the outputs that `task.set_output` has written."""
    lines = (
        each.partition("=") for each in (file.read_text() if file.exists() else "").splitlines()
    )
    return {
        k.removesuffix(":"): (json.loads if k[-1:] == ":" else Untyped)(v)
        for k, _, v in lines
        if not (k == "signalbox_warning:" and v.startswith(('"python.', '"release.')))
    }


def _warning_codes(file: Path) -> list[str]:
    line = r'^signalbox_warning(?::="|=)(?:([a-z][a-z0-9.-]*): )?[^"\n]'
    found = re.findall(line, file.read_text() if file.exists() else "", re.MULTILINE)
    return [code or "custom" for code in found]


def _parameter_values(declared: Mapping[str, Any], given: Mapping[str, Any]) -> dict[str, Any]:
    """The parameters' values as a server would store them, keyed by `params.NAME`."""
    values = {}
    for name, each in {**dict.fromkeys(given, ""), **declared}.items():
        keys = each if isinstance(each, dict) else {"default": each}
        if name not in given and "default" not in keys and keys.get("required", True):
            raise JobError(f"the job needs the parameter {name}")
        value = _exchange.plain(given.get(name, keys.get("default")), str)
        is_typed = keys.get("type") in _TYPED and value is not None
        if is_typed and isinstance(value, str):
            value = json.loads(value)
        values["params." + name] = value if is_typed else text_of("" if value is None else value)
    return values


def _run(job: Job[..., Any], params: Mapping[str, Any], stubs: Mapping[str, Any]) -> _Run:
    file = os.path.abspath(_exchange.undecorated(job).__code__.co_filename)
    project = _parameters.project_of(job)
    version = _parameters.project_version(project) if project else 1
    tracer, document = _compile.leniently(partial(_compile.trace, job, file, project, version))
    for warning in dict.fromkeys(tracer.warnings):
        print(warning, file=sys.stderr)
    unknown = set(stubs) - {*document.get("tasks", ()), *tracer.steps}
    if unknown:
        raise JobError(f"the job has no task {', '.join(sorted(unknown))}")
    known = dashed({**_keys.Task.__annotations__, "params": None})
    for step in tracer.steps.values():
        for key in step.keys.keys() - known.keys():
            raise JobError(f'unknown key "{key}" in task "{step.name}"')
    own = {name: value for name, value in params.items() if "." not in name}
    unknown = set(own) - {*inspect.signature(job.function).parameters, *document.get("params", ())}
    if unknown:
        raise JobError(f"the job has no parameter {', '.join(sorted(unknown))}")
    with tempfile.TemporaryDirectory() as scratch:
        run = _Run(tracer, Path(scratch), stubs, _assets(document, file, tracer.version))
        run.outcome.warning_codes += tracer.hazards
        run.params = document.get("params", {})
        run.values = _parameter_values(run.params, own)
        variables = {"SIGNALBOX_PARAM_" + k[7:]: text_of(v) for k, v in run.values.items()}
        run.values.update({"run.job": job.name, **_REPORT} if tracer.version > 1 else {})
        others = {k: _exchange.plain(v, str) for k, v in params.items() if "." in k}
        run.values.update({k: Untyped(v) if isinstance(v, str) else v for k, v in others.items()})
        with _graph.active(None), mock.patch.dict(os.environ, variables):
            run.run()
            if run.error:
                raise run.error
            run.finish()
    return run


def _assets(document: Mapping[str, Any], file: str, version: int) -> Files | None:
    if document.get("shared-directory", version == 1):
        return None
    given = document.get("assets", [])
    keys: dict[str, Any] = (
        given
        if isinstance(given, dict)
        else {"paths": [given] if isinstance(given, str) else given}
    )
    root = Path(os.path.dirname(file), keys.get("root", ".")).resolve()
    return _directories.assets(root, keys.get("paths", ["."]), keys.get("exclude", ()))


def test(job: Job[..., Any], params: Mapping[str, Any], stubs: Mapping[str, Any]) -> Outcome:
    return _run(job, params, stubs).outcome


def call(job: Job[..., Any], args: Any, kwargs: Any) -> Any:
    return test(job, _maps.bind(job.function, args, kwargs), {}).value
