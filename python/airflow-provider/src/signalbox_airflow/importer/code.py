"""Finds what a task's code and templates use, without running them.

It follows the names in a task's functions through the user's modules, to find triggered DAGs,
reads of XCom and of earlier runs, and which tasks can run without Airflow. A use that this
search misses fails with a clear error at run time.
"""

import ast
import contextlib
import functools
import inspect
import os
import re
import sys
import textwrap
from pathlib import Path
from typing import Any

from signalbox_airflow._airflow import DAG, V2, BaseHook, BaseNotifier, XComArg
from signalbox_airflow._imported import is_mapped, operator_class
from signalbox_airflow.importer import settings
from signalbox_airflow.importer.loaded import LIBRARIES
from signalbox_airflow.importer.model import Options

_ARGUMENT = r"""\s*(?:\w+\s*=\s*)?(?:["']([^"'{}\n]+)["']\s*(?=[,)\]]|$)|([\w.]+|["']\w))"""
SET = "set variable"
TRIGGERED = "triggered DAG"
PULLED = "pulled task"
FOUND_RUNS = "DAG whose runs it finds"
CONNECTION = "connection"
_SETTERS = r"Variable\.(?:set|update|setdefault|delete)"
_LOOKUPS = {
    CONNECTION: (
        r"(?:Hook\.get_(?:connection|hook)|\bConnection\.get(?:_connection_from_secrets)?|Hook)"
        rf"\((?:[^()]*conn_id\s*=|(?!\s*\w+\s*=)){_ARGUMENT}"
    ),
    SET: rf"{_SETTERS}\({_ARGUMENT}",
    TRIGGERED: rf"\b(?:trigger_dag_id\s*=(?!=)|trigger_dag\(){_ARGUMENT}",
    FOUND_RUNS: rf"\b(?:DagRun\.find|(?<!\.)get_last_dagrun)\({_ARGUMENT}",
    PULLED: rf"\bxcom_pull\((?:[^()]*\btask_ids\s*=\s*\[?|(?!\s*\w+\s*=)){_ARGUMENT}",
}
_NEEDS_DATABASE = {
    r"get_previous_ti\(|\.previous_ti" + ("" if V2 else r"|get_previous_dagrun\("): (
        "the task instances of earlier runs" if V2 else "earlier runs, except the last success"
    ),
    r"\b(get_dr_count|get_ti_count|get_dagrun_state)\(": "querying task states",
    r"\basset_state_store\b": "the asset state store; use task state or a dataset's fields",
    r"\binlet_events\b": "asset events other than those that start the run",
    r"\b(create_session\(\)|settings\.Session\b|DagModel\.|DagBag\(|\.query\((DagRun|TaskInstance|XCom|Connection|Variable)\b)": "access to Airflow's database",
    r"\brequest_input\(": "asking for input in a running task; use an approval",
}


