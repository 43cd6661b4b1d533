"""Decides which files the jobs send as assets, and where their tasks find them."""

import base64
import contextlib
import importlib.resources
import io
import json
import os
import subprocess
import sys
import zipfile
from pathlib import Path

from airflow import settings
from airflow.configuration import conf

from signalbox_airflow import _imported
from signalbox_airflow.importer.model import Keys, Options

_DIRECTORY_BYTES_MAX = 50 << 20
_NEVER_SENT = {"logs", "airflow.cfg", "airflow.db", "webserver_config.py"}


class Layout:
    """The DAG folder, and the other parts of its project that a DAG uses."""

    def __init__(self, options: Options, used: set[Path]) -> None:
        self._options = options
        plugins = Path(str(settings.PLUGINS_FOLDER)).resolve()
        self._plugins = plugins if any(plugins.rglob("*.py")) else None
        paths = [each for each in os.getenv("PYTHONPATH", "").split(os.pathsep) if each]
        if policies := sys.modules.get("airflow_local_settings"):
            paths.append(os.path.dirname(str(policies.__file__)))
        self._paths = [
            p for p in dict.fromkeys(Path(e).resolve() for e in paths) if p != options.dags
        ]
        module = sys.modules.get(conf.get("core", "xcom_backend", fallback="").rpartition(".")[0])
        self._backend = Path(file).resolve() if (file := getattr(module, "__file__", "")) else None
        wanted = (
            used | set(self._paths) | {e or options.dags for e in (self._plugins, self._backend)}
        )
        parts = {part for path in wanted if (part := self._part(path))}
        self.others = sorted(p for p in parts if not parts & set(p.parents) and _has_files(p))
        """The project's files and directories that jobs bundle besides the DAG folder."""
        inside = [each for each in self._paths if self._is_sent(each)]
        self._root = Path(os.path.commonpath([options.dags, options.to, *self.others, *inside]))
        self.external = [p for p in (self._plugins, *self._paths) if p and not self._is_sent(p)]
        """Module directories that are not bundled, and so must already exist on the workers."""

    def assets(self) -> Keys:
        sent = (self._options.dags, *self.others, self._options.to / _imported.SHIM)
        return {
            "root": os.path.relpath(self._root, self._options.to),
            "paths": [self.relative(each) for each in sent],
            "exclude": ["__pycache__/", ".env", "!" + _imported.SHIM],
            "archive": True,
        }

    def env(self) -> Keys:
        env = {"SIGNALBOX_AIRFLOW_FOLDER": self.relative(self._options.dags)}
        env["SIGNALBOX_AIRFLOW_SHIM"] = self.relative(self._options.to / _imported.SHIM)
        env["SIGNALBOX_AIRFLOW_PROJECT"] = self._name()
        if inside := [self.relative(each) for each in self._paths if self._is_sent(each)]:
            env["SIGNALBOX_AIRFLOW_PATH"] = json.dumps(inside)
        if self._backend and self._is_sent(self._backend):
            own = [self._options.dags, *self._paths, *filter(None, [self._plugins])]
            modules = [self.relative(each) for each in own if self._is_sent(each)]
            env["SIGNALBOX_AIRFLOW_OWN_MODULES"] = json.dumps(modules)
        if outside := [str(each) for each in self._paths if each in self.external]:
            env["PYTHONPATH"] = os.pathsep.join(outside)
        if self._plugins in self.external:
            env["AIRFLOW__CORE__PLUGINS_FOLDER"] = str(self._plugins)
        elif self._plugins:
            env["SIGNALBOX_AIRFLOW_PLUGINS"] = self.relative(self._plugins)
        return env

    def _name(self) -> str:
        """The path of the bundle's root, starting with the name of the project's directory."""
        project = self._options.project
        if not self._root.is_relative_to(project):
            return self._root.name
        # In a git sync, use the repository's name instead of the checkout directory's.
        name = os.environ.get("SYNC_PROJECT_NAME", project.name)
        return str(name / self._root.relative_to(project))

    def relative(self, path: Path) -> str:
        return os.path.relpath(path, self._root)

    def _is_sent(self, path: Path) -> bool:
        dags = self._options.dags
        is_above = dags.is_relative_to(path) and path.is_relative_to(self._options.project)
        return is_above or any(path.is_relative_to(each) for each in (dags, *self.others))

    def _part(self, path: Path) -> Path | None:
        """What to bundle for `path`: its highest small ancestor that lacks the DAG folder."""
        options = self._options
        if not options.may_send(path) or path.is_relative_to(options.dags):
            return None
        around = [p for p in (path, *path.parents) if not options.dags.is_relative_to(p)]
        if not around or around[-1].name in _NEVER_SENT or around[-1].name.startswith("."):
            return None
        fitting = (p for p in reversed(around) if options.to != p and not _is_large(p))
        return next(fitting, None)


def _is_large(path: Path) -> bool:
    total = path.stat().st_size
    for file in path.rglob("*"):
        if (total := total + file.lstat().st_size) > _DIRECTORY_BYTES_MAX:
            break
    return total > _DIRECTORY_BYTES_MAX


def _has_files(path: Path) -> bool:
    """Whether the path has a file that git does not ignore."""
    with contextlib.suppress(OSError, subprocess.CalledProcessError):
        command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", path.name]
        return bool(
            subprocess.run(command, cwd=path.parent, capture_output=True, check=True).stdout
        )
    return path.is_file() or any(e.is_file() and e.suffix != ".pyc" for e in path.rglob("*"))


def shim(variables: dict[str, str], loaded: dict[str, str | None], withheld: set[str]) -> str:
    """The shim as a zip application in Base64. The same input always gives the same bytes."""
    package = importlib.resources.files("signalbox_airflow")
    modules: tuple[str, ...] = (
        "__init__",
        "_airflow",
        "_connections",
        "_database",
        "_imported",
        "_lookup",
    )
    modules += ("_namespace", "_timetables")
    names = [f"{each}.py" for each in modules]
    names += sorted(
        f"shim/{e.name}" for e in (package / "shim").iterdir() if e.name.endswith(".py")
    )
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name, source in (("__main__", "preload"), ("_signalbox_interpreter", "interpreter")):
            text = (package / f"shim/{source}.py").read_bytes()
            archive.writestr(zipfile.ZipInfo(name + ".py"), text)
        archive.writestr(zipfile.ZipInfo(_imported.SHIM_VARIABLES), json.dumps(variables))
        archive.writestr(zipfile.ZipInfo(_imported.SHIM_LOADED), json.dumps(loaded))
        digests = dict.fromkeys(sorted(map(_imported.digest, withheld)))
        archive.writestr(zipfile.ZipInfo(_imported.SHIM_WITHHELD), json.dumps(digests))
        for name in names:
            archive.writestr(
                zipfile.ZipInfo("signalbox_airflow/" + name), (package / name).read_bytes()
            )
    return base64.b64encode(data.getvalue()).decode()
