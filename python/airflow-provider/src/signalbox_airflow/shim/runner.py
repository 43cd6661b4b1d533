"""The shim's commands. Each loads the DAG that the job names, and returns an exit code."""

import copy
import importlib
import json
import math
import os
import sys
from datetime import datetime
from typing import Any

from airflow.configuration import conf

from signalbox_airflow import _airflow, _imported, _lookup
from signalbox_airflow._airflow import V2, XComArg
from signalbox_airflow._imported import Refused, Unsupported, is_mapped
from signalbox_airflow.shim import assets, dag_run, hazards, history, other_dags, rehearsal, states
from signalbox_airflow.shim.lookups import AttemptLookups, watch_environment
from signalbox_airflow.shim.project import Project
from signalbox_airflow.shim.runtime import Result, Runtime
from signalbox_airflow.shim.waiting import Wait
from signalbox_airflow.shim.xcom import XComStore, set_output

_MAJOR = _airflow.VERSION[0]
_Runtime = getattr(importlib.import_module(f"{__package__}.airflow{_MAJOR}"), f"Airflow{_MAJOR}")
_set_current_context = _airflow.find(
    "models.taskinstance.set_current_context", "sdk.execution_time.context.set_current_context"
)
# These commands run callbacks, so they must work even if the DAG no longer loads as imported.
_REPORTS = ("conclude", "callback")
_EXECUTING = ("run", "poke", "request")


def main(arguments: list[str]) -> int:
    command, target = arguments
    try:
        _require_imported_version()
        attempt = _Attempt(command)
        try:
            if command in _EXECUTING and (reason := hazards.rejected()):
                print(reason, file=sys.stderr)
                return 1
            code: int = getattr(attempt, command)(target)
            return code
        finally:
            attempt.lookups.save()
    except (Unsupported, Refused) as error:
        print(error, file=sys.stderr)
        return _imported.NO_RETRY


def _require_imported_version() -> None:
    if (wanted := os.environ.get("SIGNALBOX_AIRFLOW_VERSION", "3")) != str(_MAJOR):
        raise Unsupported(
            f"The DAG was imported with Airflow {wanted}, but {sys.executable} has Airflow"
            f" {_MAJOR}, which gives it other dates and defaults. Run signalbox import airflow again."
        )


