import re
from typing import Any

from signalbox_airflow import _airflow, _imported
from signalbox_airflow._airflow import V2, Asset
from signalbox_airflow.importer import arguments, params, schedules, settings, switch, tasks, values
from signalbox_airflow.importer.code import CONNECTION, SET, TRIGGERED
from signalbox_airflow.importer.loaded import LoadedFile
from signalbox_airflow.importer.model import Job, Keys, Options, duration
from signalbox_airflow.shim import assets

_CONF_CHECK = (
    'if [ -n "$GIVEN" ]; then echo "conf cannot replace $0, which native tasks use.'
    " Pass the job's parameter instead, or edit the job file.\" >&2; exit 1; fi"
)
_AIRFLOW_2_MODULES = r"airflow\.(operators|sensors|hooks|decorators|models|datasets)\b"


def translate(dag: Any, file: str, options: Options, loaded: LoadedFile) -> Job:
    job = Job(dag.dag_id, file, len(dag.tasks))
    fixed = {name: params.fixed_arguments(dag, name, loaded.literals) for name in dag.params}
    defaults = {name: each["default"] for name, each in fixed.items() if "default" in each}
    job.head = _head(dag, job, options, loaded, fixed)
    job.shim = {
        "env": {"<<": job.environment} | _shim_env(dag, job, options, defaults),
        "checkpoints": (not V2 and options.has_checkpoints) or None,
        "exit-codes": {"skip": _imported.SKIPPED},
    }
    translator = tasks.Tasks(dag, job, options, loaded)
    everything = (translator.shared, *translator.code.values())
    if any(code.reads_earlier_runs() for code in everything):
        _record_runs(job, options)
    translator.translate()
    job.tasks = job.tasks or {"empty": {"command": ["true"]}}

    shared = translator.shared
    is_recoverable = any(each.get("recoverable") for each in job.tasks.values())
    if dag.on_success_callback:
        job.hooks["after"] = tasks.shim(job, options, "callback", "success") | {"optional": True}
    if dag.on_failure_callback or (dag.on_success_callback and is_recoverable):
        job.hooks["on-failure"] = tasks.shim(job, options, "callback", "ended") | {"optional": True}
    if shared.names(TRIGGERED) or TRIGGERED in shared.computed:
        job.problem("", "not available: starting a DAG from a DAG's callback")
    for what in shared.unsupported():
        job.problem("", f"not available: {what}")
    job.uses_shim = bool(translator.in_shim or job.hooks)
    job.lookups |= loaded.lookups
    job.lookups |= {
        each for code in everything for each in code.lookups if each[0] == settings.KIND
    }
    job.read_while_loading = {name for kind, name in loaded.lookups if kind == "variable"}
    _note_fixed_schedule(dag, job, options)
    for code in everything:
        job.sets |= code.names(SET)
        job.connections |= code.names(CONNECTION)
    # Code may treat a connection as optional, so a missing one must not stop a git sync.
    job.lookups |= {(CONNECTION, each) for each in job.connections if not options.synced}
    job.task_ids = [each.task_id for each in dag.topological_sort()]
    job.shim["env"]["SIGNALBOX_AIRFLOW_WITHOUT_XCOM"] = " ".join(translator.without_xcom) or None
    if names := sorted(translator.fixed_params):
        job.hooks["before"] = {
            "command": ["sh", "-c", _CONF_CHECK, ", ".join(names)],
            "env": {"GIVEN": "".join(f"${{params.conf.{each}:-}}" for each in names)},
            "artifacts-from": [],
        }
    job.sources = loaded.sources
    job.paths = loaded.paths.union(*(c.paths for c in (shared, *translator.code.values())))
    for path in loaded.fixed_paths(options):
        job.note("", f"{path} is not the job's copy of the project; each worker needs that path")
    _ask_for_version(job, options, loaded)
    _describe_for_others(dag, job)
    _report(dag, job)
    if options.database:
        switch.add_position(dag, job, options)
    return job


def _head(dag: Any, job: Job, options: Options, loaded: LoadedFile, fixed: Keys) -> Keys:
    def masked(text: str | None) -> str:
        return values.masked(text, loaded.lookups, options) or ""

    tags = {tag.replace(",", " ").strip() for tag in dag.tags or () if masked(tag) == tag}
    owners = sorted({str(e) for task in dag.tasks for e in _listed(task.owner)} - {"airflow"})
    title = getattr(dag, "dag_display_name", dag.dag_id)
    title = title if title != dag.dag_id else ""
    keys: Keys = {
        "namespace": options.namespace or None,
        "name": _imported.name(dag.dag_id),
        "description": masked(tasks.description(dag, 32_000, dag.description or title)) or None,
        "owner": masked(", ".join(owners))[:128] or None,
        "tags": sorted(tags)[:32] or None,
        "paused": True,
    }
    keys |= schedules.translate(dag, job, options)
    if dag.dag_id in options.triggered and not keys.keys() & {"schedule", "on"}:
        # Leave a job active if only other jobs start it, or they would wait until it is resumed.
        keys["paused"] = dag.is_paused_upon_creation or None
    waiting = [task for task in dag.tasks if task.depends_on_past or task.wait_for_downstream]
    if waiting and "schedule" not in keys:
        job.note("", "without a schedule, depends_on_past does not wait for the previous run")
    elif not all(map(tasks.has_own_past, waiting)):
        keys["after"] = keys["name"]
        job.note("", "with depends_on_past, the whole run waits for the previous one")
    if V2 and (slas := [each for task in dag.tasks if (each := arguments.value(task, "sla"))]):
        keys["deadline"] = duration(max(slas))
        job.note("", "the longest sla is the job's deadline; add alerts with on: late")
    keys["concurrency"] = max(1, dag.max_active_runs)
    if len(dag.tasks) > dag.max_active_tasks or any(
        _imported.is_mapped(t) or t.get_closest_mapped_task_group() for t in dag.tasks
    ):
        deferred = sum(arguments.value(task, "deferrable") is True for task in dag.tasks)
        keys["at-most"] = min(10_000, dag.max_active_tasks + deferred)
    keys["timeout"] = duration(dag.dagrun_timeout) if dag.dagrun_timeout else None
    keys["params"] = params.declare(dag.params, fixed, masked)
    if others := sorted(set(dag.params) - set(keys["params"])):
        job.note("", f"only the parameter conf can set {', '.join(others)}")
    keys["params"]["conf"] = {"type": "object", "default": "{}", "help": "The DAG run's conf."}
    if dag.dag_id in options.triggered:
        keys["params"]["dag_run"] = {"type": "object", "default": "{}", "help": "Set by triggers."}
    return keys


