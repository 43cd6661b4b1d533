"""Reports the DAGs that use a project file which their jobs do not carry."""

import ast
import contextlib
import functools
import os
import re
from pathlib import Path
from typing import Any

from pathspec import GitIgnoreSpec

from signalbox_airflow.importer.model import Job, Options

_UNUSED = re.compile(r"\.git|__pycache__|\.\w+_cache|\.DS_Store|.*\.pyc|airflow\.cfg")
_TAKES_PATH = re.compile(r"join|joinpath|Path|open|with_name|r?glob|\w*dirs?|exists")
_COMMENT_OR_ABSOLUTE = re.compile(r"""(?m)^\s*#.*|(?<![^\s=<>:(])["']?/\S*""")
_SEARCHED_BYTES_MAX = 1 << 20
_NAMES_SHOWN = 5


def report(jobs: list[Job], sent: list[Path], options: Options) -> None:
    """Adds a note to each job whose code, or a script that it names, names a missing file."""
    project = _Project(sent, options)
    for job in jobs:
        if lacking := [os.path.relpath(e, options.project) for e in project.lacking(job)]:
            more = f" and {len(lacking) - _NAMES_SHOWN} more" * (len(lacking) > _NAMES_SHOWN)
            what = "its code names files that tasks do not get (.env, ignored, empty or not sent)"
            job.note("", f"{what}: {', '.join(lacking[:_NAMES_SHOWN])}{more}")


class _Project:
    def __init__(self, sent: list[Path], options: Options) -> None:
        self._sent, self._options = sent, options
        self._carried: dict[str, list[Path]] = {}
        self._left_out: list[Path] = []
        self._walk(options.project, [])

    def _walk(self, directory: Path, rules: list[tuple[Path, Any]]) -> bool:
        """Applies the rules of a job's `assets`. Returns whether the directory has a sent file."""
        entries = []
        for name in (".git/info/exclude", ".gitignore"):
            with contextlib.suppress(OSError, ValueError):
                spec = GitIgnoreSpec.from_lines((directory / name).read_text().splitlines())
                rules = rules + [(directory, e) for e in spec.patterns if e.include is not None]
        with contextlib.suppress(OSError):
            entries = [each for each in directory.iterdir() if not _UNUSED.fullmatch(each.name)]
        has_files = False
        for path in entries:
            end = "/" * path.is_dir()
            matches = [e for at, e in rules if e.match_file(f"{path.relative_to(at)}{end}")]
            is_sent = any(path.is_relative_to(e) or e.is_relative_to(path) for e in self._sent)
            is_sent &= path.name != ".env" and not (matches and matches[-1].include)
            if is_sent and (not end or self._walk(path, rules)):
                has_files = True
                self._carried.setdefault(path.name, []).append(path)
            elif not self._options.to.is_relative_to(path):
                self._left_out.append(path)
        return has_files

    def lacking(self, job: Job) -> list[Path]:
        names, ends = set[str](), set[str]()
        files, seen = set(job.sources), set[Path]()
        while files:
            seen |= files
            for parts in (each for file in files for each in _paths_in(file)):
                names.update(parts)
                ends.add(parts[-1])
            files = {file for name in names for file in self._carried.get(name, ())} - seen
        used = {each for path in job.sources | job.paths for each in (path, *path.parents)}
        found = {
            each
            for each in self._left_out
            if each in used
            or each.name in names
            # Code that names a directory may read any of its files.
            or (each.parent.name in ends and not self._options.dags.is_relative_to(each.parent))
        }
        return sorted(each for each in found if found.isdisjoint(each.parents))


@functools.cache
def _paths_in(file: Path) -> set[tuple[str, ...]]:
    """The relative paths in a script or module, each as its parts before the first wildcard."""
    texts = []
    with contextlib.suppress(OSError, SyntaxError, ValueError):
        if file.suffix != ".md" and file.stat().st_size <= _SEARCHED_BYTES_MAX:
            data = file.read_bytes()
            texts = _strings(ast.parse(data)) if file.suffix == ".py" else [data.decode()]
    text = re.sub(r"\b(cd|source) +", " ./", _COMMENT_OR_ABSOLUTE.sub(" ", "\n".join(texts)))
    words = {each for each in re.findall(r"[\w.*/-]+", text) if re.search(r"/|\.\w", each)}
    paths = (re.sub(r"[^/]*\*.*", "", each).split("/") for each in words)
    return {parts for each in paths if (parts := tuple(e for e in each if e.strip(".")))}


def _strings(node: ast.AST, is_path: bool = False) -> list[str]:
    """The strings and imports of Python code, without documentation. Marks paths with "./"."""
    match node:
        case ast.Constant(str(text)):
            return ["./" + text if is_path else text]
        case ast.Expr(ast.Constant()) | ast.keyword("doc" | "doc_md" | "description"):
            return []
        case ast.JoinedStr(parts):
            texts = (str(e.value) if isinstance(e, ast.Constant) else "{}" for e in parts)
            fields = (each for each in parts if isinstance(each, ast.FormattedValue))
            return ["".join(texts), *(text for each in fields for text in _strings(each))]
        case ast.alias(module) | ast.ImportFrom(str(module)):
            own = ".env" if "dotenv" in module else module.rpartition(".")[2] + ".py"
            return [own, *(each.name + ".py" for each in getattr(node, "names", ()))]
        case ast.BinOp(left, ast.Div() | ast.Add() as operator, right):
            is_joined = isinstance(operator, ast.Div) or str(getattr(right, "value", ""))[:1] == "/"
            return _strings(left) + _strings(right, is_joined)
    callee = getattr(node, "func", None)
    takes_path = _TAKES_PATH.fullmatch(getattr(callee, "attr", getattr(callee, "id", "")))
    children = list(ast.iter_child_nodes(node))
    is_cwd = isinstance(node, ast.keyword) and node.arg == "cwd"
    return [
        text
        for each in children
        for text in _strings(each, (is_cwd or bool(takes_path)) and not _is_absolute(each))
    ]


def _is_absolute(node: ast.AST) -> bool:
    return isinstance(node, ast.Constant) and str(node.value).startswith("/")
