"""The package has parts without a cycle. Imports inside functions or for types count too."""

import ast
import graphlib
import importlib.util
import subprocess
import sys
from pathlib import Path

import pytest

import signalbox

PACKAGE = Path(signalbox.__file__).parent
# The package itself is in no part. It only maps the public names to their modules.
PARTS = {
    "notebook": ["notebook"],
    "client": ["_client", "_results", "errors", "events", "models"],
    "compiler": ["_compiler", "_compile", "_flow", "_keys"],
    "runtime": ["_runtime"],
    "steps": ["_digest", "_effects", "_futures", "_journal", "_recorded", "_step", "_step_caches", "_step_call", "_step_log", "checkpoint"],
    "shared": ["task"],
}
MAY_IMPORT = {
    "notebook": {"client"},
    "client": {"shared"},
    "compiler": {"runtime", "shared", "steps"},
    "runtime": set(),
    "steps": {"runtime", "shared"},
    "shared": set(),
}
IMPORTERS = ("import_module", "__import__")
PART_OF = {f"signalbox.{name}": part for part, names in PARTS.items() for name in names}


def part_of(module):
    return PART_OF.get(".".join(module.split(".")[:2]))


def imports(source, package):
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (each.name for each in node.names)
        elif isinstance(node, ast.ImportFrom):
            base = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            yield from (f"{base}.{each.name}" for each in node.names)
        elif isinstance(node, ast.Call) and ast.unparse(node.func).endswith(IMPORTERS):
            names = (each.value for each in node.args[:1] if isinstance(each, ast.Constant))
            yield from (importlib.util.resolve_name(name, package) for name in names)


def violations(path, source):
    names = ["signalbox", *Path(path).with_suffix("").parts]
    own = part_of(".".join(names))
    if own is None:
        return [f"{path} is in no part"]
    return [
        f"{path} must not import {module}"
        for module in imports(source, ".".join(names[:-1]))
        if module.partition(".")[0] == "signalbox"
        and part_of(module) not in {own, *MAY_IMPORT[own]}
    ]


def test_each_module_imports_only_its_own_part_and_those_below():
    files = {*PACKAGE.rglob("*.py"), *PACKAGE.rglob("*.pyi")} - {PACKAGE / "__init__.py"}

    assert len(files) > 50
    assert [x for f in files for x in violations(f.relative_to(PACKAGE), f.read_text())] == []


def test_the_parts_have_no_cycle():
    graphlib.TopologicalSorter(MAY_IMPORT).prepare()


@pytest.mark.parametrize(
    ("path", "source"),
    [
        ("_runtime/_canary.py", "from signalbox._compiler._graph import Step"),
        ("_runtime/_canary.py", "from .._flow import JobError"),
        ("_runtime/_canary.py", "if TYPE_CHECKING:\n    from .. import _compiler"),
        ("_compiler/_canary.py", "def later():\n    import signalbox.errors"),
        ("_compiler/_canary.py", "from signalbox import Client"),
        ("_compiler/_canary.py", "import signalbox"),
        ("_client/__init__.py", "import_module('.._runtime._typed', __package__)"),
        ("task.py", "importlib.import_module('signalbox._flow')"),
        ("_canary.py", ""),
    ],
)
def test_a_canary_is_rejected(path, source):
    assert len(violations(path, source)) == 1


def test_a_task_loads_only_the_decorators_and_its_own_module():
    code = """
import sys
from signalbox import job, task
task(print), job(print), task.in_task()
print(*sorted(name for name in sys.modules if name.startswith(("signalbox.", "grpc"))))
"""
    loaded = subprocess.check_output([sys.executable, "-c", code], text=True)

    assert loaded.split() == ["signalbox._flow", "signalbox.task"]


def test_the_names_that_other_releases_use_remain():
    assert signalbox.Result.__module__ == "signalbox._results"
    assert importlib.import_module("signalbox._compile").compile_file
