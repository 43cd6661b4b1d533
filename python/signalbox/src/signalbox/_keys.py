"""The keys of a job file. generate_keys.py writes this file from the job file's schema."""

# Exempt from file-length: it is generated.
from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import timedelta
from typing import TYPE_CHECKING, Any, Literal, TypedDict

if TYPE_CHECKING:
    from typing_extensions import Unpack


class Job(TypedDict, total=False):
    version: int
    namespace: str | float
    name: str | float
    description: str
    owner: str
    tags: str | Sequence[str]
    rules: Literal["0.4", "0.5", "0.6"]
    strict: bool | Strict
    params: Mapping[str, object | Parameter]
    queue: str | float
    concurrency: int | str | Concurrency
    at_most: int
    priority: int
    expected: str | timedelta
    deadline: str | timedelta
    timeout: str | timedelta
    schedule: str | Schedule
    paused: bool
    renamed_from: str | float
    window: str | Window
    key: str
    keys: str | Sequence[str]
    after: str | Sequence[str] | After
    on: str | On
    freshness: Mapping[str, str | timedelta]
    alerts: str | Sequence[str] | Alerts
    retention: Retention
    assets: str | Sequence[str] | ProjectAssets | Mapping[str, str | BinaryAsset]
    shared_directory: bool
    shared_task: bool
    defaults: Defaults
    tasks: Mapping[str, Task]
    hooks: Hooks
    outputs: Mapping[str, object]
    discards_work: bool
    optional: bool
    recoverable: bool
    if_: object
    command: Sequence[object]
    script: str
    stop_on_error: bool
    python: str
    dbt: Dbt
    requirements: str
    sql: str | SqlFile
    load: str | Load
    replicate: Replicate
    into: Into
    protect_table: bool
    datasource: str
    setup: str
    parallel: bool
    retry: Literal["program", "statement"]
    retry_scope: Literal["program", "statement"]
    fake: str
    wait: bool
    separate: bool
    wait_for: WaitFor
    http: Http
    notify: Notify
    list_files: ListFiles
    test_connection: TestConnection
    transfer: Transfer
    watch_files: WatchFiles
    env: Mapping[str, object]
    env_as_files: str | Sequence[str]
    secrets: Sequence[str] | Mapping[str, str]
    secret_files: Sequence[str] | Mapping[str, str]
    connections: str | Sequence[str] | Mapping[str, str]
    identity: str | Identity
    workdir: str
    artifacts: str | Sequence[str]
    artifacts_from: object
    artifacts_always: bool
    artifacts_accumulate: bool
    retries: int | Retries
    on_timeout: Literal["fail", "skip", "succeed"]
    exit_codes: ExitCodes
    repeat: Repeat
    state: Mapping[str, object]
    state_key: str
    backfill_state: bool
    group: str
    produces: str | Sequence[str]
    dataset_kind: Literal["window", "cumulative", "snapshot"]
    dataset_key: str
    explicit_datasets: bool
    reads: str | Sequence[str]
    checks: Mapping[str, Sequence[Check]]
    descriptions: Mapping[str, str]
    sends: str | Sequence[str]
    own_event_ids: bool
    infer_formats: bool
    lower_case_names: bool
    allow_missing_table: bool
    reads_vars: str | Sequence[str]
    sets_vars: str | Sequence[str]
    secret_outputs: str | Sequence[str]
    looks_up: str | Sequence[str]
    checkpoints: bool
    pool: str | float | Pool
    grace: str | timedelta
    resources: Mapping[str, str | float]
    limits: Limits
    runs_on: str | Sequence[str]
    container: str | Container
    pod_template: str | float
    strict_references: bool
    typed_values: bool


class After(TypedDict, total=False):
    jobs: str | Sequence[str]
    datasets: str | Sequence[str]
    timeout: str | timedelta


class Alerts(TypedDict, total=False):
    on: Literal["failure", "recovery", "success", "late", "approval", "stale", "blocked", "check", "warning"] | Sequence[Literal["failure", "recovery", "success", "late", "approval", "stale", "blocked", "check", "warning"]]
    to: str | Sequence[str]


class BinaryAsset(TypedDict, total=False):
    base64: str


class Calendar(TypedDict, total=False):
    holidays: str | Sequence[str]
    weekend: str | Sequence[str]
    observances: Literal["holidays", "business-days"]