class _Attempt:
    """One attempt of a task. Each public method implements the shim command of the same name."""

    def __init__(self, command: str) -> None:
        self.lookups = AttemptLookups()
        self._project = Project()
        self._runtime: Runtime = _Runtime(self.lookups)
        watch_environment(self._project.root)
        self._wait = Wait(None)
        self._index = int(os.environ.get("SIGNALBOX_AIRFLOW_MAP_INDEX", "-1"))
        self._number = int(os.environ["SIGNALBOX_ATTEMPT_NUMBER"])
        self._dag = self._load_to_report() if command in _REPORTS else self._load()
        self._require_no_refusal()
        self.lookups.loading = False
        self._project.mark()
        if self._number > 1 and command == "run":
            self._project.watch_retry()
        self._run = dag_run.current(self._dag)

    def run(self, task_id: str) -> int:
        task = self._dag.get_task(task_id)
        self._require_same_count(task)
        return self._exit_code(self._execute(task, other_dags.Triggers(None)))

    def poke(self, task_id: str) -> int:
        """Runs one check of a sensor. Signalbox repeats the task until the sensor succeeds."""
        store = XComStore(self._project.workdir, self._dag.get_task(task_id), self._index)
        self._wait = Wait(store.own_file(".waiting"))
        self._number -= self._wait.checks
        code = self.run(task_id)
        # Signalbox resets retries for each check, but Airflow counts them across all checks.
        return _imported.NO_RETRY if code == 1 and not self._can_retry else code

    def request(self, task_id: str) -> int:
        """Outputs the DAG run that the operator would start, or the times it would wait for."""
        task = self._dag.get_task(task_id)
        self._require_same_count(task)
        _drop_hooks(task, "on_success_callback", "post_execute")
        if "ExternalTaskSensor" in _imported.base_names(task):
            _replace_execute(task, other_dags.output_awaited_times)
        result = self._execute(task, other_dags.Triggers(task_id))
        return self._exit_code(result._replace(events=[]))

    def conclude(self, task_id: str) -> int:
        """Calls the callbacks that a native or killed task could not call itself."""
        task = self._dag.get_task(task_id)
        ended = states.current(self._dag)[task_id]
        if task.get_closest_mapped_task_group():
            ended = {self._index: ended[self._index]}
        for index, each in ended.items():
            self._index = max(index, 0) if is_mapped(task) else self._index
            self._number = max(1, each.attempt)
            if each.state != "failed":
                is_own = each.state in ("success", "skipped")
                if is_own and "SIGNALBOX_AIRFLOW_FAILURES_ONLY" not in os.environ:
                    self._end_as(task, each.state)
            elif _imported.CONCLUDED not in each.outputs:
                instance = self._begin(task, retries=self._number - 1)
                instance.start_date = each.start_date or instance.start_date
                self._runtime.fail(_airflow.Failure(each.failure or f"{task_id} has failed."))
        self._require_no_refusal()
        return 0

    def _end_as(self, task: Any, state: str | None) -> None:
        def end(*_: Any, **__: Any) -> None:
            if state == "skipped":
                raise _airflow.SkipException

        _drop_hooks(task, "on_execute_callback", "pre_execute")
        _replace_execute(task, end)
        self._begin(task, retries=self._number - 1)
        self._runtime.execute(self._wait)

    def outcome(self, targets: str) -> int:
        """Publishes the states of the tasks in `targets`, or of the run, for other DAGs."""
        current = states.current(self._dag)
        found = {each.state for task_id in targets.split() for each in current[task_id].values()}
        found = found or {"failed" if states.has_failed(self._dag) else "success"}
        fields = {"states": " ".join(sorted(map(str, found)))}
        update = {"dataset": os.environ["SIGNALBOX_AIRFLOW_DATASET"], "fields": fields}
        assets.update([update])
        return 0

    def rehearse(self, task_ids: str) -> int:
        tasks = [self._dag.get_task(each) for each in task_ids.split()]
        failures = [
            each.task_id
            for each in tasks
            if not rehearsal.passes(each, self._begin, self.lookups.connection)
        ]
        if failures:
            print(f"These tasks would fail: {', '.join(failures)}", file=sys.stderr)
        named = os.environ.get("SIGNALBOX_AIRFLOW_CONNECTIONS", "").splitlines()
        if missing := [each for each in named if self.lookups.connection(each) is None]:
            print(f"The namespace has no connection {', '.join(missing)}.", file=sys.stderr)
        return int(bool(failures or missing))

    def expand(self, node_id: str) -> int:
        """Outputs the map indexes of a mapped task or group. Exits as skipped if there are none."""
        task, lists = _expansion(self._dag, node_id)
        count = self._count(task, lists)
        if count > (limit := conf.getint("core", "max_map_length")):
            raise Unsupported(f"{node_id} has {count} instances, but max_map_length is {limit}.")
        self._xcoms.save_count(node_id, count)
        set_output("indexes", list(range(count)))
        return 0 if count and not self._follows_skip_in_mapped_group(task) else _imported.SKIPPED

    def conf(self, task_id: str) -> int:
        """Outputs a TriggerDagRunOperator's rendered arguments, for job files of release 0.4."""
        task = self._begin(self._dag.get_task(task_id)).render_templates()
        set_output("conf", json.loads(task.conf) if isinstance(task.conf, str) else task.conf or {})
        if isinstance(task.logical_date, str | datetime):
            set_output("tick", str(task.logical_date).replace(" ", "T"))
        return 0

    def callback(self, kind: str) -> int:
        """Calls the DAG's on_success_callback or on_failure_callback, with its last task's context."""
        if kind == "ended":
            kind = "failure" if states.has_failed(self._dag) else "success"
        last = self._dag.topological_sort()[-1]
        instances = states.current(self._dag).get(last.task_id, {}).values()
        self._number = max([1, *(each.attempt for each in instances)])
        self._begin(last, sees_all=True)
        context = self._runtime.context("success" if kind == "success" else "failed")
        context["reason"] = "success" if kind == "success" else "task_failure"
        callbacks = getattr(self._dag, f"on_{kind}_callback") or []
        with _set_current_context(context):
            for callback in callbacks if isinstance(callbacks, list) else [callbacks]:
                callback(context)
        self._require_no_refusal()
        return 0

    def record(self, event: str) -> int:
        """Adds the start or the end of this run to the history that later runs read."""
        failed = event == "ended" and states.has_failed(self._dag)
        history.record(
            self._run, event, "running" if event == "started" else "failed" if failed else "success"
        )
        return 0

    def _load_to_report(self) -> Any:
        try:
            return self._load()
        except (RuntimeError, Unsupported, Refused) as error:
            print(error)
        text = "Loading the DAG with the variables of its import instead."
        hazards.warn("airflow.old-variables", text)
        self.lookups.as_imported, self.lookups.refused = True, None
        # Reload the project's modules too, because they may have read the variables.
        for name, module in list(sys.modules.items()):
            if str(getattr(module, "__dict__", {}).get("__file__")).startswith(
                str(self._project.dags)
            ):
                del sys.modules[name]
        return self._load(checks_graph=False)

    def _load(self, checks_graph: bool = True) -> Any:
        file, _, dag_id = os.environ["SIGNALBOX_AIRFLOW_DAG"].rpartition(":")
        bag = _airflow.load_file(self._project.dags, file)
        if dag_id not in bag.dags:
            self._require_no_refusal()
            errors = "".join(bag.import_errors.values()).strip()
            raise RuntimeError(errors or f"{file} does not define the DAG {dag_id}.")
        dag = bag.dags[dag_id]
        imported = os.environ.get("SIGNALBOX_AIRFLOW_GRAPH") if checks_graph else None
        if imported not in (None, _imported.graph_hash(dag)):
            raise Unsupported(
                f"The tasks or dependencies of {dag_id} have changed. Run signalbox import airflow again, or run its git sync."
            )
        schedule = os.environ.get("SIGNALBOX_AIRFLOW_SCHEDULE")
        if schedule and schedule != _imported.schedule_text(dag):
            hazards.warn(
                "airflow.changed-schedule",
                f"The schedule of {dag_id} has changed, but its job still has {schedule}."
                " Run signalbox import airflow again, or run its git sync.",
            )
        return dag

    def _require_no_refusal(self) -> None:
        """Re-raises a `Refused` error that a bare `except` or a subprocess has swallowed."""
        if refused := self.lookups.refused or self._runtime.refused or self._project.refused:
            raise refused

    def _begin(self, task: Any, retries: int | None = None, sees_all: bool = False) -> Any:
        self._xcoms = XComStore(self._project.workdir, task, self._index)
        if sees_all:
            self._xcoms.show_all_tasks()
        allowed = (task.retries or 0) if retries is None else retries
        self._can_retry = self._number <= allowed
        instance = self._runtime.begin(self._xcoms, self._run, self._number, allowed)
        if url := os.environ.get("SIGNALBOX_RUN_URL"):
            type(instance).log_url = type(instance).mark_success_url = property(lambda _: url)
        return instance

    def _execute(self, task: Any, triggers: other_dags.Triggers) -> Result:
        self._report_lost_attempt(task)
        self._begin(task)
        if self._follows_skip_in_mapped_group(task):
            return Result("skipped", None, [])
        result = self._runtime.execute(self._wait)
        if result.state in ("failed", "up_for_retry"):
            set_output(_imported.CONCLUDED if result.state == "failed" else _imported.REPORTED, 1)
        self._require_no_refusal()
        if result.state == "up_for_reschedule":
            return result
        self._xcoms.save(result.state)
        history.save_xcom(self._xcoms.own, self._run)
        triggers.save(result.state == "success")
        self._project.save_changes(self._xcoms.own_file(".zip"))
        return result

    def _report_lost_attempt(self, task: Any) -> None:
        """Calls the previous attempt's retry callbacks, if it died before calling them."""
        if self._number == 1 or not _lookup.is_available():
            return
        last = states.own()
        if last.failure and _imported.REPORTED not in last.outputs:
            self._number -= 1
            self._begin(copy.copy(task))
            self._runtime.fail(_airflow.Failure(last.failure))
            self._number += 1

    def _exit_code(self, result: Result) -> int:
        if result.state == "up_for_reschedule":
            self._wait.save()
            return 0
        if result.state == "skipped":
            return _imported.SKIPPED
        if result.state == "success":
            if self._wait.repeats:
                set_output(_imported.WAITED, True)
            assets.announce(result.events)
            _report_skips(self._xcoms.task, self._xcoms.own.get("skipmixin_key", {}))
            return 0
        error = result.error
        print(
            f"{type(error).__name__}: {error}" if error else "The task has failed.", file=sys.stderr
        )
        return _imported.NO_RETRY if result.state == "failed" and self._can_retry else 1

    def _follows_skip_in_mapped_group(self, task: Any) -> bool:
        """Whether an upstream task in a mapped group was skipped, which its nested job hides."""
        return task.trigger_rule == "all_success" and any(
            each.get_closest_mapped_task_group() not in (None, task.get_closest_mapped_task_group())
            and len(self._xcoms.instances(each.task_id)) < self._xcoms.count(each)
            for each in task.upstream_list
        )

    def _count(self, task: Any, lists: list[Any]) -> int:
        self._begin(task, sees_all=True)
        sources = [each for e in lists if isinstance(e, XComArg) for each, _ in e.iter_references()]
        if not all(self._xcoms.instances(each.task_id) for each in sources):
            return 0
        return math.prod(map(self._length, lists))

    def _length(self, items: Any) -> int:
        if not isinstance(items, XComArg):
            return len(items)
        source = getattr(items, "operator", None)
        if source is not None and source.get_closest_mapped_task_group():
            return len(self._xcoms.values(source.task_id, "return_value"))
        return len(items.resolve(self._runtime.context()))

    def _require_same_count(self, task: Any) -> None:
        """Fails if a mapped task's list has changed length since the task was expanded."""
        if node := task if is_mapped(task) else task.get_closest_mapped_task_group():
            first, lists = _expansion(task.dag, node.node_id)
            if all(isinstance(each, XComArg) for each in lists):
                return
            if (count := self._count(first, lists)) != self._xcoms.count(task):
                raise Unsupported(
                    f"{node.node_id} now has {count} items instead of {self._xcoms.count(task)}."
                    f" Retry with --task {_imported.name(node.node_id)}-expand --downstream."
                )


