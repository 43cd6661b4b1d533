"""Finds the project files that DAGs name, and reports those that their jobs do not carry."""

import ast
import contextlib
import functools
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from pathspec import GitIgnoreSpec

from signalbox_airflow.importer.model import Job, Options

_UNUSED = re.compile(r"\.git|__pycache__|\.\w+_cache|\.DS_Store|.*\.pyc|airflow\.cfg")
_TAKES_PATH = re.compile(r"join|joinpath|Path|open|with_name|r?glob|\w*dirs?|exists")
_PROBE = re.compile(rb"""exists\(["'][\w.-]+["']\)""")
_COMMENT_OR_ABSOLUTE = re.compile(r"""(?m)^\s*#.*|(?<![^\s=<>:(])["']?/\S*""")
_SHOWS_MESSAGE = re.compile(r"print|debug|info|warn(ing)?|error|exception|\w+(Error|Exception)")
_COMPUTED_PART = re.compile(r"\{\{.*?\}\}|\$?\{\w*\}|\$\w+|%[sd]|\[[\w!-]+\]|\?")
_SEARCHED_BYTES_MAX = 1 << 20
_NAMES_SHOWN = 5
_ENV_FILE = "environment files, which jobs never carry (pass their values with --env-file)"
_IGNORED = "ignored files, which jobs do not carry (change .gitignore, or use a variable)"
_EMPTY = "directories without a file to carry (add a .gitkeep that is not ignored)"
_OUTSIDE = (
    "paths that jobs do not carry, such as logs and hidden, empty or large directories"
    " (add a .gitkeep to an empty one, or else use an absolute path)"
)


def named(jobs: list[Job], sent: list[Path], options: Options) -> set[Path]:
    """The paths beside or above the DAG folder that the jobs' code names."""
    project = _Project(sent, options)
    firsts = {parts[0] for job in jobs for _, parts in project.mentions(job, probes=False)}
    beside = (directory / each for directory in options.dags.parents for each in firsts)
    found = {each.resolve() for each in beside if os.path.exists(each)}
    found = {e for e in found if options.may_send(e) and not options.dags.is_relative_to(e)}
    # An asset without a file would make the job invalid.
    carried = _Project(list(found), options).carried
    return {each for each in found if each in carried.get(each.name, ())}


def report(jobs: list[Job], sent: list[Path], options: Options) -> None:
    """Adds a note to each job whose code, or a script that it names, names a missing file."""
    project = _Project(sent, options)
    for job in jobs:
        lacking = project.lacking(job)
        for cause in sorted({project.left_out[each] for each in lacking}):
            own = [each for each in lacking if project.left_out[each] == cause]
            places = _some(sorted({lacking[each] for each in own}))
            paths = _some([os.path.relpath(each, options.project) for each in own])
            job.note("", f"the code at {places} names {cause}: {paths}")


def _some(names: list[str]) -> str:
    more = len(names) - _NAMES_SHOWN
    return ", ".join(names[:_NAMES_SHOWN]) + f" and {more} more" * (more > 0)


class _Project:
    def __init__(self, sent: list[Path], options: Options) -> None:
        self._sent, self._options = sent, options
        self.carried: dict[str, list[Path]] = {}
        self.left_out: dict[Path, str] = {}
        """Each path that jobs do not carry, with the cause."""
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
            cause = _ENV_FILE * (path.name == ".env")
            cause = cause or _IGNORED * bool(matches and matches[-1].include)
            if is_sent and not cause and (not end or self._walk(path, rules)):
                has_files = True
                self.carried.setdefault(path.name, []).append(path)
            elif not self._options.to.is_relative_to(path):
                self.left_out[path] = cause or (_EMPTY if is_sent else _OUTSIDE)
        return has_files

    def mentions(self, job: Job, probes: bool = True) -> Iterator[tuple[str, tuple[str, ...]]]:
        """Each path in the job's code and in the scripts that it names, with its file and line."""
        files, seen, names = set(job.sources), set[Path](), set[str]()
        while files:
            seen |= files
            for file in sorted(files):
                for line, parts in _paths_in(file, probes):
                    names.update(() if "*" in parts[-1] else parts)
                    yield f"{os.path.relpath(file, self._options.project)}:{line}", parts
            files = {file for name in names for file in self.carried.get(name, ())} - seen

    def _matches(self, path: Path, pattern: str) -> bool:
        """Above the DAG folder, a pattern such as *.yaml would match the project's own set-up."""
        is_above = path.parent in self._options.dags.parents
        return path.match(pattern) and not (is_above and re.fullmatch(r"\*\.\w+", pattern))

    def lacking(self, job: Job) -> dict[Path, str]:
        """The missing paths that the job uses, each with a file and line that names it."""
        names, ends, patterns = dict[str, str](), dict[str, str](), dict[str, str]()
        for place, parts in self.mentions(job):
            if "*" in parts[-1]:
                patterns.setdefault("/".join(parts), place)
            else:
                names.update({each: place for each in parts if each not in names})
                ends.setdefault(parts[-1], place)
        used = {each for path in job.sources | job.paths for each in (path, *path.parents)}
        own = os.path.relpath(self._options.dags / job.file, self._options.project)
        places = {
            each: names.get(each.name)
            or next((at for pattern, at in patterns.items() if self._matches(each, pattern)), "")
            # Code that names a directory may read any of its files.
            or ends.get(each.parent.name, "") * (not self._options.dags.is_relative_to(each.parent))
            or own * (each in used)
            for each in self.left_out
        }
        return {
            e: at for e, at in sorted(places.items()) if at and not any(map(places.get, e.parents))
        }


