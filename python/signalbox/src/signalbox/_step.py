"""The decorator `step`: a function call whose result is a checkpoint. See docs/guides/steps.md."""

from __future__ import annotations

import _thread
import binascii
import functools
import json
import os
import sys
import time
from collections import deque
from contextvars import ContextVar

from signalbox import _digest, _effects, _recorded, _step_log, checkpoint
from signalbox._journal import Journal
from signalbox._runtime import _variables

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence
    from typing import Any, ParamSpec, Protocol, TypeVar, overload

    from signalbox._futures import Future

    _P = ParamSpec("_P")
    _R = TypeVar("_R")

    class Step(Protocol[_P, _R]):
        def __call__(self, *args: _P.args, **kwargs: _P.kwargs) -> _R: ...
        def __get__(self, instance: object, owner: object = None) -> Callable[..., _R]: ...
        def with_options(self, **keys: Any) -> Step[_P, _R]: ...
        def submit(self, *args: Any, **kwargs: Any) -> Future[_R]: ...
        def map(self, *args: Any, **kwargs: Any) -> Sequence[Future[_R]]: ...


_KEYS = ("name", "retries", "retry_delay", "secret", "always", "undoes", "ignore")
_GENERATOR, _COROUTINE = 0x20, 0x80
# A shorter part of a secret result, such as a user's name, would match ordinary text.
_PART_CHARS_MIN = 8
_SECRET_BYTES_MAX = 9_500

_current: ContextVar[_Call | None] = ContextVar("step", default=None)
_lock = _thread.allocate_lock()
_journals: dict[int, Journal] = {}
_secrets: set[str] = set()
# For each recent call in an exception's handler: the exception, the key, the name, and whether it may undo.
_handlers: deque[tuple[BaseException, str, str, bool]] = deque(maxlen=20)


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
        self.delays: list[Any] = [*retry_delay] if isinstance(retry_delay, (list, tuple)) else [retry_delay]
        if not isinstance(retries, int) or {*map(type, self.delays)} not in (
            {int},
            {float},
            {int, float},
        ):
            raise TypeError("a step's retries is a count, and its retry_delay a number of seconds")
        self.function, self.secret, self.always = function, secret, always
        self.retries, self.undoes = retries, undoes
        self.identity = f"{function.__module__}:{function.__qualname__}:{name}"
        shown = (name or function.__name__)[:100]
        self.name = "".join(x if x.isascii() and (x.isalnum() or x == "-") else "_" for x in shown)
        self.ignore = {ignore} if isinstance(ignore, str) else set(ignore)
        inner = function
        while hasattr(inner, "__wrapped__"):
            inner = inner.__wrapped__
        self.inner = inner
        self.code = getattr(inner, "__code__", None)
        self.names = self.code.co_varnames[: self.code.co_argcount] if self.code else ()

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
        found = self.variables()
        defaults = getattr(self.inner, "__defaults__", None) or ()
        found.update(zip(reversed(self.names), reversed(defaults)))
        found.update(getattr(self.inner, "__kwdefaults__", None) or {})
        found.update(zip(self.names, args))
        found.update({f"*{at}": each for at, each in enumerate(args[len(self.names) :])})
        found.update(kwargs)
        return {name: each for name, each in found.items() if name not in self.ignore}


