"""The attempt's copy of the project, and the changes that tasks make to it."""

import atexit
import json
import os
import re
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path
from typing import Any

import airflow.settings

from signalbox_airflow import _airflow, _imported, _lookup
from signalbox_airflow._imported import Refused
from signalbox_airflow.shim.hazards import warn

_IGNORED_DIRECTORIES = {"__pycache__", _imported.XCOM_DIRECTORY}
# Files that an Airflow subprocess creates in AIRFLOW_HOME. They are not the task's changes.
_AIRFLOW_FILES = ("airflow.cfg", "webserver_config.py", "logs/")
# New files that no later run should need, including what dbt generates.
_TEMPORARY = re.compile(
    r"(?i)(?<![a-z])(te?mp|scratch)(?![a-z])|\.(lock|log)$|(^|/)(\.cache|target|dbt_packages)/"
)
_ADVICE = " Keep data outside the project, and temporary files in a directory tmp."
_NAMES_SHOWN = 5
_BACKEND = "AIRFLOW__SECRETS__BACKEND"
_NAMED = "_project"
_ORIGINAL = "original"


def _named_copy(workdir: Path, project: str) -> Path:
    """Moves the files into a directory named like the project, as DAG code may rely on the name."""
    root = workdir / _NAMED / project
    if not root.exists():
        entries = [each for each in workdir.iterdir() if each.name != _imported.XCOM_DIRECTORY]
        root.mkdir(parents=True)
        for each in entries:
            each.rename(root / each.name)
            # Leave a link, because sys.path has the old paths of the shim and of an XCom backend.
            each.symlink_to(root / each.name)
    return root


