"""Runs steps in threads, for `STEP.submit` and `STEP.map`."""

from __future__ import annotations

import atexit
import contextlib
import contextvars
import functools
import inspect
import os
import re
import sys
import traceback
from collections.abc import Awaitable, Callable, Generator, Iterable, Iterator, Mapping
from concurrent import futures
from typing import Any, Generic, NamedTuple, TypeVar

from signalbox import _step, _step_call

_R = TypeVar("_R")

_THREADS_MAX = 16

_pool = futures.ThreadPoolExecutor(_THREADS_MAX, "step")
_is_in_pool = contextvars.ContextVar("is_in_pool", default=False)
# The futures of the innermost flow, or else of the process, whose results nothing has read.
_unread: contextvars.ContextVar[dict[Future[Any], None]] = contextvars.ContextVar("unread")
_unread_of_process: dict[Future[Any], None] = {}


class State(Generic[_R]):
    """How a call has ended, for `return_state=True`."""

    def __init__(self, value: _R | None = None, error: BaseException | None = None) -> None:
        self._value, self._error = value, error
        self.name = "Failed" if error else "Completed"
        self.message = f"{type(error).__name__}: {error}" if error else None

    @staticmethod
    def of(call: Callable[[], _R]) -> State[_R]:
        try:
            return State(call())
        except Exception as error:  # noqa: BLE001 - the caller has asked for it
            return State(error=error)

    @staticmethod
    async def of_later(call: Awaitable[_R]) -> State[_R]:
        try:
            return State(await call)
        except Exception as error:  # noqa: BLE001 - the caller has asked for it
            return State(error=error)

    def is_completed(self) -> bool:
        return self._error is None

    def is_failed(self) -> bool:
        return self._error is not None

    def result(self, raise_on_failure: bool = True) -> Any:
        if self._error and raise_on_failure:
            raise self._error
        return self._error or self._value


def Completed(message: str | None = None, data: Any = None, name: str = "") -> State[Any]:
    """A function that returns this has the result `data`."""
    print(*filter(None, (name, message)), sep=": ", end="\n" * bool(name or message))
    return State(data)


def Failed(message: str | None = None, name: str = "") -> State[Any]:
    """A function that returns this raises a RuntimeError."""
    return State(error=RuntimeError(message or name or "failed"))


def Cancelled(message: str | None = None, name: str = "") -> State[Any]:
    """Like `Failed`: a task cannot cancel its own run."""
    return Failed(message, name or "cancelled")


class allow_failure:
    """An argument whose futures stand for their exceptions if they have failed."""

    def __init__(self, value: object) -> None:
        self.value = value


class Future(Generic[_R]):
    """A submitted call. As an argument of a step, it stands for its result."""

    def __init__(self, inner: futures.Future[_R]) -> None:
        self._inner = inner
        self._among = _unread.get(_unread_of_process)
        self._among[self] = None

    @property
    def state(self) -> State[_R]:
        """Waits for the call."""
        return State.of(lambda: Future.result(self))

    def __await__(self) -> Generator[Any, None, Any]:
        """`await STEP.submit(…)` gives a future whose `wait` and `result` are awaited too."""
        self._among.pop(self, None)
        yield from ()
        return _Awaited(self._inner)

    def wait(self, timeout: float | None = None) -> None:
        futures.wait([self._inner], timeout)

    def result(self, timeout: float | None = None, raise_on_failure: bool = True) -> _R:
        """Waits for the call, and returns its result. Its exception is raised, or else returned."""
        error = self._inner.exception(timeout)
        self._among.pop(self, None)
        if isinstance(error, Exception) and not raise_on_failure:
            return error  # type: ignore[return-value]
        return self._inner.result()


class _Awaited(Future[Any]):
    def wait(self, timeout: float | None = None) -> Any:
        import asyncio

        return asyncio.to_thread(super().wait, timeout)

    def result(self, timeout: float | None = None, raise_on_failure: bool = True) -> Any:
        import asyncio

        return asyncio.to_thread(super().result, timeout, raise_on_failure)


class Futures(list[Future[_R]]):
    """The calls of `STEP.map`."""

    def __await__(self) -> Generator[Any, None, Any]:
        awaited: Futures[Any] = Futures()
        for each in self:
            awaited.append((yield from each.__await__()))
        return awaited

    def wait(self) -> None:
        for each in self:
            Future.wait(each)

    def result(self, raise_on_failure: bool = True) -> list[_R]:
        return [Future.result(each, None, raise_on_failure) for each in self]


class unmapped:
    """An argument of `STEP.map` that each call gets whole."""

    def __init__(self, value: object) -> None:
        self.value = value


def resolved(value: Any, strict: bool = True) -> Any:
    """Replaces futures by their results. A collection without any is returned itself."""
    if isinstance(value, Future):
        return Future.result(value, raise_on_failure=strict)
    if isinstance(value, allow_failure):
        return resolved(value.value, False)
    if type(value) in (list, tuple, Futures):
        items = [resolved(each, strict) for each in value]
        if any(a is not b for a, b in zip(items, value)):
            return tuple(items) if type(value) is tuple else items
    elif type(value) is dict:
        entries = {key: resolved(each, strict) for key, each in value.items()}
        if any(entries[key] is not each for key, each in value.items()):
            return entries
    return value


