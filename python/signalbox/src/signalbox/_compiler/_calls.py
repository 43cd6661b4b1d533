"""Handles each function call that a job's function makes at compile time.

Calls of the project's own functions are compiled too. A placeholder may be put in a container, or
passed to a function listed here, which then runs at run time. Other uses of one are errors.
"""

from __future__ import annotations

import builtins
import datetime as dt
import functools
import importlib
import inspect
import os
import sys
import types
import typing
from collections import deque
from collections.abc import Callable
from typing import Any

from signalbox import _flow
from signalbox._flow import JobError
from signalbox._runtime import _exchange, _outputs

from . import _loops, _references, _rewrite, _sources, _work
from ._references import Value, inside, tracer

# The functions without side effects, by module. An empty string means all of its functions.
_PURE = {
    "builtins": "abs all any bool dict divmod enumerate float format frozenset getattr int isinstance len"
    " list max min pow range repr reversed round set slice sorted str sum tuple zip",
    "collections": "Counter OrderedDict",
    "datetime": "",
    "decimal": "Decimal",
    "inspect": "cleandoc",
    "itertools": "chain product",
    "json": "dumps loads",
    "math": "",
    "operator": "add mul sub",
    "pathlib": "Path PurePath PurePosixPath",
    "posixpath": "basename dirname join normpath splitext",
    "re": "escape findall fullmatch match search split sub",
    "shlex": "join quote split",
    "statistics": "",
    "textwrap": "",
    "urllib": "quote quote_plus urlencode urljoin urlparse",
    "uuid": "UUID",
    "zoneinfo": "ZoneInfo",
}
# These functions never inspect the items they store or reorder, so the items can be placeholders.
_ARRANGE = {
    "builtins": "callable dict enumerate getattr iter len list next reversed setattr tuple zip",
    "collections": "OrderedDict defaultdict deque",
    "copy": "copy deepcopy",
    "dataclasses": "replace",
    "functools": "partial",
    "itertools": "chain chain.from_iterable islice pairwise product zip_longest",
    "types": "SimpleNamespace",
    "typing": "cast",
}
_CONTAINER_METHODS = (
    "append appendleft copy extend get insert items keys pop setdefault update values"
)
_CHANGES = (
    *("add", "append", "appendleft", "clear", "discard", "extend", "insert", "pop", "popitem"),
    *("popleft", "remove", "reverse", "setdefault", "sort", "update"),
)
_CALL_BACK = (map, filter, functools.reduce)
_LAZY = (enumerate, reversed, zip)
_READ_SETTINGS = ("getenv", "exists", "is_file", "is_dir", "glob", "read_text", "getLogger")
_LOGS = ("debug", "info", "warning", "error", "critical")


def _among(table: dict[str, str], function: Any) -> bool:
    owner = getattr(function, "__self__", None)
    holder = owner if isinstance(owner, type) else function
    module = (getattr(holder, "__module__", None) or "").partition(".")[0].lstrip("_")
    names = table.get(module)
    return names is not None and (
        not names or getattr(function, "__qualname__", "") in names.split()
    )


def callee(function: Any) -> Any:
    if isinstance(function, Value) or not _flow.active():
        return function
    return functools.partial(_call, function)


def _call(function: Any, /, *args: Any, **kwargs: Any) -> Any:
    if isinstance(function, functools.partial):
        return _call(function.func, *function.args, *args, **{**function.keywords, **kwargs})
    owner = getattr(function, "__self__", None)
    owner = None if isinstance(owner, types.ModuleType) else owner
    if isinstance(function, _flow.Job):
        with tracer().in_order():
            return function(*args, **kwargs)
    if type(function if owner is None else owner).__module__ in (_flow.__name__, _loops.__name__):
        return function(*args, **kwargs)
    own = _own(function)
    if own:
        with tracer().in_order():
            return own(*args, **kwargs)
    if _reads_clock(function, owner, args):
        return frozen(f"{function.__qualname__}()", lambda: function(*args, **kwargs))
    if isinstance(function, type) and _sources.clock_fields(function):
        given = inspect.signature(function).bind_partial(*args, **kwargs).arguments
        for name in (each for each in _sources.clock_fields(function) if each not in given):
            if (default := frozen(f"the default of {name}", lambda: None)) is not None:
                kwargs[name] = default
    if function in (any, all) and getattr(args[0], "_is_lazy", False):
        raise JobError(f"{function.__name__}() cannot stop at a task's result; pass it a list")
    _check_state(function, owner, args, sys._getframe(1).f_globals)
    if function in _CALL_BACK and args and not isinstance(args[-1], Value):
        return function(args[0] and callee(args[0]), *args[1:], **kwargs)
    if _is_output(function, owner):
        return _output(function, owner, args, kwargs)
    if _arranges(function, owner, args):
        return function(*args, **kwargs)
    is_pure = _among(_PURE, function) or isinstance(
        owner, (str, dt.date, dt.timedelta, dict, os.PathLike)
    )
    if is_pure and function not in (any, all, *_LAZY):
        args = tuple(list(each) if _outputs.is_iterator(each) else each for each in args)
    if not inside(
        (args, kwargs, owner if isinstance(owner, (str, list, tuple, os.PathLike)) else None)
    ):
        _require_no_effect(function, owner)
        _work.called(function, owner, args)
        return function(*args, **kwargs)
    return _with_values(function, owner, args, kwargs)


