"""Calls a job's function with placeholders, and records its tasks as a job document."""

from __future__ import annotations

import datetime as dt
import functools
import inspect
import operator
import os
import re
import sys
import typing
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from signalbox import _exchange, _flow, _keys, _misuse
from signalbox._flow import Job, JobError, Task
from signalbox._references import (
    Condition,
    Reference,
    Result,
    condition,
    hints,
    is_list,
    item_type,
    negation,
)

_TIMES = ("tick", "window_start", "window_end", "window_date")
_NOT_TEXT = (int, float, bool)
_TASK_LISTS = ("needs", "tears-down", "artifacts-from")
_TYPES: dict[object, str] = {
    str: "text",
    int: "integer",
    float: "number",
    bool: "boolean",
    dt.date: "date",
    dt.time: "time",
    dt.datetime: "datetime",
    dt.timedelta: "duration",
    dict: "object",
}


@contextmanager
def active(builder: object) -> Iterator[None]:
    _flow.builders.append(builder)
    try:
        yield
    finally:
        _flow.builders.pop()


def unique(base: str, given: object, taken: Mapping[str, object]) -> str:
    if given is not None:
        if str(given) in taken:
            raise JobError(f'two tasks are named "{given}"')
        return str(given)
    names = (base if count == 1 else f"{base}_{count}" for count in range(1, len(taken) + 2))
    return next(name for name in names if name not in taken)


def bind(
    function: Callable[..., Any], args: Any, kwargs: Any, partial: bool = False
) -> dict[str, Any]:
    """The given arguments by name."""
    signature = inspect.signature(function)
    try:
        given = (signature.bind_partial if partial else signature.bind)(*args, **kwargs).arguments
    except TypeError as error:
        raise JobError(f"{function.__name__}(): {error}") from None
    named: dict[str, Any] = {}
    for name, value in given.items():
        kind = signature.parameters[name].kind
        if kind in (inspect.Parameter.POSITIONAL_ONLY, inspect.Parameter.VAR_POSITIONAL):
            raise JobError(f"{function.__name__}() gets its arguments by name; make {name} a list")
        named.update(value if kind is inspect.Parameter.VAR_KEYWORD else {name: value})
    return named


def mapped_argument(function: Callable[..., Any], arguments: Mapping[str, Any]) -> str:
    """The argument that is a list, although its parameter takes one item."""
    wanted = hints(function)
    certain: list[str] = []
    possible: list[str] = []
    for name, value in arguments.items():
        if isinstance(value, Reference):
            outer, inner = is_list(value._hint), is_list(item_type(value._hint))
        else:
            outer = isinstance(value, (list, tuple, range, set))
            inner = outer and bool(value) and all(isinstance(each, (list, tuple)) for each in value)
        if is_list(wanted.get(name)) and len(arguments) > 1:
            outer = bool(inner) and not is_list(item_type(wanted.get(name)))
        if outer is not False:
            (certain if outer else possible).append(name)
    found = certain or possible
    if len(found) != 1:
        raise JobError(
            f"{function.__name__}.map() needs exactly one argument that is a list of what its"
            f" parameter takes, but has {', '.join(found) or 'none'}. Annotate the parameters and"
            " results, or map over one list of dictionaries"
        )
    return found[0]


def parameter(hint: Any, default: object) -> object:
    """The declaration of a job's parameter."""
    declared: dict[str, object] = {}
    members = [each for each in typing.get_args(hint) if each is not type(None)]
    if type(None) in typing.get_args(hint) and len(members) == 1:
        declared["nullable"], hint = True, members[0]
    choices = typing.get_args(hint) if typing.get_origin(hint) is typing.Literal else ()
    choices = choices or tuple(each.value for each in getattr(hint, "__members__", {}).values())
    if choices:
        declared["choices"], hint = list(choices), type(choices[0])
    if hint is None and isinstance(default, (list, tuple, dict, int, float, dt.date)):
        hint = type(default)
    kind = "list" if is_list(hint) else _TYPES.get(typing.get_origin(hint) or hint)
    if kind:
        declared["type"] = kind
    if item_type(hint) in _TYPES:
        declared["items"] = _TYPES[item_type(hint)]
    if default is None:
        declared["required"] = False
    elif default is not inspect.Parameter.empty:
        return {**declared, "default": default} if declared else default
    return declared or {"type": "text"}


