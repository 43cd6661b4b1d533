"""Types for `_flow`. In a job, a task call returns a placeholder, typed here as the real result."""

from collections.abc import Callable, Coroutine, Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from types import ModuleType
from typing import Any, ClassVar, Concatenate, Generic, TypeVar, overload

from typing_extensions import ParamSpec, Unpack

import signalbox.task as _module
from signalbox import _keys
from signalbox._compiler._local import Outcome

_P = ParamSpec("_P")
_A = TypeVar("_A")
_B = TypeVar("_B")
_R = TypeVar("_R")
_R_co = TypeVar("_R_co", covariant=True)

builders: list[Any]
defined: list[tuple[Job[..., Any], dict[str, Any]]] | None
definitions: dict[object, int]

def active() -> Any: ...
def builder(what: str) -> Any: ...

class JobError(Exception): ...

class _Keys(_keys.FunctionKeys, total=False):
    serializer: str | ModuleType

class Task(Generic[_P, _R]):
    evaluate: ClassVar[Task[..., Any]]
    function: Callable[_P, _R]
    keys: Mapping[str, Any]
    def __call__(self, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...
    @overload
    def map(self, /, **kwargs: object) -> list[_R]:
        """Calls the function for each item of the arguments that are lists, in parallel."""

    @overload
    def map(
        self: Task[Concatenate[_A, ...], _R], first: Iterable[_A] | _A, /, **kwargs: object
    ) -> list[_R]: ...
    @overload
    def map(
        self: Task[Concatenate[_A, _B, ...], _R],
        first: Iterable[_A] | _A,
        second: Iterable[_B] | _B,
        /,
        *args: object,
        **kwargs: object,
    ) -> list[_R]: ...
    def with_options(self, **keys: Unpack[_Keys]) -> Task[_P, _R]:
        """Returns a copy of the task with more job file keys, such as `name`, `needs` or `if_`."""

class Job(Generic[_P, _R_co]):
    function: Callable[_P, _R_co]
    keys: Mapping[str, Any]
    name: str
    only_task: Task[..., Any] | None
    def describe(self, **params: object) -> _R_co: ...
    def trace(self, call: Callable[..., Any], params: Mapping[str, object]) -> _R_co: ...
    def __call__(self, *args: _P.args, **kwargs: _P.kwargs) -> _R_co: ...
    def map(self, *args: object, **kwargs: object) -> list[_R_co]:
        """Calls the job for each item of the arguments that are lists, in parallel."""

    def test(
        self,
        params: Mapping[str, object] | None = None,
        *,
        stubs: Mapping[str, object] | None = None,
    ) -> Outcome:
        """Runs the job in this process. `stubs` maps task names to fake results or functions."""

class Flow(Task[_P, _R]):
    fn: Callable[_P, _R]
    name: str
    def with_options(self, **keys: Any) -> Flow[_P, _R]: ...
    def as_job(self) -> Job[_P, _R]: ...
    def test(self, params: Mapping[str, object] | None = None) -> Outcome:
        """Runs the job in this process. Its steps are plain calls."""

def finished(result: object) -> Any: ...
@overload
def flow(function: Callable[_P, _R], /) -> Flow[_P, _R]: ...
@overload
def flow(**keys: Any) -> Callable[[Callable[_P, _R]], Flow[_P, _R]]: ...

class _Decorator:
    @overload
    def __call__(self, function: Callable[_P, Coroutine[Any, Any, _R]], /) -> Task[_P, _R]: ...
    @overload
    def __call__(self, function: Callable[_P, _R], /) -> Task[_P, _R]: ...

class TaskDecorator(_keys.TaskTypes):
    TaskError = _module.TaskError
    TaskInfo = _module.TaskInfo
    Window = _module.Window
    announce = staticmethod(_module.announce)
    assets_dir = staticmethod(_module.assets_dir)
    in_task = staticmethod(_module.in_task)
    info = staticmethod(_module.info)
    param = staticmethod(_module.param)
    params = staticmethod(_module.params)
    send = staticmethod(_module.send)
    set_output = staticmethod(_module.set_output)
    set_outputs = staticmethod(_module.set_outputs)
    tick = staticmethod(_module.tick)
    warn = staticmethod(_module.warn)
    window = staticmethod(_module.window)
    @overload
    def __call__(self, function: Callable[_P, Coroutine[Any, Any, _R]], /) -> Task[_P, _R]: ...
    @overload
    def __call__(self, function: Callable[_P, _R], /) -> Task[_P, _R]: ...
    @overload
    def __call__(self, **keys: Unpack[_Keys]) -> _Decorator: ...
    def define(self, name: str, /, **keys: Unpack[_keys.Task]) -> Any:
        """Adds a task of any kind, described by job file keys."""

    def sql(
        self,
        sql: str | _keys.SqlFile,
        /,
        *,
        tables: Mapping[str, object] = ...,
        **keys: Unpack[_keys.Options],
    ) -> Any:
        """Adds a SQL task. Its result is a data frame, whose attributes are the task's outputs.

        In DuckDB, each frame in `tables` is a view of that name.
        """

    def replicate(self, tables: _keys.Replicate, /, **keys: Unpack[_keys.Options]) -> Any:
        """Adds a task that replicates tables of `datasource` to the data source in `into`."""

    def load(self, file: object, /, **keys: Unpack[_keys.Options]) -> Any:
        """Writes a data frame, or a file, to the table in `into`."""

    def dbt(self, dbt: _keys.Dbt = ..., /, **keys: Unpack[_keys.Options]) -> Any: ...
    def command(self, command: Sequence[object], /, **keys: Unpack[_keys.Options]) -> Any: ...
    def script(self, script: str, /, **keys: Unpack[_keys.Options]) -> Any: ...
    def wait_for(self, wait_for: _keys.WaitFor, /, **keys: Unpack[_keys.Options]) -> Any: ...
    def approval(
        self,
        question: str,
        /,
        *,
        by: str | Sequence[str] = ...,
        inputs: Mapping[str, str | float | bool | _keys.Parameter] = ...,
        **keys: Unpack[_keys.Options],
    ) -> Any: ...
    def job(self, job: str | Job[..., Any], /, **keys: Unpack[_keys.Options]) -> Any:
        """Runs a registered job."""

class JobDecorator:
    @overload
    def __call__(self, function: Callable[_P, _R], /) -> Job[_P, _R]: ...
    @overload
    def __call__(self, **keys: Unpack[_keys.Job]) -> Callable[[Callable[_P, _R]], Job[_P, _R]]: ...
    def when(self, condition: object) -> AbstractContextManager[None]:
        """The tasks in its block run only if the condition holds."""

    def unless(self, condition: object) -> AbstractContextManager[None]: ...
    def parallel(self) -> AbstractContextManager[None]:
        """Tasks in this block run in parallel, unless one uses another's result."""

    def ref(self, path: str) -> Any:
        """Returns a placeholder for a job file reference, such as `vars.bucket` or `run.id`."""

task: TaskDecorator
job: JobDecorator