class Check(TypedDict, total=False):
    not_null: str | Sequence[str]
    unique: str | Sequence[str]
    rows: RowRange
    sql: str
    where: str
    severity: Literal["error", "warning"]
    name: str
    dataset: str | float


class Concurrency(TypedDict, total=False):
    key: str
    at_most: int
    when_full: Literal["wait", "replace", "refuse"]


class Container(TypedDict, total=False):
    image: str
    pull: Literal["missing", "always", "never"]
    credentials: str
    entrypoint: Sequence[str]
    user: str | int
    network: str
    mounts: Sequence[str]
    memory: str | int
    cpus: float


class Dbt(TypedDict, total=False):
    project: str
    command: Literal["build", "run", "test", "seed", "snapshot", "source freshness", "run-operation"]
    select: str | Sequence[str]
    exclude: str | Sequence[str]
    selector: object
    target: object
    schema: object
    threads: object
    full_refresh: object
    macro: object
    event_time: Literal["window", "none"]
    state: str | float
    defer: object
    args: Sequence[object]


class Defaults(TypedDict, total=False):
    discards_work: bool
    stop_on_error: bool
    requirements: str
    protect_table: bool
    datasource: str
    setup: str
    parallel: bool
    retry: Literal["program", "statement"]
    retry_scope: Literal["program", "statement"]
    env: Mapping[str, object]
    env_as_files: str | Sequence[str]
    secrets: Sequence[str] | Mapping[str, str]
    secret_files: Sequence[str] | Mapping[str, str]
    connections: str | Sequence[str] | Mapping[str, str]
    identity: str | Identity
    workdir: str
    artifacts_from: object
    artifacts_always: bool
    artifacts_accumulate: bool
    retries: int | Retries
    timeout: str | timedelta
    exit_codes: ExitCodes
    backfill_state: bool
    explicit_datasets: bool
    own_event_ids: bool
    infer_formats: bool
    lower_case_names: bool
    allow_missing_table: bool
    reads_vars: str | Sequence[str]
    pool: str | float | Pool
    priority: int
    grace: str | timedelta
    resources: Mapping[str, str | float]
    limits: Limits
    runs_on: str | Sequence[str]
    container: str | Container
    pod_template: str | float
    strict_references: bool
    typed_values: bool


class ExitCodes(TypedDict, total=False):
    skip: int | Sequence[int]
    no_retry: int | Sequence[int]
    retry_after: Mapping[str, str | timedelta]


class Hook(TypedDict, total=False):
    discards_work: bool
    optional: bool
    recoverable: bool
    if_: object
    command: Sequence[object]
    script: str
    stop_on_error: bool
    python: str
    dbt: Dbt
    requirements: str
    sql: str | SqlFile
    load: str | Load
    replicate: Replicate
    into: Into
    protect_table: bool
    datasource: str
    setup: str
    parallel: bool
    retry: Literal["program", "statement"]
    retry_scope: Literal["program", "statement"]
    fake: str
    job: str | float | Mapping[str, object]
    params: Mapping[str, object]
    wait: bool
    separate: bool
    wait_for: WaitFor
    http: Http
    notify: Notify
    list_files: ListFiles
    test_connection: TestConnection
    transfer: Transfer
    watch_files: WatchFiles
    env: Mapping[str, object]
    env_as_files: str | Sequence[str]
    secrets: Sequence[str] | Mapping[str, str]
    secret_files: Sequence[str] | Mapping[str, str]
    connections: str | Sequence[str] | Mapping[str, str]
    identity: str | Identity
    workdir: str
    artifacts: str | Sequence[str]
    artifacts_from: object
    artifacts_always: bool
    artifacts_accumulate: bool
    retries: int | Retries
    timeout: str | timedelta
    on_timeout: Literal["fail", "skip", "succeed"]
    exit_codes: ExitCodes
    repeat: Repeat
    state: Mapping[str, object]
    state_key: str
    backfill_state: bool
    description: str
    group: str
    produces: str | Sequence[str]
    dataset_kind: Literal["window", "cumulative", "snapshot"]
    dataset_key: str
    explicit_datasets: bool
    reads: str | Sequence[str]
    checks: Mapping[str, Sequence[Check]]
    descriptions: Mapping[str, str]
    sends: str | Sequence[str]
    own_event_ids: bool
    infer_formats: bool
    lower_case_names: bool
    allow_missing_table: bool
    reads_vars: str | Sequence[str]
    sets_vars: str | Sequence[str]
    secret_outputs: str | Sequence[str]
    looks_up: str | Sequence[str]
    checkpoints: bool
    pool: str | float | Pool
    priority: int
    grace: str | timedelta
    resources: Mapping[str, str | float]
    limits: Limits
    runs_on: str | Sequence[str]
    container: str | Container
    pod_template: str | float
    strict_references: bool
    typed_values: bool


