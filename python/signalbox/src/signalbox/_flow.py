"""The decorators `task`, `job` and `flow`. `_flow.pyi` has their types.

Each attempt of a task imports this module, so it imports nothing slow. While a job is compiled,
calls of tasks and jobs go to the active builder, which is `_graph.Tracer`.
"""

from __future__ import annotations

import functools
import importlib
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from typing import Any

builders: list[Any] = []
"""The stack of builders, which record task calls. If the top is None, tasks are called directly."""

defined: list[tuple[Job, dict[str, Any]]] | None = None
"""While a file is compiled: each new job, with the globals of the module that defines it."""


definitions: dict[object, int] = {}
"""How many jobs share each code object. Jobs that are defined in a loop share one."""


class JobError(Exception):
    """A job cannot be expressed as a job file."""


def active() -> Any:
    return builders[-1] if builders else None


def builder(what: str) -> Any:
    if active() is None:
        raise JobError(f"{what} can be used only inside a function with @job")
    return active()


class Task:
    """A function that can be a task of a job. Outside a job, it is simply called."""

    is_signalbox_task = True
    evaluate: Task

    def __init__(self, function: Callable[..., Any], keys: Mapping[str, object]) -> None:
        functools.update_wrapper(self, function)
        self.function = function
        self.keys = keys

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        if active() is None:
            return self.function(*args, **kwargs)
        return active().call(self, args, kwargs, False)

    def map(self, *args: Any, **kwargs: Any) -> Any:
        own = active() or importlib.import_module("signalbox._compiler._local").Direct()
        return own.call(self, args, kwargs, True)

    def with_options(self, **keys: object) -> Task:
        return Task(self.function, {**self.keys, **keys})


def _evaluate(value: object) -> object:
    return value


Task.evaluate = Task(_evaluate, {})
"""The function that compiler-added tasks run to evaluate an expression. Every task has it as an
attribute, so a worker can load it through the module of the task that produced the input."""


class Job:
    """A function whose calls of tasks describe a job."""

    only_task: Task | None = None
    """For a flow, the task that runs the function."""

    def __init__(self, function: Callable[..., Any], keys: Mapping[str, object]) -> None:
        functools.update_wrapper(self, function)
        self.function = function
        self.keys = keys
        self.name = str(keys.get("name", function.__name__))
        self._code = getattr(function, "__code__", None)
        definitions[self._code] = definitions.get(self._code, 0) + 1
        self._variables = _variables(function)

    def describe(self, **params: object) -> Any:
        return self.trace(self.function, params)

    def trace(self, call: Callable[..., Any], params: Mapping[str, object]) -> Any:
        """Calls the function. A job defined in a loop sees the variables of its iteration."""
        if definitions[self._code] == 1:
            return call(**params)
        now = _variables(self.function)
        _assign(self.function, self._variables)
        try:
            return call(**params)
        finally:
            _assign(self.function, now)

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        if active() is None:
            return importlib.import_module("signalbox._compiler._local").call(self, args, kwargs)
        return active().nest(self, args, kwargs)

    def map(self, *args: Any, **kwargs: Any) -> Any:
        return builder("map of a job").map_job(self, args, kwargs)

    def test(self, params: Any = None, *, stubs: Any = None) -> Any:
        return importlib.import_module("signalbox._compiler._local").test(
            self, params or {}, stubs or {}
        )


# The keys of a flow that a task could have too.
_KEYS_OF_JOB = {"at_most", "description", "name", "params", "priority", "renamed_from", "strict"}
_BLANKS = dict.fromkeys(map(ord, "!\"#$%&'()*+,:;<=>?@[\\]^`{|}~"), " ")


class Flow(Task):
    """A job whose only task is its function, which can call steps."""

    def __init__(self, function: Callable[..., Any], keys: Mapping[str, object]) -> None:
        super().__init__(function, {})
        self.given = keys
        self.fn = function
        self.name = str(keys.get("name", getattr(function, "__name__", "")))

    def as_job(self) -> Job:
        own = self._task()
        keys = {name: each for name, each in self.given.items() if name not in own.keys}
        if "name" in keys:
            # A flow is often named with a phrase.
            keys["name"] = "-".join(str(keys["name"]).translate(_BLANKS).split())
        made = Job(self.function, {"version": 2, **keys})
        made.only_task = own
        return made

    def _task(self) -> Task:
        known = importlib.import_module("signalbox._keys").FunctionKeys.__annotations__
        of_task = {*known, "serializer"} - _KEYS_OF_JOB
        own = {k: v for k, v in self.given.items() if k in of_task}
        # Without a serializer, a result such as a client's response would fail the finished work.
        return Task(self.function, own if "container" in own else {"serializer": "pickle", **own})

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        if active() is not None:
            return self._task()(*args, **kwargs)
        futures = importlib.import_module("signalbox._futures")
        return futures.call_flow(self.function, args, kwargs, self.given.get("retries", 0))

    def with_options(self, **keys: object) -> Flow:
        return Flow(self.function, {**self.given, **keys})

    def test(self, params: Any = None) -> Any:
        return self.as_job().test(params)


def _named(function: Any) -> Any:
    """Completes a decorator's wrapper that lacks `functools.wraps`."""
    if "<locals>" in getattr(function, "__qualname__", "") and not hasattr(function, "__wrapped__"):
        held: list[Any] = [*_variables(function)[1].values()]
        # The wrapped function is being defined, so its module does not have it yet.
        inner = [x for x in held if hasattr(x, "__globals__") and "<" not in x.__qualname__]
        inner = [x for x in inner if x.__qualname__.partition(".")[0] not in x.__globals__]
        if len(inner) == 1:
            functools.update_wrapper(function, inner[0])
    return function


