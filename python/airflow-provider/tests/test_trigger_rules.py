"""Runs the same graphs with Airflow and with Signalbox, and compares the state of every task.

SIGNALBOX_AIRFLOW_SEEDS sets the number of random graphs. The mapping and the differences are those
of docs/reference/airflow-import.md.
"""

import dataclasses
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from airflow.sdk import TriggerRule
from graphs import (
    FAILED,
    SKIPPED,
    SUCCESS,
    TEARDOWN,
    UPSTREAM_FAILED,
    random_graph,
    table_entry,
    truth_table,
)

from signalbox_testing import wait_until

WHEN = {
    "all_success": "all-succeeded",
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
RULES = [*WHEN, "always"]
SEEDS = range(int(os.environ.get("SIGNALBOX_AIRFLOW_SEEDS", "8")))
GRAPHS = {"table": truth_table(RULES)} | {f"seed-{n}": random_graph(n, RULES) for n in SEEDS}
SEED = int(os.environ.get("SIGNALBOX_TEST_SEED") or 0)
if SEED:
    # The fixed graphs stay, because they are known to reach every case.
    GRAPHS |= {f"seed-{n}": random_graph(n, RULES) for n in range(SEED, SEED + 3)}
TESTS = Path(__file__).parent
TIMEOUT_S = 300
SCRIPT = """
case $OUTCOME in failed*) exit 1;; skipped*) exit 99;; esac
echo "items:=$OUTPUT" >>"$SIGNALBOX_VALUES"
"""


@pytest.fixture(scope="module")
def airflow_states(tmp_path_factory):
    """By graph and task, the states of the task's instances."""
    home = tmp_path_factory.mktemp("graphs")
    (home / "dags").mkdir()
    for name in ("graphs.py", "graph_dag.py"):
        shutil.copy(TESTS / name, home / "dags")
    files = [home / f"{name}.json" for name in GRAPHS]
    for file in files:
        file.write_text(json.dumps([dataclasses.asdict(task) for task in GRAPHS[file.stem]]))
    process = subprocess.run(
        [sys.executable, home / "dags/graph_dag.py", *files],
        env=os.environ | {"AIRFLOW_HOME": str(home)},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=TIMEOUT_S * len(files),
        check=False,
    )
    assert process.returncode == 0, process.stdout[-5000:]
    return {file.stem: json.loads(file.with_suffix(".states").read_text()) for file in files}


@pytest.mark.parametrize("name", GRAPHS)
def test_tasks_end_as_in_airflow(name, airflow_states, client):
    graph, airflow, table = GRAPHS[name], airflow_states[name], airflow_states["table"]
    expected = {task.name: expected_states(task, airflow, table) for task in graph}
    # After a known difference, tasks depend on the constant task that has Airflow's state instead.
    # The difference then does not spread, and they can be compared too.
    substitutes = {task: airflow[task][0] for task in airflow if airflow[task] != expected[task]}
    tasks = {task.name: translate(task, substitutes) for task in graph}
    # Signalbox shows upstream_failed as SKIPPED. Only a later task can tell the two apart.
    for task in graph:
        tasks[f"probe-{task.name}"] = {"needs": task.name, "when": "any-failed", "script": ":"}

    run = client.submit_job({"name": name, "tasks": tasks})
    run.wait(TIMEOUT_S, check=False)

    states = task_states(run)
    mismatches = [
        f"{task} after {[airflow[need] for need in task.needs]}: {got}, not {expected[task.name]}"
        for task in graph
        if (got := in_airflow_terms(task, states)) != expected[task.name]
    ]
    assert not mismatches, "\n".join(mismatches)


def test_every_rule_is_both_met_and_unmet(airflow_states):
    met, unmet = set(), set()
    for name, graph in GRAPHS.items():
        for task in graph:
            if task.needs and task.items is None and task.outcome == SUCCESS:
                (met if airflow_states[name][task.name] == [SUCCESS] else unmet).add(task.rule)
    assert met == {rule.value for rule in TriggerRule}
    # These two hold for any states. Only an unsuccessful set-up can stop an all_done task.
    assert unmet >= met - {"always", "all_done"}


def test_both_kinds_of_loop_have_items_with_every_outcome(airflow_states):
    seen = {
        (bool(task.source), state)
        for name, graph in GRAPHS.items()
        for task in graph
        if len(set(airflow_states[name][task.name])) > 1
        for state in airflow_states[name][task.name]
    }
    assert seen >= {(kind, state) for kind in (False, True) for state in (SUCCESS, FAILED, SKIPPED)}


@pytest.mark.parametrize("when", ["all-succeeded", "first-failed"])
def test_teardown_waits_for_its_whole_group(when, client, tmp_path):
    """dag.test() runs one task at a time, so the comparison cannot show this order."""
    release = tmp_path / "release"
    tasks = {
        "setup": {"script": ":"},
        "broken": {"needs": "setup", "script": "exit 1"},
        "slow": {"needs": "setup", "wait-for": {"file": str(release), "every": "1s"}},
        "join": {"needs": ["broken", "slow"], "when": when, "script": ":"},
        "teardown": {"needs": "join", "tears-down": "setup", "script": ":"},
    }
    run = client.submit_job({"name": "group", "tasks": tasks})
    try:
        wait_until("join has ended", lambda: task_states(run)["join"] in {"SKIPPED", "SUCCEEDED"})
        assert task_states(run)["teardown"] == "WAITING"
    finally:
        release.touch()
    run.wait(TIMEOUT_S, check=False)
    assert task_states(run)["teardown"] == "SUCCEEDED"


def task_states(run):
    return {task.name: task.state for task in run.info().tasks}


def expected_states(task, airflow, table):
    """Airflow's states of the task, except for the documented differences."""
    states = airflow[task.name]
    upstream = {state for need in task.needs for state in airflow[need]}

    if task.rule == "all_success" and SKIPPED in upstream and upstream & {FAILED, UPSTREAM_FAILED}:
        # Airflow's result depends on which of the two it sees first. Here the failure counts.
        return [UPSTREAM_FAILED if state == SKIPPED else state for state in states]
    if task.rule == TEARDOWN or not task.needs:
        return states
    (by_rule,) = table[table_entry(task.rule, upstream)]
    if task.source and airflow[task.source] != [SUCCESS]:
        # The rule decides first, and then a missing list is an error.
        return [FAILED if by_rule == SUCCESS else by_rule]
    if task.items == () and by_rule == SUCCESS:
        # An empty loop succeeds.
        return [SUCCESS]
    if task.indirect_setup and airflow[task.indirect_setup] != [SUCCESS]:
        # An unsuccessful set-up does not override the rules of its group.
        return [task.outcome if by_rule == SUCCESS else by_rule]
    return states


def translate(task, substitutes):
    def names(dependencies):
        return sorted({substitutes.get(name, name) for name in dependencies})

    keys = {"script": SCRIPT, "env": {"OUTCOME": task.outcome, "OUTPUT": json.dumps(task.output)}}
    if any(outcome.startswith(SKIPPED) for outcome in task.items or [task.outcome]):
        keys["exit-codes"] = {"skip": 99}
    if task.rule == TEARDOWN:
        keys |= {"needs": names(task.needs), "tears-down": names(task.setups)}
    elif task.needs and task.rule != "always":
        keys |= {"needs": names(task.needs), "when": WHEN[task.rule]}
    if task.items is not None:
        keys["for-each"] = f"${{tasks.{task.source}.items}}" if task.source else list(task.items)
        keys["env"]["OUTCOME"] = "${each}"
    return keys


def in_airflow_terms(task, states):
    items = [f"{task.name}.{item}" for item in task.items or ()]
    own = [states[item] for item in items if item in states]
    if not own:
        # Airflow expands a plain list even if the loop does not run.
        own = [states[task.name]] * (len(items) if items and not task.source else 1)
    if set(own) == {"SKIPPED"} and states[f"probe-{task.name}"] == "SUCCEEDED":
        return [UPSTREAM_FAILED] * len(own)
    return [SUCCESS if state == "SUCCEEDED" else state.lower() for state in own]