class Hooks(TypedDict, total=False):
    before: Hook | object
    after: Hook | object
    on_failure: Hook | object
    always: Hook | object


class Http(TypedDict, total=False):
    via: object
    url: object
    method: object
    query: Mapping[str, object | Sequence[object]]
    headers: Mapping[str, object]
    json: object
    form: Mapping[str, object]
    files: Mapping[str, object | Sequence[object]]
    body: object
    upload: object
    allow_status: object | Sequence[object]
    error: object
    outputs: Mapping[str, object]
    save: object
    log: object
    items: object
    pages: Mapping[str, object]
    key: object | Sequence[object]
    partial: object


class Identity(TypedDict, total=False):
    aws_role: str
    azure_tenant: str
    azure_client: str
    google_provider: str
    google_service_account: str
    google_project: str
    files: Mapping[str, object]


class Into(TypedDict, total=False):
    datasource: str
    table: str
    schema: str
    mode: Literal["replace", "append", "merge", "window"]
    keys: str | Sequence[str]
    key: str | Sequence[str]
    column: str
    alter: bool
    atomic: bool
    artifact: str
    file: str
    spreadsheet: bool
    format: Literal["csv", "tsv", "jsonl", "json", "xlsx", "parquet"]
    delimiter: str
    decimal: str
    encoding: str
    encrypt: str
    if_exists: Literal["replace", "fail", "keep-both"]
    omitted: Literal["clear", "keep"]


class Limits(TypedDict, total=False):
    memory: str | int
    cpu: str | timedelta
    open_files: int
    file_size: str | int
    umask: str | int


class ListFiles(TypedDict, total=False):
    files: object


class Load(TypedDict, total=False):
    file: str
    format: Literal["csv", "tsv", "jsonl", "json", "xlsx", "parquet"]
    hive: bool
    allow_empty: bool
    partial: bool
    name_column: str
    time_column: str
    once: bool
    decrypt: str
    member: str
    expand_max: str
    delimiter: str
    encoding: str
    decimal: str
    date_format: str | Sequence[str]
    skip: int
    names: Sequence[object]
    types: Mapping[str, str] | Literal["text"]
    sheet: str
    items: str
    range: str
    footer: int
    columns: Sequence[object]
    rename: Mapping[str, str]
    nulls: str | Sequence[str]
    merged: Mapping[str, str]
    short_rows: bool
    quotes: Literal["doubled", "backslash", "none"]


class Notify(TypedDict, total=False):
    via: object
    subject: object
    text: object
    html: object
    table: object
    to: object | Sequence[object]
    cc: object | Sequence[object]
    bcc: object | Sequence[object]
    attach: object | Sequence[object]
    mention: object | Sequence[object]


class On(TypedDict, total=False):
    event: str
    webhook: Webhook
    files: str
    every: str | timedelta
    skip_existing: bool
    if_: object
    all: str | Sequence[str | Mapping[str, object]]
    any: str | Sequence[str | Mapping[str, object]]
    windows: bool
    earliest: str
    timezone: str


class Parameter(TypedDict, total=False):
    type: Literal["text", "integer", "number", "boolean", "date", "list", "object", "time", "datetime", "duration"]
    required: bool
    default: object
    choices: Sequence[object]
    min: object
    max: object
    pattern: str
    items: Literal["text", "integer", "number", "boolean", "date", "list", "object", "time", "datetime", "duration"]
    nullable: bool
    help: str


class Pool(TypedDict, total=False):
    name: str | float
    weight: int


class ProjectAssets(TypedDict, total=False):
    root: str
    paths: Sequence[str]
    exclude: str | Sequence[str]
    archive: bool


class Range(TypedDict, total=False):
    from_: int
    to: int


class Repeat(TypedDict, total=False):
    until: str
    every: str | timedelta
    at_most: int
    timeout: str | timedelta


class Replicate(TypedDict, total=False):
    tables: str | Sequence[str]
    exclude: str | Sequence[str]
    table: str
    cursor: str | Sequence[str]
    overlap: object
    deletes: bool
    verify: str | timedelta
    date_column: str | Sequence[str]
    exclude_columns: str | Sequence[str]
    where: Mapping[str, str]
    convert: Mapping[str, str]
    zero_dates: Literal["as-null", "as-text"]
    row_security: bool
    list_only: bool