def frozen(what: str, read: Callable[[], Any]) -> Any:
    """Rejects a clock value read at compile time. Version 1 only warns, as it may be intended."""
    if tracer().version > 1:
        return Value("refused", _sources.frozen(what))
    tracer().warn(_sources.frozen(what))
    return read()


def _is_conditional() -> bool:
    """Whether the code being compiled is inside a branch or loop that is decided at run time."""
    return bool(tracer().loop) or not all(each.test.as_released for each in tracer().guards)


def _check_state(function: Any, owner: Any, args: tuple[Any, ...], shared: dict[str, Any]) -> None:
    """Rejects mutations in a run-time branch or loop: they would happen once, at compile time."""
    if function is next and (_is_conditional() or any(isinstance(x, Value) for x in args[:1])):
        raise JobError("next() cannot depend on the run; make a list and use an index")
    if _is_conditional() and getattr(function, "__name__", "") in _CHANGES:
        for name in (name for name, each in shared.items() if each is owner is not None):
            raise JobError(
                f"a branch or loop that depends on the run cannot change {name} in place"
            )
    for each in args if function not in (isinstance, callable) else ():
        _references.consume(each)


def _own(function: Any) -> Any:
    """Returns the function rewritten by `_rewrite` if it is user code or defines tasks."""
    if isinstance(function, types.MethodType):
        inner = _own(function.__func__)
        return inner and functools.partial(inner, function.__self__)
    if isinstance(function, type):
        has_own_new = inspect.getattr_static(function, "__new__") is not vars(object)["__new__"]
        is_plain = type(function) is type and not has_own_new
        inner = is_plain and _own(inspect.getattr_static(function, "__init__"))
        return inner and functools.partial(_construct, function, inner)
    if not isinstance(function, types.FunctionType):
        call = getattr(type(function), "__call__", None)  # noqa: B004
        return isinstance(call, types.FunctionType) and _own(types.MethodType(call, function))
    wraps_own = hasattr(function, "__wrapped__") and _own(_exchange.undecorated(function))
    if not _sources.is_own(function.__code__.co_filename) and not any(
        type(each).__module__ == _flow.__name__ for each in function.__globals__.values()
    ):
        # Library code is not rewritten, but a wrapper around user code may be called as it is.
        return wraps_own and function
    return _rewrite.rewritten(function, importlib.import_module("signalbox._compiler._syntax"))


def _construct(kind: Any, init: Callable[..., None], /, *args: Any, **kwargs: Any) -> Any:
    made = object.__new__(kind)
    init(made, *args, **kwargs)
    return made


def _reads_clock(function: Any, owner: Any, args: tuple[Any, ...]) -> bool:
    name = getattr(function, "__name__", "")
    module = (getattr(function, "__module__", None) or "").partition(".")[0]
    if isinstance(owner, type) and issubclass(owner, dt.date) or module in ("arrow", "pendulum"):
        return name in ("now", "utcnow", "today", "yesterday")
    if module == "time":
        given = len(args) - (name == "strftime")
        return name in ("time", "time_ns") or (
            name in ("ctime", "gmtime", "localtime", "strftime") and not given
        )
    if name in ("Timestamp", "datetime64", "to_datetime"):
        return bool(args) and isinstance(args[0], str) and args[0] in ("now", "today")
    is_random = owner is not None and owner is getattr(sys.modules.get("random"), "_inst", None)
    return tracer().version > 1 and (is_random or (module == "uuid" and name in ("uuid1", "uuid4")))


def _is_output(function: Any, owner: Any) -> bool:
    logger = getattr(sys.modules.get("logging"), "Logger", ())
    is_log = isinstance(owner, logger) or getattr(function, "__module__", "") == "logging"
    return function is builtins.print or (is_log and function.__name__ in _LOGS)


