"""The nodes of a dbt manifest as child tasks: their names, fingerprints and log lines."""

from __future__ import annotations

import collections
import datetime as dt
import graphlib
import hashlib
import itertools
import json
import re
import sys
import textwrap
import threading
import time
from pathlib import Path
from typing import Any

from . import one_line

_NAME_CHARS_MAX = 100
_LINE_CHARS_MAX = 3_000
_TABLES_PER_LINE = 10
_COLUMNS_PER_LINE = 20
_MESSAGE_CHARS_MAX = 200
_DESCRIPTION_CHARS_MAX = 450
# Appended to the fingerprint of a node with a warning, so that a retry counts it too.
_WARNED = "w"
_OF_ATTEMPT = ("SIGNALBOX_RUN", "SIGNALBOX_ATTEMPT_NUMBER", "SIGNALBOX_ASSETS")
_SUCCESSES = ("success", "pass", "warn", "no-op", "reused")
_DEFINITION = ("raw_code", "config", "relation_name", "test_metadata", "given", "expect")


def state_of(status: object) -> str:
    if str(status) == "skipped":
        return "SKIPPED"
    return "SUCCEEDED" if str(status) in _SUCCESSES else "FAILED"


def _hash(*parts: object) -> str:
    return hashlib.sha256(json.dumps(parts, default=repr).encode()).hexdigest()[:16]


class Nodes:
    """Names and fingerprints, by unique id.

    A fingerprint covers a node's definition, its macros, the settings and all nodes upstream. A
    retry reuses a success only if it is the same, so a fix to an upstream model takes effect.
    """

    def __init__(self, manifest: Any, settings: object) -> None:
        self._macros = manifest.macros
        nodes = {**manifest.sources, **manifest.nodes}
        for group in ("unit_tests", "functions", "exposures", "saved_queries"):
            nodes.update(getattr(manifest, group, {}))
        self._parents = {
            key: sorted(nodes.keys() & node.depends_on_nodes) for key, node in nodes.items()
        }
        env = sorted(each for each in manifest.env_vars.items() if each[0] not in _OF_ATTEMPT)
        own, mentioned = {}, set()
        for key, node in nodes.items():
            text = repr((settings, self._definition(node)))
            used = [each for each in env if each[0] in text]
            own[key] = _hash(key, text, used)
            mentioned.update(used)
        # Any node may read a variable whose name is computed.
        shared = [each for each in env if each not in mentioned]
        self.fingerprints: dict[str, str] = {}
        for key in graphlib.TopologicalSorter(self._parents).static_order():
            upstream = [self.fingerprints[parent] for parent in self._parents[key]]
            self.fingerprints[key] = _hash(own[key], shared, upstream)
        # dbt reports the end of each batch like that of its model.
        self.batched = {
            key
            for key, node in nodes.items()
            if getattr(node.config, "incremental_strategy", None) == "microbatch"
        }
        plain = {key: _name(node) for key, node in nodes.items() if key not in manifest.sources}
        counts = collections.Counter(plain.values())
        self.names = {
            key: name if counts[name] == 1 else f"{name}-{_hash(key)[:6]}"
            for key, name in plain.items()
        }

    def _definition(self, node: Any) -> list[object]:
        macros: dict[str, str] = {}
        pending = list(getattr(getattr(node, "depends_on", None), "macros", ()))
        while pending:
            macro = self._macros.get(pending.pop())
            if macro and macro.unique_id not in macros:
                macros[macro.unique_id] = macro.macro_sql
                pending += macro.depends_on.macros
        parts = [sorted(macros.items()), *(getattr(node, field, None) for field in _DEFINITION)]
        if node.resource_type == "seed":
            # dbt's own checksum of a large seed is only its path.
            content = Path(node.root_path, node.original_file_path).read_bytes()
            parts.append(hashlib.sha256(content).hexdigest())
        return list(parts)

    def reusable(self, selected: set[str], done: set[str]) -> list[str]:
        """The selected nodes that have succeeded, and follow none that runs again."""
        outdated = set()
        for key, fingerprint in self.fingerprints.items():
            runs = key in selected and done.isdisjoint((fingerprint, fingerprint + _WARNED))
            if runs or any(parent in outdated for parent in self._parents[key]):
                outdated.add(key)
        return [key for key in self.fingerprints if key in selected and key not in outdated]


def _name(node: Any) -> str:
    version = getattr(node, "version", None)
    name = node.name if version is None else f"{node.name}_v{version}"
    return re.sub(r"[^A-Za-z0-9_-]", "_", name)[:_NAME_CHARS_MAX]