def finished(result: object) -> Any:
    """Waits for the steps that a function has submitted."""
    futures = sys.modules.get("signalbox._futures")
    return futures.finish(result) if futures else result


def flow(function: Any = None, /, **keys: object) -> Any:
    """Makes a function a whole job. It has the keys of a job, and those of its one task."""
    if function is None:
        return functools.partial(flow, **keys)
    if not callable(function):
        raise JobError("give the keys of @flow by name, as in @flow(schedule=...)")
    made = Flow(_named(function), keys)
    if defined is not None:
        defined.append((made.as_job(), _importing()))
    return made


def _variables(function: Any) -> tuple[dict[str, object], dict[int, object]]:
    """The current values of the function's globals, and of its closure by position."""
    cells = {}
    for at, cell in enumerate(getattr(function, "__closure__", None) or ()):
        try:
            cells[at] = cell.cell_contents
        except ValueError:  # The variable is not assigned yet.
            continue
    return dict(getattr(function, "__globals__", {})), cells


def _assign(function: Any, variables: tuple[dict[str, object], dict[int, object]]) -> None:
    getattr(function, "__globals__", {}).update(variables[0])
    for at, value in variables[1].items():
        function.__closure__[at].cell_contents = value


class TaskDecorator:
    """The type of `task`: the decorator, `task.sql` etc., and `signalbox.task`'s functions."""

    def __call__(self, function: Any = None, /, **keys: object) -> Any:
        if function is not None and not callable(function):
            raise JobError("give the keys of @task by name, as in @task(name=...)")
        return (lambda each: Task(each, keys)) if function is None else Task(function, keys)

    evaluate = Task.evaluate

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        module = importlib.import_module("signalbox.task")
        if name in vars(module):
            return getattr(module, name)
        # Imported only now, because it loads `typing`, which would slow down every task.
        method = getattr(importlib.import_module("signalbox._keys").TaskTypes, name, None)
        if not method:
            raise AttributeError(f"module 'signalbox.task' has no attribute {name!r}")

        def define(*settings: object, **keys: object) -> Any:
            if len(settings) != 1:
                key = name.replace("_", "-")
                raise JobError(
                    f'task.{name} takes one dictionary with the keys of "{key}"'
                    f" in a job file, as in task.{name}({{...}}, retries=2)"
                )
            return method(self, *settings, **keys)

        return define

    def _define(self, kind: str, keys: dict[str, object]) -> Any:
        return builder(f"task.{kind}").define(kind, keys)

    def define(self, name: str, /, **keys: object) -> Any:
        return builder("task.define").define(name, {"name": name, **keys})

    def sql(self, sql: object, /, **keys: object) -> Any:
        return builder("task.sql").define("sql", {"sql": sql, **keys})

    def load(self, file: object, /, **keys: object) -> Any:
        return builder("task.load").define("load", {"load": file, **keys})

    def replicate(self, tables: object, /, **keys: object) -> Any:
        return builder("task.replicate").define("replicate", {"replicate": tables, **keys})

    def dbt(self, dbt: object = None, /, **keys: object) -> Any:
        return builder("task.dbt").define("dbt", {"dbt": dbt or {}, **keys})

    def command(self, command: object, /, **keys: object) -> Any:
        return builder("task.command").define("command", {"command": command, **keys})

    def script(self, script: object, /, **keys: object) -> Any:
        return builder("task.script").define("script", {"script": script, **keys})

    def wait_for(self, wait_for: object, /, **keys: object) -> Any:
        return builder("task.wait_for").define("wait", {"wait_for": wait_for, **keys})

    def approval(self, question: object, /, **keys: object) -> Any:
        form: dict[str, object] = {
            name: keys.pop(name) for name in ("by", "inputs") if name in keys
        }
        wait: dict[str, object] = {"wait_for": {"approval": question, **form}}
        return builder("task.approval").define("approval", {**wait, **keys})

    def job(self, job: object, /, **keys: object) -> Any:
        if isinstance(job, dict):
            path = str(job.get("directory") or job.get("file") or "job")
            name = path.rstrip("/").rpartition("/")[2].partition(".")[0]
            return builder("task.job").define(name or "job", {"job": job, **keys})
        name = job.name if isinstance(job, Job) else str(job)
        return builder("task.job").define(name.rpartition("/")[2], {"job": name, **keys})


class JobDecorator:
    """The type of `job`: the decorator, and helpers such as `job.when` and `job.parallel`."""

    def __call__(self, function: Any = None, /, **keys: object) -> Any:
        if function is None:
            return lambda each: self(each, **keys)
        if not callable(function):
            raise JobError("give the keys of @job by name, as in @job(schedule=...)")
        made = Job(function, keys)
        if defined is not None:
            defined.append((made, _importing()))
        return made

    def when(self, condition: object) -> Any:
        return builder("job.when").when(condition, True)

    def unless(self, condition: object) -> Any:
        return builder("job.unless").when(condition, False)

    def parallel(self) -> Any:
        return (
            active().in_parallel()
            if active()
            else importlib.import_module("contextlib").nullcontext()
        )

    def ref(self, path: str) -> Any:
        return builder("job.ref").ref(path)


def _importing() -> dict[str, Any]:
    """The globals of the module that is being imported, to tell which file defines a job."""
    frame = sys._getframe(1)
    while frame.f_code.co_name != "<module>" and frame.f_back:
        frame = frame.f_back
    return frame.f_globals


task = TaskDecorator()
job = JobDecorator()
