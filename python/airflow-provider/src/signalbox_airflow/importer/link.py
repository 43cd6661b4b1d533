"""Resolves the references between DAGs, and assembles the import's response."""

import json
import os
from pathlib import Path

from signalbox_airflow._imported import NO_RETRY, SHIM, SKIPPED, identifier, name
from signalbox_airflow.importer import environment, left_out, project, tasks, values, writing
from signalbox_airflow.importer.model import Job, Keys, Options, Remark, Start, Wait

# Maps a sensor's allowed states to the `when` and name suffix of the awaited job's signal task.
_SIGNALS = {
    frozenset({"success"}): (None, "succeeded"),
    frozenset({"success", "skipped"}): ("none-failed", "not-failed"),
}


def response(jobs: list[Job], problems: list[Remark], options: Options) -> Keys:
    by_name = {name(job.dag): job for job in jobs}
    assets = {asset["uri"]: asset for job in jobs for asset in job.assets}
    paths = set[Path]().union(*(job.sources | job.paths for job in jobs))
    layout = project.Layout(options, paths)
    # The files that jobs carry may name further ones.
    while new := left_out.named(jobs, [options.dags, *layout.others], options) - paths:
        layout = project.Layout(options, paths := paths | new)
    read = {key for job in jobs for kind, key in job.lookups if kind == environment.KIND}
    passed, others = environment.passed(options, [options.dags, *layout.others], read)
    for job in jobs:
        for wait in job.waits:
            _link_wait(job, wait, by_name.get(name(wait.dag)), options)
    for job in jobs:
        for start in job.starts:
            _link_start(job, start, by_name)
        if used := [a for a in assets.values() if {a["name"], a["uri"]} & job.references]:
            job.shim["env"]["SIGNALBOX_AIRFLOW_ASSETS"] = json.dumps(used)
        _add_exit_codes(job)
        job.head["assets"] = layout.assets()
        job.shim["env"] |= layout.env()
        has_bash = any(each.get("secrets") is job.secrets for each in job.tasks.values())
        values.declare(job, passed if job.uses_shim or has_bash else set(), options)
    left_out.report(jobs, [options.dags, *layout.others], options)
    notes = [Remark("", "", f"the workers need the modules in {each}") for each in layout.external]
    notes += _missing_inputs(others, options)
    if layout.others:
        sent = ", ".join(os.path.relpath(each, options.project) for each in layout.others)
        notes.append(Remark("", "", f"each job also carries {sent}, which the DAGs use", True))
    datasets = {uri: name(asset["name"]) for uri, asset in assets.items()}
    shim, loaded = layout.relative(options.to / SHIM), values.read_while_loading(jobs, options)
    return {
        "jobs": [
            file | {"sources": sorted(os.path.relpath(each, options.to) for each in job.sources)}
            for job in jobs
            for file in writing.files(job, datasets, shim)
        ],
        "problems": [
            each._asdict() for each in (*problems, *(p for j in jobs for p in j.problems))
        ],
        "notes": [each._asdict() for each in (*notes, *(n for j in jobs for n in j.notes))],
        "needs": _needs(jobs, options),
        "shim": project.shim(values.set_while_loading(jobs), loaded, others) if jobs else "",
        "rehearsal": writing.rehearsal(jobs, options, shim) if jobs else "",
        "positions": [job.position for job in jobs if job.position],
        "read": [
            *map(identifier, loaded),
            *("env_" + each for each in sorted(read) if environment.is_passed(each)),
        ],
    }


def _missing_inputs(unpassed: set[str], options: Options) -> list[Remark]:
    messages = [
        f"tasks find no {kind}s that the namespace lacks; pass Airflow's with --{kind}s"
        for kind in ("connection", "variable")
        if kind not in options.exported
    ]
    if unpassed:
        messages.append(
            "tasks get only those environment variables of this shell that the project names;"
            " pass all of Airflow's with --env-file"
        )
    return [Remark("", "", each, True) for each in messages]


def _add_exit_codes(job: Job) -> None:
    """Sets `exit-codes`. Only tasks with retries get `no-retry`, as it has no effect on others."""
    groups = (job.tasks, job.hooks, *job.groups.values())
    in_shim = [keys for own in groups for keys in own.values() if keys.get("<<") is job.shim]
    retried = [keys for keys in in_shim if keys.get("retries")]
    for keys in [job.shim] if len(retried) == len(in_shim) else retried:
        keys["exit-codes"] = {"skip": SKIPPED, "no-retry": NO_RETRY}


def _needs(jobs: list[Job], options: Options) -> list[Keys]:
    users: dict[values.Need, list[str]] = {need: [] for need in values.exported(options)}
    for job in jobs:
        for need in job.needs:
            users.setdefault(need, []).append(job.dag)
    # Connections come last, as they refer to secrets. A git sync's values are already stored.
    ordered = sorted(users, key=lambda each: (each.kind == "connection", each.kind, each.name))
    return [
        {key: value for key, value in need._asdict().items() if value is not None}
        | {"dags": users[need]}
        for need in ordered
        if not options.synced or need.value is None or need.kind == "pool"
    ]


