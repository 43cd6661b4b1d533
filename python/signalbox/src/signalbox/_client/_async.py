"""The asyncio client. After a change, run generate_blocking.py to update `_blocking`."""

from __future__ import annotations

import os
from collections.abc import Mapping, Sequence
from datetime import date
from pathlib import Path
from typing import TYPE_CHECKING, Any

from signalbox._results import Result
from signalbox.events import Event, LogLine, Page
from signalbox.models import (
    Artifact,
    Backfill,
    Changes,
    Dataset,
    Identity,
    Lineage,
    Note,
    RepairStep,
    RetryPlan,
    RunDatasets,
    RunInfo,
    ServerInfo,
    Status,
)

from . import (
    _artifacts,
    _convert,
    _datasets,
    _failures,
    _notes,
    _operations,
    _repair,
    _requests,
    _results,
    _steps,
    _submissions,
)
from ._datasets import Direction, Kind, Window
from ._repair import BackfillOptions, RepairOptions, RetryOptions
from ._requests import Assets, Document, RunOptions, Seconds
from ._steps import AsyncStream
from ._submissions import Mode

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow
    from typing_extensions import Unpack


class AsyncClient(_operations.ClientBase):
    """A client of one cluster. It fails over between servers. Concurrent tasks may share it."""

    async def submit_sql(
        self,
        text: str,
        *,
        data_source: str | None = None,
        into: Mapping[str, object] | None = None,
        **options: Unpack[RunOptions],
    ) -> AsyncRun:
        """Submits a SQL program. Returns when the submission is durable.

        `into` writes the last result to a table or an artifact, like that key of a job file.
        """
        steps = _submissions.sql(self._link, self.namespace, text, data_source, options, into)
        return AsyncRun(await _steps.run_async(steps))

    async def upload(
        self,
        frame: object,
        table: str,
        *,
        data_source: str | None = None,
        mode: Mode = "append",
        keys: str | Sequence[str] | None = None,
        atomic: bool = True,
        **options: Unpack[RunOptions],
    ) -> AsyncRun:
        """Writes a pandas, Polars or Arrow table to a database, and waits for the run's success.

        A missing table is created. The mode "merge" matches rows by the columns in `keys`.
        """
        into = _submissions.target(table, data_source, mode, keys, atomic)
        steps = _submissions.upload(self._link, self.namespace, frame, into, options)
        return AsyncRun(await _steps.run_async(steps))

    async def submit_command(
        self,
        argv: Sequence[str | os.PathLike[str]],
        *,
        env: Mapping[str, object] | None = None,
        image: str | None = None,
        **options: Unpack[RunOptions],
    ) -> AsyncRun:
        """Submits a program with its arguments. With `image`, it runs in a container."""
        return await self._submit(_requests.command(self.namespace, argv, env, image, options))

    async def submit_job(
        self, document: Document, *, assets: Assets | None = None, **options: Unpack[RunOptions]
    ) -> AsyncRun:
        """Submits a job: YAML or JSON text, a mapping, or the `Path` of a job file.

        A file is sent with the assets that it names. Otherwise `assets` maps their names to their
        content or their `Path`.
        """
        steps = _submissions.job(self._link, self.namespace, document, assets, options)
        return AsyncRun(await _steps.run_async(steps))

    async def run_job(self, job: str, /, **options: Unpack[RunOptions]) -> AsyncRun:
        """Starts a run of a registered job."""
        return await self._submit(_requests.registered(self.namespace, job, options))

    async def list_datasets(self, *, search: str = "", stale: bool = False) -> list[Dataset]:
        """Lists datasets, each with its newest update and up to 10 producers and consumers."""
        return await _steps.run_async(
            _datasets.list_datasets(self._link, self.namespace, search, stale)
        )

    async def get_dataset(self, name: str, *, key: str = "") -> Dataset:
        """Returns a dataset with its latest updates and its calendar, for one key or all."""
        name = _requests.full_name(self.namespace, name)
        return await _steps.run_async(_datasets.get(self._link, name, key))

    async def update_dataset(
        self,
        name: str,
        fields: Mapping[str, object] | None = None,
        *,
        window: Window | None = None,
        key: str = "",
        empty: bool = False,
        request_id: str | None = None,
    ) -> list[str]:
        """Records an update, and returns the jobs that have the dataset in their trigger.

        `window` is a date in UTC, or a start and an exclusive end. Times need a time zone.
        Without a `key`, the update is for all keys.
        With `empty`, it only declares that the keys which the window lacks have no data.
        """
        name = _requests.full_name(self.namespace, name)
        request = _datasets.update_request(name, fields, window, key, empty)
        return await _steps.run_async(_datasets.update(self._link, request, request_id))

    async def release(
        self, job: str, *, window: Window | None = None, force: bool = False
    ) -> list[str]:
        """Starts the job's runs that a failed run blocks, and returns what they were waiting for.

        `force` also starts runs that wait for missing data, or for a run that has not failed.
        """
        job = _requests.full_name(self.namespace, job)
        return await _steps.run_async(_datasets.release(self._link, job, window, force))

    async def lineage(
        self,
        name: str,
        *,
        direction: Direction | None = None,
        depth: int | None = None,
        kind: Kind | None = None,
    ) -> Lineage:
        """Returns the jobs and datasets upstream and downstream of a job or a dataset."""
        name = _requests.full_name(self.namespace, name)
        return await _steps.run_async(_datasets.lineage(self._link, name, direction, depth, kind))

    async def send_event(
        self,
        event: str,
        fields: Mapping[str, object] | None = None,
        *,
        event_id: str | None = None,
        namespace: str | None = None,
    ) -> dict[str, str]:
        """Sends an event, and returns the ids of its runs by job. Raises if one cannot start.

        `namespace` defaults to the client's. If it is empty, all namespaces get the event.
        """
        to = self.namespace if namespace is None else namespace
        steps = _operations.send_event(self._link, to, event, fields, event_id)
        return await _steps.run_async(steps)

    async def list_runs(
        self,
        job: str | None = None,
        *,
        unresolved: bool = False,
        error: str = "",
        warning: str = "",
        limit: int = 50,
    ) -> list[RunInfo]:
        """Returns runs without their tasks, newest first.

        `error` selects the failed runs with this text in an error message, ignoring case.
        `warning` selects the runs with a warning that has this code, or with any for "*".
        """
        filters = {"unresolved": unresolved, "error": error, "warning": warning}
        return await _steps.run_async(
            _repair.list_runs(self._link, self.namespace, job, filters, limit)
        )

    async def backfill(
        self,
        job: str,
        start: str | date,
        end: str | date | None = None,
        **options: Unpack[BackfillOptions],
    ) -> Backfill:
        """Runs a job for its scheduled times from `start` to `end`, both included."""
        name = _requests.full_name(self.namespace, job)
        return await _steps.run_async(_repair.backfill(self._link, name, start, end, options))

    async def repair(self, name: str, **options: Unpack[RepairOptions]) -> list[RepairStep]:
        """Starts the runs that bring a dataset or job, and everything downstream, up to date.

        Returns what each job needs, upstream jobs first. With `dry_run`, nothing starts.
        """
        name = _requests.full_name(self.namespace, name)
        return await _steps.run_async(_repair.repair(self._link, name, options))

    async def attach(self, run: str) -> AsyncRun:
        """Finds a run by its token or id, or a job's latest run by the job's name.

        The run's streams begin at the token's position.
        """
        return AsyncRun(await _steps.run_async(_operations.attach(self._link, self.namespace, run)))

    def execute(
        self, sql: str, *, data_source: str | None = None, **options: Unpack[RunOptions]
    ) -> AsyncExecution:
        """Streams the events of a SQL program, which is submitted when the iteration begins."""
        return AsyncExecution(
            _submissions.sql(self._link, self.namespace, sql, data_source, options)
        )

    def changes(self, after: int = 0) -> AsyncStream[Changes]:
        """Streams the cluster's changes indefinitely. The first message arrives immediately."""
        return AsyncStream(self._link.watch_changes(after, _convert.changes))

    async def server_info(self) -> ServerInfo:
        """Describes the server that answers."""
        return await _steps.run_async(_operations.server_info(self._link))

    async def whoami(self) -> Identity:
        """Returns the caller's name and roles."""
        return await _steps.run_async(_operations.whoami(self._link))

    async def close(self) -> None:
        """Closes the connection. Runs continue."""
        self._link.close()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    async def _submit(self, request: Any) -> AsyncRun:
        return AsyncRun(await _steps.run_async(_operations.submit(self._link, request)))


