"""Loads each DAG file in a process of its own, as Airflow does."""

import contextlib
import gc
import multiprocessing
import multiprocessing.connection
import os
import re
import sys
import time
import traceback
from datetime import datetime
from pathlib import Path
from typing import Any

from airflow.configuration import conf
from airflow.utils.file import list_py_file_paths

from signalbox_airflow import _airflow
from signalbox_airflow._imported import Refused
from signalbox_airflow.importer import (
    dags,
    database,
    environment,
    exports,
    placeholders,
    settings,
    setup,
)
from signalbox_airflow.importer.loaded import LoadedFile, recording_calls, recording_reads
from signalbox_airflow.importer.model import BadInput, Job, Options, Remark

if _airflow.V2:
    from signalbox_airflow import _database
else:
    from airflow.sdk.execution_time import task_runner

    from signalbox_airflow.shim.supervisor import Supervisor

_TIMEOUT_S = 600
_PROCESSES_MAX = 8
_PROGRESS = "signalbox-progress"


def options(request: dict[str, str], env_file: dict[str, str] | None) -> Options:
    files = {kind: request.get(kind + "s") for kind in ("connection", "variable", "pool")}
    values = {kind: exports.read(kind, file) if file else {} for kind, file in files.items()}
    exported = {kind for kind, file in files.items() if file}
    synced = bool(request.get("synced"))
    exported |= {"connection", "variable"} if synced else set()
    # Airflow prefers these environment variables to its database, so they override the exports.
    for kind, prefix in (("connection", "AIRFLOW_CONN_"), ("variable", "AIRFLOW_VAR_")):
        for key in [key for key in os.environ if key.startswith(prefix)]:
            name, value = key.removeprefix(prefix), os.environ.pop(key)
            same = [each for each in values[kind] if each.upper() == name] or [name.lower()]
            values[kind] |= dict.fromkeys(same, value)
    for key in ("SECRETS__BACKEND", "WORKERS__SECRETS_BACKEND"):
        if conf.get(*key.lower().split("__"), fallback=""):
            # The exports lack a secrets backend's values, so a missing name may still exist.
            exported = set()
        os.environ["AIRFLOW__" + key] = ""
    folder, start = Path(request["dags"]).resolve(), request["start"].replace("Z", "+00:00")
    changed, general = settings.changed()
    return Options(
        dags=folder,
        project=setup.project_of(folder),
        to=Path(request["to"]).resolve(),
        namespace=request["namespace"],
        python=request.get("worker_python") or sys.executable,
        start=datetime.fromisoformat(start) if start else None,
        exports=values,
        exported=exported,
        settings=changed,
        general_settings=general,
        version_is_stated=bool(request["version"]),
        env_file=env_file,
        public=[each for each in request.get("public", "").split(",") if each],
        secret=[each for each in request.get("secret", "").split(",") if each],
        synced=synced,
        database=request.get("database", ""),
        synced_secrets=setup.synced_secrets() if synced else {},
    )


def load_all(options: Options) -> tuple[list[Job], list[Remark]]:
    """Loads all DAG files. Returns the jobs, and the errors of files and DAGs that gave no job."""
    if _airflow.V2:
        _database.schema()
    if options.database:
        with database.opened(options.database) as airflow:
            airflow.has_scheduler()
    # Otherwise garbage collection in a fork would touch, and so copy, all of Airflow's memory.
    gc.freeze()
    safe_mode = conf.getboolean("core", "dag_discovery_safe_mode")
    paths = sorted(list_py_file_paths(options.dags, safe_mode))
    files = [os.path.relpath(path, options.dags) for path in paths]
    results = _load_in_processes(files, options)
    # Some translations depend on other DAGs (such as being triggered), so load those files again.
    found = [each for loaded in results.values() for each in loaded if isinstance(each, Job)]
    options.triggered.update(dag for job in found for start in job.starts for dag in start.calls)
    options.triggered.update(dag for job in found for dag in job.subdags)
    options.changing.update(each for job in found for each in job.sets)
    options.with_placeholders.update(job.file for job in found if job.needs_placeholders)
    again = options.with_placeholders | {
        job.file
        for job in found
        if job.dag in options.triggered or (options.changing and job.references_variables)
    }
    results |= _load_in_processes(sorted(again), options)
    jobs: dict[str, Job] = {}
    problems = []
    for result in (each for loaded in results.values() for each in loaded):
        if isinstance(result, Remark):
            problems.append(result)
        elif (first := jobs.setdefault(result.dag, result)) is not result:
            first.problem("", f"{result.file} defines it too; the job is from {first.file}")
    if not jobs and not problems:
        raise BadInput(f"no DAG was found in {options.dags}")
    return list(jobs.values()), problems


