"""Compiles a Python file to job files. The CLI runs this module in the project's directory.

The project may have a different release of this package than the CLI. So the names of this module
and of `compile_file` must not change.
"""

from __future__ import annotations

import importlib
import importlib.util
import json
import os
import re
import sys
import traceback
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypeVar

from signalbox import _flow
from signalbox._compiler import _graph, _parameters, _references, _sources
from signalbox._runtime import _exchange

_T = TypeVar("_T")
_EXCLUDED = [".venv/", "venv/", "__pycache__/", ".signalbox/", _exchange.RESULTS + "/"]
# The code that raises errors for Python that the compiler cannot express.
_OF_SYNTAX = (
    *("_branches.", "_calls.", "_loops.", "_misuse.", "_references.", "_rewrite.", "_syntax."),
    *("_graph._check_globals", "_graph.reject", "_graph.sources", "_sources.raise_at"),
)
# What JSON allows in a string, but YAML does not.
_UNPRINTABLE = re.compile("[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff\ud800-\udfff]")


def compile_file(
    path: str, is_project: bool, named: Sequence[str] = (), found: bool = False
) -> list[dict[str, object]]:
    """Returns each job's name, its text, and the Python line number for each line of that text.

    `named` has the paths of the modules under `jobs` in pyproject.toml. `found` means that the file
    came from a directory search. Such a file is skipped if the project names only other modules.
    """
    file, loaded, definitions = os.path.abspath(path), set(sys.modules), dict(_flow.definitions)

    def attempt(rewrites: bool) -> list[dict[str, object]]:
        # An earlier attempt may have changed the variables of the project's modules.
        for name in sys.modules.keys() - loaded:
            source = getattr(sys.modules[name], "__file__", None) or ""
            if source.endswith(".py") and _sources.is_own(source):
                del sys.modules[name]
        _flow.definitions = dict(definitions)
        return _compile_file(file, is_project, named, found, rewrites)

    return leniently(attempt)


def leniently(attempt: Callable[[bool], _T]) -> _T:
    """If a version 1 job fails to compile, tries again without `_rewrite` changing its function.

    A rewritten function defers operations on placeholders to run time, or rejects them. Release 0.5
    ran them at compile time, and valid jobs rely on that, for example to sort a dict of results.
    """
    try:
        return attempt(True)
    except Exception as error:
        place = getattr(error, "signalbox_place", None)
        if place is None:
            _suggest_steps(error)
            raise
        try:
            result = attempt(False)
        except Exception:  # noqa: BLE001 - The first error is the one to correct.
            _suggest_steps(error)
            raise error from None
        print(
            f"{place}: warning: {error}. Version 1 accepts this by running the function with"
            " placeholders in place of the run's values; check its tasks with `validate --json`",
            file=sys.stderr,
        )
        return result


def _suggest_steps(error: Exception) -> None:
    """Adds the form with steps to an error that rejects valid Python."""
    frames = [each for each, _ in traceback.walk_tb(error.__traceback__)]
    own = [each for each in frames if each.f_globals.get("__name__", "").startswith("signalbox.")]
    place = f"{own[-1].f_globals['__name__'].rpartition('.')[2]}.{own[-1].f_code.co_name}"
    if (
        isinstance(error, _flow.JobError)
        and place.startswith(_OF_SYNTAX)
        and "@flow" not in str(error)
    ):
        error.args = (
            f"{error}. With @flow instead of @job, and @step instead of @task, any Python works",
        )


def _compile_file(
    file: str, is_project: bool, named: Sequence[str], found: bool, rewrites: bool
) -> list[dict[str, object]]:
    version = _parameters.project_version(Path())
    created: list[tuple[_flow.Job[..., Any], dict[str, Any]]] = []
    _flow.defined = created
    try:
        variables = _import(file)
    finally:
        _flow.defined = None
    jobs = [job for job, creator in created if creator is variables]
    if _is_among(file, named):
        # Adds imported jobs, if they have their own trigger or this module defines no job.
        bound = {id(x) for each in variables.values() for x in (each, *_references.members(each))}
        # A flow's variable is not its job.
        bound |= {id(x.function) for x in variables.values() if isinstance(x, _flow.Flow)}
        jobs += [
            job
            for job, creator in created
            if id(job.function if job.only_task else job) in bound
            and not _is_among(creator.get("__file__") or "", named)
            and (_starts_itself(job) or not jobs)
        ]
        if not jobs and file in map(os.path.abspath, named):
            raise _flow.JobError('"jobs" in pyproject.toml names this module, but it has no job')
    elif named and found:
        for job in filter(_starts_itself, jobs):
            raise _flow.JobError(
                f"the job {job.name} has a schedule or a trigger, but would not be deployed; add"
                ' its module to "jobs" in pyproject.toml'
            )
        return []
    project = Path.cwd() if is_project else None
    traced = [trace(job, file, project, version, rewrites) for job in jobs]
    return [_compile(tracer, document) for tracer, document in traced]