class AsyncRun(_operations.RunBase):
    """A submitted run. Its output can be read any number of times."""

    async def status(self) -> Status:
        """Returns the current state."""
        return await _steps.run_async(_operations.status(self._handle))

    async def info(self) -> RunInfo:
        """Returns the run with its tasks and attempts."""
        return await _steps.run_async(_operations.info(self._handle))

    async def outputs(self) -> dict[str, dict[str, str]]:
        """Returns the outputs that tasks have set so far, by task and name."""
        return await _steps.run_async(_operations.outputs(self._handle))

    async def wait(self, timeout: Seconds | None = None, check: bool = True) -> Status:
        """Waits for the run to end, or raises `WaitTimeout`.

        With `check`, a run that does not succeed raises `RunFailed` or `RunCancelled`.
        """
        steps = _operations.wait(self._handle, timeout, check)
        return await _steps.run_async(_failures.with_sql_state(self._handle, steps))

    async def cancel(self, reason: str = "") -> None:
        """Cancels the run, unless it has ended. It does not wait for the tasks to stop."""
        await _steps.run_async(_operations.cancel(self._handle, reason))

    async def dismiss(self, reason: str = "") -> None:
        """Gives up on repairing a failed or outdated run. Data it did not write counts as empty."""
        await _steps.run_async(_repair.dismiss(self._handle, reason))

    async def add_note(self, text: str) -> Note:
        """Adds a note of at most 4 KiB, also if the run has ended."""
        return await _steps.run_async(_notes.add(self._handle, text))

    async def notes(self) -> list[Note]:
        """Returns the run's notes, oldest first."""
        return await _steps.run_async(_notes.read(self._handle))

    async def delete_note(self, note_id: str) -> None:
        """Deletes a note. Another author's note needs the role editor."""
        await _steps.run_async(_notes.delete(self._handle, note_id))

    async def approve(
        self, task: str, inputs: Mapping[str, object] | None = None, *, reason: str = ""
    ) -> None:
        """Approves a pending approval task. `inputs` are converted like run parameters."""
        await _steps.run_async(_operations.answer(self._handle, "Approve", task, inputs, reason))

    async def reject(self, task: str, *, reason: str = "") -> None:
        """Rejects a pending approval task."""
        await _steps.run_async(_operations.answer(self._handle, "Reject", task, None, reason))

    async def retry(self, **options: Unpack[RetryOptions]) -> AsyncRun:
        """Starts a new run that repeats this finished one, or some of its tasks."""
        return AsyncRun(await _steps.run_async(_repair.retry(self._handle, options)))

    async def plan_retry(self, **options: Unpack[RetryOptions]) -> RetryPlan:
        """Returns what `retry` would do with these options, and starts nothing."""
        return await _steps.run_async(_repair.plan_retry(self._handle, options))

    def events(self, follow: bool = True) -> AsyncStream[Event]:
        """Streams the events of all attempts. With `follow`, waits for more until the run ends."""
        return AsyncStream(_operations.read_events(self._handle, follow), self.token)

    def pages(self, follow: bool = True) -> AsyncStream[Page]:
        """Streams the run's events in pages. Each page has a token for resuming after it."""
        return AsyncStream(_operations.read_pages(self._handle, follow), self.token)

    def logs(self, follow: bool = True, *, task: str | None = None) -> AsyncStream[LogLine]:
        """Streams the log lines of all attempts."""
        return AsyncStream(_operations.logs(self._handle, task, follow), self.token)

    def rows(
        self, *, task: str | None = None, statement: int | None = None, native: bool = False
    ) -> AsyncStream[tuple[Any, ...]]:
        """Streams the rows of one SQL result. The stream raises if the result is incomplete.

        With `native`, structs and maps are dicts, and intervals are timedeltas, instead of text.
        """
        return AsyncStream(_results.rows(self._handle, task, statement, native), self.token)

    async def results(self, *, task: str | None = None) -> list[Result]:
        """Waits for the run's success, and returns all results."""
        return await _steps.run_async(_results.results(self._handle, task))

    async def to_arrow(
        self, *, task: str | None = None, statement: int | None = None, native: bool = False
    ) -> pyarrow.Table:
        """Waits for the run's success, and returns one whole result. See `Result.to_arrow`."""
        return await _steps.run_async(
            _results.table(self._handle, task, statement, Result.to_arrow, native)
        )

    async def to_pandas(
        self, *, task: str | None = None, statement: int | None = None, native: bool = False
    ) -> pandas.DataFrame:
        """Waits for the run's success, and returns one whole result. See `Result.to_pandas`."""
        return await _steps.run_async(
            _results.table(self._handle, task, statement, Result.to_pandas, native)
        )

    async def to_polars(
        self, *, task: str | None = None, statement: int | None = None, native: bool = False
    ) -> polars.DataFrame:
        """Waits for the run's success, and returns one whole result. See `Result.to_polars`."""
        return await _steps.run_async(
            _results.table(self._handle, task, statement, Result.to_polars, native)
        )

    async def datasets(self) -> RunDatasets:
        """Returns the dataset updates that the run consumed and made, and the jobs it blocks."""
        return await _steps.run_async(_datasets.of_run(self._handle))

    async def artifacts(self, *, task: str | None = None) -> list[Artifact]:
        """Lists the artifacts of the tasks that have ended."""
        return await _steps.run_async(_artifacts.artifacts(self._handle, task))

    async def read_artifact(self, path: str, *, task: str | None = None) -> bytes:
        """Returns the content of one artifact."""
        return await _steps.run_async(_artifacts.read(self._handle, path, task))

    async def download_artifacts(
        self, directory: str | os.PathLike[str], *, task: str | None = None
    ) -> list[Path]:
        """Writes the artifacts to DIRECTORY/TASK/PATH, replacing files. Returns their paths."""
        return await _steps.run_async(_artifacts.download(self._handle, directory, task))


class AsyncExecution(AsyncStream[Event]):
    """The events of `AsyncClient.execute`. `run` is None until the run is submitted."""

    def __init__(self, submission: _steps.Steps[_operations.Handle]) -> None:
        super().__init__(self._execute(submission))
        self.run: AsyncRun | None = None

    def _execute(self, submission: _steps.Steps[_operations.Handle]) -> _steps.Steps[None]:
        handle = yield from submission
        self.run = AsyncRun(handle)
        yield _steps.Emit((), handle.token)
        yield from _failures.with_sql_state(handle, _operations.execute(handle))
