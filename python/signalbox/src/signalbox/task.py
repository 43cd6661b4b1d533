"""Parameters, the data window and outputs, for a program that runs as a Signalbox task.

These functions use the task's environment variables and never call a server. The module needs only
the standard library.
"""

import datetime as dt
import enum
import json
import os
import re
import sys
import uuid
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from types import ModuleType
from typing import Any, TypeVar, overload

__all__ = [
    "TaskError",
    "TaskInfo",
    "Window",
    "announce",
    "assets_dir",
    "in_task",
    "info",
    "param",
    "params",
    "send",
    "set_output",
    "set_outputs",
    "tick",
    "warn",
    "window",
]

_T = TypeVar("_T")
_D = TypeVar("_D")

_PARAM_PREFIX = "SIGNALBOX_PARAM_"
_OUTPUT_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]{0,127}")
_REQUIRED: Any = object()


class TaskError(Exception):
    """A parameter is missing or invalid, an output is invalid, or the program is not a task."""


@dataclass(frozen=True)
class TaskInfo:
    """The attempt that this program runs as."""

    run_id: str
    job: str
    task: str
    attempt: int
    """Starts at 1."""
    item: str | None
    """The task's item in a `for-each` loop."""


@dataclass(frozen=True)
class Window:
    """The interval of data that a run covers. Both times have the schedule's UTC offset."""

    start: dt.datetime
    end: dt.datetime
    date: dt.date
    """The date on which the window starts."""


def in_task() -> bool:
    """Returns whether this program runs as a task."""
    return "SIGNALBOX_RUN" in os.environ


def info() -> TaskInfo:
    """Returns the run, task and attempt."""
    return TaskInfo(
        run_id=_variable("SIGNALBOX_RUN"),
        job=_variable("SIGNALBOX_JOB"),
        task=_variable("SIGNALBOX_TASK"),
        attempt=int(_variable("SIGNALBOX_ATTEMPT_NUMBER")),
        item=os.environ.get("SIGNALBOX_EACH"),
    )


def assets_dir() -> Path:
    """Returns the read-only directory with the job's assets."""
    if in_task() and not os.environ.get("SIGNALBOX_ASSETS"):
        raise TaskError('the job has no assets; list its files under "assets"')
    return Path(_variable("SIGNALBOX_ASSETS"))


def params() -> dict[str, str]:
    """Returns all parameters of the run as text."""
    return {
        name.removeprefix(_PARAM_PREFIX): value
        for name, value in os.environ.items()
        if name.startswith(_PARAM_PREFIX)
    }


@overload
def param(name: str) -> str: ...
@overload
def param(name: str, *, default: _D) -> str | _D: ...
@overload
def param(name: str, type: type[_T] | Callable[[str], _T]) -> _T: ...
@overload
def param(name: str, type: type[_T] | Callable[[str], _T], *, default: _D) -> _T | _D: ...
def param(name: str, type: Callable[..., Any] = str, *, default: Any = _REQUIRED) -> Any:
    """Returns a parameter of the run.

    `type` is `str`, `int`, `float`, `bool`, `date`, `datetime`, or any function of the text, such
    as `json.loads`. `default` is returned if the parameter is missing or empty.
    """
    text = os.environ.get(_PARAM_PREFIX + name)
    if not text and default is not _REQUIRED:
        return default
    if text is None:
        if not in_task():
            raise _not_in_task(_PARAM_PREFIX + name)
        known = ", ".join(sorted(params())) or "none"
        raise TaskError(f'the run has no parameter "{name}"; it has {known}')
    try:
        return _PARSERS.get(type, type)(text)
    except (ValueError, ArithmeticError) as error:
        raise TaskError(f'the parameter "{name}" has the invalid value {text!r}: {error}') from None


def tick() -> dt.datetime:
    """Returns the run's scheduled time."""
    return _scheduled("tick")


def window() -> Window:
    """Returns the run's data window."""
    start = _scheduled("window_start")
    date = param("window_date", dt.date, default=start.date())
    return Window(start, _scheduled("window_end"), date)


def set_output(name: str, value: object, *, typed: bool = False) -> None:
    """Sets an output, which later tasks can read if this task succeeds.

    Lists and dicts are written as JSON, dates and times in ISO 8601. None, NaT and pandas' NA are
    the empty value. With `typed`, the output keeps its JSON type, so that a list is a list in SQL.
    That needs Signalbox 0.4.0 on the worker.
    """
    _append(_line(name, value, typed))


