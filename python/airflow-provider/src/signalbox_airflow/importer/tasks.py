"""Translates a DAG's tasks: when each runs, and what it does."""

import functools
import re
import textwrap
from datetime import timedelta
from typing import Any

from airflow.configuration import conf

from signalbox_airflow import _imported
from signalbox_airflow._airflow import AssetAlias
from signalbox_airflow._imported import STEPS, is_mapped, name, outer_name
from signalbox_airflow.importer import (
    arguments,
    calls,
    native,
    params,
    placeholders,
    remarks,
    schedules,
)
from signalbox_airflow.importer.code import PULLED, Code
from signalbox_airflow.importer.loaded import LoadedFile
from signalbox_airflow.importer.model import Job, Keys, NeedsAirflow, Options, ShimPath, duration
from signalbox_airflow.importer.templates import Templates
from signalbox_airflow.importer.values import Need, masked

_TASK_DESCRIPTION_BYTES = 8000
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
_PASS_FAILURES = ("all_success", "none_failed")
# Airflow's stock sizes for default_pool. The user did not choose them, so jobs get no limit.
_UNLIMITED_DEFAULT_POOL = ("128", "1000000")
# Added to the Signalbox timeout to cover loading the DAG. The shim enforces execution_timeout.
_LOAD_TIME = timedelta(minutes=2)


def shim(job: Job, options: Options, command: str, target: str, **env: str) -> Keys:
    argv = [options.python, ShimPath(), command, target]
    own = {f"SIGNALBOX_AIRFLOW_{key}": value for key, value in env.items()}
    return {"<<": job.shim, "command": argv, "env": own and {"<<": job.shim["env"]} | own}


def description(owner: Any, bytes_max: int, summary: str = "") -> str | None:
    """The Markdown documentation of a DAG or a task."""
    text = getattr(owner, "doc_md", None) or getattr(owner, "doc", None)
    first, _, rest = (text if isinstance(text, str) else "").partition("\n")
    text = "\n\n".join([summary, f"{first.strip()}\n{textwrap.dedent(rest)}".strip()]).strip()
    text = re.sub(r"[\0-\x08\x0b-\x1f\x7f]", "", text)
    cut = text.encode(errors="ignore")[:bytes_max].decode(errors="ignore")
    return (cut if cut == text else cut + "…") or None


def _group_path(group: Any) -> str | None:
    labels = []
    while group and group.group_id:
        labels.append(str(group.label).replace("/", " ").strip() or group.group_id)
        group = group.parent_group
    return "/".join(labels[::-1][:5])[:256].rstrip("/") or None


def _own_name(task: Any) -> str:
    return name(task.task_id)


def has_own_past(task: Any) -> bool:
    """Whether depends_on_past can hold back only this task, instead of the whole run."""
    return not task.get_closest_mapped_task_group() and not task.is_teardown


def frees_slot(task: Any) -> bool:
    """Whether the task is a deferrable or rescheduling sensor, which frees its slot to wait."""
    bases = _imported.base_names(task)
    defers = arguments.value(task, "deferrable") is True or any(e.endswith("Async") for e in bases)
    return (
        "BaseSensorOperator" in bases
        and not bases & calls.OPERATORS
        and (defers or arguments.value(task, "mode") == "reschedule")
    )


def _decisive(dag: Any) -> set[str]:
    """The tasks whose failure always propagates to a leaf task, and so fails the run."""
    found = {task.task_id for task in _imported.last_tasks(dag)}
    for task in reversed(dag.topological_sort()):
        if any(
            each.task_id in found and _imported.trigger_rule(each).startswith(_PASS_FAILURES)
            for each in task.downstream_list
        ):
            found.add(task.task_id)
    return found