def _drop_hooks(task: Any, callback: str, hook: str) -> None:
    setattr(task, callback, None if V2 else [])
    if is_mapped(task):
        task.partial_kwargs.pop(hook, None)
    else:
        setattr(task, f"_{hook}_hook", None)


def _replace_execute(task: Any, function: Any) -> None:
    """Replaces the method on the operator's class, because Airflow runs a copy of the task."""
    cls: Any = _imported.operator_class(task)
    cls.execute = function


def _report_skips(task: Any, decision: dict[str, list[str]]) -> None:
    skipped = set(decision.get("skipped", ()))
    if "followed" in decision:
        skipped = set(task.downstream_task_ids) - set(decision["followed"])
    for task_id in sorted(skipped & _imported.skip_targets(task)):
        set_output("skip_" + _imported.identifier(task_id), True)


def _expansion(dag: Any, node_id: str) -> tuple[Any, list[Any]]:
    """The mapped task (or a mapped group's first task), and the lists it is mapped over."""
    if task := dag.task_dict.get(node_id):
        inputs = task._get_specified_expand_input()
    else:
        group = dag.task_group.get_task_group_dict()[node_id]
        task, inputs = next(group.iter_tasks()), group._expand_input
    by_name = type(inputs).__name__ == "DictOfListsExpandInput"
    return task, list(inputs.value.values() if by_name else [inputs.value])