def set_outputs(outputs: Mapping[str, object] | None = None, /, **more: object) -> None:
    """Sets several outputs. If one of them is invalid, none is set."""
    _append(b"".join(_line(name, value) for name, value in {**(outputs or {}), **more}.items()))


def announce(
    dataset: str,
    fields: Mapping[str, object] | None = None,
    *,
    window: Window | dt.date | tuple[dt.date | str, dt.date | str] | None = None,
    rows: int | None = None,
    columns: Mapping[str, object] | None = None,
    description: str | None = None,
) -> None:
    """Announces an update of a dataset, which is recorded if this task succeeds.

    `window` is one day, or a start and an exclusive end. The default is the run's window. Dates and
    times without a time zone are in UTC. This needs Signalbox 0.4.0 on the worker.

    The dataset's page shows `rows`, `description` and `columns`, which maps names to types.
    """
    types = None if columns is None else {str(name): str(kind) for name, kind in columns.items()}
    details = {"rows": rows, "columns": types, "description": description}
    update: dict[str, object] = {"dataset": dataset, "fields": fields}
    update.update({key: value for key, value in details.items() if value is not None})
    if isinstance(window, Window):
        window = (window.start, window.end)
    elif isinstance(window, dt.date) and not isinstance(window, dt.datetime):
        window = (window, window + dt.timedelta(days=1))
    if window is not None:
        if not isinstance(window, (tuple, list)) or len(window) != 2:
            raise TaskError(f"{window!r} is not a window; give a date, or a start and an end")
        update["window_start"], update["window_end"] = map(_with_zone, window)
    _append(_line("signalbox_update", update, typed=True))


def send(event: str, id: str | int, fields: Mapping[str, object] | None = None) -> None:
    """Sends an event if this task succeeds, atomically with storing the task's state.

    The task must list the event in `sends`. A job triggered by it starts one run for each `id`.
    """
    _append(_line("signalbox_event", {"event": event, "id": str(id), "fields": fields}, typed=True))


def warn(text: str, code: str = "custom") -> None:
    """Adds a warning to the run's result, if this task succeeds.

    `code` has lower-case letters, digits, "-" and "_". This needs Signalbox 0.7.0 on the worker.
    A strict task that does not accept the code exits here, with the exit code 1.
    """
    if not re.fullmatch(r"[a-z][a-z0-9_-]{0,63}", code):
        raise TaskError(
            f'"{code}" is not a warning code; use lower-case letters, digits, "-" and "_"'
        )
    _warn(code, text)


def _warn(code: str, text: str) -> None:
    _append(_line("signalbox_warning", f"{code}: {text}", typed=True))
    strict, *accepted = os.environ.get("SIGNALBOX_STRICT", "").split(",")
    if strict == "true" and code not in accepted:
        sys.exit(f"the task is strict, and does not accept {code}: {text}")


def _with_zone(time: dt.date | str) -> dt.date | str:
    if isinstance(time, dt.datetime) and not time.tzinfo:
        return time.replace(tzinfo=dt.timezone.utc)
    return time


def _append(lines: bytes) -> None:
    with open(_variable("SIGNALBOX_VALUES"), "ab") as file:
        file.write(lines)
    if steps := sys.modules.get("signalbox._step_call"):
        steps.wrote(lines)


def _variable(name: str) -> str:
    if name not in os.environ:
        raise _not_in_task(name)
    return os.environ[name]


def _not_in_task(variable: str) -> TaskError:
    return TaskError(f"this program is not running as a Signalbox task: {variable} is not set")


def _scheduled(name: str) -> dt.datetime:
    if in_task() and name not in params():
        raise TaskError(
            f'the run has no parameter "{name}"; give the job a schedule, or pass -p {name}=TIME'
        )
    return param(name, dt.datetime)


def _parse_bool(text: str) -> bool:
    if text not in ("true", "false"):
        raise ValueError('expected "true" or "false"')
    return text == "true"


def _parse_datetime(text: str) -> dt.datetime:
    # Python 3.10 accepts neither "Z" nor a fraction with other than three or six digits.
    text = re.sub(r"Z$", "+00:00", text)
    text = re.sub(r"\.(\d+)", lambda digits: f".{digits[1]:0<6.6}", text)
    time = dt.datetime.fromisoformat(text)
    return time if time.tzinfo else time.replace(tzinfo=dt.timezone.utc)


_PARSERS: dict[object, Callable[[str], object]] = {
    bool: _parse_bool,
    dt.date: dt.date.fromisoformat,
    dt.datetime: _parse_datetime,
}