@functools.cache
def _paths_in(file: Path, probes: bool) -> list[tuple[int, tuple[str, ...]]]:
    """The relative paths in a script or module, with their lines. A probe is exists("NAME")."""
    texts: list[tuple[int, str]] = []
    with contextlib.suppress(OSError, SyntaxError, ValueError):
        if file.suffix != ".md" and file.stat().st_size <= _SEARCHED_BYTES_MAX:
            data = file.read_bytes() if probes else _PROBE.sub(b"exists()", file.read_bytes())
            is_python = file.suffix == ".py"
            texts += (
                _strings(ast.parse(data)) if is_python else enumerate(data.decode().split("\n"), 1)
            )
    return [(line, parts) for line, text in texts for parts in sorted(_paths(text)) if parts]


def _paths(text: str) -> Iterator[tuple[str, ...]]:
    """Each path's parts before its first wildcard, and each wildcard part with its directory."""
    text = re.sub(r"\b(cd|source) +", " ./", _COMMENT_OR_ABSOLUTE.sub(" ", text))
    words = re.findall(r"[\w.*/-]+", f"{text} {_COMPUTED_PART.sub('*', text)}")
    for word in {each for each in words if re.search(r"/|\.[\w*]", each)}:
        yield tuple(each for each in re.sub(r"[^/]*\*.*", "", word).split("/") if each.strip("."))
        parts = [each for each in re.sub(r"\*+", "*", word).split("/") if each.strip(".")]
        for at, part in enumerate(parts):
            # A pattern with less text than this would match almost any file.
            if "*" in part and re.search(r"\w{3}|\.\w", part):
                yield tuple(parts[max(0, at - 1) : at + 1])


def _strings(node: ast.AST, is_path: bool = False) -> list[tuple[int, str]]:
    """The strings and imports of Python code, without documentation. Marks paths with "./"."""
    match node:
        case ast.Expr(ast.Constant()) | ast.keyword("doc" | "doc_md" | "description"):
            return []
        case ast.Constant(str()) | ast.JoinedStr() | ast.BinOp(op=ast.Add()):
            text, fields = _template(node)
            own = (node.lineno, "./" * (is_path and not text.startswith("/")) + text)
            return [own, *(each for field in fields for each in _strings(field))]
        case ast.alias(module) | ast.ImportFrom(str(module)):
            file = ".env" if "dotenv" in module else module.rpartition(".")[2] + ".py"
            names = [file, *(each.name + ".py" for each in getattr(node, "names", ()))]
            return [(node.lineno, each) for each in names]
        case ast.BinOp(left, ast.Div(), right):
            return _strings(left) + _strings(right, True)
    callee = getattr(node, "func", None)
    name = getattr(callee, "attr", getattr(callee, "id", ""))
    children = list(ast.iter_child_nodes(node))
    if _SHOWS_MESSAGE.fullmatch(name):
        children = [field for each in children for field in _template(each)[1]]
    is_cwd = isinstance(node, ast.keyword) and node.arg == "cwd"
    is_path = is_cwd or bool(_TAKES_PATH.fullmatch(name))
    return [text for each in children for text in _strings(each, is_path)]


def _template(node: ast.AST) -> tuple[str, list[ast.AST]]:
    """The text of a string expression with {} for each computed part, and those parts."""
    match node:
        case ast.Constant(str(text)):
            return text, []
        case ast.JoinedStr(values):
            parts = list(map(_template, values))
        case ast.BinOp(left, ast.Add(), right):
            parts = [_template(left), _template(right)]
        case _:
            return "{}", [node]
    return "".join(text for text, _ in parts), [each for _, fields in parts for each in fields]
