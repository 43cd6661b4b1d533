"""The importer's input and its intermediate results, as plain data."""

import contextlib
import fnmatch
import functools
import os
import sys
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from signalbox_airflow import _imported, _lookup, _namespace

Keys = dict[str, Any]
"""A map in a job file."""


class BadInput(Exception):
    """An argument of the import is invalid."""


class NeedsAirflow(Exception):
    """Raised with the reason why an operator cannot be translated to run without Airflow."""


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
    """The kinds whose export file was given, so that a name missing from it is undefined."""
    settings: dict[str, str]
    """Airflow's non-default settings, keyed by their AIRFLOW__SECTION__KEY variable."""
    general_settings: set[str]
    """The names in `settings` that every job gets."""
    version_is_stated: bool
    """Whether the user or the project says that the DAGs are for the installed Airflow."""
    env_file: dict[str, str] | None
    """The environment of Airflow's workers, if it is known."""
    public: list[str]
    """Patterns for the names of variables that are not secret."""
    secret: list[str]
    synced: bool
    """Whether a git sync runs the import. Values then come from the namespace, not from exports."""
    synced_secrets: dict[str, str]
    database: str
    """The URL of Airflow's database with --switch-over, or else ""."""
    changing: set[str] = field(default_factory=set)
    """The variables that any job's tasks may set (`Job.sets`), once they are known."""
    triggered: set[str] = field(default_factory=set)
    """The ids of the DAGs that other DAGs start. Filled after the first pass over the files."""
    with_placeholders: set[str] = field(default_factory=set)
    """The DAG files to load an extra time with placeholder variables; see placeholders.py."""

    def may_send(self, path: Path) -> bool:
        """Whether jobs may bundle the path: it is in the project, outside any virtualenv."""
        is_installed = "site-packages" in path.parts or any(
            path.is_relative_to(each) and Path(each).is_relative_to(self.project)
            for each in map(os.path.realpath, (sys.prefix, sys.base_prefix))
        )
        return path.is_relative_to(self.project) and not is_installed

    def may_change(self, variable: str) -> bool:
        return any(e == variable or fnmatch.fnmatchcase(variable, e) for e in self.changing)

    @property
    def can_look_up(self) -> bool:
        """Whether this git sync can ask the worker for values. Syncs of release 0.5 cannot."""
        return self.synced and _lookup.is_available()

    @functools.cached_property
    def has_checkpoints(self) -> bool:
        """False in a git sync of a cluster whose upgrade from release 0.6 is not finalized."""
        with contextlib.suppress(_imported.Refused):
            return not self.can_look_up or _lookup.get("checkpoints-version") is not None
        return False

    def value(self, kind: str, name: str) -> str | None:
        if self.can_look_up:
            return (_namespace.connection if kind == "connection" else _namespace.variable)(name)
        if not self.synced:
            return self.exports[kind].get(name, self.exports[kind].get(name.lower()))
        stored = os.environ.get("SIGNALBOX_VAR_" + _imported.identifier(name))
        found = self.synced_secrets.get(
            _imported.secret_name(kind, name), stored if kind == "variable" else None
        )
        return None if found == _imported.UNDEFINED else found


class Remark(NamedTuple):
    dag: str
    task: str
    message: str
    harmless: bool = False
    """Whether the remark is only informational, so the DAG still counts as ready."""


class Sample(NamedTuple):
    """A scheduled run: its logical date in Airflow, and its window in Signalbox."""

    logical: datetime
    start: datetime
    end: datetime


class Wait(NamedTuple):
    """An ExternalTaskSensor, which link.py connects to the job of the awaited DAG."""

    task: str
    request: Keys
    """The keys of the generated task that computes the logical dates to wait for."""
    keys: Keys
    dag: str
    targets: list[str]
    states: set[str]
    ended: Keys | None
    """With `failed_states`, the keys of a task that first waits for the targets to end at all."""
    dates: list[datetime]
    """The logical dates that the sensor would wait for in the job's sample runs."""