class Code:
    """What the code of a task or a callback uses, directly or through the user's modules."""

    def __init__(self, options: Options) -> None:
        self.texts: list[str] = []
        self.lookups: set[tuple[str, str]] = set()
        """The values that the code looks up, each as a kind in _LOOKUPS and a name."""
        self.computed: set[str] = set()
        """The kinds of lookups whose names are not constants."""
        self.xcom_sources: set[str] = set()
        self.paths: set[Path] = set()
        """The project's files and directories whose paths occur in the scanned strings."""
        self._options = options
        self._root = options.dags
        self._task: Any = None
        self._files: set[str] = set()
        self._seen: dict[int, object] = {}

    def add_task(self, task: Any) -> "Code":
        self._task = task
        self.add(operator_class(task))
        if is_mapped(task):
            self.add([task.partial_kwargs, task._get_specified_expand_input().value])
            self.add(getattr(task, "python_callable", None))
        else:
            ignored = (
                "doc",
                "_BaseOperator__",
                "default_args",
                "task_id",
                "upstream_",
                "downstream_",
            )
            self.add({key: v for key, v in vars(task).items() if not key.startswith(ignored)})
        return self

    def names(self, kind: str) -> set[str]:
        return {name for each, name in self.lookups if each == kind}

    def mentions(self, pattern: str) -> bool:
        return any(_matches(pattern, text) for text in self.texts)

    def reads_earlier_runs(self) -> bool:
        in_airflow_2 = r"|DagRun\.find\(|get_(last|previous)_dagrun\(|get_(num_)?active_runs\("
        return self.mentions(r"prev_\w+_success" + in_airflow_2 * V2)

    def reads_earlier_xcom(self) -> bool:
        return self.mentions(r"include_prior_dates\s*=\s*True")

    def reads_earlier_xcom_of(self, task_id: str) -> bool:
        names_task = rf"""(?=[^()]*["']{re.escape(task_id)}["'])"""
        return self.mentions(rf"xcom_pull\({names_task}[^()]*include_prior_dates\s*=\s*True")

    def reads_other_indexes_of(self, task_id: str) -> bool:
        """Whether an xcom_pull of the task has no map index, or a constant one."""
        names_task = rf"""(?=[^()]*["']{re.escape(task_id)}["'][^()]*\))"""
        return self.mentions(rf"xcom_pull\({names_task}(?![^()]*(map_indexes\s*=\s*[^\d\s]|\*\*))")

    def unsupported(self) -> list[str]:
        return [what for pattern, what in _NEEDS_DATABASE.items() if self.mentions(pattern)]

    def add(self, value: Any) -> None:
        if id(value) in self._seen or isinstance(value, DAG):
            return
        self._seen[id(value)] = value
        if isinstance(value, str):
            self._add_template(value)
        elif isinstance(value, Path):
            self._add_path(str(value))
        elif isinstance(value, XComArg):
            self.xcom_sources |= {task.task_id for task, _ in value.iter_references()}
        elif isinstance(value, dict):
            self.add(list(value.values()))
        elif isinstance(value, list | tuple | set):
            for item in value:
                self.add(item)
        elif isinstance(value, functools.partial):
            self.add([value.func, value.args, value.keywords])
        elif inspect.ismethod(value):
            self.add([value.__func__, value.__self__])
        elif inspect.isfunction(value):
            self._add_function(value)
        elif inspect.isclass(value):
            for base in filter(self._is_own, value.__mro__):
                self.add([_function_of(member) for member in vars(base).values()])
        elif self._holds_settings(value):
            self.add([type(value), getattr(value, "__dict__", None)])

    def _holds_settings(self, value: Any) -> bool:
        return not hasattr(type(value), "execute") and (
            isinstance(value, BaseNotifier | BaseHook)
            or hasattr(type(value), "openapi_types")
            or type(value).__module__.startswith("cosmos.")
            or self._is_own(type(value))
        )

    def _is_own(self, value: Any) -> bool:
        with contextlib.suppress(TypeError, OSError):
            # Airflow 3 omits DAG files from sys.modules, so recognize them by their name prefix.
            if inspect.isclass(value) and value.__module__.startswith("unusual_prefix_"):
                return True
            file = inspect.getfile(value)
            return file.startswith(str(self._root)) or (
                not file.startswith((*LIBRARIES, "<")) and "signalbox_airflow" not in file
            )
        return False

    def _add_function(self, function: Any) -> None:
        self.add(getattr(function, "__wrapped__", None))
        if not self._is_own(function):
            return
        with contextlib.suppress(OSError, ValueError):
            source = _source_of(function.__code__)
            cells = [cell.cell_contents for cell in function.__closure__ or ()]
            scope = function.__globals__ | dict(
                zip(function.__code__.co_freevars, cells, strict=True)
            )
            self._add_source(source, scope)
            for path in _matches(r"(?<![\w.])[A-Za-z_][\w.]*", source):
                self.add(_resolve(path, scope))

    def _add_source(self, source: str, scope: dict[str, Any]) -> None:
        self.texts.append(source)
        for kind, pattern in _LOOKUPS.items():
            for literal, path in _matches(pattern, source):
                name = literal or _resolve(path, scope)
                if isinstance(name, str):
                    self.lookups.add((kind, name))
                elif kind == SET:
                    self.lookups |= {(kind, each) for each in _patterns_of_set(source)}
                elif path != "None":
                    self.computed.add(kind)
        for section, key in re.findall(
            r"""\bconf\.get\w*\(\s*["']([\w.]+)["'],\s*["'](\w+)""", source
        ):
            self.lookups.add((settings.KIND, settings.variable(section, key)))
        # Imports inside functions have not run yet, so read those modules from their files.
        for module in _matches(r"^\s+(?:from|import) (\w[\w.]*)", source):
            for directory in filter(self._options.may_send, map(Path, sys.path)):
                file = directory / (module.replace(".", "/") + ".py")
                if file.is_file() and (text := file.read_text(errors="replace")) not in self.texts:
                    self._add_source(text, {})

    def _add_path(self, text: str) -> None:
        for found in _matches(r"(?<![\w:/.}])/\w[^\s'\";&|<>)\0]{1,200}", text):
            named = Path(os.path.realpath(found))
            path = next(each for each in (named, *named.parents) if os.path.exists(each))
            if self._options.may_send(path):
                self.paths.add(path)

    def _add_template(self, text: str) -> None:
        for expression in re.findall(r"(?s)\{[{%].*?[%}]\}", text):
            self._add_source(expression, {})
            names = _matches(r"(?<![\w.])conn\.(\w+)\b(?!\()", expression)
            self.lookups |= {(CONNECTION, each) for each in names}
        self._add_template_files(text)
        self._add_path(text)
        self.texts += re.findall("AIRFLOW_HOME", text)
        if len(text) <= 250 and "\n" not in text and " " not in text:
            self.texts.append(repr(text))

    def _add_template_files(self, text: str) -> None:
        if self._task is None:
            return
        names = set(re.findall(r"""\{%-?\s*(?:include|extends|import|from)\s+["']([^"']+)""", text))
        names |= {text} if text.endswith(tuple(self._task.template_ext)) else set()
        for name in names - self._files:
            self._files.add(name)
            jinja = self._task.dag.get_template_env()
            # TemplateNotFound is an OSError.
            with contextlib.suppress(OSError, ValueError):
                self._add_template(jinja.loader.get_source(jinja, name)[0])


