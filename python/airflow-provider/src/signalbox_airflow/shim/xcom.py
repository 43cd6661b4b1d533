"""Stores XCom values in files that later tasks get as artifacts. Small ones are also outputs."""

import functools
import json
import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from signalbox_airflow import _imported, _namespace
from signalbox_airflow._airflow import redact
from signalbox_airflow._imported import Unsupported, is_mapped
from signalbox_airflow.shim import states
from signalbox_airflow.shim.hazards import warn

# A run's outputs are limited to 1 MiB, so each task takes only a share of half of that.
_RUN_BYTES = 512 * 1024
_TASK_BYTES = 4096
_RESERVED_OUTPUTS = (
    "skip_",
    "skipmixin_key",
    "signalbox_",
    "task_state",
    "earlier_xcom",
    "state",
    "_link_",
)
_VALUE_PREFIXES = (
    "AIRFLOW_CONN_",
    "AIRFLOW_VAR_",
    "SIGNALBOX_AIRFLOW_CONN_",
    "SIGNALBOX_AIRFLOW_VAR_",
)


def set_output(name: str, value: object) -> None:
    with open(os.environ["SIGNALBOX_VALUES"], "a") as file:
        file.write(f"{name}:={json.dumps(value, separators=(',', ':'))}\n")


class XComStore:
    """The serialized XCom values of one task instance and of its upstream tasks."""

    def __init__(self, root: Path, task: Any, map_index: int) -> None:
        self.task = task
        self.map_index = map_index
        self.own: dict[str, Any] = {}
        self._root = root
        self.earlier = task.get_flat_relative_ids(upstream=True)
        """The ids of the tasks whose XCom values are available: normally the upstream tasks."""
        self.instances = functools.cache(self._read_instances)
        self.unsuccessful = functools.cache(self._read_unsuccessful)

    def show_all_tasks(self) -> None:
        self.earlier = set(self.task.dag.task_ids)

    def check_readable(self, task_id: str) -> None:
        """Rejects reading the XCom of a parallel task, because only upstream artifacts arrive."""
        task = self.task
        if task_id == task.task_id or task_id not in task.dag.task_dict:
            return
        if task_id not in self.earlier | task.get_flat_relative_ids(upstream=False):
            raise Unsupported(
                f"{task.task_id} reads the XCom of {task_id}, which is not upstream of it."
                " Add the dependency to the DAG, and import it again."
            )
        if task_id in os.environ.get("SIGNALBOX_AIRFLOW_WITHOUT_XCOM", "").split():
            raise Unsupported(
                f"{task_id} is a native task, which has no XCom values. Name it in a constant of"
                " the xcom_pull call, and import the DAG again."
            )
        has_values = self.instances(task_id) or self.unsuccessful(task_id)
        if not has_values and any(
            each.state == "failed" for each in states.current(task.dag).get(task_id, {}).values()
        ):
            text = f"{task_id} has failed, and any XCom values that it pushed are missing."
            warn("airflow.missing-xcom", text)

    def check_indexes(self, task_id: str | None, wanted: int | Iterable[int] | None) -> None:
        """Rejects reading the XCom of parallel map indexes. None means every task, or index."""
        task, source = self.task, self.task.dag.task_dict.get(task_id)
        group = task.get_closest_mapped_task_group()
        is_parallel = task_id in (None, task.task_id) or (
            group and source and source.get_closest_mapped_task_group() is group
        )
        if self.map_index < 0 or not is_parallel:
            return
        others = {*range(self.count(task))} - {self.map_index, *self.instances(task.task_id)}
        if wanted is not None:
            others &= {wanted} if isinstance(wanted, int) else set(wanted)
        if others:
            text = (
                f"{task.task_id} cannot read the XCom of other map indexes of"
                f" {task_id or task.task_id}. Pass map_indexes=ti.map_index, or read it in a task"
                " after all indexes."
            )
            # The warning remains if the task catches the error.
            warn("airflow.missing-xcom", text)
            # Operators and callbacks read back their own values without naming an index.
            if wanted is not None or task_id not in (None, task.task_id):
                raise Unsupported(text)

    def values(self, task_id: str, key: str) -> dict[int, Any]:
        """A task's values for the key, by map index in ascending order."""
        self.check_readable(task_id)
        ended = {index: each["values"] for index, each in self.unsuccessful(task_id).items()}
        instances = dict(sorted((ended | self.instances(task_id)).items()))
        if task_id == self.task.task_id and self.own:
            instances = {self.map_index: self.own}
        return {index: each[key] for index, each in instances.items() if key in each}

    def _read_instances(self, task_id: str) -> dict[int, dict[str, Any]]:
        directory = self._directory(task_id)
        if (line := directory / "line").exists():
            # A native Bash task stores its last output line, which is its XCom value.
            return {
                -1: {"return_value": line.read_bytes().decode(errors="backslashreplace").rstrip()}
            }
        return _by_index(directory.glob("*.json"))

    def _read_unsuccessful(self, task_id: str) -> dict[int, dict[str, Any]]:
        """The `state` and the `values` of the instances that have failed or were skipped."""
        return _by_index(self._directory(task_id).glob("*.ended"))

    def count(self, task: Any) -> int:
        node = task if is_mapped(task) else task.get_closest_mapped_task_group()
        if node is None:
            return 1
        file = self._directory(node.node_id) / "count"
        return int(file.read_text()) if file.exists() else 0

    def own_file(self, suffix: str) -> Path:
        """The path of this task instance's artifact file with the given suffix."""
        stem = "value" if self.map_index < 0 else self.map_index
        self._directory(self.task.task_id).mkdir(parents=True, exist_ok=True)
        return self._directory(self.task.task_id) / f"{stem}{suffix}"

    def save_count(self, node_id: str, count: int) -> None:
        self._directory(node_id).mkdir(parents=True, exist_ok=True)
        (self._directory(node_id) / "count").write_text(str(count))

    def save(self, state: str) -> None:
        if state != "success":
            ended = {"state": "skipped" if state == "skipped" else "failed", "values": self.own}
            self.own_file(".ended").write_text(json.dumps(ended))
            return
        self.own_file(".json").write_text(json.dumps(self.own))
        room = min(_TASK_BYTES, _RUN_BYTES // len(self.task.dag.tasks) // self.count(self.task))
        for key, value in self.own.items():
            size = 2 * len(key) + 16 + len(json.dumps(value))
            if size <= room and _can_be_output(key, value):
                room -= size
                set_output(key, value)

    def _directory(self, node_id: str) -> Path:
        return self._root / _imported.xcom_path(self.task.dag_id, node_id)


def _by_index(files: Iterable[Path]) -> dict[int, Any]:
    found = {-1 if file.stem == "value" else int(file.stem): file for file in files}
    return {index: json.loads(found[index].read_text()) for index in sorted(found)}


def _can_be_output(key: str, value: Any) -> bool:
    text = json.dumps(value)
    # Signalbox fails a task whose output has a secret, so collect all values that may be one.
    given = [v for k, v in os.environ.items() if k.startswith(_VALUE_PREFIXES)]
    given += [os.getenv(k, "") for k in os.getenv("SIGNALBOX_AIRFLOW_SECRETS", "").split()]
    given += _namespace.secrets
    lines = [
        json.dumps(form)[1:-1]
        for each in given
        for line in each.splitlines()
        if len(line) > 7
        for form in _imported.escaped_forms(line)
    ]
    return (
        _imported.identifier(key) == key
        and not key.startswith(_RESERVED_OUTPUTS)
        and not any(part in text for part in ("NaN", "Infinity", "\\u0000", *lines))
        and redact(value, key) == value
    )
