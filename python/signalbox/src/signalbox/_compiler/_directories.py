"""Gives each task of `JOB.test` a working directory of its own, as a worker does."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from signalbox._runtime import _outputs
from signalbox._runtime._exchange import RESULTS
from signalbox._runtime._sharing import matches

# Larger assets are linked instead of copied.
_COPY_BYTES_MAX = 1 << 20

Files = dict[str, "Path | None"]
"""Maps each relative path to the file that has its content, or to None if it was deleted."""


def _below(root: Path) -> list[str]:
    found = []
    for top, directories, names in os.walk(root):
        directories[:] = [each for each in directories if each not in (".git", "__pycache__")]
        if "pyvenv.cfg" in names:
            directories.clear()
        found += [os.path.relpath(os.path.join(top, each), root) for each in names]
        found += [os.path.relpath(top, root)] * (not names and not directories)
    return found


def assets(root: Path, paths: Iterable[str], excluded: Iterable[str]) -> Files:
    """Returns the job's assets. Files that git ignores are left out unless `paths` names them."""
    command = [
        "git",
        "ls-files",
        "-z",
        "--others",
        "--ignored",
        "--exclude-standard",
        "--directory",
    ]
    try:
        listed = subprocess.run(command, cwd=root, capture_output=True, text=True, check=False)
        ignored = [each for each in listed.stdout.split("\0") if each]
    except OSError:
        ignored = []
    paths = list(paths)
    left_out = [*excluded, *(each for each in ignored if not matches(each, set(paths) - {"."}))]
    names = (
        _below(root)
        if "." in paths or any("*" in each for each in paths)
        else [
            os.path.normpath(os.path.join(each, name))
            for each in paths
            for name in (_below(root / each) if (root / each).is_dir() else ["."])
        ]
    )
    return {
        name: root / name for name in names if matches(name, paths) and not matches(name, left_out)
    }


def fill(directory: Path, files: Files) -> None:
    directory.mkdir(parents=True)
    for name, source in files.items():
        if source and source.is_dir():
            (directory / name).mkdir(parents=True, exist_ok=True)
        elif source and source.is_file():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            if name.startswith(RESULTS) or source.stat().st_size > _COPY_BYTES_MAX:
                (directory / name).symlink_to(source)
            else:
                shutil.copy2(source, directory / name)


def collected(
    directory: Path, received: Files, declared: list[str], outputs: Mapping[str, Any]
) -> tuple[Files, Files]:
    """Returns a task's files for all later tasks, and those for tasks that read its outputs."""
    names = _below(directory)
    for pattern in declared:
        if (
            not any(matches(name, [pattern]) for name in names)
            and not (directory / pattern).exists()
        ):
            raise FileNotFoundError(
                f"the task declares the artifact {pattern}, but has no such file"
            )
    passed: Files = {name: directory / name for name in names if matches(name, declared)}
    for name, source in received.items():
        file = directory / name
        if source and source.is_file() and not name.startswith(RESULTS):
            if not file.is_file():
                passed[name] = None
            elif file.stat().st_mtime_ns != source.stat().st_mtime_ns:
                passed[name] = file
    text = json.dumps(outputs)
    named = {each for each in outputs.values() if isinstance(each, str)}
    named |= set(re.findall(RESULTS + r"/[\w.-]+", text))
    patterns = outputs.get(_outputs.ARTIFACTS, ())
    # If the task added files below a path in its arguments, all later tasks get those files.
    has_added = received and any(not each.startswith(RESULTS) for each in patterns)
    passed.update({x: directory / x for x in names if has_added and matches(x, patterns)})
    return passed, {x: directory / x for x in names if x in named or matches(x, patterns)}