def _offset_s(job: Job) -> float | None:
    """The seconds to add to each logical date so that it falls in its run's window, or None."""
    runs = [[time.timestamp() for time in run] for run in job.samples]
    for offset in (0, *(end - 1 - logical for logical, _, end in runs[:1])):
        if all(start <= logical + offset < end for logical, start, end in runs):
            return offset
    return None


def _link_wait(job: Job, wait: Wait, other: Job | None, options: Options) -> None:
    """Adds a task to `other` that updates a dataset, and makes the sensor in `job` wait for it."""
    any_end = ("all-done", "ended") if wait.states >= {"success", "failed"} else None
    signal = _SIGNALS.get(frozenset(wait.states), any_end)
    if other is None or not set(wait.targets) <= set(other.ends):
        what = f"{wait.dag} {' '.join(wait.targets)}".strip()
        reason = f"it waits for {what}, which is not imported"
    elif signal is None:
        reason = f"waiting for the states {', '.join(sorted(wait.states))} is not translated"
    elif not other.samples and other.dag not in options.triggered:
        reason = f"it waits for {wait.dag}, which has neither a schedule nor a trigger"
    elif (offset := _offset_s(other)) is None:
        reason = f"the logical dates of {wait.dag} do not identify its runs"
    else:
        label = name("-".join(filter(None, [*sorted(wait.targets), signal[1]])))
        dataset = name(f"{other.dag}.{label}")
        other.tasks["signal-" + label] = {
            "needs": sorted({end for target in wait.targets for end in other.ends[target]}),
            "when": signal[0] or ("none-failed" if wait.targets == [""] else None),
            # An update without a window would count for every earlier time.
            "if": '${params.window_start:-} != ""',
            "command": ["true"],
            "artifacts-from": [],
            "produces": [dataset],
            "optional": True,
        }
        # Update a dataset first, or a failed rerun would not invalidate an earlier success.
        other.tasks["signal-started"] = other.tasks["signal-" + label] | {
            "needs": None,
            "when": None,
            "produces": [name(f"{other.dag}.started")],
        }
        wait.keys["wait-for"] = {"dataset": dataset} | wait.keys["wait-for"]
        if wait.ended is not None:
            _signal_outcome(other, wait, other.tasks["signal-" + label], options)
        _set_variable(job, wait.request, "OFFSET", str(offset))
        runs = {each.logical for each in other.samples}
        if other.dag not in options.triggered and any(
            min(runs) <= e <= max(runs) and e not in runs for e in wait.dates
        ):
            job.note(
                wait.task,
                f"{wait.dag} has no run at some of its dates; Airflow times out there, and this waits for the run that covers the date",
            )
        return
    _fail(job, wait.task, wait.keys, reason)
    if wait.ended is not None:
        needs = wait.ended["needs"]
        wait.ended.clear()
        wait.ended.update({"needs": needs, "command": ["true"]})


def _signal_outcome(other: Job, wait: Wait, signal: Keys, options: Options) -> None:
    """Adds a task to `other` that publishes its task states, for a sensor's `failed_states`."""
    assert wait.ended is not None
    label = name("-".join(filter(None, [*sorted(wait.targets), "outcome"])))
    dataset = name(f"{other.dag}.{label}")
    ids = " ".join(each for target in wait.targets for each in other.members.get(target, [target]))
    action = tasks.shim(other, options, "outcome", ids, DATASET=dataset)
    other.tasks["signal-" + label] = signal | action | {"when": "all-done", "produces": [dataset]}
    other.uses_shim = True
    wait.ended["wait-for"] = {"dataset": dataset} | wait.ended["wait-for"]


def _link_start(job: Job, start: Start, jobs: dict[str, Job]) -> None:
    offsets: dict[str, float] = {}
    for dag, keys in start.calls.items():
        if (other := jobs.get(name(dag))) is None and start.is_guess:
            for own in (job.tasks, *job.groups.values()):
                for key in [key for key, each in own.items() if each is keys]:
                    del own[key]
        elif other is None:
            _fail(job, start.task, keys, f"it starts {dag}, which is not imported")
        elif name(job.dag) in _started_by(other, jobs):
            _fail(job, start.task, keys, "jobs cannot start each other in a cycle")
        offsets |= {dag: other and _offset_s(other) or 0} if other or not start.is_guess else {}
    if not offsets:
        job.problem(start.task, "not available: starting a DAG whose id is computed")
    _set_variable(job, start.request, "STARTS", json.dumps(offsets))


def _set_variable(job: Job, task: Keys, key: str, value: str) -> None:
    task["env"] = {"<<": job.shim["env"]} | task["env"] | {f"SIGNALBOX_AIRFLOW_{key}": value}


def _fail(job: Job, task: str, keys: Keys, reason: str) -> None:
    needs = keys["needs"]
    keys.clear()
    keys |= {"needs": needs} | job.failing(task, reason)


def _started_by(job: Job, jobs: dict[str, Job]) -> set[str]:
    found: set[str] = set()
    pending = [job]
    while pending:
        named = {name(dag) for start in pending.pop().starts for dag in start.calls}
        new = (named & set(jobs)) - found
        found |= new
        pending += [jobs[each] for each in new]
    return found