def project_version(project: Path) -> int:
    """The project's `job-version`. It is read by lines, because tomllib needs Python 3.11."""
    file, table = project / "pyproject.toml", ""
    for line in file.read_text("utf-8-sig", "replace").splitlines() if file.is_file() else ():
        key, _, value = re.sub(r"#.*|\s", "", line).partition("=")
        key = re.sub("[\"']", "", key)
        if key.startswith("["):
            table = key.strip("[]") + "."
        elif table + key == "tool.signalbox.job-version" and value in ("1", "2"):
            return int(value)
        elif re.match(r"tool\.signalbox[.=].*job[-_]version", f"{table}{key}={value}"):
            raise JobError(
                f"{file} has `{line.strip()}`; write job-version = 1 or job-version = 2 under"
                " [tool.signalbox]"
            )
    return 1


class Tracer:
    """The builder that compiles one job."""

    def __init__(
        self, job: Job[..., Any], locate: Callable[[Any], str], version: int, file: str = ""
    ) -> None:
        """`locate` gives a function's `python` key. Lines are recorded for `file`."""
        self.job = job
        self.locate = locate
        self.version = job.keys.get("version", version)
        self.file = file
        self.tasks: dict[str, dict[str, Any]] = {}
        self.lines: dict[str, int] = {}
        self.conditions: list[Condition] = []
        self.used: dict[str, Reference] = {}
        self.sources: set[str] = set()
        self.optional: set[str] = set()
        self.globals = _exchange.undecorated(job).__globals__
        self.globals_on_workers = dict(self.globals)

    def document(self) -> dict[str, Any]:
        function, keys = self.job.function, dict(self.job.keys)
        params, references = {}, {}
        types = hints(function)
        for name, each in inspect.signature(function).parameters.items():
            references[name] = Reference(f"params.{name}", frozenset(), types.get(name), self.used)
            timed = name in _TIMES and ("schedule" in keys or "on" in keys)
            if not timed or each.default is not each.empty:
                params[name] = parameter(types.get(name), each.default)
            if each.default is None:
                self.optional.add(references[name]._whole())
        _misuse.check(_exchange.undecorated(function))
        with active(self):
            self.job.describe(**references)
        summary = (inspect.getdoc(function) or "").partition("\n\n")[0].replace("\n", " ")
        head = {"name": self.job.name, **({"description": summary} if summary else {}), **keys}
        if self.version != 1:
            head = {"version": self.version, **head}
        if params:
            head["params"] = {**params, **keys.get("params", {})}
        document: dict[str, Any] = self.value(head, "job")
        if self.tasks:
            document["tasks"] = {**document.pop("tasks", {}), **self.tasks}
        return document

    def call(self, task: Task[..., Any], args: Any, kwargs: Any, mapped: bool) -> Result:
        arguments = bind(task.function, args, kwargs)
        keys = {"python": self.locate(task), **task.keys}
        self.check_globals(_exchange.undecorated(task))
        hint = hints(task.function).get("return")
        if mapped:
            name = mapped_argument(task.function, arguments)
            keys["for_each"], arguments[name] = arguments[name], self.ref("each")
            items = keys["for_each"]
            is_literal = isinstance(items, (list, tuple, set, range))
            is_typed = hints(task.function).get(name) in _TYPES
            if is_literal and not is_typed and any(type(each) in _NOT_TEXT for each in items):
                # The scalars of a job file's list are text, but the fields of an item have types.
                keys["for_each"] = [{"item": each} for each in self.constant(items)]
                arguments[name] = self.ref("each.item")
            hint = list[hint] if hint else list  # type: ignore[valid-type]
        if keys.get("container") and "artifacts" not in keys and _has_frame(hint):
            keys["artifacts"] = _exchange.RESULTS
        self.sources = set()
        params = self.arguments(arguments)
        return self.add(task.function.__name__, keys, hint, {"params": params} if params else {})

    def check_globals(self, function: Any) -> None:
        """A worker has the variables as they are after the last iteration of a loop of jobs."""
        is_beside = function.__globals__ is self.globals
        for name in _misuse.globals_read(function.__code__) if is_beside else ():
            if self.globals.get(name) is not self.globals_on_workers.get(name):
                raise JobError(
                    f"{function.__name__}() reads the global {name}, which has another value on a"
                    " worker; pass it as an argument"
                )

    def arguments(self, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """A reference inside a list or a dictionary is an argument of its own, to keep its type."""
        parts: dict[str, str] = {}

        def separate(value: Any) -> Any:
            if isinstance(value, dict):
                return {key: separate(each) for key, each in value.items()}
            if isinstance(value, list):
                return [separate(each) for each in value]
            if not isinstance(value, str) or "${" not in value:
                return value
            parts[f"{_exchange.PART}{len(parts)}"] = value
            optional = {"optional": True} if value in self.optional else {}
            return {_exchange.PART: str(len(parts) - 1), **optional}

        plain = {name: self.constant(value) for name, value in arguments.items()}
        whole = {
            name: each if isinstance(each, str) and each not in self.optional else separate(each)
            for name, each in plain.items()
        }
        return {**whole, **parts}

    def nest(self, job: Job[..., Any], args: Any, kwargs: Any) -> Result:
        params = bind(job.function, args, kwargs, partial=True)
        return self.define(job.name, {"job": job.name, **({"params": params} if params else {})})

    def define(self, name: str, keys: Mapping[str, Any]) -> Result:
        self.sources = set()
        own = dict(keys)
        for at, (view, frame) in enumerate(own.pop("tables", {}).items()):
            path = self.constant(frame)
            if not isinstance(path, str) or not view.isidentifier():
                raise JobError(f'"{view}" in tables must be a name, with the result of one task')
            source = f"getvariable('{path[2:-1]}')" if path.startswith("${") else f"'{path}'"
            # A task gets the outputs of a loop only if it refers to them outside its SQL too.
            own["env"] = {**own.get("env", {}), f"SIGNALBOX_TABLE_{at}": path}
            create = (
                f'CREATE TEMP VIEW "{view}" AS FROM read_parquet({source}, union_by_name = true);'
            )
            own["setup"] = f"{create}\n{own.get('setup', '')}"
        if self.has_values(own.get("script")):
            raise JobError("values are not inserted into a task's script; pass them in env")
        if self.has_values(own.get("sql")) and not self.binds_sql(own):
            raise JobError(
                "values are not inserted into a task's sql without strict_references=True. That is"
                " the default with job-version = 2 under [tool.signalbox] in pyproject.toml"
            )
        return self.add(name, own, None, {})

    def has_values(self, code: object) -> bool:
        return isinstance(code, str) and any(text in code for text in self.used)

    def binds_sql(self, keys: Mapping[str, Any]) -> bool:
        given = [*self.job.keys.get("defaults", {}).items(), *keys.items()]
        settings = {name.replace("_", "-"): each for name, each in given}
        return settings.get("strict-references", self.version != 1) is True

    def add(
        self, base: str, keys: Mapping[str, Any], hint: Any, ready: Mapping[str, Any]
    ) -> Result:
        own = dict(keys)
        name = unique(base, own.pop("name", None), self.tasks)
        conditions = [*self.conditions, *([condition(own.pop("if_"))] if "if_" in own else [])]
        written: dict[str, Any] = {**self.value(own, "task"), **ready}
        if conditions:
            both = functools.reduce(operator.and_, conditions)
            written["if"] = both._text
            self.sources |= both._sources
        needs = written.pop("needs", [])
        needs += [each for each in self.tasks if each in self.sources and each not in needs]
        self.tasks[name] = {**({"needs": needs} if needs else {}), **written}
        frames = (each for each, _ in _frames() if each.f_code.co_filename == self.file)
        self.lines[name] = next((each.f_lineno for each in frames), 0)
        return Result(name, self.tasks[name], hint, self.used)

    @contextmanager
    def when(self, value: object, holds: bool) -> Iterator[None]:
        self.conditions.append(condition(value) if holds else negation(value))
        try:
            yield
        finally:
            self.conditions.pop()

    def ref(self, path: str) -> Reference:
        return Reference(path, frozenset(), None, self.used)

    def value(self, value: Any, table: str) -> Any:
        """Converts the value of a key. `table` names the keys of its maps; `*T` is a map of T."""
        if isinstance(value, Task):
            return self.value({"python": self.locate(value), **value.keys}, table)
        if isinstance(value, functools.partial) and isinstance(value.func, Task):
            arguments = bind(value.func.function, value.args, value.keywords)
            return {**self.value(value.func, table), "params": self.arguments(arguments)}
        if isinstance(value, dt.timedelta):
            return f"{value // dt.timedelta(milliseconds=1)}ms".replace("000ms", "s")
        if isinstance(value, (list, tuple)):
            return [self.value(each, table) for each in value]
        if not isinstance(value, Mapping):
            return self.constant(value)
        if table.startswith("*") or not table:
            return {str(name): self.value(each, table[1:]) for name, each in value.items()}
        written: dict[str, Any] = {}
        for name, each in value.items():
            key = name.removesuffix("_").replace("_", "-")
            if key in _TASK_LISTS:
                written[key] = _task_names(each)
            elif key == "if":
                written[key] = condition(each)._text
            else:
                written[key] = self.value(each, _keys.NESTED.get(table, {}).get(key, ""))
        return written

    def constant(self, value: object) -> Any:
        """Converts it to JSON's types, and notes the tasks that it refers to."""
        converted = _exchange.plain(value, self.reference)
        if "${" in (text := str(converted)) or _exchange.RESULTS in text:
            for written, reference in self.used.items():
                self.sources |= reference._sources if written in text else set()
        return converted

    def reference(self, value: object) -> str | None:
        if not isinstance(value, Reference):
            raise JobError(f"a {type(value).__name__} cannot be a constant; return it from a task")
        self.sources |= value._sources
        return None if value._hint is type(None) else value._whole()


def _frames() -> Iterator[tuple[Any, int]]:
    import traceback

    return traceback.walk_stack(sys._getframe())


def _has_frame(hint: Any) -> bool:
    return bool(_exchange.frame_library(hint)) or any(map(_has_frame, typing.get_args(hint)))


def _task_names(value: object) -> list[str]:
    if isinstance(value, (list, tuple)):
        return [name for each in value for name in _task_names(each)]
    return sorted(value._sources) if isinstance(value, Condition) else [str(value)]


def target(task: Task[..., Any], root: str) -> str:
    """The `python` key with which a worker finds the function."""
    function = _exchange.undecorated(task)
    module = sys.modules.get(function.__module__)
    found = getattr(module, function.__qualname__, None)
    if _exchange.undecorated(found) is not function or not hasattr(found, "is_signalbox_task"):
        raise JobError(
            f"a worker cannot import {function.__qualname__}; define it with @task at the top level"
            " of a module, and pass what varies as arguments"
        )
    path = os.path.relpath(getattr(module, "__file__", None) or os.sep, root)
    dotted = function.__module__.replace(".", "/")
    importable = path.removeprefix("src/") in (dotted + ".py", dotted + "/__init__.py")
    by_path = "." not in function.__module__ and not path.startswith("..")
    if by_path and not (importable and dotted.isidentifier()) and not path.endswith("__init__.py"):
        return f"{path}:{function.__qualname__}"
    return f"{function.__module__}:{function.__qualname__}"
