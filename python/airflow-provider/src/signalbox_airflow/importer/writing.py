"""Writes jobs as YAML that people can read and edit."""

import json
import re
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

from signalbox_airflow._imported import LOOKS_UP, name
from signalbox_airflow.importer.model import Job, Keys, Options, ShimPath, UriReference
from signalbox_airflow.importer.native import BashWrapper

_WIDTH = 110
_KEYWORDS = {"true", "false", "yes", "no", "y", "n", "on", "off", "null"}
_SUMMARY = (
    'failed=$(printf "%s\\n" "$@" | grep -v ^succeeded: | cut -d: -f2);'
    ' [ -z "$failed" ] || { echo These DAGs would fail: $failed >&2; exit 1; }'
)


def files(job: Job, datasets: dict[str, str], shim: str) -> Iterator[Keys]:
    """The DAG's job file, and one for each of its mapped groups."""
    remarks = [
        f"NOT TRANSLATED: {e.task + ': ' if e.task else ''}{e.message}" for e in job.problems
    ]
    text = _Writer(job, datasets, shim).document(remarks, job.head, job.tasks, job.hooks)
    counts = {"tasks": job.task_count, "native": job.native_count}
    yield {"dag": job.dag, "file": f"{name(job.dag)}.yaml", "text": text} | counts
    for nested, tasks in job.groups.items():
        head = {key: job.head[key] for key in ("namespace", "name", "paused", "assets")}
        passed = {key: {"required": False} for key in job.head["params"]}
        head |= {"name": nested, "params": passed | {"map_index": {"type": "integer"}}}
        text = _Writer(job, datasets, shim).document(
            ["One item of a mapped task group."], head, tasks, {}
        )
        yield {"dag": job.dag, "file": f"{nested}.yaml", "text": text, "tasks": 0, "native": 0}


def rehearsal(jobs: list[Job], options: Options, shim: str) -> str:
    """A dry-run job with one task per DAG, which loads it on a worker and renders its templates."""
    own: Keys = {}
    for job in jobs:
        env = job.environment | job.shim["env"] | {"SIGNALBOX_AIRFLOW_UPDATES": None, "<<": None}
        env |= dict.fromkeys(("SIGNALBOX_AIRFLOW_TASK_STATE", "SIGNALBOX_AIRFLOW_WITHOUT_XCOM"))
        env["SIGNALBOX_AIRFLOW_CONNECTIONS"] = "\n".join(sorted(job.connections)) or None
        own[name(job.dag)] = {
            "command": [options.python, shim, "rehearse", " ".join(job.task_ids)],
            "env": dict(_present(env)),
            "secrets": job.shim.get("secrets", job.secrets),
            "looks-up": LOOKS_UP,
            "recoverable": True,
        }
    # A run's error is that of one task, so a last task names all failed DAGs.
    states = [f"${{tasks.{each}.state}}:{each}" for each in sorted(own)]
    command = ["sh", "-c", _SUMMARY, "sh", *states]
    last = "summary"
    while last in own:
        last += "_"
    own[last] = {"needs": list(own), "when": "all-done", "command": command}
    head = {"namespace": options.namespace or "default", "name": "airflow-rehearsal"}
    return json.dumps(head | {"assets": jobs[0].head["assets"], "tasks": own}, indent=1) + "\n"


