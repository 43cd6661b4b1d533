"""Translates a DAG's tasks: when each runs, and what it does."""

import re
from datetime import datetime, timedelta, timezone
from typing import Any

from airflow.configuration import conf

from signalbox_airflow import _imported
from signalbox_airflow._airflow import V2, AssetAlias
from signalbox_airflow._imported import is_mapped, name
from signalbox_airflow.importer import arguments, calls, native, params, schedules
from signalbox_airflow.importer.code import FOUND_RUNS, PULLED, Code
from signalbox_airflow.importer.loaded import LoadedFile
from signalbox_airflow.importer.model import Job, Keys, Options, ShimPath, duration

_WHEN = {
    "all_success": None,
    "all_done_setup_success": "all-done",
    "all_failed": "all-failed",
    "all_done": "all-done",
    "all_skipped": "all-skipped",
    "all_done_min_one_success": ["none-skipped", "any-succeeded"],
    "one_success": "first-succeeded",
    "one_failed": "first-failed",
    "one_done": "first-done",
    "none_failed": "none-failed",
    "none_failed_min_one_success": ["none-failed", "any-succeeded"],
    "none_skipped": "none-skipped",
}
_RUN_AFTER_FAILURE = ("all_done", "all_failed", "one_", "none_skipped", "all_skipped", "always")
# With these sizes, Airflow's default pool is no deliberate limit.
_UNLIMITED_DEFAULT_POOL = ("128", "1000000")
# The shim enforces execution_timeout. The task's own timeout also covers loading the DAG.
_LOAD_TIME = timedelta(minutes=2)


def shim(job: Job, options: Options, command: str, target: str, **env: str) -> Keys:
    argv = [options.python, ShimPath(), command, target]
    own = {f"SIGNALBOX_AIRFLOW_{key}": value for key, value in env.items()}
    return {"<<": job.shim, "command": argv, "env": own and {"<<": job.shim["env"]} | own}


def runs_after_failure(task: Any) -> bool:
    return _imported.trigger_rule(task).startswith(_RUN_AFTER_FAILURE)


def reads_states(code: Code) -> bool:
    return V2 and code.mentions(r"\b(get_task_instances?|current_state)\(")


def states_of(tasks: Any, group: Any) -> dict[str, str]:
    """The variable that gives the shim the states of those upstream tasks that it can name."""
    ids = sorted(e.task_id for e in tasks if e.get_closest_mapped_task_group() is group)
    return {"STATES": "\n".join(f"{each}=${{tasks.{name(each)}.state}}" for each in ids)}


def _own_name(task: Any) -> str:
    return name(task.task_id)


def outer_name(task: Any) -> str:
    """The name that the job itself has for the task."""
    group = task.get_closest_mapped_task_group()
    return name(group.node_id if group else task.task_id)