def _load_in_processes(files: list[str], options: Options) -> dict[str, list[Job | Remark]]:
    """Loads the files, and reports progress to the CLI. The results are in the order of `files`."""
    context = multiprocessing.get_context("fork")
    pending, results = files[::-1], dict[str, list[Job | Remark]]()
    active: dict[Any, tuple[str, Any, float]] = {}
    while pending or active:
        while pending and len(active) < min(os.cpu_count() or 1, _PROCESSES_MAX):
            (reader, writer), file = context.Pipe(duplex=False), pending.pop()
            process = context.Process(target=_send, args=(writer, file, options))
            process.start()
            writer.close()
            active[reader] = file, process, time.monotonic() + _TIMEOUT_S
        ready = multiprocessing.connection.wait(list(active), timeout=1)
        for reader, (file, process, deadline) in list(active.items()):
            if reader in ready or time.monotonic() > deadline:
                results[file] = _received(file, reader, reader in ready)
                process.kill()
                process.join()
                del active[reader]
                print(f"\n{_PROGRESS} {len(results)} {len(files)}", file=sys.stderr, flush=True)
    return {file: results[file] for file in files}


def _send(writer: Any, file: str, options: Options) -> None:
    writer.send(_load(file, options))


def _received(file: str, reader: Any, is_ready: bool) -> list[Job | Remark]:
    with reader, contextlib.suppress(EOFError):
        late = Remark(file, "", f"failed to load within {_TIMEOUT_S} s")
        return list(reader.recv()) if is_ready else [late]
    return [Remark(file, "", "failed to load: its process has crashed or exited")]


def _load(file: str, options: Options) -> list[Job | Remark]:
    lookups = _Lookups(options)
    with contextlib.ExitStack() as stack:
        if _airflow.V2:
            stack.callback(_database.Database(lookups).delete)
        else:
            task_runner.SUPERVISOR_COMMS = Supervisor(lookups)  # type: ignore[assignment]
        try:
            return _translate(file, options, lookups)
        except Refused as refusal:
            return [Remark(file, "", f"failed to load: {refusal}")]


def _translate(file: str, options: Options, lookups: "_Lookups") -> list[Job | Remark]:
    path = options.dags / file
    opened, outside, called = {str(path)}, set[str](), set[tuple[str, str]]()
    templated = placeholders.load(file, options) if file in options.with_placeholders else {}
    with (
        environment.recording(options.project, lookups.read),
        settings.recording(options.project, lookups.read),
        recording_reads(options, opened, outside),
        recording_calls(options.project, called),
    ):
        bag = _airflow.load_file(options.dags, file)
    loaded = LoadedFile(path, options, lookups.read, opened, bool(outside), called, templated)
    results: list[Job | Remark] = []
    for error in bag.import_errors.values():
        results.append(Remark(file, "", f"failed to load: {_exception_line(error)}{_hint(error)}"))
    for dag_id, dag in sorted(bag.dags.items()):
        try:
            job = dags.translate(dag, file, options, loaded)
        except BadInput as error:
            results.append(Remark(dag_id, "", str(error)))
            continue
        except Exception as error:  # noqa: BLE001
            traceback.print_exc()
            results.append(Remark(dag_id, "", f"cannot be translated: {error!r}"))
            continue
        job.set_while_loading = lookups.written
        results.append(job)
    return results


def _hint(error: str) -> str:
    if re.search(r"VARIABLE_NOT_FOUND|isn't defined|Variable .* does not exist", error):
        return "; pass Airflow's export with --variables or --connections"
    removed = r"schedule_interval|provide_context|days_ago|No module named 'airflow\.(?!providers)"
    if not _airflow.V2 and re.search(removed, _exception_line(error)):
        return "; it is written for Airflow 2, so set --python to an environment with Airflow 2"
    return ""


def _exception_line(error: str) -> str:
    """The first line of the message that follows a traceback's last frame."""
    after_frames = re.split(r'(?m)^  File ".*\n(?:    .*\n)*', error)[-1]
    return after_frames.strip().partition("\n")[0]


class _Lookups:
    """Answers and records a file's requests for variables and connections while it loads."""

    def __init__(self, options: Options) -> None:
        self.read: set[tuple[str, str]] = set()
        self.written: dict[str, str | None] = {}
        self._options = options

    def connection(self, conn_id: str) -> str | None:
        self.read.add(("connection", conn_id))
        return self._options.value("connection", conn_id)

    def variable(self, key: str) -> str | None:
        self.read.add(("variable", key))
        return self.written.get(key, self._options.value("variable", key))

    def set_variable(self, key: str, value: str | None) -> None:
        self.written[key] = value
