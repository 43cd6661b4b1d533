"""What the client's calls return. Times are in UTC."""

from dataclasses import dataclass
from datetime import datetime

_FINAL_STATES = ("SUCCEEDED", "FAILED", "CANCELLED")


@dataclass(frozen=True)
class Status:
    state: str
    """QUEUED, RUNNING, SUCCEEDED, FAILED or CANCELLED."""
    message: str

    @property
    def done(self) -> bool:
        return self.state in _FINAL_STATES


@dataclass(frozen=True)
class AttemptInfo:
    number: int
    state: str
    message: str
    exit_code: int | None
    worker: str
    start_time: datetime | None
    end_time: datetime | None


@dataclass(frozen=True)
class TaskInfo:
    name: str
    kind: str
    """command, script, sql, python, dbt, job or wait-for. For a child task: model, test and so on."""
    state: str
    message: str
    needs: tuple[str, ...]
    attempts: tuple[AttemptInfo, ...]
    outputs: dict[str, str]
    reused_from: str = ""
    """In a retry: the earlier run in which the task succeeded, and that has its logs and results."""
    awaits_approval: bool = False
    """Whether the task is an approval that can be answered now."""
    question: str = ""
    """The question of an approval."""
    optional_failure: bool = False
    """Whether the task has failed without failing the run."""
    child_of: str = ""
    """For a child task, such as a dbt model: the task whose process runs it."""


@dataclass(frozen=True)
class RunInfo:
    id: str
    name: str
    state: str
    message: str
    queue: str
    priority: int
    cause: str
    started_by: str
    params: dict[str, str]
    tasks: tuple[TaskInfo, ...]
    create_time: datetime | None
    start_time: datetime | None
    end_time: datetime | None
    scheduled_time: datetime | None
    job_version: int = 0
    retry_of: str = ""
    repaired_by: str = ""
    """The later run that has done this run's work successfully."""
    unresolved: bool = False
    """The run has failed, and no later run has repaired or repeated it."""
    commit: str = ""
    """The git commit that the job's version was deployed from."""

    @property
    def done(self) -> bool:
        return self.state in _FINAL_STATES


@dataclass(frozen=True)
class RetryPlan:
    tasks: tuple[str, ...]
    """The tasks that would run."""
    reused: tuple[str, ...]
    changed: tuple[str, ...]
    """The reused tasks whose definition has changed."""
    left_out: tuple[str, ...]
    """The tasks that have not succeeded, and would not run."""
    version: int
    newer_version: int
    """The job's current version, if the retry would not use it. Otherwise 0."""
    diff: str


@dataclass(frozen=True)
class ScheduledTime:
    time: datetime | None
    last_run: str
    """In a dry run: the latest retained run for this time, if there is one."""
    last_state: str


@dataclass(frozen=True)
class Backfill:
    id: str
    """Empty for a dry run, and if no scheduled time matches."""
    job: str
    runs: int
    waiting: tuple[ScheduledTime, ...]
    """The times that have not started yet."""
    downstream: tuple["Backfill", ...]


@dataclass(frozen=True)
class Artifact:
    task: str
    path: str
    """Relative to the task's working directory."""
    size: int


@dataclass(frozen=True)
class RunChange:
    id: str
    name: str
    state: str

    @property
    def done(self) -> bool:
        return self.state in _FINAL_STATES


@dataclass(frozen=True)
class Changes:
    """What has changed since the previous message. It may be nothing."""

    index: int
    """Pass it as `after` to resume."""
    runs: tuple[RunChange, ...]
    topics: tuple[str, ...]
    reset: bool
    """Changes were missed: read everything again."""
    more_runs: bool
    """More runs have changed than `runs` lists."""


@dataclass(frozen=True)
class ServerInfo:
    version: str
    node: str
    cluster: str
    leader: bool
    accepting: bool
    refusal: str
    """Why the server rejects submissions, if it does."""
    ui_url: str


@dataclass(frozen=True)
class Identity:
    name: str
    kind: str
    grants: tuple[tuple[str, str], ...]
    """Pairs of a role and its namespace, which is "*" for all."""
    expire_time: datetime | None
