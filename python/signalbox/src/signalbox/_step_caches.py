"""Observes whether a step changes an object that a function with `functools.cache` holds."""

from __future__ import annotations

import gc
import sys
from contextvars import ContextVar
from itertools import islice

from signalbox._runtime import _variables

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable
    from types import CodeType
    from typing import Any

_RESULTS_MAX = 50
# Python assigns this id of `sys.monitoring` to no kind of tool.
_TOOL = 4

_watching: ContextVar[tuple[Caches, ...]] = ContextVar("caches", default=())


class Caches:
    """Watches the cached functions among some values, from its creation until `stop`."""

    def __init__(self, values: Iterable[Any]) -> None:
        self._results: list[tuple[str, object, object]] = []
        for cached in (x for x in values if type(x).__name__ == "_lru_cache_wrapper"):
            # A bounded cache refers to its results directly, and an unbounded one to their dict.
            is_bounded = cached.cache_parameters()["maxsize"] is not None
            for each in (x for x in gc.get_referents(cached) if x is not vars(cached)):
                results = each.values() if type(each) is dict and not is_bounded else [each]
                self.add(cached.__name__, results)
            _watch(getattr(cached.__wrapped__, "__code__", None))
        self._token = _watching.set((*_watching.get(), self))

    def stop(self) -> None:
        _watching.reset(self._token)

    def add(self, name: str, results: Iterable[object]) -> None:
        objects = (x for x in results if not isinstance(x, (str, int, float, type)))
        for each in islice(objects, max(0, _RESULTS_MAX - len(self._results))):
            self._results.append((name, each, _variables.state(each, _variables.ITEMS_MAX)))

    def results(self) -> list[object]:
        return [each for _, each, _ in self._results]

    def changed(self) -> str:
        """Names a function whose result has changed."""
        for name, each, before in self._results:
            if _variables.state(each, _variables.ITEMS_MAX) != before:
                return name
        return ""


def _watch(code: CodeType | None) -> None:
    """Filling a cache is no change, so a new result is noted as it is returned (Python 3.12)."""
    monitoring = getattr(sys, "monitoring", None)
    if monitoring and code and monitoring.get_tool(_TOOL) in (None, __name__):
        if not monitoring.get_tool(_TOOL):
            monitoring.use_tool_id(_TOOL, __name__)
            monitoring.register_callback(_TOOL, monitoring.events.PY_RETURN, _filled)
        monitoring.set_local_events(_TOOL, code, monitoring.events.PY_RETURN)


def _filled(code: CodeType, offset: int, result: object) -> None:
    for each in _watching.get():
        each.add(code.co_name, [result])
