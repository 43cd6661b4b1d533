# mypy: disable-error-code="attr-defined,import-not-found,import-untyped,unused-ignore"
"""Runs a task as Airflow 2 does, on a private database that has only its run."""

import contextlib
import functools
import importlib
import inspect
import logging
import signal
import sys
import time
from datetime import datetime, timezone
from typing import Any, NoReturn

from airflow import settings
from airflow.exceptions import TaskDeferred

from signalbox_airflow import _airflow, _database, _imported, _lookup
from signalbox_airflow._imported import Lookups, Refused, Unsupported
from signalbox_airflow.shim import airflow2_rows, dag_run, deferral, history, states
from signalbox_airflow.shim.runtime import Result
from signalbox_airflow.shim.waiting import Wait
from signalbox_airflow.shim.xcom import XComStore

_models: Any = importlib.import_module("airflow.models")
_XCom: Any = importlib.import_module("airflow.models.xcom").BaseXCom
_EARLIER_RUNS = tuple(
    f"prev_{name}_success"
    for name in (
        "data_interval_start",
        "data_interval_end",
        "execution_date",
        "start_date",
        "end_date",
    )
)

_STATE_QUERIES = (
    ("DagRun", "get_task_instances"),
    ("DagRun", "get_task_instance"),
    ("TaskInstance", "current_state"),
)

_database.schema()


