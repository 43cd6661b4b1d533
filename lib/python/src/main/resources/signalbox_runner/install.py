"""Builds virtual environments with uv, or else with venv and pip, and evicts unused ones."""

from __future__ import annotations

import contextlib
import fcntl
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from . import cut, environment, indexes, one_line, project, uv_cache, warn

ENVIRONMENTS_MAX = 20
# Longer than a month, so that the environments of monthly jobs are not evicted.
UNUSED_SECONDS_MAX = 45 * 24 * 3600
RETRY_SECONDS = 3600


def build_once(home: str, source: str) -> None:
    try:
        building = environment.lock(home + ".build", fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        print(f"Waiting for another task to install {source}", flush=True)
        building = environment.lock(home + ".build", fcntl.LOCK_EX)
    if not environment.is_ready(home):
        print(f"Installing {source} in {home}", flush=True)
        _remove(Path(home))
        _evict(Path(home).parent)
        try:
            with _installer(home, building, source) as installer:
                installer.install(source)
        except (OSError, ValueError):
            _remove(Path(home))
            raise
        Path(home, "ready").touch()
    failure = Path(home, "no-project")
    if failure.exists() and time.time() - failure.stat().st_mtime > RETRY_SECONDS:
        with _installer(home, building, source) as installer:
            installer.install_project(source)
    if failure.exists():
        cause = failure.read_text("utf-8")
        warn("python.not-installed", f"the project itself is not installed: {cause}")
    fcntl.flock(building, fcntl.LOCK_UN)


@contextlib.contextmanager
def _installer(home: str, lock: int, source: str) -> Iterator[_Installer]:
    uv = shutil.which("uv")
    with uv_cache.used(uv, home, source) as (variables, locks):
        yield _Installer(home, uv, variables, [lock, *locks])


class _Installer:
    def __init__(
        self, home: str, uv: str | None, variables: dict[str, str], locks: list[int]
    ) -> None:
        self.home = home
        self.uv = uv
        self.variables = {**variables, "UV_PROJECT_ENVIRONMENT": home}
        self.locks = locks
        self.index_options: list[str] = []
        self.project_indexes: dict[str, str] = {}

    def install(self, source: str) -> None:
        locked = environment.lock_file(source) if source.endswith(".toml") else None
        if self.uv and locked and locked.endswith("uv.lock"):
            options = ("--locked", "--no-dev", "--no-install-project", "--no-editable")
            self._run(self.uv, "sync", *options, "--project", os.path.dirname(source) or ".")
        elif source.endswith((".py", ".toml")):
            table, settings = _project(source)
            self.index_options, self.project_indexes = indexes.of_project(settings, source)
            self._create(table.get("requires-python"))
            self._add(table.get("dependencies", []), _pins(locked) if locked else [])
        else:
            self._create(None)
            with project.portable(self.home):
                self._add(environment.requirement_lines(source, []), [])
        if environment.is_package(source):
            self.install_project(source)
        # Sync before `ready` is written, or a power failure could leave it without the packages.
        with contextlib.suppress(OSError):
            subprocess.run(["sync", "-f", self.home], check=False, capture_output=True)

    def _create(self, python: str | None) -> None:
        if self.uv:
            wanted = python or sys.executable
            self._run(self.uv, "venv", "--quiet", "--no-project", "--python", wanted, self.home)
        else:
            self._run(sys.executable, "-I", "-m", "venv", self.home)

    def install_project(self, source: str) -> None:
        """Installs the project. A failure only warns, because most tasks just import its files."""
        failure = Path(self.home, "no-project")
        try:
            with project.portable(self.home):
                self._install("--no-deps", "--editable", "./" + os.path.dirname(source))
            failure.unlink(missing_ok=True)
        except ValueError as error:
            failure.write_text(one_line(error), "utf-8")

    def _install(self, *arguments: str) -> None:
        python = self.home + "/bin/python"
        arguments = (*self.index_options, *arguments)
        if self.uv:
            variables = {**indexes.for_uv(), **self.project_indexes}
            self._run(self.uv, "pip", "install", "--python", python, *arguments, **variables)
        else:
            # Without PEP 517, an editable package would keep its metadata in the working directory.
            variables = {"PIP_USE_PEP517": "1"} if os.path.isfile("setup.py") else {}
            pip = (python, "-I", "-m", "pip", "--disable-pip-version-check", "install")
            self._run(*pip, *arguments, **indexes.for_pip(), **self.project_indexes, **variables)

    def _add(self, requirements: list[str], constraints: list[str]) -> None:
        command = []
        for option, lines in (("requirement", requirements), ("constraint", constraints)):
            if lines:
                file = Path(self.home, option + "s.txt")
                file.write_text("\n".join(lines), "utf-8")
                command += ["--" + option, str(file)]
        if requirements:
            self._install(*command)

    def _run(self, *command: str, **variables: str) -> None:
        lines = []
        # The installer inherits the locks, so it blocks other builds even if orphaned.
        with subprocess.Popen(
            command,
            env={**os.environ, **variables, **self.variables},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            errors="replace",
            pass_fds=self.locks,
        ) as process:
            for line in process.stdout or ():
                print(line, end="", flush=True)
                lines.append(line)
        if process.returncode:
            errors = [at for at, line in enumerate(lines) if line.lower().startswith("error")]
            cause = "".join(lines[errors[-1] :] if errors else lines[-12:])
            # pip reports an untrusted index only as a warning, and then finds no package.
            if any("CERTIFICATE_VERIFY_FAILED" in line for line in lines):
                cause = "CERTIFICATE_VERIFY_FAILED: " + cause
            raise ValueError(cut(cause, 600) or f"{command[0]} ended with {process.returncode}")


def _toml(text: str) -> dict[str, Any]:
    try:
        import tomllib
    except ImportError:
        raise ValueError("reading TOML needs Python 3.11; use requirements.txt") from None
    return tomllib.loads(text)


def _project(source: str) -> tuple[dict[str, Any], dict[str, Any]]:
    """The TOML table that lists the dependencies, and the [tool.uv] table."""
    if source.endswith(".py"):
        table = document = _toml(environment.inline_metadata(source))
    else:
        document = _toml(environment.read(source))
        table = document.get("project", {})
        if not table or "dependencies" in table.get("dynamic", []):
            raise ValueError(f"{source} has no project.dependencies; export a requirements.txt")
    # Reject custom package sources, or a same-named package would come from the default index.
    for tool in ("uv", "poetry", "pdm"):
        if {"source", "sources", "index"} & document.get("tool", {}).get(tool, {}).keys():
            raise ValueError(
                f"{source} names package sources; use uv with uv.lock, or a requirements.txt"
            )
    return table, document.get("tool", {}).get("uv", {})


def _pins(path: str) -> list[str]:
    """The versions of a lock file, as constraints."""
    document = _toml(environment.read(path))
    pins = []
    for package in document.get("package") or document.get("packages", []):
        marker = package.get("marker") or package.get("markers") or ""
        if isinstance(marker, dict):
            marker = marker.get("main", "")
        for each in package.get("resolution-markers", [marker]) if "version" in package else ():
            pins.append(f"{package['name']}=={package['version']}" + (each and f" ; {each}"))
    return pins


def _evict(cache: Path) -> None:
    """Deletes the least recently used environments, and expired ones, unless they are in use."""
    homes = [lock.with_suffix("") for lock in cache.glob("*.use")]
    used = sorted(((_last_use(home), home) for home in homes if home.exists()), reverse=True)
    for rank, (last, home) in enumerate(used, 1):
        if rank >= ENVIRONMENTS_MAX or time.time() - last > UNUSED_SECONDS_MAX:
            with contextlib.suppress(OSError), open(f"{home}.use", "a") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                _remove(home)


def _last_use(home: Path) -> float:
    try:
        return (home / "ready").stat().st_mtime
    except OSError:
        return 0


def _remove(home: Path) -> None:
    (home / "ready").unlink(missing_ok=True)
    if home.exists():
        shutil.rmtree(home)
