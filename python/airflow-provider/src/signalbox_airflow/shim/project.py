"""The attempt's copy of the project, and the changes that tasks make to it."""

import atexit
import json
import os
import shutil
import sys
import tempfile
import zipfile
from pathlib import Path
from typing import Any

import airflow.settings

from signalbox_airflow import _imported

_IGNORED_DIRECTORIES = {"__pycache__", _imported.XCOM_DIRECTORY}
# An Airflow that a task starts creates these in its home.
_AIRFLOW_FILES = ("airflow.cfg", "webserver_config.py", "logs/")
_NAMES_SHOWN = 5


class Project:
    def __init__(self) -> None:
        self.root = Path.cwd()
        folder = os.environ.get("SIGNALBOX_AIRFLOW_FOLDER")
        self.dags = self.root / (folder or ".")
        self.passes_files = folder is not None
        """Job files of release 0.4 declare no artifact for them."""
        self._home = self.dags.parent if self.dags != self.root else self.root
        self._generation = self._restore()
        self._configure()
        self._before = self._listing()

    def mark(self) -> None:
        """Ignores what the DAG file has written while it loaded, which every task does again."""
        self._before = self._listing()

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
        if plugins := os.environ.get("SIGNALBOX_AIRFLOW_PLUGINS"):
            settings.PLUGINS_FOLDER = str(self.root / plugins)
            os.environ["AIRFLOW__CORE__PLUGINS_FOLDER"] = settings.PLUGINS_FOLDER
            sys.path.append(settings.PLUGINS_FOLDER)

    def _restore(self) -> int:
        """Applies the changes of the upstream tasks in their order, and returns their number."""
        changes = []
        for file in (self.root / _imported.XCOM_DIRECTORY).glob("*/*/*.zip"):
            with zipfile.ZipFile(file) as archive:
                changes.append((int(archive.comment), file))
        for _, file in sorted(changes):
            with zipfile.ZipFile(file) as archive:
                for member in archive.infolist():
                    if member.comment == b"deleted":
                        (self.root / member.filename).unlink(missing_ok=True)
                    else:
                        os.chmod(
                            archive.extract(member, self.root), member.external_attr >> 16 & 0o777
                        )
        return len(changes)

    def _listing(self) -> dict[str, tuple[int, int]]:
        """The time and size of each file, and zeros for each directory."""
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
        now = self._listing()
        written = sorted(name for name, state in now.items() if self._before.get(name) != state)
        deleted = sorted(name for name in self._before.keys() - now if self._before[name] != (0, 0))
        if self.passes_files and (written or deleted):
            with zipfile.ZipFile(target, "w", strict_timestamps=False) as archive:
                archive.comment = b"%d" % self._generation
                for name in deleted:
                    member = zipfile.ZipInfo(name)
                    member.comment = b"deleted"
                    archive.writestr(member, b"")
                for name in written:
                    archive.write(self.root / name, name)
        if files := [name for name in (*written, *deleted) if now.get(name) != (0, 0)]:
            more = f" and {len(files) - _NAMES_SHOWN} more" * (len(files) > _NAMES_SHOWN)
            readers = (
                "Only its downstream tasks in this run see"
                if self.passes_files
                else "No other task sees"
            )
            print(
                f"WARNING The task has changed {', '.join(files[:_NAMES_SHOWN])}{more} in its copy"
                f" of the project. {readers} that."
            )
