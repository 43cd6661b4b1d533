"""The decorator `step`: a function call whose result is a checkpoint. See docs/guides/steps.md."""

from __future__ import annotations

import functools
import sys
import time
from itertools import chain, islice

from signalbox import _digest, _step_log
from signalbox._step_call import begin, unawaited

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence
    from typing import Any, ParamSpec, Protocol, TypeVar, overload

    from signalbox._futures import Future

    _P = ParamSpec("_P")
    _R = TypeVar("_R")

    class Step(Protocol[_P, _R]):
        name: str

        def __call__(self, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...
        def __get__(self, instance: object, owner: object = None) -> Callable[..., _R]: ...
        def with_options(self, **keys: Any) -> Step[_P, _R]: ...
        def submit(self, *args: Any, **kwargs: Any) -> Future[_R]: ...
        def map(self, *args: Any, **kwargs: Any) -> Sequence[Future[_R]]: ...


_KEYS = ("name", "retries", "retry_delay", "secret", "always", "undoes", "ignore")
# Prefect's options, which flows also pass to `with_options` in their bodies.
_ALIASES = {"retry_delay_seconds": "retry_delay"}
_FOR_DISPLAY = ("description", "log_prints", "tags", "task_run_name")
_GENERATOR, _COROUTINE = 0x20, 0x80


class Options:
    def __init__(
        self,
        function: Any,
        name: str = "",
        retries: int = 0,
        retry_delay: float | Sequence[float] = 1,
        secret: bool = False,
        always: bool = False,
        undoes: bool | None = None,
        ignore: Sequence[str] = (),
    ) -> None:
        self.delays: list[Any] = (
            [*retry_delay] if isinstance(retry_delay, (list, tuple)) else [retry_delay]
        )
        if not isinstance(retries, int) or {*map(type, self.delays)} not in (
            {int},
            {float},
            {int, float},
        ):
            raise TypeError("a step's retries is a count, and its retry_delay a number of seconds")
        self.function, self.secret, self.always = function, secret, always
        self.retries, self.undoes = retries, undoes
        # A partial function and a bound method bring their first arguments along.
        self.args: tuple[object, ...] = ()
        self.kwargs: dict[str, object] = {}
        while isinstance(function, functools.partial):
            self.args, self.kwargs = function.args + self.args, function.keywords | self.kwargs
            function = function.func
        if hasattr(function, "__func__"):
            self.args, function = (function.__self__, *self.args), function.__func__
        elif not hasattr(function, "__qualname__"):
            self.args, function = (function, *self.args), type(function).__call__
        self.identity = f"{function.__module__}:{function.__qualname__}:{name}"
        self.given_name = name or function.__name__
        shown = self.given_name[:100]
        self.name = "".join(x if x.isascii() and (x.isalnum() or x == "-") else "_" for x in shown)
        self.ignore = {ignore} if isinstance(ignore, str) else set(ignore)
        inner = function
        while hasattr(inner, "__wrapped__"):
            inner = inner.__wrapped__
        self.inner = inner
        self.code = getattr(inner, "__code__", None)
        self.names = self.code.co_varnames[: self.code.co_argcount] if self.code else ()
        if self.code and self.code.co_name == "<lambda>":
            self.identity += str(_digest.of(_digest.code_of(self.code)))

    def variables(self) -> dict[str, object]:
        """The variables that an inner function shares with its outer one."""
        found: dict[str, object] = {}
        for name, cell in zip(
            self.code.co_freevars if self.code else (), getattr(self.inner, "__closure__", ()) or ()
        ):
            try:
                found[name] = cell.cell_contents
            except ValueError:  # The variable is not assigned yet.
                continue
        return found

    def arguments(self, args: Sequence[object], kwargs: Mapping[str, object]) -> dict[str, object]:
        """What the call depends on, by name. That includes the variables of an inner function."""
        found, args = self.variables(), (*self.args, *args)
        defaults = getattr(self.inner, "__defaults__", None) or ()
        found.update(zip(reversed(self.names), reversed(defaults)))
        found.update(getattr(self.inner, "__kwdefaults__", None) or {})
        found.update(zip(self.names, args))
        found.update({f"*{at}": each for at, each in enumerate(args[len(self.names) :])})
        found.update({**self.kwargs, **kwargs})
        return {name: each for name, each in found.items() if name not in self.ignore}


def _delay(options: Options, tries: int, error: Exception) -> float:
    """The seconds until the next try. Raises the error if there is none."""
    if tries > options.retries:
        raise error
    delay: float = options.delays[min(tries, len(options.delays)) - 1]
    _step_log.end(_step_log.prefix.get())
    print(
        f"{type(error).__name__}: {error}; retry {tries} of {options.retries} in {delay:g} s",
        file=sys.stderr,
    )
    return delay


def _value(result: Any) -> Any:
    """A function may return `Completed(…)` or `Failed(…)`."""
    futures = sys.modules.get("signalbox._futures")
    return result.result() if futures and isinstance(result, futures.State) else result


def retried(options: Options, call: Callable[[], Any]) -> Any:
    tries = 0
    while True:
        tries += 1
        try:
            return _value(call())
        except Exception as error:  # noqa: BLE001 - _delay raises it
            time.sleep(_delay(options, tries, error))


async def retried_later(options: Options, call: Callable[[], Any]) -> Any:
    import asyncio

    tries = 0
    while True:
        tries += 1
        try:
            return _value(await call())
        except Exception as error:  # noqa: BLE001 - _delay raises it
            await asyncio.sleep(_delay(options, tries, error))


def _futures() -> Any:
    from signalbox import _futures

    return _futures


def wants_state(options: Options, kwargs: Any) -> bool:
    is_own = "return_state" in getattr(options.code, "co_varnames", ())
    return not is_own and bool(kwargs.pop("return_state", False))


def resolved(options: Options, args: Any, kwargs: Any) -> Any:
    futures = sys.modules.get("signalbox._futures")
    if "wait_for" in kwargs and "wait_for" not in getattr(options.code, "co_varnames", ()):
        earlier = kwargs.pop("wait_for")
        if futures:
            futures.resolved(earlier)
    return futures.resolved((args, kwargs)) if futures else (args, kwargs)


def _lazily(options: Options, args: Any, kwargs: Any) -> Any:
    """A generator takes turns with its caller, so no result can stand for it."""

    def start() -> Any:
        items = options.function(*args, **kwargs)
        return chain(list(islice(items, 1)), items)

    if own := begin(options, args, kwargs):
        own.reuse()  # Only warns, if an earlier attempt has finished the call.
    yield from retried(options, start)
    # Inside another step, that one's result stands for the items.
    if own and not own.parent:
        own.inner_problem = "it is a generator; return a list instead, or remove @step"
        with own:
            pass
        own.finish(None)


def _blocking(options: Options) -> Any:
    # Not the innermost function, which a decorator such as `contextmanager` uses in its own way.
    is_lazy = bool(getattr(getattr(options.function, "__code__", 0), "co_flags", 0) & _GENERATOR)

    def run(args: Any, kwargs: Any) -> Any:
        return retried(options, lambda: options.function(*args, **kwargs))

    def call(*args: Any, **kwargs: Any) -> Any:
        if wants_state(options, kwargs):
            return _futures().State.of(lambda: call(*args, **kwargs))
        args, kwargs = resolved(options, args, kwargs)
        if is_lazy:
            return _lazily(options, args, kwargs)
        own = begin(options, args, kwargs)
        if not own:
            return run(args, kwargs)
        if reused := own.reuse():
            return reused[0]
        with own:
            result = run(args, kwargs)
        own.finish(result)
        return result

    return call


@functools.cache
def _watch_for_unawaited() -> dict[str, str]:
    """Python only warns of a coroutine that never runs. Returns the steps by that warning's text."""
    import warnings

    steps: dict[str, str] = {}
    shown = warnings.showwarning

    def show(message: Any, *args: Any, **kwargs: Any) -> None:
        unawaited.extend(filter(None, [steps.get(str(message))]))
        shown(message, *args, **kwargs)

    warnings.showwarning = show
    return steps


def _asynchronous(options: Options) -> Any:
    import asyncio

    name = getattr(options.function, "__qualname__", "")
    _watch_for_unawaited()[f"coroutine '{name}' was never awaited"] = options.name

    def run(args: Any, kwargs: Any) -> Any:
        return retried_later(options, lambda: options.function(*args, **kwargs))

    async def call(*args: Any, **kwargs: Any) -> Any:
        if wants_state(options, kwargs):
            return await _futures().State.of_later(call(*args, **kwargs))
        args, kwargs = resolved(options, args, kwargs)
        own = begin(options, args, kwargs)
        if not own:
            return await run(args, kwargs)
        if reused := own.reuse():
            return reused[0]
        with own:
            result = await run(args, kwargs)
        await asyncio.to_thread(own.finish, result)
        return result

    return call


def _parallel(name: str, function: Any) -> Any:
    return lambda *args, **kwargs: getattr(_futures(), name)(function, args, kwargs)


class _Method:
    """A step in a class. The `submit` and `map` of a bound function would not get the instance."""

    def __init__(self, call: Any) -> None:
        functools.update_wrapper(self, call)
        self._call = call

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        return self._call(*args, **kwargs)

    def __get__(self, instance: object, owner: object = None) -> Any:
        if instance is None:
            return self._call
        bound = functools.partial(self._call, instance)
        vars(bound).update(submit=_parallel("submit", bound), map=_parallel("map_over", bound))
        vars(bound).update(
            __name__=self._call.__name__,
            with_options=lambda **more: self._call.with_options(**more).__get__(instance),
        )
        return bound


if TYPE_CHECKING:

    @overload
    def step(function: Callable[_P, _R], /) -> Step[_P, _R]: ...
    @overload
    def step(
        *,
        name: str = "",
        retries: int = 0,
        retry_delay: float | Sequence[float] = 1,
        secret: bool = False,
        always: bool = False,
        undoes: bool | None = None,
        ignore: Iterable[str] = (),
    ) -> Callable[[Callable[_P, _R]], Step[_P, _R]]: ...


def step(function: Any = None, /, **keys: Any) -> Any:
    """Records each finished call, so that a later attempt of the task reuses its result.

    `retries` repeats a call that raises, after `retry_delay` seconds. A `secret` result is
    encrypted and masked. A step with `always` runs in each attempt. `undoes` says whether a
    call after an exception deletes the work of earlier steps. `ignore` names the arguments that do
    not affect the result.
    """
    if function is None:
        return functools.partial(step, **keys)
    keys = {_ALIASES.get(k, k): v for k, v in keys.items() if k not in _FOR_DISPLAY}
    for key in keys.keys() - set(_KEYS):
        raise TypeError(f"a step has no option {key}; it has {', '.join(_KEYS)}")
    options = Options(function, **keys)
    is_async = options.code and options.code.co_flags & _COROUTINE
    call = functools.wraps(function)(_asynchronous(options) if is_async else _blocking(options))
    vars(call).update(submit=_parallel("submit", call), map=_parallel("map_over", call))
    vars(call).update(fn=function, with_options=lambda **more: step(function, **keys | more))
    vars(call).update(name=options.given_name)
    return _Method(call) if options.names[:1] == ("self",) and not options.args else call