def submit(step: Callable[..., Any], args: Any, kwargs: dict[str, Any]) -> Any:
    """Starts the call after the futures in its arguments, and in the argument `wait_for`."""
    if kwargs.pop("return_state", False):
        return submit(step, args, kwargs).state
    earlier = kwargs.pop("wait_for", None)

    def run() -> Any:
        _is_in_pool.set(True)
        resolved(earlier)
        result = step(*args, **kwargs)
        if inspect.iscoroutine(result):
            import asyncio

            return asyncio.run(result)
        return result

    # A thread of the pool that waits for a queued call could block the pool forever.
    own = futures.ThreadPoolExecutor(1, "step") if _is_in_pool.get() else _pool
    started = own.submit(contextvars.copy_context().run, run)
    if own is not _pool:
        own.shutdown(wait=False)
    return Future(started)


def map_over(step: Callable[..., Any], args: Any, kwargs: dict[str, Any]) -> Any:
    """Submits a call for each item of the iterable arguments. Text and mappings are passed whole."""
    if kwargs.pop("return_state", False):
        return [each.state for each in map_over(step, args, kwargs)]
    earlier = kwargs.pop("wait_for", None)
    given = {
        name: resolved(each) if isinstance(each, (Future, allow_failure)) else each
        for name, each in [*enumerate(args), *kwargs.items()]
    }
    lists = {
        name: list(each)
        for name, each in given.items()
        if isinstance(each, Iterable) and not isinstance(each, (str, bytes, Mapping))
    }
    given = {k: each.value if isinstance(each, unmapped) else each for k, each in given.items()}
    lengths = {len(each) for each in lists.values()}
    if len(lengths) != 1:
        raise ValueError("map needs at least one list, and its lists must have the same length")
    calls: Futures[Any] = Futures()
    for at in range(lengths.pop()):
        row = given | {name: each[at] for name, each in lists.items()}
        named = {name: row[name] for name in kwargs} | {"wait_for": earlier}
        calls.append(submit(step, [row[index] for index in range(len(args))], named))
    return calls


def finish(result: Any) -> Any:
    """Waits for all calls, and raises the first exception that nothing has read."""
    result = result.result() if isinstance(result, State) else resolved(result)
    for item in result if type(result) in (list, tuple, set) else ():
        if isinstance(item, State):
            item.result()
    unread = _unread.get(_unread_of_process)
    while unread:
        for each in list(unread):
            Future.result(each)
    return result


def call_flow(function: Callable[..., Any], args: Any, kwargs: Any, retries: Any) -> Any:
    """Calls a flow's function with its retries, and waits for the calls that it has submitted."""
    keys = retries if isinstance(retries, Mapping) else {"count": retries}
    options = _step.Options(
        function, retries=keys.get("count", 0), retry_delay=_seconds(keys.get("delay", 1))
    )
    if _step.wants_state(options, kwargs):
        whole = functools.partial(call_flow, function, args, kwargs, retries)
        return State.of_later(whole()) if inspect.iscoroutinefunction(function) else State.of(whole)
    args, kwargs = _step.resolved(options, args, kwargs)

    done: list[str] = []

    @contextlib.contextmanager
    def one_try() -> Iterator[None]:
        _step_call.warn_of_retry(options.name, done)
        outer = _step_call.finished.get()
        unread = _unread.set({})
        finished = _step_call.finished.set(done if options.retries else outer)
        try:
            yield
        finally:
            _unread.reset(unread)
            _step_call.finished.reset(finished)

    def call() -> Any:
        with one_try():
            return finish(function(*args, **kwargs))

    async def awaited() -> Any:
        import asyncio

        with one_try():
            return await asyncio.to_thread(finish, await function(*args, **kwargs))

    if inspect.iscoroutinefunction(function):
        return _step.retried_later(options, awaited)
    return _step.retried(options, call)


def _seconds(delay: Any) -> float:
    if isinstance(delay, str):
        units = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}
        return sum(int(n) * units[unit] for n, unit in re.findall(r"(\d+)(ms|[smhd])", delay))
    return float(delay.total_seconds() if hasattr(delay, "total_seconds") else delay)


class Waited(NamedTuple):
    done: set[Future[Any]]
    not_done: set[Future[Any]]


def wait(calls: Iterable[Future[Any]], timeout: float | None = None) -> Waited:
    """Waits until all of these calls have ended, or for `timeout` seconds."""
    by_inner = {each._inner: each for each in calls}
    return Waited(*({by_inner[x] for x in part} for part in futures.wait(by_inner, timeout)))


def as_completed(calls: Iterable[Future[_R]]) -> Iterator[Future[_R]]:
    """Yields each call when it has ended."""
    by_inner = {each._inner: each for each in calls}
    return map(by_inner.__getitem__, futures.as_completed(by_inner))


@atexit.register
def _fail_for_unread_errors() -> None:
    """A script has no function whose end could call `finish`."""
    if "SIGNALBOX_CHECKPOINTS" in os.environ and "signalbox_runner.call" not in sys.modules:
        try:
            finish(None)
        except BaseException:  # noqa: BLE001 - Python ignores the exceptions of exit handlers
            traceback.print_exc()
            sys.stdout.flush()
            os._exit(1)
