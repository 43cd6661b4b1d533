"""Finds the hazards of a dbt task, and adds them to the run's warnings."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any

from . import warn
from .dbt_log import OUTDATED
from .dbt_nodes import Nodes

_NAMES_MAX = 5
# These selectors match nothing on a day without changes or failures.
_COMPARES = re.compile(r"\b(state|source_status|result):")
# The rest of a `var` call whose default acts like an empty value, unless `is` tests it.
_EMPTY_DEFAULT = r"""\s*(default\s*=\s*)?(''|""|\[]|[Nn]one|[Ff]alse)\s*\)(?!\s*is\b)"""


def listed(names: Iterable[str]) -> str:
    first = sorted(names)
    more = f" and {len(first) - _NAMES_MAX} more" if first[_NAMES_MAX:] else ""
    return ", ".join(first[:_NAMES_MAX]) + more


class Selectors:
    """Collects the selectors that match nothing, which dbt only logs."""

    def __init__(self) -> None:
        self._empty: set[str] = set()
        self._reported = False

    def on_event(self, event: Any) -> None:
        is_empty = event.info.name == "NoNodesForSelectionCriteria"
        if is_empty and not _COMPARES.search(event.data.spec_raw):
            self._empty.add(event.data.spec_raw)

    def report(self, stops: bool) -> None:
        if self._empty and not self._reported:
            self._reported = True
            warn("dbt.empty-selector", f"no node matches {listed(self._empty)}", stops)


def check_variables(empty: Iterable[str], manifest: Any, project: dict[str, Any]) -> None:
    """Warns of each empty variable for which the project or a `var` call has another default."""
    defaults = project.get("vars") or {}
    scopes = [defaults, *(each for each in defaults.values() if isinstance(each, dict))]
    for name in empty:
        call = re.compile(rf"""\bvar\(\s*['"]{re.escape(name)}['"]\s*,(?!{_EMPTY_DEFAULT})""")
        if any(scope.get(name) for scope in scopes) or _contains(manifest, call):
            warn("dbt.empty-variable", f"the variable {name} is empty, instead of dbt's default")


def check_conditions(variables: dict[str, Any], manifest: Any) -> None:
    """Warns of each variable that is the text "false", if a condition tests it."""
    for name, value in variables.items():
        call = rf"""var\(\s*['"]{re.escape(name)}['"][^()]*\)"""
        before, after = r"\b(?:if|elif|not|and|or)\s+", r"\s*(?:-?%}|(?:and|or|else)\b)"
        assigned = rf"\bset\s+(\w+)\s*=\s*{call}\s*-?%}}.*{before}\1"
        test = f"(?s)(?:{assigned}|{before}{call}){after}"
        is_false = isinstance(value, str) and value.lower() == "false"
        if is_false and _contains(manifest, re.compile(test)):
            warn("dbt.false-text", f'the variable {name} is the text "{value}", which is true')


def _contains(manifest: Any, code: re.Pattern[str]) -> bool:
    nodes = (getattr(each, "raw_code", "") for each in manifest.nodes.values())
    macros = (each.macro_sql for each in manifest.macros.values())
    return any(map(code.search, (*nodes, *macros)))


def report_nodes(warnings: dict[str, str], nodes: Nodes) -> None:
    """Reports one warning for each code, because a project can have thousands of nodes."""
    outdated = {key for key, text in warnings.items() if text == OUTDATED}
    models = {key for key in warnings.keys() - outdated if key.startswith("model.")}
    tests = warnings.keys() - outdated - models

    def names(keys: set[str]) -> str:
        return listed(nodes.names.get(key, key) for key in keys)

    if outdated:
        warn("retry.stale-result", f"kept, although out of date: {names(outdated)}", False)
    if models:
        warn("dbt.kept-rows", f"the rows of an earlier attempt stay in {names(models)}", False)
    if tests:
        warn("dbt.test-warned", f"dbt reports the status warn for {names(tests)}", False)