class Tables:
    """Lists a run's tables in the log. The worker makes datasets of them."""

    def __init__(self, manifest: Any) -> None:
        self._nodes = {**manifest.sources, **manifest.nodes}
        self._own = {
            key
            for key, node in manifest.nodes.items()
            if node.resource_type in ("model", "seed", "snapshot") and not node.is_ephemeral
        }
        self._all = self._own.union(manifest.sources)
        # A SQL task names a database only if it is not that of its connection.
        databases = sorted(str(self._nodes[key].database) for key in self._own or self._all)
        self._usual = dict(collections.Counter(databases).most_common(1))

    def _name(self, key: str) -> str:
        node = self._nodes[key]
        database = None if node.database in self._usual else node.database
        return ".".join(filter(None, (database, node.schema, node.identifier)))

    def print_use(self, succeeded: set[str]) -> None:
        """Lists the tables that these nodes have built and read."""
        nodes = self._nodes
        used, pending = set(succeeded), list(succeeded & nodes.keys())
        while pending:
            parents = (nodes.keys() & nodes[pending.pop()].depends_on_nodes) - used
            used |= parents
            pending += parents - self._all
        built, read = succeeded & self._own, (used & self._all) - succeeded
        for verb, keys in (("read", read), ("built", built)):
            names = sorted(map(self._name, keys))
            for at in range(0, len(names), _TABLES_PER_LINE):
                _print(verb, *names[at : at + _TABLES_PER_LINE])
        print(f"[dbt.tables] total: {len(read)} read, {len(built)} built")

    def print_test(self, key: str, status: str, message: object) -> None:
        """Lists a test's result for its own table, or else for each table that it reads."""
        test = self._nodes.get(key)
        if test and test.resource_type == "test" and status != "skipped":
            attached = getattr(test, "attached_node", None)
            text = "" if status == "pass" else one_line(message or "")[:_MESSAGE_CHARS_MAX]
            for table in sorted(self._all & ({attached} if attached else {*test.depends_on_nodes})):
                _print("test", self._name(table), test.name[:_NAME_CHARS_MAX], status, text)

    def print_details(self, key: str, rows: object) -> None:
        """Lists the description, the documented columns and the written rows of a built table."""
        if key not in self._own:
            return
        node, name = self._nodes[key], self._name(key)
        if isinstance(rows, int) and rows >= 0:
            _print("rows", name, str(rows))
        if node.description:
            text = " ".join(node.description.split())
            _print("about", name, textwrap.shorten(text, _DESCRIPTION_CHARS_MAX))
        columns = [(each.name, each.data_type or "") for each in node.columns.values()]
        for at in range(0, len(columns), _COLUMNS_PER_LINE):
            _print("columns", name, *itertools.chain(*columns[at : at + _COLUMNS_PER_LINE]))


def _print(verb: str, *items: str) -> None:
    print(f"[dbt.tables] {verb} {json.dumps(items)}")


class Log:
    """Writes dbt's events to standard output. The worker reads child tasks from these lines."""

    def __init__(self, debug: bool) -> None:
        self.nodes: Nodes | None = None
        self.interrupted = False
        self.warned: set[str] = set()
        self._debug = debug
        self._lock = threading.RLock()
        self._starts: dict[str, float] = {}
        self._states: dict[str, str] = {}
        self._queries: dict[str, str] = {}

    def on_event(self, event: Any) -> None:
        """Called on dbt's threads."""
        kind, node = event.info.name, getattr(event.data, "node_info", None)
        key = node.unique_id if node and node.materialized != "ephemeral" else ""
        with self._lock:
            if kind == "NodeStart" and key not in self._states:
                self.report(key, "RUNNING")
            elif kind == "NodeFinished" and self.nodes and key not in self.nodes.batched:
                self.finish(key, event.data.run_result)
            elif event.info.level != "debug" or self._debug:
                self._write(key, event.info.msg)
            elif kind == "SQLQuery":
                self._queries[key] = event.data.sql

    def finish(self, key: str, result: Any) -> None:
        state, query = state_of(result.status), self._queries.pop(key, "")
        if state != self._states.get(key) and (state == "SUCCEEDED" or not self.interrupted):
            if state == "FAILED":
                self._write(key, f"{result.message}\n{query and 'Last statement:'}\n{query}")
            if str(result.status) == "warn":
                self.warned.add(key)
            message = "" if str(result.message) == "None" else one_line(result.message)
            self.report(key, state, result.execution_time, message)

    def reuse(self, key: str, done: set[str]) -> None:
        if self.nodes and self.nodes.fingerprints[key] + _WARNED in done:
            self.warned.add(key)
        self.report(key, "REUSED", message="reused from an earlier run")

    def report(self, key: str, state: str, seconds: float = 0, message: str = "") -> None:
        if self.nodes and key in self.nodes.names:
            self._states[key] = state
            warning = f"{_WARNED} warning:" if key in self.warned else ""
            began = self._starts.setdefault(key, time.time() - seconds)
            start = dt.datetime.fromtimestamp(began, dt.timezone.utc)
            sys.stdout.write(
                f"[{self.nodes.names[key]}] :: {state} {key.partition('.')[0]} "
                f"{start.isoformat(timespec='milliseconds')[:-6]}Z {round(seconds * 1000)}ms "
                f"{self.nodes.fingerprints[key]}{warning} {message[:_LINE_CHARS_MAX]}\n"
            )

    def _write(self, key: str, text: str) -> None:
        name = self.nodes.names.get(key) if self.nodes else None
        prefix = (f"[{name}] " if name else "") + time.strftime("%H:%M:%S ", time.gmtime())
        for line in text.splitlines():
            for at in range(0, len(line.rstrip()), _LINE_CHARS_MAX):
                sys.stdout.write(f"{prefix}{line[at : at + _LINE_CHARS_MAX]}\n")