def _output(function: Any, owner: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
    """Handles `print` and logging calls. Version 2 adds a task, so that each run logs the text."""
    if tracer().version == 1:
        function(*(each.__repr__() if isinstance(each, Value) else each for each in args), **kwargs)
    elif function is builtins.print:
        kept = {name: each for name, each in kwargs.items() if name in ("sep", "end")}
        tracer().compute(
            "print", Value("call", print, [x if inside(x) else str(x) for x in args], kept)
        )
    else:
        logger = Value("call", sys.modules["logging"].getLogger, (owner and owner.name,), {})
        tracer().compute("log", Value("method", logger, function.__name__, args, {}))


def _arranges(function: Any, owner: Any, args: tuple[Any, ...]) -> bool:
    """Whether the call only stores or reorders its placeholders, so it can run at compile time."""
    name = getattr(function, "__name__", "")
    if isinstance(owner, (list, dict, deque)) and name in _CONTAINER_METHODS.split():
        return not (name in ("get", "extend", "update") and args and isinstance(args[0], Value))
    if isinstance(function, type) and (
        issubclass(function, BaseException) or hasattr(function, "_fields")
    ):
        return True
    if isinstance(function, type) and hasattr(function, "__dataclass_fields__"):
        return tracer().version == 1 or not hasattr(function, "__post_init__")
    if function in (isinstance, type) or (function is getattr and args[2:]):
        return not isinstance(args[0], Value)
    opaque = [
        each for each in args if isinstance(each, Value) and not _references.length(each._hint)
    ]
    return _among(_ARRANGE, function) and not (
        opaque and _among(_PURE, function) and function is not getattr
    )


def _require_no_effect(function: Any, owner: Any) -> None:
    """Rejects possible side effects in a run-time branch or loop: they would happen only once."""
    name = getattr(function, "__name__", type(function).__name__)
    is_plain = (
        owner is not None
        and not isinstance(owner, os.PathLike)
        and (type(owner).__module__ in ("builtins", "datetime", "decimal", "collections", "re"))
    )
    is_path = isinstance(owner, os.PathLike) and hasattr(sys.modules["pathlib"].PurePath, name)
    if not (
        not _is_conditional()
        or is_plain
        or is_path
        or _among(_PURE, function)
        or name in _READ_SETTINGS
        or owner is os.environ
        or hasattr(function, "model_fields")
        or hasattr(function, "__members__")
        or hasattr(function, "__dataclass_fields__")
        or function is hasattr
    ):
        raise JobError(
            f"{name}() would run once, when the job is compiled, and not in each run of its"
            " branch or loop; call it before that, or inside a task"
        )


def _with_values(function: Any, owner: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    name = getattr(function, "__name__", type(function).__name__)
    if function is isinstance and _stand_in(args[0]) is not None:
        return isinstance(_stand_in(args[0]), args[1])
    if function is str and len(args) == 1 and isinstance(args[0], Value):
        return _references.formatted(args[0], "", "")
    if isinstance(owner, (str, dict, list, tuple, dt.date, dt.timedelta, os.PathLike)):
        if name in _references.METHODS:
            return _references.method(owner, name, args, kwargs)
    elif _among(_PURE, function):
        found = _as_released(function, args, kwargs) if name == "split" else []
        return found[0] if found else _deferred(function, owner, args, kwargs)
    elif hasattr(function, "model_fields") or hasattr(function, "__dataclass_fields__"):
        return Value("call", function, args, kwargs, hint=function)
    elif hasattr(function, "__members__"):
        return Value("call", function, args, kwargs)
    found = _as_released(function, args, kwargs)
    if not found:
        raise JobError(
            f"{name}() cannot get {inside((args, kwargs, owner))[0]!r}, which is known only when"
            " the job runs; pass the value to a task, and call it there"
        )
    return found[0]


def _deferred(function: Any, owner: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Value:
    if isinstance(owner, type):
        return Value("method", owner, function.__name__, args, kwargs)
    if function in (*_LAZY, range) or function.__module__ == "itertools":
        listed = Value("listed", Value("call", function, args, kwargs), hint=list)
        return listed if function is range else _references.iterator(listed)
    kinds = {
        len: int,
        sorted: list,
        all: bool,
        any: bool,
        isinstance: bool,
        sum: float,
        round: float,
    }
    hint = kinds.get(function) or (function if isinstance(function, type) else None)
    if (
        function in (list, sorted)
        and isinstance(args[0], Value)
        and _references.is_list(args[0]._hint)
    ):
        hint = args[0]._hint
    return _references.call(function, args, kwargs, hint)


def _as_released(function: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> list[Any]:
    """In version 1, returns [result] if the function keeps placeholder text intact, else []."""
    found = _references.on_text(function, args, kwargs) if tracer().version == 1 else []
    return list(map(_references.lifted, found))


def _stand_in(value: Value) -> object:
    """Returns a substitute for the placeholder in `isinstance`, or None if its type is unknown."""
    if value._tag == "text":
        return ""
    is_handle = value._tag == "result" and not value._operands[0].task
    return (
        object()
        if is_handle
        or (
            tracer().version == 1
            and is_never_none(value)
            and value._tag == "result"
            and value._hint in (None, type(None))
        )
        else None
    )


def is_never_none(value: Value) -> bool:
    hint = value._hint
    is_typed = hint not in (None, Any, object) and not _references.is_union(hint)
    if value._tag == "param":
        is_optional = f"${{{value._path}}}" in tracer().optional
        return not is_optional and type(None) not in typing.get_args(hint)
    if value._tag != "result":
        return value._template is not None and value._hint is str
    step = value._operands[0]
    if not step.task or step.mapped:
        return True
    # In version 1, the result of a task that returns nothing serves as a handle for `needs`.
    return tracer().version == 1 and (
        is_typed or _sources.returns_nothing(_exchange.undecorated(step.task))
    )