class _Writer:
    """Writes YAML itself, because PyYAML cannot name anchors, or write comments and merge keys."""

    def __init__(self, job: Job, datasets: dict[str, str], shim: str) -> None:
        self._job, self._datasets, self._shim = job, datasets, shim
        self._uses_shim = False
        self._bash = ""
        self._shared: set[str] = set()

    def document(self, comments: list[str], head: Keys, tasks: Keys, hooks: Keys) -> str:
        body = ["", "tasks:"]
        for task, keys in tasks.items():
            body += [f"  {self._flow(task)}:", *self._block(keys, 4)]
        body += self._block({"hooks": hooks}, 0)
        source = f"The DAG {self._job.dag} of {self._job.file}."
        lines = ["# " + " ".join(each.split()) for each in (source, *comments)]
        lines += self._block(head, 0)
        if self._bash:
            lines += ["", "x-bash: &bash |", *("  " + line for line in self._bash.splitlines())]
        for key, shared in (("environment", self._job.environment), ("secrets", self._job.secrets)):
            if shared and (key in self._shared or (self._uses_shim and key == "environment")):
                lines += ["", f"x-{key}: &{key}", *self._block(shared, 2)]
        if self._uses_shim:
            shim = self._job.shim
            lines += [
                "",
                "x-airflow: &airflow",
                "  env: &airflow-env",
                *self._block(shim["env"], 4),
            ]
            lines += self._block(shim | {"env": None}, 2)
        return "\n".join(lines + body) + "\n"

    def _block(self, keys: Keys, indent: int) -> list[str]:
        lines = []
        for key, value in _present(keys):
            start = " " * indent + (key if key in ("<<", "on") else self._flow(key)) + ":"
            line = f"{start} {self._flow(value)}"
            if isinstance(value, dict) and len(line) > _WIDTH:
                lines += [start, *self._block(value, indent + 2)]
            elif isinstance(value, list) and any(map(_is_paragraph, value)):
                lines.append(start)
                for item in value:
                    lines += self._scalar(" " * (indent + 2) + "-", item, indent + 4)
            else:
                lines += self._scalar(start, value, indent + 2)
        return lines

    def _scalar(self, start: str, value: Any, indent: int) -> list[str]:
        if not _is_paragraph(value):
            return [f"{start} {self._flow(value)}"]
        header = "|2+" if value.endswith("\n") else "|2-"
        # An empty YAML comment ends the block scalar, so later blank lines do not become its text.
        end = [" " * (indent - 2) + "#"] if value.endswith("\n\n") else []
        lines = [line and " " * indent + line for line in value.splitlines()]
        return [f"{start} {header if end else header.rstrip('+')}", *lines, *end]

    def _flow(self, value: Any) -> str:
        if value is self._job.shim or value is self._job.shim["env"]:
            self._uses_shim = True
            return "*airflow" if value is self._job.shim else "*airflow-env"
        if value is self._job.environment or value is self._job.secrets:
            key = "secrets" if value is self._job.secrets else "environment"
            self._shared.add(key)
            return "*" + key
        if isinstance(value, BashWrapper):
            self._bash = value
            return "*bash"
        if isinstance(value, ShimPath):
            return self._flow(self._shim)
        if isinstance(value, UriReference):
            return self._flow(self._datasets.get(value) or name("".join(value)))
        if isinstance(value, dict):
            pairs = (
                f"{k if k == '<<' else self._flow(k)}: {self._flow(v)}" for k, v in _present(value)
            )
            return "{" + ", ".join(pairs) + "}"
        if isinstance(value, list):
            return "[" + ", ".join(map(self._flow, value)) + "]"
        if isinstance(value, float) and "e" in repr(value):
            # A parameter's number cannot have an exponent. The point keeps it a float.
            digits = f"{Decimal(repr(value)):f}"
            return digits if "." in digits else digits + ".0"
        if not isinstance(value, str):
            return json.dumps(value)
        plain = re.fullmatch(r"(-?[A-Za-z_/]|\d+[dhms])[\w./-]*", value, re.ASCII)
        if plain and value.lower() not in _KEYWORDS:
            return plain[0]
        escaped = (
            json.dumps(c)[1:-1]
            if c.isascii() and c != "\x7f"
            else c
            if c.isprintable()
            else f"\\U{ord(c):08x}"
            for c in value
        )
        return '"' + "".join(escaped) + '"'


def _present(keys: Keys) -> list[tuple[str, Any]]:
    return [
        (key, value)
        for key, value in keys.items()
        if value is not None and not (isinstance(value, dict) and not _present(value))
    ]


def _is_paragraph(value: Any) -> bool:
    return type(value) is str and "\n" in value.strip() and value.replace("\n", "").isprintable()
