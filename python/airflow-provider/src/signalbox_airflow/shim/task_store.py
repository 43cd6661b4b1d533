"""Airflow 3's task state store, which is one checkpoint of the task."""

import json
import os
import threading
from typing import Any

from airflow.sdk.exceptions import ErrorType
from airflow.sdk.execution_time import comms

from signalbox_airflow.shim import checkpoint
from signalbox_airflow.shim.xcom import set_output

# Airflow's keys can be any text, and `clear` needs all of them, so they share one checkpoint.
_NAME = "airflow/task-state-store"


class TaskStore:
    def __init__(self) -> None:
        self.initial = json.loads(os.environ.get("SIGNALBOX_AIRFLOW_TASK_STATE") or "{}")
        """The values until a checkpoint exists. Each check of a sensor starts without one."""
        self._is_durable = "SIGNALBOX_CHECKPOINTS" in os.environ
        self._json = ""
        self._lock = threading.Lock()

    def values(self) -> dict[str, Any]:
        """A copy of all values."""
        if not self._json:
            found = checkpoint.get(_NAME, self.initial) if self._is_durable else self.initial
            self._json = json.dumps(found)
        return dict(json.loads(self._json))

    def answer(self, request: Any) -> Any:
        with self._lock:
            values = self.values()
            match request:
                case comms.GetTaskStateStore() if request.key in values:
                    return comms.TaskStateStoreResult(value=values[request.key])
                case comms.GetTaskStateStore():
                    return comms.ErrorResponse(error=ErrorType.TASK_STORE_NOT_FOUND)
                case comms.SetTaskStateStore():
                    values[request.key] = request.value
                case comms.DeleteTaskStateStore():
                    values.pop(request.key, None)
                case comms.ClearTaskStateStore():
                    values.clear()
            if self._is_durable:
                checkpoint.set(_NAME, values)
            self._json = json.dumps(values)
            return None

    def pass_to_retry(self) -> None:
        """Job files of release 0.6 have no checkpoints, and pass an output to the next attempt."""
        if not self._is_durable:
            set_output("task_state", self.values())
