"""Declares the arguments of a job's function as parameters, and reads the project's settings."""

from __future__ import annotations

import ast
import datetime as dt
import enum
import inspect
import os
import re
import typing
from decimal import Decimal
from pathlib import Path
from typing import Any

from signalbox._flow import Job, JobError, Task
from signalbox._runtime import _exchange

from . import _sources
from ._references import Value, has_fields, hints, is_list, is_union, item_type, or_none

TIMES = ("tick", "window_start", "window_end", "window_date")
TYPES: dict[object, str] = {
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


def of(tracer: Any, function: Any, is_flow: bool) -> tuple[dict[str, Any], ...]:
    """Returns the parameters' declarations and placeholders, and the settings of a flow's task."""
    declared: dict[str, Any] = {}
    references, types = {}, hints(function)
    settings: dict[str, list[str]] = {}
    computed = _computed_defaults(_exchange.undecorated(function)) if is_flow else ()
    for name, each in inspect.signature(function).parameters.items():
        hint, default = types.get(name), each.default
        if is_flow and each.kind in (each.VAR_POSITIONAL, each.VAR_KEYWORD):
            continue
        if name in computed:
            # A default such as today's date is computed in each run, as the flow is imported.
            hint, default = (
                type_of(hint, default) or (type(default) if type(default) in TYPES else None),
                None,
            )
            settings.setdefault("defaulted", []).append(name)
        if is_flow and hint is None and (default is None or default is each.empty):
            settings.setdefault("untyped", []).append(name)
        references[name] = Value(
            "param", default, path=f"params.{name}", hint=type_of(hint, default)
        )
        is_timed = name in TIMES and ("schedule" in tracer.job.keys or "on" in tracer.job.keys)
        if not is_timed or each.default is not each.empty:
            own = declared[name] = declaration(hint, default)
            # Otherwise an omitted list or object is empty, as compiled jobs expect.
            if (
                default is None
                and isinstance(own, dict)
                and own.get("type") in ("list", "object")
                and (is_flow or is_compared_with_none(function, name, set()))
            ):
                declared[name] = {**own, "nullable": True, "default": "null"}
                del declared[name]["required"]
                if not is_flow:
                    references[name] = _or_empty(references[name], own["type"])
        if default is None:
            tracer.optional.add(f"${{params.{name}}}")
    return declared, references, settings


def _or_empty(param: Value, declared_type: str) -> Value:
    """An omitted collection is None only for code that tests for that. Elsewhere it is empty."""
    members = typing.get_args(param._hint) if is_union(param._hint) else ()
    hint = next((each for each in members if each is not type(None)), param._hint)
    kind = typing.get_origin(hint) or hint
    is_exact = kind in (tuple, set, frozenset) or hasattr(kind, "__dataclass_fields__")
    empty: object = [] if declared_type == "list" else {}
    empty = Value("call", kind, (), {}) if is_exact or hasattr(kind, "model_fields") else empty
    found = Value("or", param, empty, hint=param._hint)
    found._nullable = param
    return found


def nullable(function: Any, arguments: dict[str, Any]) -> dict[str, Any]:
    """The arguments of a call, with None for an omitted collection that the function tests."""
    found = {x: or_none(each) for x, each in arguments.items() if or_none(each) is not each}
    return arguments | {x: found[x] for x in found if is_compared_with_none(function, x, set())}


def is_compared_with_none(function: Any, name: str, seen: set[object]) -> bool:
    """Whether the function, or one to which it passes this argument, tests it for None."""
    function = _exchange.undecorated(function)
    if not inspect.isfunction(function) or (function, name) in seen:
        return False
    seen.add((function, name))
    tree = _sources.definition(function)
    for node in ast.walk(tree) if tree else ():
        if isinstance(node, ast.Compare) and re.fullmatch(
            rf"{name} (is|is not|==|!=) None", ast.unparse(node)
        ):
            return True
        if isinstance(node, ast.Call):
            first, *rest = ast.unparse(node.func).removesuffix(".map").split(".")
            called = function.__globals__.get(first)
            for part in rest:
                called = getattr(called, part, None) if inspect.ismodule(called) else None
            if not isinstance(called, (Task, Job)) and not inspect.isfunction(called):
                continue
            passed: list[tuple[str | None, ast.expr]] = [
                *zip(inspect.signature(called).parameters, node.args),
                *((each.arg, each.value) for each in node.keywords),
            ]
            inner = (key for key, value in passed if key and ast.unparse(value) == name)
            if any(is_compared_with_none(called, key, seen) for key in inner):
                return True
    return False


def _computed_defaults(function: Any) -> set[str]:
    """The arguments whose default is not a literal."""
    node = _sources.definition(function)
    if node is None:
        return set()
    positional = [*node.args.posonlyargs, *node.args.args][::-1]
    pairs = [
        *zip(positional, node.args.defaults[::-1]),
        *zip(node.args.kwonlyargs, node.args.kw_defaults),
    ]
    return {name.arg for name, default in pairs if default and not _is_literal(default)}


def _is_literal(node: ast.expr) -> bool:
    try:
        ast.literal_eval(node)
    except (TypeError, ValueError):
        return False
    return True


def type_of(hint: Any, default: object) -> Any:
    """Returns a parameter's annotation, or else the type of its default where that is supported."""
    kinds = (list, tuple, dict, int, float, dt.date, dt.timedelta, enum.Enum, os.PathLike)
    if hint is None and (isinstance(default, kinds) or has_fields(type(default))):
        return Path if isinstance(default, os.PathLike) else type(default)
    return hint


def declaration(hint: Any, default: object) -> object:
    declared: dict[str, object] = {}
    members = [each for each in typing.get_args(hint) if each is not type(None)]
    if type(None) in typing.get_args(hint) and len(members) == 1:
        declared["nullable"], hint = True, members[0]
    elif len(members) > 1 and is_union(hint) and all(map(is_list, members)):
        hint = list
        declared.update({"nullable": True} if default is None else {})
    choices = typing.get_args(hint) if typing.get_origin(hint) is typing.Literal else ()
    choices = choices or tuple(each.value for each in getattr(hint, "__members__", {}).values())
    if choices:
        declared["choices"], hint = list(choices), type(choices[0])
    if hint is None and not isinstance(default, (enum.Enum, dt.timedelta)):
        hint = type_of(hint, default)
    kind = "list" if is_list(hint) else TYPES.get(typing.get_origin(hint) or hint)
    if has_fields(hint) and not kind and has_fields(type(default)) | (default is None):
        kind = "object"
    if kind:
        declared["type"] = kind
    if kind == "list" and item_type(hint) in TYPES:
        declared["items"] = TYPES[item_type(hint)]
    if default is None:
        declared["required"] = False
    elif default is not inspect.Parameter.empty:
        # A dict default is user data, so its keys must not be converted like job file keys.
        written = Literal(default) if kind in ("object", "list") else default
        if isinstance(default, float) and "e" in repr(default):
            written = f"{Decimal(repr(default)):f}"  # A parameter's number has no exponent.
        return {**declared, "default": written} if declared else default
    return declared or {"type": "text"}


class Literal:
    """Wraps user data, so that its dict keys are written to the job file unchanged."""

    def __init__(self, value: object) -> None:
        self.value = value


def project_version(project: Path) -> int:
    """Reads `job-version` from pyproject.toml, line by line because tomllib needs Python 3.11."""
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


def project_of(function: Any) -> Path | None:
    """Finds the function's project as the command line does, in PythonJobs.projectOf."""
    above = list(
        Path(os.path.abspath(_exchange.undecorated(function).__code__.co_filename)).parents
    )
    top = next((at for at, each in enumerate(above) if (each / ".git").exists()), 1)
    names = ("pyproject.toml", "requirements.txt")
    return next(
        (each for each in above[: top + 1] if any((each / x).is_file() for x in names)), None
    )