@functools.cache
def _source_of(code: Any) -> str:
    """The source without decorators and comments, which are not part of what the task runs."""
    return re.sub(r"(?m)^\s*[#@].*", "", inspect.getsource(code))


@functools.cache
def _matches(pattern: str, text: str) -> list[Any]:
    """The matches of a pattern. They are cached, because a DAG's tasks share most of their code."""
    return sorted(set(re.findall(pattern, text, re.MULTILINE)))


@functools.cache
def _patterns_of_set(source: str) -> set[str]:
    """Glob patterns for the Airflow variables that the code sets, with * for computed parts."""
    try:
        nodes = list(ast.walk(ast.parse(textwrap.dedent(source))))
    except SyntaxError:
        return {"*"}
    bound = [e.id for e in nodes if isinstance(e, ast.Name) and isinstance(e.ctx, ast.Store)]
    bound += [e.arg for e in nodes if isinstance(e, ast.arg)]
    assigned = {ast.unparse(e.targets[0]): e.value for e in nodes if isinstance(e, ast.Assign)}

    def pattern(node: ast.expr | None) -> str:
        if isinstance(node, ast.Name) and bound.count(node.id) == 1:
            node = assigned.get(node.id)
        parts = node.values if isinstance(node, ast.JoinedStr) else [node]
        texts = (str(e.value) if isinstance(e, ast.Constant) else "*" for e in parts)
        return "".join(texts).replace("[", "*")

    calls = (e for e in nodes if isinstance(e, ast.Call))
    sets = (e for e in calls if re.search(_SETTERS + "$", ast.unparse(e.func)))
    return {pattern(each.args[0] if each.args else None) for each in sets} or {"*"}


def _function_of(member: Any) -> Any:
    if isinstance(member, property):
        return member.fget
    return (
        member.func
        if isinstance(member, functools.cached_property)
        else (member.__func__ if isinstance(member, staticmethod | classmethod) else member)
    )


def _resolve(path: str, scope: dict[str, Any]) -> Any:
    """The first object along a dotted name that is not a module."""
    first, *rest = path.split(".")
    value = scope.get(first)
    while rest and inspect.ismodule(value):
        value = vars(value).get(rest.pop(0))
    return value
