"""The Python client of Signalbox. `Client` and `AsyncClient` are the entry points."""

import importlib
from typing import TYPE_CHECKING, Any

# Names are imported on first use, so that `import signalbox.task` does not load gRPC.
if TYPE_CHECKING:
    from signalbox import errors, events, models
    from signalbox._async_client import AsyncClient, AsyncExecution, AsyncRun
    from signalbox._client import Client, Execution, Run
    from signalbox._results import Result
    from signalbox._steps import AsyncStream, Stream
    from signalbox.errors import SignalboxError
    from signalbox.models import Artifact, Changes, RunInfo, Status

__all__ = [
    "Artifact",
    "AsyncClient",
    "AsyncExecution",
    "AsyncRun",
    "AsyncStream",
    "Changes",
    "Client",
    "Execution",
    "Result",
    "Run",
    "RunInfo",
    "SignalboxError",
    "Status",
    "Stream",
    "errors",
    "events",
    "models",
]

_MODULES = {
    "_async_client": ("AsyncClient", "AsyncExecution", "AsyncRun"),
    "_client": ("Client", "Execution", "Run"),
    "_results": ("Result",),
    "_steps": ("AsyncStream", "Stream"),
    "errors": ("SignalboxError",),
    "models": ("Artifact", "Changes", "RunInfo", "Status"),
}

if not TYPE_CHECKING:

    def __getattr__(name: str) -> Any:
        if name in ("errors", "events", "models"):
            return importlib.import_module(f"signalbox.{name}")
        for module, names in _MODULES.items():
            if name in names:
                return getattr(importlib.import_module(f"signalbox.{module}"), name)
        raise AttributeError(f"module 'signalbox' has no attribute {name!r}")


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})
