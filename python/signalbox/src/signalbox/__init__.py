"""Signalbox for Python: the decorators `job`, `task`, `flow` and `step`, and the clients.

The package that a worker supplies has only the decorators, `signalbox.task` and `checkpoint`.
"""

from __future__ import annotations

import importlib

# Names are imported on first use, so that a task loads neither gRPC nor `typing`.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from signalbox import checkpoint, errors, events, models
    from signalbox._client._async import AsyncClient, AsyncExecution, AsyncRun
    from signalbox._client._blocking import Client, Execution, Run
    from signalbox._client._steps import AsyncStream, Stream
    from signalbox._flow import JobError, flow, job, task
    from signalbox._futures import (
        Cancelled,
        Completed,
        Failed,
        allow_failure,
        as_completed,
        unmapped,
        wait,
    )
    from signalbox._results import Result
    from signalbox._step import step
    from signalbox.errors import SignalboxError
    from signalbox.models import Artifact, Changes, RunInfo, Status

__all__ = [
    "Artifact",
    "AsyncClient",
    "AsyncExecution",
    "AsyncRun",
    "AsyncStream",
    "Cancelled",
    "Changes",
    "Client",
    "Completed",
    "Execution",
    "Failed",
    "JobError",
    "Result",
    "Run",
    "RunInfo",
    "SignalboxError",
    "Status",
    "Stream",
    "allow_failure",
    "as_completed",
    "checkpoint",
    "errors",
    "events",
    "flow",
    "job",
    "models",
    "step",
    "task",
    "unmapped",
    "wait",
]

_MODULES = {
    "_client._async": ("AsyncClient", "AsyncExecution", "AsyncRun"),
    "_client._blocking": ("Client", "Execution", "Run"),
    "_flow": ("JobError", "flow", "job", "task"),
    "_futures": (
        "Cancelled",
        "Completed",
        "Failed",
        "allow_failure",
        "as_completed",
        "unmapped",
        "wait",
    ),
    "_step": ("step",),
    "_results": ("Result",),
    "_client._steps": ("AsyncStream", "Stream"),
    "errors": ("SignalboxError",),
    "models": ("Artifact", "Changes", "RunInfo", "Status"),
}

if not TYPE_CHECKING:
    _PUBLIC = globals().pop("__all__")

    def __getattr__(name: str) -> Any:
        if name == "__all__":
            has_client = importlib.import_module("importlib.util").find_spec("signalbox.models")
            supplied = (x for each in ("_flow", "_futures", "_step") for x in _MODULES[each])
            return _PUBLIC if has_client else ["checkpoint", *supplied]
        if name in ("checkpoint", "errors", "events", "models"):
            return importlib.import_module(f"signalbox.{name}")
        for module, names in _MODULES.items():
            if name in names:
                return getattr(importlib.import_module(f"signalbox.{module}"), name)
        raise AttributeError(f"module 'signalbox' has no attribute {name!r}")


def __dir__() -> list[str]:
    return sorted({*globals(), *globals()["_PUBLIC"]})
