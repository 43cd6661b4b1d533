"""Compiles a Python file to job files. The command line runs it in the project's directory."""

from __future__ import annotations

import importlib
import importlib.util
import json
import os
import re
import sys
from pathlib import Path
from typing import Any

from signalbox import _exchange, _flow, _graph

_EXCLUDED = [".venv/", "venv/", "__pycache__/", ".signalbox/", _exchange.RESULTS + "/"]
# What JSON allows in a string, but YAML does not.
_UNPRINTABLE = re.compile("[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff\ud800-\udfff]")


def compile_file(path: str, is_project: bool) -> list[dict[str, object]]:
    """For each job its name, its text, and the Python line of each line of that text."""
    file = os.path.abspath(path)
    version = _graph.project_version(Path())
    jobs: list[_flow.Job[..., Any]] = []
    _flow.defined = jobs
    try:
        _import(file)
    finally:
        _flow.defined = None
    return [_compile(job, file, is_project, version) for job in jobs]


def _import(file: str) -> None:
    """Under the name that a worker would give it."""
    directory, parts = os.path.dirname(file), [os.path.basename(file)[:-3]]
    while os.path.isfile(os.path.join(directory, "__init__.py")) and directory != os.getcwd():
        directory, package = os.path.split(directory)
        parts.insert(0, package)
    roots = [os.path.abspath(each) for each in (".", "src") if os.path.isdir(each)]
    sys.path[:0] = [directory, *roots]
    name = ".".join(parts)
    if name in sys.modules:
        raise _flow.JobError(f"the module {name} exists already; rename the file")
    spec: Any = importlib.util.spec_from_file_location(name, file)
    module = sys.modules[name] = importlib.util.module_from_spec(spec)
    vars(module)["__signalbox_file__"] = True
    spec.loader.exec_module(module)


def _compile(
    job: _flow.Job[..., Any], file: str, is_project: bool, version: int
) -> dict[str, object]:
    directory = os.path.dirname(file)
    assets = job.keys.get("assets")
    root = os.getcwd() if is_project else directory
    if assets is not None:
        root = os.path.join(directory, assets.get("root", ".") if isinstance(assets, dict) else ".")
    located = []

    def locate(task: _flow.Task[..., Any]) -> str:
        located.append(task)
        return _graph.target(task, root)

    tracer = _graph.Tracer(job, locate, version, file)
    document = tracer.document()
    tasks = document.pop("tasks", {})
    # In a directory of its own, a task of any kind sees only the files that are sent.
    isolated = not document.get("shared-directory", tracer.version == 1)
    if assets is None and (located or (is_project and isolated)):
        files = {"paths": ["."], "exclude": _EXCLUDED} if is_project else {"paths": _modules(root)}
        document["assets"] = {"root": os.path.relpath(root, directory), **files}
    code = _exchange.undecorated(job).__code__
    start = code.co_firstlineno if code.co_filename == file else 1
    lines = [(_entry(key, value), start) for key, value in document.items()]
    lines += [("tasks:", start)] if tasks else []
    for name, keys in tasks.items():
        line = tracer.lines.get(name) or start
        lines.append((f"  {_key(name)}:", line))
        lines += [("    " + _entry(key, value), line) for key, value in keys.items()]
    text = "".join(each + "\n" for each, _ in lines)
    return {"name": job.name, "text": text, "lines": [line for _, line in lines]}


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
