"""The nodes of a dbt manifest as child tasks: their names, edges and fingerprints."""

from __future__ import annotations

import collections
import functools
import glob
import graphlib
import hashlib
import os
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from . import rejects

NAME_CHARS_MAX = 100
WARNED = "w"
"""Suffix for the fingerprint of a node that warned, so a retry that reuses it keeps the warning."""

_DEFINITION = ("raw_code", "config", "relation_name", "test_metadata", "columns", "constraints")
_UNIT_TEST = ("given", "expect", "overrides")
_OF_ATTEMPT = re.compile(r"SIGNALBOX_(?!PARAM_).*|TMPDIR|HOME|(OLD)?PWD|(PYTHON)?PATH|VIRTUAL_ENV")
_WORD = re.compile(r"\w+")
_VARIABLE = re.compile(r"env_var\(\W*(\w+)")
_COMPUTED_VARIABLE = re.compile(r"env_var\((\s*[\w(]|[^,)]*[~+%])|\b(environ|getenv)\b")
_FILE = re.compile(r"""['"]([\w./*-]+\.\w+)\\?['"]""")
_HASHED_BYTES_MAX = 64 << 20
# Code that can reach any macro or node without naming it.
_DYNAMIC = re.compile(r"\b(context|graph)\s*[\[.]|\brender\s*\(")
_CALLED_BY_DBT = re.compile(
    r"ref|source|config|var|(materialization|generate|get_incremental|snapshot)_.*"
)


def digest(*parts: object) -> str:
    return hashlib.sha256(ascii(parts).encode()).hexdigest()[:16]


class _Macros:
    """Finds used macros by searching code, because dbt's parser records only those it calls."""

    def __init__(self, manifest: Any) -> None:
        packages = ("dbt", f"dbt_{manifest.metadata.adapter_type}")
        builtin = set()
        self._code: dict[str, str] = collections.defaultdict(str)
        for key, macro in sorted(manifest.macros.items()):
            if macro.package_name in packages:
                builtin.add(macro.name)
            else:
                # dbt's adapter.dispatch("NAME") calls ADAPTER__NAME, so index that as NAME too.
                for name in {macro.name, macro.name.partition("__")[2]} - {""}:
                    self._code[name] += f"{key}\n{macro.macro_sql}\n"
        self._reached: dict[frozenset[str], str] = {}
        self.all = "".join(self._code.values())
        self.implicit = " ".join(
            name for name in sorted(self._code) if name in builtin or _CALLED_BY_DBT.fullmatch(name)
        )

    def used_by(self, text: str) -> str:
        direct = frozenset(self._code.keys() & _WORD.findall(text))
        if direct not in self._reached:
            names, pending = set(direct), list(direct)
            while pending:
                more = (self._code.keys() & _WORD.findall(self._code[pending.pop()])) - names
                names |= more
                pending += more
            self._reached[direct] = "".join(self._code[name] for name in sorted(names))
        return self._reached[direct]