class _Call:
    """One call of a step in a task."""

    key: str

    def __init__(self, options: Options, args: Any, kwargs: Any) -> None:
        self.options, self.parent = options, _current.get()
        self.journal = _journal()
        self.arguments = options.arguments(args, kwargs)
        self.digests = {name: _digest.of(each) for name, each in self.arguments.items()}
        # A reused step does not call its inner steps, so those count their occurrences apart.
        scope = self.parent.key if self.parent else ""
        files = _effects.contents(_recorded.items(list(self.arguments.values()))[:100])
        call = _digest.of_text(repr((scope, options.identity, sorted(self.digests.items()), files)))
        self.given = _recorded.items([*args, *kwargs.values(), *options.variables().values()])
        self.handled = None if self.parent else sys.exc_info()[1]
        """The exception in whose `except` or `finally` block the call is made."""
        self.inner_problem = ""
        self.key, self.record = self.journal.take(call)
        self.name = self.record["name"] if self.record else self.journal.new_name(options.name)
        self.started = time.time()
        self.outputs: list[bytes] = []
        self.held: list[tuple[Any, str]] = []

    def reuse(self) -> list[Any]:
        """A list with the recorded result, or an empty one if the function must run."""
        record = self.record
        if not record or self.options.always or record.get("failing"):
            return []
        problem = record.get("problem")
        if not problem:
            try:
                data = binascii.a2b_base64(self.journal.result(self.key, record))
                result = _recorded.load(data, self.arguments)
            except Exception as error:  # noqa: BLE001 - the code may have changed
                problem = f"its result cannot be read: {error}"
            else:
                lost = _effects.lost(record.get("files", {}))
                if not lost:
                    _secrets.update(record.get("masks", ()))
                    if record.get("outputs"):
                        _write_outputs(record["outputs"].encode())
                    _step_log.report(self.name, "REUSED", self.started)
                    self._warn_of_clean_up()
                    return [result]
                problem = f"its file {os.path.basename(lost)} is gone or has changed"
        _warn(
            "step.repeated",
            f"the step {self.options.name} runs again, because {problem}. Later steps are still"
            " reused, so it must not undo their work",
        )
        return []

    def _warn_of_clean_up(self) -> None:
        if names := self.journal.take_clean_ups():
            _warn(
                "step.after-clean-up",
                f"an earlier attempt called {names} as it failed, and this one reuses"
                f" {self.options.name}. Set undoes=True on a step that deletes the work of others,"
                " and undoes=False on one that does not",
            )

    def __enter__(self) -> None:
        if self.handled and self.options.undoes:
            self.journal.clear()
        elif self.handled:
            _handlers.append((self.handled, self.key, self.name, self.options.undoes is None))
        _step_log.report(self.name, "RUNNING", self.started)
        self.effects = _effects.Effects(self.options.inner, self.options.ignore)
        self.tokens: tuple[Any, ...] = (
            _current.set(self),
            _step_log.prefix.set(f"[{self.name}] "),
            _step_log.held.set(self.held if self.options.secret else _step_log.held.get()),
        )

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        _step_log.end(f"[{self.name}] ")
        self.effects.stop()
        for token in self.tokens:
            token.var.reset(token)
        if error is not None:
            self.journal.give_back(self.key)
            self._report("FAILED", f"{type(error).__name__}: {error}")

    def finish(self, result: object) -> None:
        """Records the call, and returns when that is durable."""
        masks = _masks(result) if self.options.secret else []
        _secrets.update(masks)
        change = "it always runs" if self.options.always else self._change()
        record = {"problem": change} if change else self._record(result)
        if self.parent and self.options.always:
            self.parent.inner_problem = f"it calls {self.options.name}, which always runs"
        elif self.parent and change:
            self.parent.inner_problem = f"it calls {self.options.name}, which has to run again"
        if not self.options.secret and _secrets and "result" in record:
            data = binascii.a2b_base64(record["result"])
            masks = [x for x in list(_secrets) if x.encode(errors="surrogatepass") in data]
        if self.options.secret and "result" in record:
            # The masks also mark the record as secret, so it needs one.
            masks = masks or [self.key]
        if masks and len(json.dumps([masks, record])) > _SECRET_BYTES_MAX:
            record = {"problem": "its result has a secret, and is too large to be encrypted"}
        try:
            if not (self.handled and self.options.undoes):
                self.journal.add(
                    self.key, record | {"name": self.name, "due": self._is_due()}, masks
                )
        except checkpoint.CheckpointError as error:
            # No `except Exception` around the call may take this for a failure of the step.
            raise SystemExit(f"cannot record the step {self.name}: {error}") from None
        problem = "" if self.options.always else record.get("problem", "")
        self._report("SUCCEEDED", problem and f"not recorded, because {problem}")

    def _is_due(self) -> bool:
        """Whether a later attempt's main process is expected to make this call too."""
        pools = sys.modules.get("multiprocessing")
        return not (self.parent or self.options.always or (pools and pools.parent_process()))

    def _report(self, state: str, message: str) -> None:
        for stream, line in self.held:
            stream.line(line)
        _step_log.report(self.name, state, self.started, message)

    def _change(self) -> str:
        """What the call has changed in the process. Its callers have to run again too."""
        for name, before in self.digests.items():
            if before is not None and _digest.of(self.arguments[name]) != before:
                return f'it changes {name}; return the change, or list it in "ignore"'
        return self.effects.problem(self.given) or self.inner_problem

    def _record(self, result: object) -> dict[str, Any]:
        for name in (name for name, digest in self.digests.items() if digest is None):
            return {"problem": f'its argument {name} cannot be compared; list it in "ignore"'}
        try:
            data = _recorded.dump(result, self.arguments)
        except Exception as error:  # noqa: BLE001 - each library has its own error for that
            return {"problem": f"its result cannot be pickled: {error}"[:200]}
        record: dict[str, Any] = {"result": binascii.b2a_base64(data, newline=False).decode()}
        if files := self.effects.files(_recorded.items(result)[:100]):
            record["files"] = files
        if self.outputs:
            record["outputs"] = b"".join(self.outputs).decode()
        return record


