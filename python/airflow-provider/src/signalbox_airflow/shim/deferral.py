"""Runs a deferred task's trigger in the task's own process."""

import asyncio
import pkgutil
import signal
import traceback
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

_FAIL_METHOD = "__fail__"


class Deferral(NamedTuple):
    classpath: str
    trigger_arguments: Any
    timeout: timedelta | None
    method: str
    arguments: Any


def wait(request: Deferral, instance: Any) -> tuple[str, dict[str, Any], Any]:
    """Returns the method to resume with, its arguments, and the trigger's event if there is one."""
    allowed = instance.task.execution_timeout
    left = allowed and instance.start_date + allowed - datetime.now(timezone.utc)
    limits = [each.total_seconds() for each in (request.timeout, left) if each is not None]
    try:
        trigger = pkgutil.resolve_name(request.classpath)(**request.trigger_arguments)
        trigger.task_instance = instance
        event = asyncio.run(_first_event(trigger, min(limits, default=None)))
    except asyncio.TimeoutError:
        return _FAIL_METHOD, {"error": "Trigger timeout"}, None
    except Exception as error:  # noqa: BLE001
        traceback.print_exc()
        return _FAIL_METHOD, {"error": f"Trigger failure: {error!r}"}, None
    return request.method, request.arguments | {"event": event.payload}, event


async def _first_event(trigger: Any, timeout_s: float | None) -> Any:
    waiting = asyncio.ensure_future(anext(trigger.run()))
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, waiting.cancel)
    try:
        return await asyncio.wait_for(waiting, timeout_s)
    except asyncio.CancelledError:
        if hasattr(trigger, "on_kill"):
            await trigger.on_kill()
        raise
    finally:
        await trigger.cleanup()