def _line(name: str, value: object, typed: bool = False) -> bytes:
    if name == "state":
        raise TaskError('the output name "state" is reserved for the state of the task')
    if not _OUTPUT_NAME.fullmatch(name):
        raise TaskError(
            f"{name!r} is not a valid output name; use at most 128 letters, digits and "
            "underscores, and do not start with a digit"
        )
    try:
        if typed:
            return f"{name}:={_json(_plain(value))}\n".encode()
        text = _format(_plain(value))
        if re.search("[\n\r\0]", text):
            raise ValueError("it has a line break or NUL; encode it, for example with json.dumps")
        return f"{name}={text}\n".encode()
    except (TypeError, ValueError) as error:
        raise TaskError(f'cannot set the output "{name}": {error}') from None


# The client also converts parameters with the functions below. They are in this file because users
# copy it into their projects, so it cannot import the rest of the package.


def _format(plain: object) -> str:
    if plain is None:
        return ""
    if isinstance(plain, str):
        return plain
    if isinstance(plain, (float, Decimal)):
        # Without an exponent, like the outputs of SQL tasks.
        return format(Decimal(str(plain)), "f")
    return _json(plain)


def _json(plain: object) -> str:
    try:
        # `default` is called only for Decimal values.
        return json.dumps(
            plain, default=_format, ensure_ascii=False, allow_nan=False, separators=(",", ":")
        )
    except ValueError:
        raise ValueError("JSON cannot hold NaN or infinity; remove or replace them") from None


def _plain(value: Any) -> object:
    """Converts a value to JSON's types and Decimal without loss, or raises TypeError."""
    kind = type(value)
    library = kind.__module__.partition(".")[0]
    if value is None or (library == "pandas" and kind.__name__ in ("NaTType", "NAType")):
        return None
    if library == "numpy" and hasattr(value, "dtype"):
        return _from_numpy(value)
    if isinstance(value, enum.Enum):
        return _plain(value.value)
    if isinstance(value, (str, int, float, Decimal)):
        return value
    if isinstance(value, (dt.date, dt.time)):
        return value.isoformat()
    if isinstance(value, uuid.UUID):
        return str(value)
    if isinstance(value, os.PathLike):
        return _plain(os.fspath(value))
    if isinstance(value, Mapping):
        entries = {_format(_plain(key)): _plain(item) for key, item in value.items()}
        if len(entries) < len(value):
            raise TypeError("two keys of a mapping have the same text")
        return entries
    if isinstance(value, (bytes, bytearray, memoryview)):
        raise _unsupported(kind.__name__)
    if isinstance(value, Sequence):
        return [_plain(item) for item in value]
    for method in ("tolist", "to_list", "as_py"):  # The arrays of pandas, Polars and Arrow.
        if hasattr(kind, method):
            return _plain(getattr(value, method)())
    raise _unsupported(kind.__name__)


def _from_numpy(value: Any) -> object:
    # tolist() turns times and durations with nanoseconds into integers.
    if value.dtype.kind in "mVc" or value.dtype.char == "g":
        raise _unsupported(value.dtype.name)
    if value.dtype.kind != "M":
        return _plain(value.tolist())
    if value.ndim:
        return [_plain(item) for item in value]
    time = value.tolist()
    if isinstance(time, int) and (microseconds := value.astype("datetime64[us]")) == value:
        time = microseconds.tolist()
    return str(value) if isinstance(time, int) else _plain(time)


def _unsupported(kind: str) -> TypeError:
    return TypeError(f"the type {kind} is not supported; convert it to text, a number or a list")


class _Decorator(ModuleType):
    """Makes this module usable as `@task`, because importing it rebinds `signalbox.task` to it."""

    def __call__(self, *args: Any, **keys: Any) -> Any:
        return self.__getattr__("__call__")(*args, **keys)

    def __getattr__(self, name: str) -> Any:
        # Asks the package for the decorator that this module has replaced.
        decorator = sys.modules["signalbox"].__getattr__("task")
        # The task types of extensions are known once the compiler is loaded.
        types = getattr(sys.modules.get("signalbox._keys"), "TaskTypes", type(decorator))
        if name not in {**vars(types), **vars(type(decorator))} or name == "__getattr__":
            raise AttributeError(f"module {self.__name__!r} has no attribute {name!r}")
        return getattr(decorator, name)


if __name__ == "signalbox.task":
    sys.modules[__name__].__class__ = _Decorator