class Nodes:
    """The names, parents and fingerprints of a dbt manifest's nodes, by unique id.

    A fingerprint hashes a node's definition, macros and variables, the settings, the start hooks
    and all upstream nodes. A retry reuses a successful node only if its fingerprint is unchanged.
    """

    def __init__(self, manifest: Any, settings: object) -> None:
        self.all = {**manifest.sources, **manifest.nodes}
        for group in ("unit_tests", "functions", "exposures", "saved_queries"):
            self.all.update(getattr(manifest, group, {}))
        self._parents = {
            key: sorted(self.all.keys() & node.depends_on_nodes) for key, node in self.all.items()
        }
        self._macros = _Macros(manifest)
        definitions = {key: _definition(node) for key, node in self.all.items()}
        self._everything = digest(self._macros.all, sorted(definitions.items()))
        self._digests: dict[str, str] = {}
        hooks = [definitions[key] for key in self.hooks("on-run-start")]
        shared = self._digest(f"{settings!r} {hooks} {self._macros.implicit}")
        self.fingerprints: dict[str, str] = {}
        for key in graphlib.TopologicalSorter(self._parents).static_order():
            upstream = [self.fingerprints[parent] for parent in self._parents[key]]
            self.fingerprints[key] = digest(key, self._digest(definitions[key]), shared, upstream)
        plain = {key: _name(node) for key, node in self.all.items()}
        # Count sources separately, so that a source never forces a suffix onto a model's name.
        counts = collections.Counter((is_source(key), name) for key, name in plain.items())
        self.names = {
            key: name if counts[is_source(key), name] == 1 else f"{name}-{_suffix(key)}"
            for key, name in plain.items()
        }

    def _digest(self, text: str) -> str:
        macros = self._macros.used_by(text)
        if macros not in self._digests:
            self._digests[macros] = self._with_inputs(macros)
        return self._with_inputs(text) + self._digests[macros]

    def _with_inputs(self, code: str) -> str:
        if _DYNAMIC.search(code):
            code += self._everything + self._macros.all
        names = os.environ if _COMPUTED_VARIABLE.search(code) else _VARIABLE.findall(code)
        used = sorted(name for name in set(names) if not _OF_ATTEMPT.fullmatch(name))
        files = list(map(_files_digest, _FILE.findall(code)))
        return digest(code, [(name, os.environ.get(name)) for name in used], files)

    def hooks(self, *tags: str) -> list[str]:
        operations = (key for key in self.all if key.startswith("operation."))
        return sorted(key for key in operations if not set(tags).isdisjoint(self.all[key].tags))

    def parents(self, key: str) -> list[str]:
        """A node's parents, with ephemeral models replaced by theirs. A tested node is first."""
        found: dict[str, None] = {}
        pending, seen = list(self._parents[key]), set()
        while pending:
            parent = pending.pop(0)
            if parent not in seen and getattr(self.all[parent], "is_ephemeral", False):
                pending += self._parents[parent]
            elif parent not in seen:
                found[parent] = None
            seen.add(parent)
        subject = getattr(self.all[key], "attached_node", None)
        return sorted(found, key=lambda each: (each != subject, is_source(each)))

    def following(self, keys: Iterable[str]) -> set[str]:
        """The nodes in `keys`, and all nodes downstream of them."""
        found = set(keys)
        for key in self.fingerprints:
            if not found.isdisjoint(self._parents[key]):
                found.add(key)
        return found

    def first_copies(self, keys: list[str], selected: set[str]) -> set[str]:
        """The selected tables upstream of `keys` that first store data from unselected nodes."""
        upstream = set(keys)
        for key in reversed(self.fingerprints):
            if key in upstream and key in selected:
                upstream.update(self.parents(key))
        live = upstream - selected
        copies: set[str] = set()
        for key in filter((upstream & selected).__contains__, self.fingerprints):
            parents = self.parents(key)
            if key.startswith(("model.", "snapshot.")) and (
                live.intersection(parents) or not parents
            ):
                (live if self.all[key].config.materialized == "view" else copies).add(key)
        return copies

    def has_succeeded(self, key: str, done: set[str]) -> bool:
        """A test that has warned has not succeeded in a strict task."""
        may_warn = key.startswith("model.") or not rejects("dbt.test-warned")
        mark = self.fingerprints[key]
        return mark in done or (may_warn and mark + WARNED in done)


def is_source(key: str) -> bool:
    return key.startswith("source.")


@functools.cache
def _files_digest(pattern: str) -> str:
    """A digest of the local files that match a quoted path, as in read_csv('rates.csv')."""
    parts = []
    for file in filter(Path.is_file, map(Path, sorted(glob.glob(pattern, recursive=True)))):
        status = file.stat()
        # Hash the content of assets, because their modification time differs in each attempt.
        hashed = not file.is_absolute() and status.st_size <= _HASHED_BYTES_MAX
        version = hashlib.sha256(file.read_bytes()).digest() if hashed else status.st_mtime_ns
        parts.append((str(file), version))
    return digest(parts)


def _definition(node: Any) -> str:
    parts = [getattr(node, field, None) for field in (*_DEFINITION, *_UNIT_TEST, "source_meta")]
    if getattr(node.config, "persist_docs", None):
        parts.append(node.description)
    if node.resource_type == "seed":
        # dbt's own checksum of a large seed is only its path.
        content = Path(node.root_path, node.original_file_path).read_bytes()
        parts.append(hashlib.sha256(content).hexdigest())
    # Add a space after each escape in a repr, or a search for names would find "nref" in "\nref".
    return re.sub(r"\\[nrt]", r"\g<0> ", " ".join(map(str, parts)))


def _suffix(key: str) -> str:
    return hashlib.sha256(f'["{key}"]'.encode()).hexdigest()[:6]


def _name(node: Any) -> str:
    version = getattr(node, "version", None)
    name = node.name if version is None else f"{node.name}_v{version}"
    name = f"{node.source_name}_{name}" if node.resource_type == "source" else name
    return re.sub(r"[^A-Za-z0-9_-]", "_", name)[:NAME_CHARS_MAX]