class Retention(TypedDict, total=False):
    runs: int
    age: str | timedelta


class Retries(TypedDict, total=False):
    count: int
    delay: str | timedelta
    multiplier: float
    backoff: float
    delay_max: str | timedelta
    jitter: float


class RowRange(TypedDict, total=False):
    min: int
    max: int


class Schedule(TypedDict, total=False):
    cron: str | Sequence[str]
    every: str | timedelta
    timezone: str
    start: str
    backfill_start: str
    end: str
    catchup: str
    overlap: Literal["queue", "skip", "cancel", "allow"]
    except_: Sequence[str]
    calendar: str | Sequence[str] | Calendar
    business_day: object | Sequence[object]
    days_after: int
    jitter: str | timedelta
    dst: Literal["once", "exact", "airflow"]


class SqlFile(TypedDict, total=False):
    file: str


class Strict(TypedDict, total=False):
    accept: str | Sequence[str]


class TestConnection(TypedDict, total=False):
    via: object


class Transfer(TypedDict, total=False):
    from_: object
    to: object
    move: object
    allow_empty: object
    if_exists: object
    decrypt: object
    unzip: object
    member: object
    expand_max: object
    zip: object
    encrypt: object


class WaitFor(TypedDict, total=False):
    file: str
    url: str
    contains: str
    sql: str
    every: str | timedelta
    time: str
    delay: str | timedelta
    dataset: str | float
    at: str
    previous: bool
    approval: str
    by: str | Sequence[str]
    inputs: Mapping[str, object | Parameter]


class WatchFiles(TypedDict, total=False):
    files: object
    seen: object
    event: object
    skip_existing: object


class Webhook(TypedDict, total=False):
    secret: str | float
    header: str
    format: Literal["json", "s3"]
    params: Mapping[str, object]
    id: str
    rate: str


class Window(TypedDict, total=False):
    size: str
    shift: str
    truncate: Literal["none", "hour", "day", "week", "month", "year"]
    model: Literal["calendar", "optimus-1", "optimus-2"]


class Task(Hook, total=False):
    needs: object
    when: Literal["all-succeeded", "all-done", "any-failed", "none-failed", "always", "all-failed", "all-skipped", "any-succeeded", "none-skipped", "first-succeeded", "first-failed", "first-done"] | Sequence[Literal["all-succeeded", "all-done", "any-failed", "none-failed", "always", "all-failed", "all-skipped", "any-succeeded", "none-skipped", "first-succeeded", "first-failed", "first-done"]]
    tears_down: object
    for_each: object
    at_most: int
    fail_fast: bool
    item_of: str | float
    renamed_from: str | float


class FunctionKeys(TypedDict, total=False):
    needs: object
    when: Literal["all-succeeded", "all-done", "any-failed", "none-failed", "always", "all-failed", "all-skipped", "any-succeeded", "none-skipped", "first-succeeded", "first-failed", "first-done"] | Sequence[Literal["all-succeeded", "all-done", "any-failed", "none-failed", "always", "all-failed", "all-skipped", "any-succeeded", "none-skipped", "first-succeeded", "first-failed", "first-done"]]
    tears_down: object
    discards_work: bool
    optional: bool
    recoverable: bool
    if_: object
    at_most: int
    fail_fast: bool
    item_of: str | float
    requirements: str
    protect_table: bool
    datasource: str
    env: Mapping[str, object]
    env_as_files: str | Sequence[str]
    secrets: Sequence[str] | Mapping[str, str]
    secret_files: Sequence[str] | Mapping[str, str]
    connections: str | Sequence[str] | Mapping[str, str]
    identity: str | Identity
    workdir: str
    artifacts: str | Sequence[str]
    artifacts_from: object
    artifacts_always: bool
    artifacts_accumulate: bool
    retries: int | Retries
    timeout: str | timedelta
    on_timeout: Literal["fail", "skip", "succeed"]
    exit_codes: ExitCodes
    repeat: Repeat
    state: Mapping[str, object]
    state_key: str
    backfill_state: bool
    renamed_from: str | float
    description: str
    group: str
    produces: str | Sequence[str]
    dataset_kind: Literal["window", "cumulative", "snapshot"]
    dataset_key: str
    explicit_datasets: bool
    reads: str | Sequence[str]
    checks: Mapping[str, Sequence[Check]]
    descriptions: Mapping[str, str]
    sends: str | Sequence[str]
    own_event_ids: bool
    infer_formats: bool
    lower_case_names: bool
    allow_missing_table: bool
    reads_vars: str | Sequence[str]
    sets_vars: str | Sequence[str]
    secret_outputs: str | Sequence[str]
    looks_up: str | Sequence[str]
    checkpoints: bool
    pool: str | float | Pool
    priority: int
    grace: str | timedelta
    resources: Mapping[str, str | float]
    limits: Limits
    runs_on: str | Sequence[str]
    container: str | Container
    pod_template: str | float
    strict_references: bool
    typed_values: bool
    name: str