def _is_among(file: str, named: Sequence[str]) -> bool:
    return any(Path(file).resolve().is_relative_to(Path(each).resolve()) for each in named)


def _starts_itself(job: _flow.Job[..., Any]) -> bool:
    return "schedule" in job.keys or "on" in job.keys


def _import(file: str) -> dict[str, Any]:
    """Imports the file under the module name that a worker would use, and returns its globals."""
    directory, parts = os.path.dirname(file), [os.path.basename(file)[:-3]]
    while os.path.isfile(os.path.join(directory, "__init__.py")) and directory != os.getcwd():
        directory, package = os.path.split(directory)
        parts.insert(0, package)
    roots = [os.path.abspath(each) for each in (".", "src") if os.path.isdir(each)]
    sys.path[:0] = [directory, *roots]
    name = ".".join(parts).removesuffix(".__init__")
    if name in sys.modules:
        raise _flow.JobError(f"the module {name} exists already; rename the file")
    spec: Any = importlib.util.spec_from_file_location(name, file)
    module = sys.modules[name] = importlib.util.module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
    except BaseException:
        del sys.modules[name]
        raise
    return vars(module)


def trace(
    job: _flow.Job[..., Any], file: str, project: Path | None, version: int, rewrites: bool = True
) -> tuple[_graph.Tracer, dict[str, Any]]:
    """Traces the job, and returns the tracer and the job document with default assets added."""
    directory = os.path.dirname(file)
    assets = job.keys.get("assets")
    root = str(project or directory)
    if assets is not None:
        root = os.path.join(directory, assets.get("root", ".") if isinstance(assets, dict) else ".")
    tracer = _graph.Tracer(job, root, version, file, rewrites)
    try:
        document = tracer.document()
    except Exception as error:
        if tracer.version == 1:
            frames = traceback.walk_tb(error.__traceback__)
            lines = [line for each, line in frames if each.f_code.co_filename == file]
            vars(error)["signalbox_place"] = f"{os.path.basename(file)}:{[1, *lines][-1]}"
        raise
    # A task with its own working directory sees only the job's assets, so it needs the project.
    isolated = not document.get("shared-directory", tracer.version == 1)
    has_dbt = any("dbt" in each.keys for each in tracer.steps.values())
    if assets is None and (tracer.has_code or (project and (isolated or has_dbt))):
        files = {"paths": ["."], "exclude": _EXCLUDED} if project else {"paths": _modules(root)}
        document["assets"] = {"root": os.path.relpath(root, directory), **files}
    return tracer, document


def _compile(tracer: _graph.Tracer, document: dict[str, Any]) -> dict[str, object]:
    job, file = tracer.job, tracer.file
    for warning in dict.fromkeys(tracer.warnings):
        print(warning, file=sys.stderr)
    tasks = document.pop("tasks", {})
    code = _exchange.undecorated(job).__code__
    start = code.co_firstlineno if code.co_filename == file else 1
    lines = [(_entry(key, value), start) for key, value in document.items()]
    lines += [("tasks:", start)] if tasks else []
    for name, keys in tasks.items():
        line = (tracer.steps[name].line if name in tracer.steps else 0) or start
        lines.append((f"  {_key(name)}:", line))
        lines += [("    " + _entry(key, value), line) for key, value in keys.items()]
    # This comment line tells the web UI which asset to show as the job's source.
    source = os.path.relpath(file, tracer.root)
    lines += [(f"# Compiled from {source}", start)] if source.isprintable() else []
    text = "".join(each + "\n" for each, _ in lines)
    owners = [document.get("defaults", {}), document, *(x.keys for x in tracer.steps.values())]
    secrets = [
        name if isinstance(given, dict) else re.sub(r"\W", "_", name).upper()
        for given in (each.get("secrets", ()) for each in owners)
        for name in ([given] if isinstance(given, str) else given)
    ]
    return {"name": job.name, "text": text, "lines": [x for _, x in lines], "secrets": secrets}


def _modules(root: str) -> list[str]:
    """The files below the directory that have been imported, apart from installed packages."""
    files = (getattr(module, "__file__", None) for module in list(sys.modules.values()))
    paths = {
        os.path.relpath(each, root)
        for each in files
        if isinstance(each, str) and os.path.isfile(each)
    }
    return sorted(
        each for each in paths if not each.startswith(".") and "site-packages" not in each
    )


def _key(name: str) -> str:
    return name if re.fullmatch(r"[A-Za-z_][\w-]*", name, re.ASCII) else json.dumps(name)


def _entry(key: str, value: object) -> str:
    text = json.dumps(value, ensure_ascii=False, allow_nan=False)
    return f"{_key(key)}: " + _UNPRINTABLE.sub(lambda each: f"\\u{ord(each[0]):04x}", text)