class Start(NamedTuple):
    """A task that starts other DAGs."""

    task: str
    request: Keys
    """The keys of the task that computes the parameters of the runs to start."""
    calls: dict[str, Keys]
    """By the id of each started DAG, the keys of the task that starts its job."""
    is_guess: bool = False
    """Whether the ids in `calls` are guessed from string literals, and so may not be DAGs."""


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
    """The job file keys shared by all tasks that run in Airflow, written once as a YAML anchor."""
    problems: list[Remark] = field(default_factory=list)
    notes: list[Remark] = field(default_factory=list)
    needs: set[Any] = field(default_factory=set)
    """The secrets, variables, connections and pools (`values.Need`) that the job requires."""
    environment: Keys = field(default_factory=dict)
    """The environment variables shared by Bash tasks and the tasks that run in Airflow."""
    secrets: Keys = field(default_factory=dict)
    assets: list[Keys] = field(default_factory=list)
    references: set[str] = field(default_factory=set)
    """The names and URIs of assets that another DAG may define."""
    samples: list[Sample] = field(default_factory=list)
    waits: list[Wait] = field(default_factory=list)
    starts: list[Start] = field(default_factory=list)
    subdags: list[str] = field(default_factory=list)
    lookups: set[tuple[str, str]] = field(default_factory=set)
    """(kind, name) of each connection, variable or setting that the DAG is known to read."""
    sets: set[str] = field(default_factory=set)
    """The Airflow variables that the job's tasks may set, with * for computed parts of a name."""
    references_variables: bool = False
    """Whether a native task uses a variable's value, and would miss a change during the run."""
    needs_placeholders: bool = False
    """Whether a task needs Airflow only because the DAG file reads variables while it loads."""
    position: Keys | None = None
    """With --switch-over, what the job takes over from Airflow: last run, pause and XCom."""
    connections: set[str] = field(default_factory=set)
    """The ids of the connections that code and templates name."""
    task_ids: list[str] = field(default_factory=list)
    history: str = ""
    """The prefix of the variables that record the DAG's earlier runs, if its tasks read them."""
    set_while_loading: dict[str, str | None] = field(default_factory=dict)
    read_while_loading: set[str] = field(default_factory=set)
    sources: set[Path] = field(default_factory=set)
    """The project files that were read while the DAG file loaded."""
    paths: set[Path] = field(default_factory=set)
    """Other project files and directories whose paths occur in the DAG's code."""
    ends: dict[str, list[str]] = field(default_factory=dict)
    """By Airflow task or group id ("" for the DAG), the job's tasks to await for its end."""
    members: dict[str, list[str]] = field(default_factory=dict)
    """The ids of the tasks of each group."""

    def problem(self, task: str, message: str) -> None:
        self.problems.append(Remark(self.dag, task, message))

    def note(self, task: str, message: str, harmless: bool = False) -> None:
        self.notes.append(Remark(self.dag, task, message, harmless))

    def failing(self, task: str, reason: str) -> Keys:
        """Reports an untranslatable task, and returns a failing command to put in its place."""
        self.problem(task, f"{reason}; the task fails until you replace it")
        return {"command": ["sh", "-c", 'echo "Not imported: $0" >&2; exit 1', reason]}


class ShimPath(str):
    """A placeholder that writing.py replaces with the path of the shim's archive."""


class UriReference(str):
    """An Airflow asset's URI, which writing.py replaces with the Signalbox dataset's name."""


def duration(value: timedelta | float) -> str:
    """Formats a duration, and caps it at Signalbox's maximum of 365 days."""
    seconds = value.total_seconds() if isinstance(value, timedelta) else value
    rest, text = min(round(seconds * 1000), 365 * 86_400_000), ""
    for unit, size in (("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1000), ("ms", 1)):
        count, rest = divmod(rest, size)
        text += f"{count}{unit}" if count else ""
    return text or "0s"
