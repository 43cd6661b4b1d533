"""Writes dbt's events to standard output, with the lines from which the worker reads child tasks."""

from __future__ import annotations

import datetime as dt
import json
import re
import sys
import threading
import time
from typing import Any

from . import cut, one_line
from .dbt_batches import Batches
from .dbt_nodes import WARNED, Nodes, digest, is_source

_LINE_CHARS_MAX = 3_000
# As JSON, a character has up to six bytes, and the server reads lines of up to 16 KiB.
# A piece ends with a line or a word, because a secret is masked only if it is in one piece.
_PIECE = re.compile(r".{1,2500}(?:\Z|\n)|.{1,2500}[\s,]|.{1,2500}", re.DOTALL)
_NEEDS_PER_LINE = 50
_SUCCESSES = ("success", "pass", "warn", "no-op", "reused")
_NOT_REUSABLE = "-"
OUTDATED = "it is out of date; to update it, retry with --task and --downstream."


def state_of(status: object) -> str:
    if str(status) == "skipped":
        return "SKIPPED"
    return "SUCCEEDED" if str(status) in _SUCCESSES else "FAILED"


def ran_token(key: str) -> str:
    """The progress entry that tells a retry that this incremental model has written its rows."""
    return "ran:" + digest(key)


class Log:
    def __init__(self, debug: bool) -> None:
        self.interrupted = False
        self.warnings: dict[str, str] = {}
        """Warning text by node id. Empty if dbt itself warned, as the node's message has it."""
        self._debug = debug
        self._nodes: Nodes | None = None
        self._batches: Batches | None = None
        self._carried: list[str] = []
        self._hook_failed = False
        self._lock = threading.RLock()
        self._starts: dict[str, float] = {}
        self._states: dict[str, str] = {}
        self._queries: dict[str, str] = {}

    def begin(self, nodes: Nodes, batches: Batches, done: set[str]) -> None:
        self._nodes, self._batches = nodes, batches
        self._carried = [*batches.carried(), *sorted(x for x in done if x.startswith("ran:"))]

    def on_event(self, event: Any) -> None:
        """Handles one dbt event. dbt calls this from several threads."""
        kind, node = event.info.name, getattr(event.data, "node_info", None)
        key = node.unique_id if node and node.materialized != "ephemeral" else ""
        # Ignore a microbatch model's NodeStart and NodeFinished: dbt sends them for each batch.
        batched = self._batches is not None and key in self._batches.models
        with self._lock:
            if kind == "LogHookEndLine" and str(event.data.status) == "error":
                self._hook_failed |= "on-run-start" in event.data.statement
            if kind == "LogStartBatch" and self._batches and key not in self._states:
                self.report(key, "RUNNING", progress=self._batches.started(key, event.data))
            if kind == "NodeStart" and key not in self._states and not batched:
                self.report(key, "RUNNING")
            elif kind == "NodeFinished" and not batched and not is_source(key):
                self.finish(key, event.data.run_result)
            elif event.info.level != "debug" or self._debug:
                self._write(key, event.info.msg)
            elif kind == "SQLQuery":
                self._queries[key] = event.data.sql

    def finish(self, key: str, result: Any) -> None:
        state, query = state_of(result.status), self._queries.pop(key, "")
        if state != self._states.get(key) and (state == "SUCCEEDED" or not self.interrupted):
            message = message_of(result)
            if state == "FAILED":
                last = query and f"Last statement:\n{query}"
                self._write(key, f"{result.message or message}\n{last}")
            if str(result.status) == "warn":
                self.warnings.setdefault(key, "")
            progress = self._batches.finished(key, result) if self._batches else []
            if state == "SUCCEEDED" and self.appends(key):
                progress.append(ran_token(key))
            self.report(key, state, result.execution_time, message, progress)

    def appends(self, key: str) -> bool:
        node = self._nodes.all.get(key) if self._nodes else None
        batched = self._batches is not None and key in self._batches.models
        return getattr(node and node.config, "materialized", "") == "incremental" and not batched

    def reuse(self, key: str, done: set[str]) -> None:
        if self._nodes and self._nodes.fingerprints[key] + WARNED in done:
            self.warnings.setdefault(key, "")
        self.report(key, "REUSED", message="reused from an earlier run")

    def keep_outdated(self, key: str) -> None:
        self.warnings[key] = OUTDATED
        self._report(key, "REUSED", 0, f"{_NOT_REUSABLE} warning: {self.warnings[key]}", [])

    def report(
        self,
        key: str,
        state: str,
        seconds: float = 0,
        message: str = "",
        progress: list[str] | None = None,
    ) -> None:
        if self._nodes and key in self._nodes.names:
            # After a failed start hook, no result is reusable, because any node may depend on it.
            mark = _NOT_REUSABLE if self._hook_failed else self._nodes.fingerprints[key]
            if key in self.warnings and state in ("SUCCEEDED", "REUSED"):
                mark += f"{WARNED} warning: {self.warnings[key]}".rstrip()
            self._report(key, state, seconds, f"{mark} {message}", progress or [])

    def _report(self, key: str, state: str, seconds: float, text: str, progress: list[str]) -> None:
        assert self._nodes
        names = self._nodes.names
        if key not in self._states:
            needs = [self._need(self._nodes, each) for each in self._nodes.parents(key)]
            for at in range(0, len(needs), _NEEDS_PER_LINE):
                self.detail(key, "needs", *needs[at : at + _NEEDS_PER_LINE])
            # A retry sees only this attempt's reports, so copy earlier progress into the first.
            progress, self._carried = [*progress, *self._carried], []
        for at in range(0, len(progress), _NEEDS_PER_LINE):
            self.detail(key, "progress", *progress[at : at + _NEEDS_PER_LINE])
        self._states[key] = state
        began = self._starts.setdefault(key, time.time() - seconds)
        start = dt.datetime.fromtimestamp(began, dt.timezone.utc)
        sys.stdout.write(
            f"[{names[key]}] :: {state} {key.partition('.')[0]} "
            f"{start.isoformat(timespec='milliseconds')[:-6]}Z {round(seconds * 1000)}ms "
            f"{cut(text, _LINE_CHARS_MAX)}\n"
        )

    @staticmethod
    def _need(nodes: Nodes, key: str) -> str:
        node = nodes.all[key]
        return (
            f"source:{node.source_name}.{node.name}"[:200] if is_source(key) else nodes.names[key]
        )

    def detail(self, key: str, kind: str, *items: str) -> None:
        assert self._nodes
        line = json.dumps([self._nodes.names[key], kind, *items], ensure_ascii=False)
        sys.stdout.write(f"[dbt.node] {line}\n")

    def text(self, key: str, kind: str, text: str) -> None:
        for piece in _PIECE.findall(text):
            self.detail(key, kind, piece)

    def _write(self, key: str, text: str) -> None:
        name = self._nodes.names.get(key) if self._nodes else None
        prefix = (f"[{name}] " if name else "") + time.strftime("%H:%M:%S ", time.gmtime())
        for line in text.splitlines():
            for at in range(0, len(line.rstrip()), _LINE_CHARS_MAX):
                sys.stdout.write(f"{prefix}{line[at : at + _LINE_CHARS_MAX]}\n")


def message_of(result: Any) -> str:
    loaded = getattr(result, "max_loaded_at", None)
    if loaded:
        return f"last loaded at {loaded.isoformat(timespec='seconds')}"
    return "" if str(result.message) == "None" else one_line(result.message)