class Project:
    refused: Refused | None = None

    def __init__(self) -> None:
        self.root = Path.cwd()
        self.workdir = self.root
        """The attempt's working directory, which has the artifacts."""
        if project := os.environ.get("SIGNALBOX_AIRFLOW_PROJECT"):
            self.root = _named_copy(self.workdir, project)
        folder = os.environ.get("SIGNALBOX_AIRFLOW_FOLDER")
        self.dags = self.root / (folder or ".")
        self.passes_files = folder is not None
        """Whether changed files reach later tasks. False for job files of release 0.4."""
        self._home = self.dags.parent if self.dags != self.root else self.root
        self._versions: dict[str, str] = {}
        self._conflicts: dict[str, str] = {}
        self._restore()
        self._configure()
        self._before = self._listing()

    def mark(self) -> None:
        """Lists the files after the DAG has loaded, as the baseline for the task's changes."""
        self._before = self._listing()

    def watch_retry(self) -> None:
        """A task may keep its progress in a file that it deletes at its end."""

        def observe(event: str, arguments: tuple[Any, ...]) -> None:
            if event == "os.remove" and os.path.isfile(arguments[0]):
                name = os.path.relpath(os.fsdecode(arguments[0]), self.root)
                if not (name.startswith("..") or name in self._before or _TEMPORARY.search(name)):
                    text = f"This retry has started without any {name} of the earlier attempts."
                    warn("airflow.lost-change", text + _ADVICE)

        sys.addaudithook(observe)

    def _configure(self) -> None:
        settings: Any = airflow.settings
        os.chdir(self._home)
        settings.DAGS_FOLDER = os.environ["AIRFLOW__CORE__DAGS_FOLDER"] = str(self.dags)
        if Path(os.environ["AIRFLOW_HOME"]).name.startswith(_imported.HOME_PREFIX):
            # Many commands name their files as $AIRFLOW_HOME/dags/FILE.
            home = self._home
            if self.dags != home / "dags":
                home = Path(tempfile.mkdtemp(dir=os.environ["AIRFLOW_HOME"]))
                atexit.register(shutil.rmtree, home, ignore_errors=True)
                (home / "dags").symlink_to(self.dags)
            settings.AIRFLOW_HOME = os.environ["AIRFLOW_HOME"] = str(home)
        paths = [
            str(self.root / each) for each in json.loads(os.getenv("SIGNALBOX_AIRFLOW_PATH", "[]"))
        ]
        sys.path += [str(self.dags), *paths]
        if paths:
            os.environ["PYTHONPATH"] = os.pathsep.join(
                filter(None, [os.getenv("PYTHONPATH"), *paths])
            )
            settings.import_local_settings()
        if _airflow.V2 and _lookup.is_available() and _BACKEND not in os.environ:
            self._offer_lookups()
        if plugins := os.environ.get("SIGNALBOX_AIRFLOW_PLUGINS"):
            settings.PLUGINS_FOLDER = str(self.root / plugins)
            os.environ["AIRFLOW__CORE__PLUGINS_FOLDER"] = settings.PLUGINS_FOLDER
            sys.path.append(settings.PLUGINS_FOLDER)

    def _offer_lookups(self) -> None:
        """Configures a secrets backend, so Airflow subprocesses find connections and variables."""
        if shim := os.environ.get("SIGNALBOX_AIRFLOW_SHIM"):
            paths = [os.getenv("PYTHONPATH"), str(self.root / shim)]
            os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, paths))
            os.environ[_BACKEND] = _imported.BACKEND

    def _restore(self) -> None:
        """Applies the file changes of the upstream tasks, in the order of their dependencies."""
        changes = []
        for file in (self.workdir / _imported.XCOM_DIRECTORY).glob("*/*/*.zip"):
            with zipfile.ZipFile(file) as archive:
                changes.append((int(archive.comment), file))
        self._generation = len(changes)
        for _, file in sorted(changes):
            with zipfile.ZipFile(file) as archive:
                for member in archive.infolist():
                    self._apply(archive, member, file.parent.name)
        for message in self._conflicts.values():
            warn("airflow.lost-change", message)
        if self._conflicts:
            sys.addaudithook(self._refuse_conflict)

    def _apply(self, archive: zipfile.ZipFile, member: zipfile.ZipInfo, task_id: str) -> None:
        path, (kind, base) = self.root / member.filename, member.comment.decode().split()
        version = "deleted" if kind == "deleted" else str(member.CRC)
        current = self._versions.get(member.filename, _ORIGINAL)
        self._versions[member.filename] = version
        if base == current:
            self._conflicts.pop(str(path), None)
        elif version != current:
            self._conflicts[str(path)] = (
                f"{task_id} and a task beside it have each changed their own copy of"
                f" {member.filename}, so one change is lost. Give them separate files, or an order."
            )
        if kind == "deleted":
            path.unlink(missing_ok=True)
        else:
            os.chmod(archive.extract(member, self.root), member.external_attr >> 16 & 0o777)

    def _refuse_conflict(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event == "open" and isinstance(arguments[0], str | os.PathLike):
            message = self._conflicts.get(os.path.abspath(arguments[0]))
            if message and not arguments[2] & os.O_TRUNC:
                self.refused = Refused(message)
                raise self.refused
            self._conflicts.pop(os.path.abspath(arguments[0]), None)

    def _listing(self) -> dict[str, tuple[int, int]]:
        """The modification time and size of each file, and (0, 0) for each directory."""
        found = {}
        for parent, directories, files in os.walk(self.root):
            directories[:] = [each for each in directories if each not in _IGNORED_DIRECTORIES]
            for path in (Path(parent, name) for name in (*directories, *files)):
                if not path.is_symlink() and not os.path.relpath(path, self._home).startswith(
                    _AIRFLOW_FILES
                ):
                    status = path.stat()
                    state = (0, 0) if path.is_dir() else (status.st_mtime_ns, status.st_size)
                    if path.is_dir() or path.is_file():
                        found[str(path.relative_to(self.root))] = state
        return found

    def save_changes(self, target: Path) -> None:
        """Stores the files that the task has written or deleted, for the tasks after it."""
        self._conflicts.clear()
        now = self._listing()
        written = sorted(name for name, state in now.items() if self._before.get(name) != state)
        deleted = sorted(name for name in self._before.keys() - now if self._before[name] != (0, 0))
        if self.passes_files and (written or deleted):
            with zipfile.ZipFile(target, "w", strict_timestamps=False) as archive:
                archive.comment = b"%d" % self._generation
                for name in deleted:
                    archive.writestr(name, b"")
                for name in written:
                    archive.write(self.root / name, name)
                for member in archive.infolist():
                    # Record which version the task changed, so that `_apply` can detect conflicts.
                    kind = "deleted" if member.filename in deleted else "written"
                    base = self._versions.get(member.filename, _ORIGINAL)
                    member.comment = f"{kind} {base}".encode()
        files = [name for name in (*written, *deleted) if now.get(name) != (0, 0)]
        # An upstream task has already reported the files in `_versions`.
        lost = [
            name
            for name in files
            if name not in self._versions and (name in self._before or not _TEMPORARY.search(name))
        ]
        if files := lost or files:
            more = f" and {len(files) - _NAMES_SHOWN} more" * (len(files) > _NAMES_SHOWN)
            readers = (
                "Only its downstream tasks in this run see"
                if self.passes_files
                else "No other task sees"
            )
            text = (
                f"The task has changed {', '.join(files[:_NAMES_SHOWN])}{more} in its copy"
                f" of the project. {readers} that."
            )
            if lost:
                warn("airflow.lost-change", text + _ADVICE)
            else:
                print("INFO " + text)