def _note_fixed_schedule(dag: Any, job: Job, options: Options) -> None:
    """Records a schedule that may come from a variable, so that tasks can warn if it changes."""
    if not job.read_while_loading:
        return
    schedule = _imported.schedule_text(dag)
    job.shim["env"]["SIGNALBOX_AIRFLOW_SCHEDULE"] = schedule or None
    for name in sorted(job.read_while_loading):
        if not options.synced and schedule == options.value("variable", name):
            advice = "import again when that changes, or use a git sync"
            job.note("", f"its schedule is the value of the variable {name}; {advice}")


def _listed(value: Any) -> list[Any]:
    return list(value) if isinstance(value, list | tuple) else [value] * bool(value)


def _record_runs(job: Job, options: Options) -> None:
    """Adds the hooks that record each run's start and end for later runs; see shim/history.py."""
    job.history = _imported.identifier("airflow_runs_" + job.dag)
    job.shim["env"]["SIGNALBOX_AIRFLOW_HISTORY"] = job.history
    for hook, event in (("before", "started"), ("always", "ended")):
        job.hooks[hook] = tasks.shim(job, options, "record", event) | {
            "sets-vars": f"{job.history}_{event}",
            # `state` acts as a lock: a task with state runs in only one run at a time.
            "state": {"lock": ""},
            "artifacts-from": [],
            "retries": 2,
        }
    job.note("", "it sees its last 50 runs, and Airflow's only after --switch-over", True)


def _shim_env(dag: Any, job: Job, options: Options, defaults: Keys) -> Keys:
    env = {
        "DAG": f"{job.file}:{dag.dag_id}",
        "VERSION": str(_airflow.VERSION[0]),
        "GRAPH": _imported.graph_hash(dag),
        "RUN": "${run.trigger} ${run.time}",
    }
    if "on" in job.head:
        env["UPDATES"] = "${run.updates}"
    if defaults:
        env["DEFAULTS"] = " ".join(_imported.param_hash(*each) for each in defaults.items())
    if not V2 and not options.has_checkpoints and any(task.retries for task in dag.tasks):
        env["TASK_STATE"] = "${self.task_state:-}"
    own = {f"SIGNALBOX_AIRFLOW_{key}": value for key, value in env.items()}
    return own | {"SIGNALBOX_PYTHON_WARM": "true"}


def _describe_for_others(dag: Any, job: Job) -> None:
    for each in assets.mentioned(dag):
        if isinstance(each, Asset):
            job.assets.append(assets.describe(each))
        elif type(each).__name__ in ("AssetNameRef", "AssetUriRef"):
            job.references.add(getattr(each, "name", None) or each.uri)
    job.ends = {task.task_id: [_imported.outer_name(task)] for task in dag.tasks}
    for group_id, group in dag.task_group.get_task_group_dict().items():
        job.ends[group_id or ""] = sorted(set(map(_imported.outer_name, group.iter_tasks())))
        job.members[group_id or ""] = [each.task_id for each in group.iter_tasks()] * bool(group_id)
    work = [task for task in dag.tasks if not task.is_teardown]
    last = [task for task in work if all(each.is_teardown for each in task.downstream_list)]
    job.ends[""] = sorted(set(map(_imported.outer_name, last)))


def _ask_for_version(job: Job, options: Options, loaded: LoadedFile) -> None:
    """Reports a DAG that looks written for Airflow 2, since Airflow 3 gives it other dates."""
    if V2 or options.version_is_stated or "schedule" not in job.head:
        return
    imports = " ".join(loaded.imports)
    if re.search(_AIRFLOW_2_MODULES, imports) and not re.search(
        r"airflow\.(sdk|providers\.standard)", imports
    ):
        job.problem(
            "",
            "it has the imports of Airflow 2, whose dates and catchup differ. If it runs on Airflow 2,"
            " set --python to that environment; otherwise pass --airflow-version 3",
        )


def _report(dag: Any, job: Job) -> None:
    for message in arguments.untranslated_of_dag(dag):
        job.problem("", message)
