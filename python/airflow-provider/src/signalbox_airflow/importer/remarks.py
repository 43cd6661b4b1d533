"""Reports the features of a task that are not translated, or that behave differently."""

import re
from datetime import datetime, timezone
from typing import Any

from signalbox_airflow import _imported
from signalbox_airflow._imported import is_mapped
from signalbox_airflow.importer import arguments, native, schedules
from signalbox_airflow.importer.code import FOUND_RUNS, PULLED, Code
from signalbox_airflow.importer.model import Job


def report(task: Any, code: Code, job: Job) -> None:
    for remarks, add in ((_problems(task, code), job.problem), (_notes(task, code), job.note)):
        for message in filter(remarks.get, remarks):
            add(task.task_id, message)


def _problems(task: Any, code: Code) -> dict[str, Any]:
    """Each possible message, with whether it applies."""
    group, dag = task.get_closest_mapped_task_group(), task.dag
    crosses = any(e.get_closest_mapped_task_group() is not group for e in task.upstream_list)
    since = max(filter(None, [datetime.now(timezone.utc), dag.start_date]))
    related = {
        task.task_id,
        *task.get_flat_relative_ids(upstream=True),
        *task.get_flat_relative_ids(upstream=False),
    }
    return {
        **{
            f"it fails if it reads the XCom of {each}, which is not upstream of it": True
            for each in sorted(code.names(PULLED) & set(task.dag.task_ids) - related)
        },
        **{
            f"it fails if it reads the XCom of other map indexes of {each.task_id};"
            " pass map_indexes=ti.map_index": code.reads_other_indexes_of(each.task_id)
            for each in (group.iter_tasks() if group else ())
            if each is not task
        },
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
            is_mapped(task) and _imported.skip_targets(task)
        ),
        "its trigger rule applies to a mapped group as a whole": (
            crosses and task.trigger_rule not in ("all_success", "" if group else "all_done")
        ),
    }


def _notes(task: Any, code: Code) -> dict[str, Any]:
    return {
        "retries use retry_delay, not the delays of retry_policy": (
            getattr(task, "retry_policy", None)
        ),
        "its priority is fixed, whatever the weight_rule": (
            not re.search("(?i)downstream|absolute", repr(task.weight_rule))
        ),
        "it reads its XCom of earlier runs, which it gets from Airflow only by --switch-over": (
            code.reads_earlier_xcom()
        ),
        "AIRFLOW_HOME is the attempt's copy of the project": code.mentions("AIRFLOW_HOME"),
        "its cwd is relative to the job's copy of the project, which has only what the DAGs use": (
            isinstance(cwd := arguments.value(task, "cwd"), str) and re.match(r"[^/{]", cwd)
        ),
        "keeps its worker slot while it is deferred": (
            "BaseSensorOperator" not in _imported.base_names(task)
            and "TriggerDagRunOperator" not in _imported.base_names(task)
            and arguments.value(task, "deferrable") is True
            and native.kind(task) not in ("KubernetesPodOperator", "HttpOperator")
        ),
        "a retry does not clear the other DAG; use backfill --downstream": (
            native.kind(task) == "ExternalTaskMarker"
        ),
    }