class Tasks:
    def __init__(self, dag: Any, job: Job, options: Options, loaded: LoadedFile) -> None:
        self.dag, self.job, self.options, self.loaded = dag, job, options, loaded
        self.code = {task.task_id: Code(options).add_task(task) for task in dag.tasks}
        self.shared = Code(options)
        """What the DAG's own macros and callbacks can reach."""
        self.shared.add(
            [dag.user_defined_macros, dag.user_defined_filters, dag.template_searchpath]
        )
        self.shared.add([dag.on_success_callback, dag.on_failure_callback])
        self.in_shim: list[Any] = []
        self.without_xcom: list[str] = []
        """The ids of native tasks that push no XCom value, although they would in Airflow."""
        self.fixed_params: set[str] = set()
        """The params that native tasks use. The run's conf cannot override them."""
        self._native_ids: set[str] = set()
        self._skips = {task: to for task in dag.tasks if (to := _imported.skip_targets(task))}

    def translate(self) -> None:
        decisive = _decisive(self.dag)
        for task in self.dag.topological_sort():
            group = task.get_closest_mapped_task_group()
            into = self._group(group) if group else self.job.tasks
            remarks.report(task, self.code[task.task_id], self.job)
            self.job.lookups |= {("connection", each) for each in _imported.connection_ids(task)}
            count = len(into)
            keys = into[name(task.task_id)] = self._task(task, into)
            text = description(task, _TASK_DESCRIPTION_BYTES)
            keys["description"] = masked(text, self.loaded.lookups, self.options)
            self._add_followers(task, into)
            for each in list(into.values())[count:]:
                each["group"] = None if group else _group_path(task.task_group)
                if task.task_id not in decisive and not group and not each.get("optional"):
                    each["recoverable"] = True
        groups = filter(None, (task.get_closest_mapped_task_group() for task in self.dag.tasks))
        for group in {each.node_id: each for each in groups}.values():
            if not any(each.task_id in decisive for each in group.iter_tasks()):
                for suffix in ("", "-expand"):
                    self.job.tasks[name(group.node_id) + suffix]["recoverable"] = True

    def _waits_for_past(self, task: Any) -> bool:
        depends = task.depends_on_past or task.wait_for_downstream
        return bool(depends and has_own_past(task) and "schedule" in self.job.head)

    def _past_dataset(self, task: Any) -> str:
        return name(f"{task.dag_id}.{task.task_id}.done")

    def _add_followers(self, task: Any, into: dict[str, Keys]) -> None:
        """Adds the tasks that run after a DAG's task has ended, such as those for its callbacks."""
        own = name(task.task_id)
        if self._waits_for_past(task):
            later = map(outer_name, task.downstream_list if task.wait_for_downstream else ())
            done = {"needs": [own, *sorted(set(later))], "when": "none-failed", "optional": True}
            done |= {"command": ["true"], "artifacts-from": [], "retries": 2}
            self._add(task.task_id, "done", done | {"produces": [self._past_dataset(task)]}, into)
        hooks = set(native.hooks(task))
        # A task run by Airflow calls its own callbacks, but may be killed before the failure ones.
        is_outside = (
            task.task_id in self._native_ids or _imported.base_names(task) & calls.OPERATORS
        )
        wanted = ["failed"] * bool(hooks & {"on_failure_callback", "email_on_failure"})
        if is_outside:
            wanted += ["succeeded"] * bool(hooks & {"on_success_callback", "post_execute_hook"})
        if (
            not wanted
            or into[own].get("command") == ["true"]
            or native.kind(task) == "SubDagOperator"
        ):
            return
        steps = [
            e for e in (own + step for step in STEPS) if e in into and e not in self.dag.task_dict
        ]
        tests = [f'tasks.{own}.state == "{each}"' for each in wanted]
        tests += [f'tasks.{each}.state == "failed"' for each in steps if "failed" in wanted]
        keys = self._shim(task, "conclude", {} if is_outside else {"FAILURES_ONLY": "true"})
        if is_mapped(task):
            del keys["env"]["SIGNALBOX_AIRFLOW_MAP_INDEX"]
        condition = {"when": "all-done", "if": " || ".join(tests), "optional": True}
        keys = {"needs": [own]} | condition | keys | {"runs-on": self._runs_on(task), "retries": 1}
        self._add(task.task_id, "callbacks", keys, into)

    def _task(self, task: Any, into: dict[str, Keys]) -> Keys:
        """The keys of a task's translation. Adds the helper tasks that it needs to `into`."""
        keys, bases = self._trigger(task), _imported.base_names(task)
        if reason := calls.obstacle(task):
            return keys | self.job.failing(task.task_id, reason)
        if self._waits_for_past(task):
            wait = {"wait-for": {"dataset": self._past_dataset(task), "previous": True}}
            keys = {"needs": [self._add(task.task_id, "past", keys | wait, into)]}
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
        if "ExternalTaskSensor" not in bases:
            return calls.start(self.job, task, before, request)
        add = functools.partial(self._add, task.task_id, into=into)
        return calls.wait(self.job, task, before, request, add)

    def _program(self, task: Any, command: str, keys: Keys, into: dict[str, Keys]) -> Keys:
        action = self._native(task)
        timeout = task.execution_timeout
        if action is not None and "wait-for" in action:
            produces = self._settings(task)["produces"]
            return keys | action | {"runs-on": self._runs_on(task), "produces": produces}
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
            if frees_slot(task):
                command, every = "poke", arguments.value(task, "poke_interval", 60)
                keys["repeat"] = {
                    "until": f"${{self.{_imported.WAITED}:-false}} == true",
                    "every": duration(every if isinstance(every, timedelta) else max(1, every)),
                }
                keys["artifacts-accumulate"] = True
            action, timeout = self._shim(task, command, env), timeout and timeout + _LOAD_TIME
            index = action["env"].get("SIGNALBOX_AIRFLOW_MAP_INDEX", "value")
            action["artifacts"] = f"{_imported.xcom_path(task.dag_id, task.task_id)}/{index}.*"
            action["artifacts-always"] = self._is_read_after_failure(task) or None
        keys |= action | self._settings(task) | {"timeout": timeout and duration(timeout)}
        return keys | {"runs-on": keys.get("runs-on") or self._runs_on(task)}

    def _runs_on(self, task: Any) -> str | None:
        if task.queue == conf.get("operators", "default_queue"):
            return None
        label = f"queue={name(task.queue)}"
        self.job.note(task.task_id, f"waits for a worker with the label {label}")
        return label

    def _is_read_after_failure(self, task: Any) -> bool:
        """Whether a task or a callback can run although this task has failed or was skipped."""
        later = task.get_flat_relatives(upstream=False)
        return bool(self.dag.on_failure_callback) or any(
            _imported.trigger_rule(each) != "all_success" for each in later
        )

    def _native(self, task: Any) -> Keys | None:
        job, code, is_read = self.job, self.code[task.task_id], self._may_read(task)
        own = Templates(task, job, self.options)
        copy = placeholders.applied(task, self.loaded.templated, self.options)
        try:
            given = (job, self.options, is_read, self.loaded, code, own, copy is not None)
            keys = native.Native(copy or task, *given).keys()
        except NeedsAirflow as reason:
            job.note(task.task_id, f"{native.kind(task)} runs in the shim, because {reason}", True)
            return None
        if keys is not None:
            job.native_count += 1
            job.lookups |= own.variables
            job.references_variables |= bool(own.variables)
            self.fixed_params |= own.params
            self._native_ids.add(task.task_id)
            has_values = task.do_xcom_push and keys.keys() & {"sql", "http", "container"}
            self.without_xcom += [task.task_id] * bool(has_values)
        if keys and getattr(task, "namespace", None):
            self.job.note(task.task_id, "the pod runs in the worker's Kubernetes namespace")
        return keys

    def _may_read(self, task: Any) -> bool:
        if native.kind(task) in ("", "BashOperator", "EmptyOperator") or hasattr(
            task, "python_callable"
        ):
            return True
        later = [self.code[each] for each in task.get_flat_relative_ids(upstream=False)]
        later = [
            each
            for each in (*later, self.shared)
            if each.xcom_sources or each.mentions("xcom_pull")
        ]
        return any(
            task.task_id in code.xcom_sources
            or code.mentions(rf"""["']{re.escape(task.task_id)}["']""")
            or PULLED in code.computed
            or code.mentions(r"xcom_pull\((?![^()]*task_ids)\s*(\)|\w+\s*=)")
            for code in later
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
        """Adds a helper task named after an Airflow task or group, and returns the name."""
        extra = f"{name(node_id)}-{suffix}"
        while extra in self.dag.task_dict:
            extra += "_"
        into[extra] = keys
        return extra

    def _loop(self, node_id: str, trigger: Keys, into: dict[str, Keys]) -> Keys:
        keys = trigger | shim(self.job, self.options, "expand", node_id)
        keys["artifacts"] = _imported.xcom_path(self.dag.dag_id, node_id) + "/count"
        # This step only counts items, so it is safe to retry after the loss of a worker.
        expand = self._add(node_id, "expand", keys | {"retries": 2}, into)
        loop = f"${{tasks.{expand}.indexes}}"
        return {"needs": [expand], "for-each": loop, "optional": trigger.get("optional")}

    def _group(self, group: Any) -> dict[str, Keys]:
        """The tasks of a mapped group's nested job. Each item runs that job independently."""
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
        """Adds an approval task before a human-in-the-loop operator. Returns its keys and `env`."""
        choice: Keys = {"type": "list"} if task.multiple else {}
        choice["choices"] = list(task.options)
        if task.defaults:
            choice["default"] = list(task.defaults) if task.multiple else task.defaults[0]
        inputs = params.inputs(task.params)
        if any(self.loaded.may_vary(task, each) for each in task.options):
            self.job.note(task.task_id, "its computed options are fixed at the import")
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
            self.job.needs.add(Need("pool", pool, f"pool {task.pool}", slots))
            keys["pool"] = (
                pool if task.pool_slots == 1 else {"name": pool, "weight": task.pool_slots}
            )
        elif limit := task.max_active_tis_per_dag:
            keys["pool"] = name(f"{task.dag_id}.{task.task_id}")
            self.job.needs.add(Need("pool", keys["pool"], "max_active_tis_per_dag", str(limit)))
        if task.priority_weight != 1:
            keys["priority"] = max(-100, min(100, task.priority_weight - 1))
        # An alias is updated only if the task adds an asset to it.
        outlets = [each for each in task.outlets if not isinstance(each, AssetAlias)]
        keys["produces"] = list(filter(None, map(schedules.dataset, outlets))) or None
        keys["reads"] = list(filter(None, map(schedules.dataset, task.inlets))) or None
        return keys