class Tasks:
    def __init__(self, dag: Any, job: Job, options: Options, loaded: LoadedFile) -> None:
        self.dag, self.job, self.options, self.loaded = dag, job, options, loaded
        self.code = {task.task_id: Code(options).add_task(task) for task in dag.tasks}
        self.in_shim: list[Any] = []
        self._skips = {task: to for task in dag.tasks if (to := _imported.skip_targets(task))}

    def translate(self) -> None:
        for task in self.dag.topological_sort():
            group = task.get_closest_mapped_task_group()
            into = self._group(group) if group else self.job.tasks
            self._report(task)
            into[name(task.task_id)] = self._task(task, into)

    def _task(self, task: Any, into: dict[str, Keys]) -> Keys:
        """Adds to `into` the task that must precede this one, if any."""
        keys, bases = self._trigger(task), _imported.base_names(task)
        if reason := calls.obstacle(task):
            return keys | self.job.failing(task.task_id, reason)
        if "SubDagOperator" in bases:
            return keys | calls.subdag(self.job, task)
        if not bases & calls.OPERATORS:
            keys = self._program(task, "run", keys, into)
            for suffix, start in calls.in_code(
                self.job, task, keys, self.code[task.task_id]
            ).items():
                self._add(task.task_id, suffix, start, into)
            return keys
        request = self._program(task, "request", keys, into)
        before = self._add(task.task_id, "request", request, into)
        if native.hooks(task):
            self._add(task.task_id, "callbacks", self._callbacks(task, before), into)
        translate = calls.wait if "ExternalTaskSensor" in bases else calls.start
        return translate(self.job, task, before, request)

    def _callbacks(self, task: Any, request: str) -> Keys:
        """The task that calls the callbacks of a trigger or a sensor, when that has ended."""
        env = states_of([task], task.get_closest_mapped_task_group())
        if is_mapped(task):
            self.job.note(task.task_id, "its callbacks are called once, for all its instances")
        keys = self._shim(task, "conclude", env)
        if is_mapped(task):
            keys["env"]["SIGNALBOX_AIRFLOW_MAP_INDEX"] = "0"
        ran = f'${{tasks.{request}.state}} == "succeeded"'
        return {
            "needs": [name(task.task_id)],
            "when": "all-done",
            "if": ran,
            "optional": True,
        } | keys

    def _program(self, task: Any, command: str, keys: Keys, into: dict[str, Keys]) -> Keys:
        action = self._native(task)
        timeout = task.execution_timeout
        if action is None:
            env: dict[str, str] = {}
            if is_mapped(task):
                keys = self._loop(task.task_id, keys, into)
                keys["at-most"] = task.max_active_tis_per_dagrun
            elif "HITLOperator" in _imported.base_names(task):
                keys, env = self._approval(task, keys, into)
            code = self.code[task.task_id]
            if code.reads_earlier_xcom():
                keys["state"], env["EARLIER_XCOM"] = {"earlier_xcom": "{}"}, "${state.earlier_xcom}"
            if reads_states(code) or (runs_after_failure(task) and code.mentions("xcom_pull")):
                env |= states_of(
                    task.get_flat_relatives(upstream=True), task.get_closest_mapped_task_group()
                )
            action, timeout = self._shim(task, command, env), timeout and timeout + _LOAD_TIME
            index = action["env"].get("SIGNALBOX_AIRFLOW_MAP_INDEX", "value")
            action["artifacts"] = f"{_imported.xcom_path(task.dag_id, task.task_id)}/{index}.*"
            action["artifacts-always"] = self._is_read_after_failure(task) or None
        keys |= action | self._settings(task) | {"timeout": timeout and duration(timeout)}
        if task.queue != conf.get("operators", "default_queue") and "runs-on" not in keys:
            keys["runs-on"] = f"queue={name(task.queue)}"
            self.job.note(task.task_id, f"waits for a worker with the label {keys['runs-on']}")
        return keys

    def _is_read_after_failure(self, task: Any) -> bool:
        """Whether a task or a callback can run although this task has failed or was skipped."""
        later = task.get_flat_relatives(upstream=False)
        return bool(self.dag.on_failure_callback) or any(
            _imported.trigger_rule(each) != "all_success" for each in later
        )

    def _native(self, task: Any) -> Keys | None:
        try:
            keys = native.Native(
                task, self.options, self._may_read(task), self.loaded, self.code[task.task_id]
            ).keys()
        except native.NeedsAirflow as reason:
            self.job.note(task.task_id, f"{native.kind(task)} runs in the shim, because {reason}")
            return None
        self.job.native_count += keys is not None
        if keys and getattr(task, "namespace", None):
            self.job.note(task.task_id, "the pod runs in the worker's Kubernetes namespace")
        return keys

    def _may_read(self, task: Any) -> bool:
        if native.kind(task) in ("", "BashOperator", "EmptyOperator") or hasattr(
            task, "python_callable"
        ):
            return True
        later = (self.code[each] for each in task.get_flat_relative_ids(upstream=False))
        return any(
            task.task_id in code.xcom_sources or code.mentions("xcom_pull") for code in later
        )

    def _shim(self, task: Any, command: str, env: dict[str, str]) -> Keys:
        self.in_shim.append(task)
        if is_mapped(task) or task.get_closest_mapped_task_group():
            env["MAP_INDEX"] = "${each}" if is_mapped(task) else "${params.map_index}"
        if self.code[task.task_id].mentions("((triggering|consumed)_(asset|dataset)|inlet)_events"):
            env["UPDATES_OMITTED"] = "${run.updates_omitted}"
        return shim(self.job, self.options, command, task.task_id, **env)

    def _trigger(self, task: Any) -> Keys:
        """`needs`, `when` and `if`. In a mapped group, they cover only the group's own tasks."""
        group = task.get_closest_mapped_task_group()
        upstream = [e for e in task.upstream_list if not group or group.has_task(e)]
        label = _own_name if group else outer_name
        keys: Keys = {}
        if upstream and _imported.trigger_rule(task) != "always":
            keys = {
                "needs": sorted(set(map(label, upstream))),
                "when": _WHEN[_imported.trigger_rule(task)],
            }
            keys["if"] = self._condition([task], group)
        if task.is_teardown:
            if setups := sorted({label(each) for each in upstream if each.is_setup}):
                keys |= {"when": None, "tears-down": setups}
            keys["optional"] = None if task.on_failure_fail_dagrun else True
        return keys

    def _condition(self, tasks: list[Any], group: Any) -> str | None:
        return (
            " && ".join(
                f"${{tasks.{name(source.task_id)}.skip_{_imported.identifier(task.task_id)}:-false}} == false"
                for task in tasks
                for source, targets in self._skips.items()
                if task.task_id in targets
                and not is_mapped(source)
                and source.get_closest_mapped_task_group() is group
            )
            or None
        )

    def _add(self, node_id: str, suffix: str, keys: Keys, into: dict[str, Keys]) -> str:
        """Adds a task that serves one of the DAG's, and returns its name."""
        extra = f"{name(node_id)}-{suffix}"
        while extra in self.dag.task_dict:
            extra += "_"
        into[extra] = keys
        return extra

    def _loop(self, node_id: str, trigger: Keys, into: dict[str, Keys]) -> Keys:
        keys = trigger | shim(self.job, self.options, "expand", node_id)
        keys["artifacts"] = _imported.xcom_path(self.dag.dag_id, node_id) + "/count"
        # It does no work of its own, so it can repeat after the loss of a worker.
        expand = self._add(node_id, "expand", keys | {"retries": 2}, into)
        loop = f"${{tasks.{expand}.indexes}}"
        return {"needs": [expand], "for-each": loop, "optional": trigger.get("optional")}

    def _group(self, group: Any) -> dict[str, Keys]:
        """A mapped group is a loop over a nested job, so that each item proceeds on its own."""
        nested = name(f"{self.dag.dag_id}.{group.node_id}")
        if nested not in self.job.groups:
            members = list(group.iter_tasks())
            outside = {e for task in members for e in task.upstream_list if not group.has_task(e)}
            outside |= {task for task, _ in group._expand_input.iter_references()}
            trigger = {"needs": sorted(set(map(outer_name, outside))) or None}
            keys = self._loop(
                group.node_id, trigger | {"if": self._condition(members, None)}, self.job.tasks
            )
            passed = {key: f"${{params.{key}}}" for key in self.job.head["params"]}
            keys |= {"job": nested, "params": passed | {"map_index": "${each}"}}
            self.job.tasks[name(group.node_id)] = keys
        return self.job.groups.setdefault(nested, {})

    def _approval(self, task: Any, trigger: Keys, into: dict[str, Keys]) -> tuple[Keys, Keys]:
        """The operator receives the approval's inputs as its response."""
        choice: Keys = {"type": "list"} if task.multiple else {}
        choice["choices"] = list(task.options)
        if task.defaults:
            choice["default"] = list(task.defaults) if task.multiple else task.defaults[0]
        inputs = params.declare(task.params, "")
        wait = {"approval": " ".join(task.subject.split()), "inputs": {"choice": choice} | inputs}
        if task.assigned_users:
            wait["by"] = [f"user:{user['name']}" for user in task.assigned_users]
        if task.body or "{{" in task.subject:
            self.job.note(
                task.task_id, "the approval shows the subject as written, without the body"
            )
        keys = trigger | {"wait-for": wait}
        if task.response_timeout:
            keys["timeout"] = duration(task.response_timeout)
            keys["on-timeout"] = "succeed" if task.defaults else None
        approval = self._add(task.task_id, "approval", keys, into)
        outputs = {"CHOICE": "choice", "BY": "by"} | {f"INPUT_{key}": key for key in inputs}
        return {"needs": [approval]}, {
            k: f"${{tasks.{approval}.{v}:-}}" for k, v in outputs.items()
        }

    def _settings(self, task: Any) -> Keys:
        keys: Keys = {}
        if task.retries:
            keys["retries"] = {"count": min(task.retries, 100), "delay": duration(task.retry_delay)}
            if factor := task.retry_exponential_backoff:
                keys["retries"]["multiplier"] = 2 if factor is True else max(1, factor)
                longest = task.max_retry_delay or timedelta(days=1)
                keys["retries"]["delay-max"] = duration(longest)
        pool, slots = name(task.pool), self.options.exports["pool"].get(task.pool)
        resized = slots not in (None, *_UNLIMITED_DEFAULT_POOL) and not task.max_active_tis_per_dag
        if task.pool != "default_pool" or resized:
            self.job.needs["pool", pool] = f"pool {task.pool}", slots
            keys["pool"] = (
                pool if task.pool_slots == 1 else {"name": pool, "weight": task.pool_slots}
            )
        elif limit := task.max_active_tis_per_dag:
            keys["pool"] = name(f"{task.dag_id}.{task.task_id}")
            self.job.needs["pool", keys["pool"]] = "max_active_tis_per_dag", str(limit)
        if task.priority_weight != 1:
            keys["priority"] = max(-100, min(100, task.priority_weight - 1))
        # An alias is updated only if the task adds an asset to it.
        outlets = [each for each in task.outlets if not isinstance(each, AssetAlias)]
        keys["produces"] = list(filter(None, map(schedules.dataset, outlets))) or None
        keys["reads"] = list(filter(None, map(schedules.dataset, task.inlets))) or None
        return keys

    def _report(self, task: Any) -> None:
        for remarks, add in (
            (self._problems(task), self.job.problem),
            (self._notes(task), self.job.note),
        ):
            for message in filter(remarks.get, remarks):
                add(task.task_id, message)

    def _problems(self, task: Any) -> dict[str, Any]:
        """Each possible message, with whether it applies."""
        group, dag, code = task.get_closest_mapped_task_group(), self.dag, self.code[task.task_id]
        crosses = any(e.get_closest_mapped_task_group() is not group for e in task.upstream_list)
        since = max(filter(None, [datetime.now(timezone.utc), dag.start_date]))
        return {
            **dict.fromkeys(arguments.untranslated_of_task(task), True),
            **{f"not available: {what}": True for what in code.unsupported()},
            "not available: asset events other than those that start the run": (
                "sensors.asset" in _imported.operator_class(task).__module__
                or code.mentions(r"\binlet_events\b")
            ),
            "not available: the runs of other DAGs": code.names(FOUND_RUNS) - {dag.dag_id},
            "not available: the earlier XCom values of other tasks": any(
                map(code.reads_earlier_xcom_of, code.names(PULLED) - {task.task_id})
            ),
            "retries are limited to 100": (task.retries or 0) > 100,
            "max_active_tis_per_dag is not translated for a task with a pool": (
                task.max_active_tis_per_dag and task.pool != "default_pool"
            ),
            "max_active_tis_per_dagrun is not translated in a mapped group": (
                group and task.max_active_tis_per_dagrun
            ),
            "the task's own start_date or end_date is not translated": (
                task.end_date not in (None, schedules.end_date(dag))
                or (task.start_date and task.start_date > since)
            ),
            "a mapped branch or short circuit does not skip later tasks": (
                is_mapped(task) and task in self._skips
            ),
            "its trigger rule applies to a mapped group as a whole": (
                crosses and task.trigger_rule not in ("all_success", "" if group else "all_done")
            ),
        }

    def _notes(self, task: Any) -> dict[str, Any]:
        code = self.code[task.task_id]
        related = {
            task.task_id,
            *task.get_flat_relative_ids(upstream=True),
            *task.get_flat_relative_ids(upstream=False),
        }
        return {
            "retries use retry_delay, not the delays of retry_policy": (
                getattr(task, "retry_policy", None)
            ),
            "its priority is fixed, whatever the weight_rule": (
                not re.search("(?i)downstream|absolute", repr(task.weight_rule))
            ),
            **{
                f"it fails if it reads the XCom of {each}, which is not upstream of it": True
                for each in sorted(code.names(PULLED) & set(self.dag.task_ids) - related)
            },
            "of earlier runs, it reads only its own XCom values on Signalbox, and starts without"
            " any": code.reads_earlier_xcom(),
            "AIRFLOW_HOME is the attempt's copy of the project": code.mentions("AIRFLOW_HOME"),
            "keeps its worker slot while it waits": waits_without_slot(task),
            "a retry does not clear the other DAG; use backfill --downstream": (
                native.kind(task) == "ExternalTaskMarker"
            ),
        }


def waits_without_slot(task: Any) -> bool:
    """Whether Airflow frees the task's slot while it waits, and the shim cannot."""
    return not _imported.base_names(task) & {*calls.OPERATORS, "SubDagOperator"} and bool(
        getattr(task, "deferrable", False) or getattr(task, "reschedule", False)
    )