def _journal() -> Journal:
    with _lock:
        if os.getpid() not in _journals:
            _step_log.install()
            given = os.environ.get("SIGNALBOX_SECRET_VARIABLES", "").split()
            _secrets.update(x for x in map(os.getenv, given) if x and len(x) >= _PART_CHARS_MIN)
            _journals[os.getpid()] = Journal()
        return _journals[os.getpid()]


def _warn(code: str, text: str) -> None:
    import importlib

    importlib.import_module("signalbox.task")._warn(code, text)


def failed(error: BaseException) -> None:
    """Marks the calls that have handled the exception that ends the attempt. They are not reused."""
    causes: list[BaseException] = [error]
    for each in causes:
        causes += (x for x in (each.__cause__, each.__context__) if x and x not in causes)
    for handled, key, name, may_undo in list(_handlers):
        if any(handled is each for each in causes):
            _journal().add(key, {"name": name, "failing": True, "may_undo": may_undo}, [])


def ended() -> None:
    """Warns of the finished calls of earlier attempts that this one has not made."""
    journal = _journals.get(os.getpid())
    if journal and (names := journal.unused()):
        _warn(
            "step.other-calls",
            f"an earlier attempt finished {len(names)} calls that this one has not made with the"
            f" same arguments, so their work may be repeated: {', '.join(names[:10])}",
        )


def _masks(result: object) -> list[str]:
    texts = (
        x.decode(errors="ignore") if isinstance(x, bytes) else x for x in _recorded.items(result)
    )
    least = 1 if isinstance(result, (str, bytes)) else _PART_CHARS_MIN
    return sorted({each for each in texts if isinstance(each, str) and len(each) >= least})


def _write_outputs(lines: bytes) -> None:
    with open(os.environ["SIGNALBOX_VALUES"], "ab") as file:
        file.write(lines)
    wrote(lines)


def wrote(lines: bytes) -> None:
    """Records the outputs, events and warnings of the running steps, to repeat them on reuse."""
    call = _current.get()
    while call:
        call.outputs.append(lines)
        call = call.parent


def _begin(options: Options, args: Any, kwargs: Any) -> _Call | None:
    """None where a step is a plain call."""
    flow = sys.modules.get("signalbox._flow")
    if flow and flow.active():
        raise flow.JobError(
            f"the step {options.name} would run when the job is compiled; call it inside a task,"
            " or use @flow instead of @job"
        )
    try:
        return _Call(options, args, kwargs) if checkpoint._is_durable() else None
    except checkpoint.CheckpointError as error:
        raise SystemExit(f"cannot start the step {options.name}: {error}") from None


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


def retried(options: Options, call: Callable[[], Any]) -> Any:
    tries = 0
    while True:
        tries += 1
        try:
            return call()
        except Exception as error:  # noqa: BLE001 - _delay raises it
            time.sleep(_delay(options, tries, error))


async def retried_later(options: Options, call: Callable[[], Any]) -> Any:
    import asyncio

    tries = 0
    while True:
        tries += 1
        try:
            return await call()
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


def _blocking(options: Options) -> Any:
    # Not the innermost function, which a decorator such as `contextmanager` uses in its own way.
    is_lazy = bool(getattr(getattr(options.function, "__code__", 0), "co_flags", 0) & _GENERATOR)

    def run(args: Any, kwargs: Any) -> Any:
        whole = _variables.listed if is_lazy else lambda result: result
        return retried(options, lambda: whole(options.function(*args, **kwargs)))

    def call(*args: Any, **kwargs: Any) -> Any:
        if wants_state(options, kwargs):
            return _futures().State.of(lambda: call(*args, **kwargs))
        args, kwargs = resolved(options, args, kwargs)
        own = _begin(options, args, kwargs)
        if not own:
            result = run(args, kwargs)
        elif reused := own.reuse():
            result = reused[0]
        else:
            with own:
                result = run(args, kwargs)
            own.finish(result)
        return iter(result) if is_lazy else result

    return call


def _asynchronous(options: Options) -> Any:
    import asyncio

    def run(args: Any, kwargs: Any) -> Any:
        return retried_later(options, lambda: options.function(*args, **kwargs))

    async def call(*args: Any, **kwargs: Any) -> Any:
        if wants_state(options, kwargs):
            return await _futures().State.of_later(call(*args, **kwargs))
        args, kwargs = resolved(options, args, kwargs)
        own = _begin(options, args, kwargs)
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
    for key in keys.keys() - set(_KEYS):
        raise TypeError(f"a step has no option {key}; it has {', '.join(_KEYS)}")
    options = Options(function, **keys)
    is_async = options.code and options.code.co_flags & _COROUTINE
    call = functools.wraps(function)(_asynchronous(options) if is_async else _blocking(options))
    vars(call).update(submit=_parallel("submit", call), map=_parallel("map_over", call))
    vars(call).update(fn=function, with_options=lambda **more: step(function, **keys | more))
    return _Method(call) if options.names[:1] == ("self",) else call
