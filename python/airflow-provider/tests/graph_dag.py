"""Runs graphs with Airflow's dag.test(). Usage: graph_dag.py GRAPH.json...

Writes the states of each task's instances to GRAPH.states. dag.test() requires its DAG to be in
the DAG folder, so this program is also the DAG file of the graph that it is running.
"""

import json
import os
import sys
from pathlib import Path

from airflow.sdk import DAG, BaseOperator
from airflow.sdk.exceptions import AirflowFailException, AirflowSkipException
from graphs import FAILED, SKIPPED, SUCCESS, Task


class OutcomeOperator(BaseOperator):
    def __init__(self, outcome, value=None, **kwargs):
        super().__init__(**kwargs)
        self.outcome = outcome
        self.value = value

    def execute(self, context):
        if self.outcome.startswith(FAILED):
            raise AirflowFailException
        if self.outcome.startswith(SKIPPED):
            raise AirflowSkipException
        return self.value


def load(path):
    tasks = [Task(**fields) for fields in json.loads(path.read_text())]
    with DAG(path.stem) as dag:
        for task in tasks:
            common = {"task_id": task.name, "trigger_rule": task.rule}
            if task.items is None:
                operator = OutcomeOperator(outcome=task.outcome, value=task.output, **common)
            else:
                items = dag.get_task(task.source).output if task.source else task.items
                operator = OutcomeOperator.partial(**common).expand(outcome=items)
            operator.set_upstream([dag.get_task(name) for name in task.needs])
            if task.setups:
                operator.as_teardown(setups=[dag.get_task(name) for name in task.setups])
    return tasks, dag


def run(path):
    os.environ["GRAPH_FILE"] = str(path)
    tasks, dag = load(path)
    # Airflow schedules these like all others, and only saves the cost of executing them.
    trivial = [
        task.name
        for task in tasks
        if task.output is None and all(o.startswith(SUCCESS) for o in task.items or [task.outcome])
    ]
    instances = dag.test(mark_success_pattern="|".join(trivial)).get_task_instances()
    states = {task.name: [] for task in tasks}
    for instance in sorted(instances, key=lambda instance: instance.map_index):
        states[instance.task_id].append(instance.state)
    path.with_suffix(".states").write_text(json.dumps(states))


if __name__ == "__main__":
    from airflow.utils.db import initdb

    initdb()
    for argument in sys.argv[1:]:
        run(Path(argument))
else:
    _, dag = load(Path(os.environ["GRAPH_FILE"]))