class _EarlierRun:
    """A `prev_*_success` value that raises when used. None would wrongly mean "no earlier run"."""

    def __repr__(self) -> str:
        return "(not available)"

    def __reduce__(self) -> tuple[type, tuple[str]]:
        return str, (repr(self),)

    def _refuse(self, *_: Any) -> NoReturn:
        raise Unsupported("Information about earlier runs is not available.")

    def __getattr__(self, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        self._refuse()

    __bool__ = __str__ = __add__ = __sub__ = __rsub__ = __lt__ = __gt__ = _refuse


class Airflow2:
    def __init__(self, lookups: Lookups) -> None:
        self._database = _database.Database(lookups)
        self._session: Any = settings.Session()  # type: ignore[misc]
        self._events: list[dict[str, Any]] = []
        self._deferred: Any = None
        self._is_patched = False
        _log_to_output()

    @property
    def refused(self) -> Refused | None:
        return self._database.refused

    def begin(self, xcoms: XComStore, run: dag_run.Run, attempt: int, retries: int) -> Any:
        self._xcoms, self._run, self._attempt = xcoms, run, attempt
        task, session = xcoms.task, self._session
        if self._is_patched:
            session.close()
            self._database.clear()
        airflow2_rows.Rows(session, xcoms, run).add_all()
        session.flush()
        key = {"task_id": task.task_id, "map_index": xcoms.map_index, "run_id": run.run_id}
        instance = session.query(_models.TaskInstance).filter_by(**key).one()
        instance.task, instance.max_tries, instance.start_date = task, retries, _now()
        # Keep a reference to the row, because the session has only a weak one.
        self._row = instance.get_dagrun(session)
        self._row.dag = task.dag
        self._instance = instance
        self._set_running()
        self._database.run_id = run.run_id if _lookup.is_available() or states.passed() else ""
        self._database.dag_id = task.dag_id if history.has_runs() else ""
        self._database.on_history = lambda: history.check_query(run)
        if not self._is_patched:
            self._patch()
        return instance

    def context(self, run_state: str = "running") -> Any:
        self._instance.get_dagrun(self._session).state = run_state
        if run_state != "running":
            own = states.current(self._row.dag).get(self._instance.task_id, {})
            ended = own.get(self._instance.map_index, own.get(-1))
            self._instance.state = ended and ended.state
        self._session.commit()
        return self._instance.get_template_context(self._session)

    def fail(self, error: BaseException) -> None:
        instance, context = self._instance, self.context()
        # Callbacks read the rendered arguments. A broken template may be the cause of the failure.
        with contextlib.suppress(Exception):
            instance.render_templates(context)
        instance.handle_failure(error, context=context, session=self._session)

    def execute(self, wait: Wait) -> Result:
        task, instance = self._xcoms.task, self._instance
        if self._attempt > 1 or wait.checks:
            # Airflow measures a rescheduled sensor's timeout from the first try's TaskReschedule.
            self._session.execute(
                _models.TaskReschedule.__table__.insert().values(
                    **{
                        e: getattr(instance, e)
                        for e in ("dag_id", "task_id", "map_index", "run_id")
                    },
                    **dict.fromkeys(("start_date", "end_date", "reschedule_date"), wait.since),
                    try_number=1,
                    duration=0,
                )
            )
            self._session.commit()
        error: BaseException | None = None
        ended: dict[str, Any] = {}
        while True:
            instance.task = task
            try:
                instance._run_raw_task(session=self._session)
            except BaseException as raised:  # noqa: BLE001
                error = raised
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            self._session.commit()
            if instance.state == "up_for_reschedule":
                if wait.may_pause():
                    break
                rows = self._session.query(_models.TaskReschedule.reschedule_date)
                time.sleep(max(0, (max(row[0] for row in rows) - _now()).total_seconds()))
            elif instance.state == "deferred":
                if (resumption := self._wait(wait)) is None:
                    return Result("up_for_reschedule", None, [])
                instance.next_method, instance.next_kwargs, event = resumption
                if hasattr(event, "task_instance_state"):
                    ended = {key: self._encode(v) for key, v in (event.xcoms or {}).items()}
                    instance.state = event.task_instance_state
                    break
            else:
                break
            self._set_running()
        self._xcoms.own = self._own_values() | ended
        self._require_known_skips()
        state = str(getattr(instance.state, "value", instance.state))
        return Result("up_for_retry" if state == "running" else state, error, self._events)

    def _wait(self, wait: Wait) -> tuple[str, dict[str, Any], Any] | None:
        request = self._deferred
        classpath, arguments = request.trigger.serialize()
        return deferral.wait(
            deferral.Deferral(
                classpath, arguments, request.timeout, request.method_name, request.kwargs or {}
            ),
            self._instance,
            wait,
        )

    def _set_running(self) -> None:
        self._instance.state, self._instance.try_number = "running", self._attempt
        self._session.merge(self._instance)
        self._session.commit()

    def _own_values(self) -> dict[str, Any]:
        key = {name: getattr(self._instance, name) for name in ("run_id", "task_id", "map_index")}
        rows = self._session.query(_XCom.key, _XCom.value).filter_by(**key)
        return {name: airflow2_rows.stored(data) for name, data in rows}

    def _encode(self, value: Any) -> Any:
        return airflow2_rows.stored(_models.XCom.serialize_value(value))

    def _require_known_skips(self) -> None:
        """Fails if the task skipped others only in Airflow's database, which Signalbox ignores."""
        task = self._xcoms.task
        skipped = self._session.query(_models.TaskInstance.task_id).filter_by(state="skipped")
        later = {row[0] for row in skipped} & task.get_flat_relative_ids(upstream=False)
        if later and not _imported.skip_targets(task) and _lookup.is_available():
            known = states.current(task.dag)
            later = {each for each in later if all(not e.state for e in known[each].values())}
        if later and not _imported.skip_targets(task):
            raise Unsupported(f"Only a branch or a short circuit can skip {min(later)}.")

    def _patch(self) -> None:
        self._is_patched = True
        cls = _models.TaskInstance
        get_context, defer, get_many = (
            cls.get_template_context,
            TaskDeferred.__init__,
            _XCom.get_many,
        )

        def context(*arguments: Any, **options: Any) -> Any:
            made = get_context(*arguments, **options)
            if not history.has_runs():
                made.update({name: _EarlierRun() for name in _EARLIER_RUNS if name in made})
            elif not any(each.state == "success" for each in history.other_runs(self._run)):
                history.check_query(self._run)
            return made

        def remember(request: Any, **arguments: Any) -> None:
            defer(request, **arguments)
            self._deferred = request

        def checked_get_many(*arguments: Any, **options: Any) -> Any:
            self._check_xcom(inspect.signature(get_many).bind(*arguments, **options).arguments)
            return get_many(*arguments, **options).execution_options(**{_database.CHECKED: True})

        def with_states(function: Any) -> Any:
            @functools.wraps(function)
            def refreshed(*arguments: Any, **options: Any) -> Any:
                if not _database.is_airflow(sys._getframe(1).f_globals.get("__name__", "")):
                    airflow2_rows.refresh(self._session, self._instance)
                return function(*arguments, **options)

            return _database.transparent(refreshed)

        for owner, method in _STATE_QUERIES:
            own = getattr(_models, owner)
            setattr(own, method, with_states(getattr(own, method)))
        cls.get_template_context = context
        cls._register_dataset_changes = lambda _, events=None, **__: self._note_events(events)
        TaskDeferred.__init__ = remember  # type: ignore[method-assign,assignment]
        _XCom.get_many = staticmethod(checked_get_many)

    def _check_xcom(self, query: dict[str, Any]) -> None:
        own = self._instance
        if query.get("include_prior_dates"):
            if not history.has_xcom() or _listed(query.get("task_ids")) != [own.task_id]:
                raise Unsupported("Of earlier runs, a task can read only its own XCom values.")
            history.check_xcom_query(self._run, query.get("key"))
        if (
            query.get("run_id") not in (None, own.run_id)
            or query.get("execution_date") not in (None, self._run.logical_date)
            or set(_listed(query.get("dag_ids"))) - {own.dag_id}
        ):
            raise Unsupported("The XCom values and tasks of other runs are not available.")
        for task_id in _listed(query.get("task_ids")):
            self._xcoms.check_readable(task_id)
            self._xcoms.check_indexes(task_id, query.get("map_indexes"))
        if query.get("task_ids") is None:
            self._xcoms.check_indexes(None, query.get("map_indexes"))

    def _note_events(self, accessors: Any) -> None:
        interval = [each and each.isoformat() for each in self._run.interval]
        for outlet in self._instance.task.outlets:
            found = []
            if isinstance(outlet, _airflow.Asset):
                found = [
                    (outlet.uri, accessors[outlet].extra if accessors is not None else {}, None)
                ]
            elif isinstance(outlet, _airflow.AssetAlias):
                own = accessors[outlet]
                events = getattr(own, "dataset_alias_events", None) or [
                    getattr(own, "dataset_alias_event", None)
                ]
                found = [(e["dest_dataset_uri"], e["extra"], outlet.name) for e in events if e]
            self._events += [
                {
                    "dest_asset_key": {"name": uri, "uri": uri},
                    "extra": extra,
                    "interval": interval,
                    "source_alias_name": alias,
                }
                for uri, extra, alias in found
            ]


def _listed(names: Any) -> list[str]:
    return [names] if isinstance(names, str) else list(names or ())


def _now() -> datetime:
    return datetime.now(timezone.utc)


def _log_to_output() -> None:
    """Logs to standard output. Airflow's task handler writes files, and only under its own CLI."""
    logger = logging.getLogger("airflow.task")
    handler = logging.StreamHandler(sys.stdout)
    handler.setFormatter(logging.Formatter("%(levelname)s %(message)s"))
    logger.handlers, logger.propagate = [handler], False
    for each in (handler, *logging.getLogger().handlers):
        each.addFilter(lambda record: not str(record.msg).startswith(("::", "Exporting env vars")))
    logging.getLogger("airflow.models.dagbag").setLevel(logging.WARNING)
    logging.getLogger("airflow.models.crypto").setLevel(logging.ERROR)
