"""Runs operators without Airflow's processes. Signalbox is real."""

import copy
import json

import pytest
from airflow.sdk.exceptions import TaskDeferred


class WorkerKilled(BaseException):
    pass


class Store:
    """The task state store."""

    def __init__(self):
        self.values = {}
        self.writes_until_kill = None

    def get(self, key):
        return copy.deepcopy(self.values.get(key))

    def set(self, key, value):
        if self.writes_until_kill is not None:
            self.writes_until_kill -= 1
            if self.writes_until_kill == 0:
                self.writes_until_kill = None
                raise WorkerKilled
        self.values[key] = json.loads(json.dumps(value))


class TaskInstance:
    """Counts tries as Airflow does."""

    def __init__(self, retries=3):
        self.retries = self.max_tries = retries
        self.try_number = self.clear_number = 0
        self.store = Store()
        self.xcom = {}

    def xcom_push(self, key, value):
        self.xcom[key] = value

    def context(self):
        return {"ti": self, "task": self, "dag_run": self, "task_state_store": self.store}

    def clear(self):
        self.max_tries = self.try_number + self.retries
        self.clear_number += 1

    def execute(self, operator):
        self.try_number += 1
        self.xcom = {}
        # Without the wrapper that warns about calls from outside Airflow's task runner.
        return type(operator).execute.__wrapped__(operator, self.context())

    def defer(self, operator):
        with pytest.raises(TaskDeferred) as deferred:
            self.execute(operator)
        return deferred.value

    def resume(self, operator, run_id=None):
        event = {"run_id": run_id}
        return operator.resume_execution("execute_complete", {"event": event}, self.context())

    def fail_trigger(self, operator, error):
        return operator.resume_execution("__fail__", {"error": error}, self.context())

    @property
    def run_id(self):
        return self.xcom["run_id"]
