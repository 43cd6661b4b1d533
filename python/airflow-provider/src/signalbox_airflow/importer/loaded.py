"""Records what a DAG file reads while it loads, to tell which task arguments can change."""

import ast
import contextlib
import os
import re
import sys
import sysconfig
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from signalbox_airflow.importer import environment, placeholders
from signalbox_airflow.importer.literals import Literals
from signalbox_airflow.importer.model import Options

LIBRARIES = tuple(sysconfig.get_path(name) for name in ("stdlib", "purelib", "platlib"))
_USUAL_HOMES = ("/opt/airflow", "/usr/local/airflow")
_DATES = ("start_date", "end_date")
_VARYING = re.compile(
    r"\b((utc)?now|today|yesterday|tomorrow|days_ago|time\.\w*time(_ns)?|uuid\d|random\.\w+"
    r"|listdir|iterdir|r?glob|gethostname"
    # These calls raise no audit event.
    r"|exists|is_?(file|dir)|stat|get(mtime|size)|connect)\("
)
_LISTINGS = ("os.listdir", "os.scandir")
_REQUESTS = (
    "subprocess.Popen",
    "os.system",
    "os.posix_spawn",
    "socket.connect",
    "socket.getaddrinfo",
)
_CONSTANT_FILES = re.compile(r"/zoneinfo\b|^/etc/(localtime|timezone)$|/__pycache__/")


@contextlib.contextmanager
def recording_reads(options: Options, opened: set[str], outside: set[str]) -> Iterator[None]:
    """Adds to `opened` each file that is read, and each directory that is listed.

    Adds to `outside` the events in which the DAG's code gets data from outside the project.
    """
    active = True

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        is_outside = event in _REQUESTS
        reads = event in _LISTINGS or (event == "open" and not arguments[2] & os.O_WRONLY)
        if active and reads and isinstance(arguments[0], str | bytes | os.PathLike):
            opened.add(path := os.path.abspath(os.fsdecode(arguments[0])))
            is_constant = path.startswith(LIBRARIES) or _CONSTANT_FILES.search(path)
            is_outside = not is_constant and not options.may_send(Path(path).resolve())
        if active and is_outside and _is_for_dag(sys._getframe(1)):
            outside.add(event)

    sys.addaudithook(audit)
    yield
    active = False


def _is_for_dag(frame: Any) -> bool:
    """Whether the user's code runs this frame, other than through an import or through Airflow."""
    while frame:
        module = str(frame.f_globals.get("__name__"))
        if module.startswith(("importlib.", "_frozen_importlib", "signalbox_airflow.")):
            return False
        if module.startswith("airflow.") and not module.startswith("airflow.providers."):
            return False
        if not frame.f_code.co_filename.startswith((*LIBRARIES, "<frozen")):
            return True
        frame = frame.f_back
    return False


@contextlib.contextmanager
def recording_calls(root: Path, called: set[tuple[str, str]]) -> Iterator[None]:
    """Adds to `called` the file and the name of each function below `root` that runs."""
    start = str(root)

    def trace(frame: Any, *_: Any) -> None:
        if frame.f_code.co_filename.startswith(start):
            called.add((os.path.realpath(frame.f_code.co_filename), frame.f_code.co_name))

    sys.settrace(trace)
    try:
        yield
    finally:
        sys.settrace(None)


def _varies(node: ast.AST, called: set[str]) -> bool:
    """Whether executed code calls now(), uuid4() or the like, except for start_date/end_date."""
    if isinstance(node, ast.Call) and _VARYING.search(ast.unparse(node.func) + "("):
        return True
    children = list(ast.iter_child_nodes(node))
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef) and node.name not in called:
        children = [node.args, *node.decorator_list]
    elif isinstance(node, ast.keyword) and node.arg in _DATES:
        children = []
    elif isinstance(node, ast.Dict):
        pairs = zip(node.keys, node.values, strict=True)
        children = [value for key, value in pairs if getattr(key, "value", None) not in _DATES]
    return any(_varies(each, called) for each in children)


class LoadedFile:
    def __init__(
        self,
        path: Path,
        options: Options,
        lookups: set[tuple[str, str]],
        opened: set[str],
        reads_outside: bool,
        called: set[tuple[str, str]],
        templated: placeholders.Arguments,
    ) -> None:
        self.templated = templated
        self.lookups = {
            (kind, name)
            for kind, name in lookups
            if kind != environment.KIND or environment.is_passed(name)
        }
        modules = {getattr(m, "__dict__", {}).get("__file__") for m in sys.modules.copy().values()}
        files = (each for each in opened | modules if isinstance(each, str))
        used = {Path(each).resolve() for each in files if not each.startswith(LIBRARIES)}
        used = {each for each in used if options.may_send(each) and "__pycache__" not in each.parts}
        used = {each for each in used if "signalbox_airflow" not in each.parts and each.exists()}
        self.sources = {each for each in used if each.is_file() and each.name != ".env"}
        trees, self._varies = {}, reads_outside
        for file in (each for each in self.sources if each.suffix == ".py"):
            # Skip a file that cannot be parsed. Its failure to load is reported elsewhere.
            with contextlib.suppress(OSError, SyntaxError, ValueError):
                trees[file] = ast.parse(file.read_bytes())
                self._varies |= _varies(trees[file], {e for own, e in called if own == str(file)})
        self.literals = Literals(trees.get(path.resolve()) or ast.parse(""))
        nodes = [node for tree in trees.values() for node in ast.walk(tree)]
        self._literals = {node.value for node in nodes if isinstance(node, ast.Constant)}
        self.imports = {node.module or "" for node in nodes if isinstance(node, ast.ImportFrom)}
        self.imports |= {
            e.name for node in nodes if isinstance(node, ast.Import) for e in node.names
        }
        self.paths = (used - self.sources) | self._named_paths(options)

    def fixed_paths(self, options: Options) -> list[str]:
        """Absolute project or Airflow home paths in the code's literals or the environment."""
        values = {
            os.environ.get(name, "") for kind, name in self.lookups if kind == environment.KIND
        }
        texts = (each for each in self._literals | values if isinstance(each, str))
        paths = (each for each in texts if re.fullmatch(r"/[\w./-]{1,200}", each))
        return sorted(
            each
            for each in paths
            if each.startswith(_USUAL_HOMES)
            or any(options.may_send(Path(each, below).resolve()) for below in ("", "dags"))
        )

    def may_vary(self, task: Any, value: str) -> bool:
        """Whether a task's argument may differ when the file next loads, as the time does."""
        if not self._varies:
            return False
        texts = self.literals.texts(task)
        if any(value == each or value in each.split() for each in texts):
            return False
        # A template file's content is constant too. Airflow substitutes it for the file's name.
        files = (each for each in self.sources if each.name in map(os.path.basename, texts))
        return not any(each.read_text(errors="replace") == value for each in files)

    def _named_paths(self, options: Options) -> set[Path]:
        """The project paths that the code names by imports or by literals like "include/a.sql"."""
        on_path = [Path(each).resolve() for each in sys.path]
        names = {name.partition(".")[0] for name in self.imports} - {""}
        found = {
            directory / each
            for directory in filter(options.may_send, on_path)
            for name in names
            for each in (name, name + ".py")
        }
        for text in (each for each in self._literals if isinstance(each, str)):
            if first := re.fullmatch(r"(?:\.{0,2}/)*(\w[\w.-]{0,99})(/.{0,999})?", text):
                found |= (
                    {options.dags.parent / first[1]} if first[2] or first[1] == "include" else set()
                )
        return {each.resolve() for each in found if each.exists()}