class Options(FunctionKeys, total=False):
    params: Mapping[str, object]
    for_each: object
    into: Into
    setup: str
    parallel: bool
    retry: Literal["program", "statement"]
    retry_scope: Literal["program", "statement"]
    stop_on_error: bool
    wait: bool
    separate: bool


class TaskTypes:
    """The task types of extensions."""

    _define: Callable[[str, Mapping[str, object]], Any]

    def http(self, settings: Http, /, **keys: Unpack[Options]) -> Any:
        return self._define("http", {"http": settings, **keys})

    def notify(self, settings: Notify, /, **keys: Unpack[Options]) -> Any:
        return self._define("notify", {"notify": settings, **keys})

    def list_files(self, settings: ListFiles, /, **keys: Unpack[Options]) -> Any:
        return self._define("list-files", {"list-files": settings, **keys})

    def test_connection(self, settings: TestConnection, /, **keys: Unpack[Options]) -> Any:
        return self._define("test-connection", {"test-connection": settings, **keys})

    def transfer(self, settings: Transfer, /, **keys: Unpack[Options]) -> Any:
        return self._define("transfer", {"transfer": settings, **keys})

    def watch_files(self, settings: WatchFiles, /, **keys: Unpack[Options]) -> Any:
        return self._define("watch-files", {"watch-files": settings, **keys})


NESTED: dict[str, dict[str, str]] = {
    "job": {"strict": "strict", "params": "*parameter", "concurrency": "concurrency", "schedule": "schedule", "window": "window", "after": "after", "on": "on", "alerts": "alerts", "retention": "retention", "assets": "projectAssets", "defaults": "defaults", "tasks": "*task", "hooks": "hooks", "dbt": "dbt", "sql": "sqlFile", "load": "load", "replicate": "replicate", "into": "into", "wait-for": "waitFor", "http": "http", "notify": "notify", "list-files": "list-files", "test-connection": "test-connection", "transfer": "transfer", "watch-files": "watch-files", "identity": "identity", "retries": "retries", "exit-codes": "exitCodes", "repeat": "repeat", "checks": "*check", "pool": "pool", "limits": "limits", "container": "container"},
    "check": {"rows": "rowRange"},
    "defaults": {"identity": "identity", "retries": "retries", "exit-codes": "exitCodes", "pool": "pool", "limits": "limits", "container": "container"},
    "hook": {"dbt": "dbt", "sql": "sqlFile", "load": "load", "replicate": "replicate", "into": "into", "wait-for": "waitFor", "http": "http", "notify": "notify", "list-files": "list-files", "test-connection": "test-connection", "transfer": "transfer", "watch-files": "watch-files", "identity": "identity", "retries": "retries", "exit-codes": "exitCodes", "repeat": "repeat", "checks": "*check", "pool": "pool", "limits": "limits", "container": "container"},
    "hooks": {"before": "hook", "after": "hook", "on-failure": "hook", "always": "hook"},
    "on": {"webhook": "webhook"},
    "schedule": {"calendar": "calendar"},
    "task": {"for-each": "range", "dbt": "dbt", "sql": "sqlFile", "load": "load", "replicate": "replicate", "into": "into", "wait-for": "waitFor", "http": "http", "notify": "notify", "list-files": "list-files", "test-connection": "test-connection", "transfer": "transfer", "watch-files": "watch-files", "identity": "identity", "retries": "retries", "exit-codes": "exitCodes", "repeat": "repeat", "checks": "*check", "pool": "pool", "limits": "limits", "container": "container"},
    "waitFor": {"inputs": "*parameter"},
}
"""By table and key: the table of the key's maps. `*T` is a map of names to T."""
