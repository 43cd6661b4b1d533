"""Lets a sensor free its slot between its checks, each of which is a repetition of its task."""

import json
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

from signalbox_airflow.shim.dag_run import utc

# Signalbox repeats a task at most 1,000 times, so the last repetition waits without exiting.
_CHECKS_MAX = 999


class Wait:
    """A sensor's state, saved in `file` between checks. Without a file, it waits in-process."""

    def __init__(self, file: Path | None) -> None:
        self._file, self.repeats = file, file is not None
        stored = json.loads(file.read_text()) if file and file.exists() else {}
        self.checks: int = stored.get("checks", 0)
        self.since: datetime = utc(stored["since"]) if stored else datetime.now(timezone.utc)
        self._moment: str | None = stored.get("moment")
        self.store: dict[str, Any] = stored.get("store", {})
        """The values in Airflow 3's task state store."""

    def may_pause(self) -> bool:
        return self._file is not None and self.checks < _CHECKS_MAX

    def with_first_moment(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Pins a time trigger's `moment` to its first value, or each check could postpone it."""
        if self._file is None or not isinstance(arguments.get("moment"), datetime):
            return arguments
        self._moment = self._moment or arguments["moment"].isoformat()
        return arguments | {"moment": utc(self._moment)}

    def save(self) -> None:
        if self._file:
            own = {"checks": self.checks + 1, "since": self.since.isoformat()}
            self._file.write_text(json.dumps(own | {"moment": self._moment, "store": self.store}))
