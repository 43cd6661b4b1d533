"""The importer's input and its intermediate results, as plain data."""

import os
import sys
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from signalbox_airflow import _imported

Keys = dict[str, Any]
"""A map in a job file."""


class BadInput(Exception):
    """An argument of the import is invalid."""


@dataclass(frozen=True)
class Options:
    dags: Path
    project: Path
    to: Path
    namespace: str
    python: str
    start: datetime | None
    exports: dict[str, dict[str, str]]
    """By kind (connection, variable or pool) and name, the values that Airflow has."""
    exported: set[str]
    """The kinds for which an export was given, so that a missing name does not exist."""
    settings: dict[str, str]
    """By environment variable, the settings of the user's Airflow that are not defaults."""
    general_settings: set[str]
    """Those that every job gets."""
    version_is_stated: bool
    """Whether the user or the project says that the DAGs are for the installed Airflow."""
    secrets: dict[str, str] | None
    """In a git sync, the secrets of the namespace, whose variables are the export."""
    triggered: set[str] = field(default_factory=set)
    """The DAGs that tasks start, once that is known."""

    def may_send(self, path: Path) -> bool:
        """Whether the path is a part of the project, and not of a Python environment in it."""
        is_installed = "site-packages" in path.parts or any(
            path.is_relative_to(each) and Path(each).is_relative_to(self.project)
            for each in map(os.path.realpath, (sys.prefix, sys.base_prefix))
        )
        return path.is_relative_to(self.project) and not is_installed

    def value(self, kind: str, name: str) -> str | None:
        """An environment variable takes precedence, as in Airflow."""
        prefix = "AIRFLOW_CONN_" if kind == "connection" else "AIRFLOW_VAR_"
        if self.secrets is None:
            return self.exports[kind].get(prefix + name.upper(), self.exports[kind].get(name))
        stored = self.exports[kind].get(_imported.identifier(name))
        found = self.secrets.get(secret_name(kind, name), stored)
        return None if found == _imported.UNDEFINED else found


def secret_name(kind: str, name: str) -> str:
    short = {"connection": "conn", "variable": "var"}.get(kind, "env")
    return _imported.name(f"airflow-{short}-{name}")


class Remark(NamedTuple):
    dag: str
    task: str
    message: str


class Sample(NamedTuple):
    """A scheduled run: its logical date in Airflow, and its window in Signalbox."""

    logical: datetime
    start: datetime
    end: datetime


class Wait(NamedTuple):
    """An ExternalTaskSensor."""

    task: str
    request: Keys
    """The task that computes the times."""
    keys: Keys
    dag: str
    targets: list[str]
    states: set[str]
    dates: list[datetime]
    """The logical dates that it asks for in some of its runs, as far as the import can tell."""


class Start(NamedTuple):
    """A task that starts other DAGs."""

    task: str
    request: Keys
    """The task that computes the runs."""
    calls: dict[str, Keys]
    """By DAG, the task that starts it."""
    is_guess: bool = False
    """Whether its code only mentions those names, which need not be DAGs."""


@dataclass
class Job:
    """A DAG's translation, before its references to other DAGs are resolved."""

    dag: str
    file: str
    task_count: int
    native_count: int = 0
    uses_shim: bool = False
    head: Keys = field(default_factory=dict)
    tasks: dict[str, Keys] = field(default_factory=dict)
    hooks: dict[str, Keys] = field(default_factory=dict)
    groups: dict[str, dict[str, Keys]] = field(default_factory=dict)
    """The tasks of the nested job of each mapped task group."""
    shim: Keys = field(default_factory=dict)
    """The keys that the tasks in the shim share."""
    problems: list[Remark] = field(default_factory=list)
    notes: list[Remark] = field(default_factory=list)
    needs: dict[tuple[str, str], tuple[str, str | None]] = field(default_factory=dict)
    """By kind and name, what the namespace must have: its origin in Airflow, and its value."""
    assets: list[Keys] = field(default_factory=list)
    references: set[str] = field(default_factory=set)
    """The names and URIs of assets that another DAG may define."""
    samples: list[Sample] = field(default_factory=list)
    waits: list[Wait] = field(default_factory=list)
    starts: list[Start] = field(default_factory=list)
    subdags: list[str] = field(default_factory=list)
    lookups: set[tuple[str, str]] = field(default_factory=set)
    """By kind and name, what its tasks in the shim read."""
    computed: set[str] = field(default_factory=set)
    """The kinds of lookups whose names are not constants."""
    sets: set[str] = field(default_factory=set)
    """The variables that its tasks set, and "*" if one computes the name."""
    history: str = ""
    """The start of the names of the variables that have its earlier runs, if it reads those."""
    deletes_variables: bool = False
    set_while_loading: dict[str, str | None] = field(default_factory=dict)
    read_while_loading: set[str] = field(default_factory=set)
    polled_variables: set[tuple[str, str]] = field(default_factory=set)
    """Each sensor, with each variable that its code reads."""
    sources: set[Path] = field(default_factory=set)
    """The files of the project that its file has read while it loaded."""
    paths: set[Path] = field(default_factory=set)
    """The other files and directories of the project that it names."""
    ends: dict[str, list[str]] = field(default_factory=dict)
    """The tasks that complete each task or group, and under "" the DAG."""

    def problem(self, task: str, message: str) -> None:
        self.problems.append(Remark(self.dag, task, message))

    def note(self, task: str, message: str) -> None:
        self.notes.append(Remark(self.dag, task, message))

    def failing(self, task: str, reason: str) -> Keys:
        """Reports a task, and returns an action that keeps later tasks from running without it."""
        self.problem(task, f"{reason}; the task fails until you replace it")
        return {"command": ["sh", "-c", 'echo "Not imported: $0" >&2; exit 1', reason]}


class ShimPath(str):
    """Stands for the path of the shim among a job's assets."""


class UriReference(str):
    """Stands for the dataset of the asset with this URI."""


def duration(value: timedelta | float) -> str:
    """Signalbox's durations end at 365 days."""
    seconds = value.total_seconds() if isinstance(value, timedelta) else value
    rest, text = min(round(seconds * 1000), 365 * 86_400_000), ""
    for unit, size in (("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1)):
        count, rest = divmod(rest, size)
        text += f"{count}{unit}" if count else ""
    return text or "0s"
