"""Decides which batches the microbatch models build.

dbt's own range ends now, and starts at `begin` for a new table or else `lookback` batches ago. It is
used while it covers the run's window. A retry extends it to what earlier attempts were to build:

- `since:TIME`: when the first attempt started.
- `from:MODEL:TIME`: the first batch of a model.
- `rest:FINGERPRINT:TIME`: its first batch that has not succeeded.
"""

from __future__ import annotations

import datetime as dt
import os
from typing import Any

from . import warn
from .dbt_nodes import Nodes, digest

_SECONDS = {"hour": 3600, "day": 86_400}
_MONTHS = {"month": 1, "year": 12}


def _index(seconds: float, size: str) -> int:
    """The index of the batch that contains the Unix time `seconds`."""
    if size in _SECONDS:
        return int(seconds // _SECONDS[size])
    time = dt.datetime.fromtimestamp(seconds, dt.timezone.utc)
    return (12 * time.year + time.month - 1) // _MONTHS[size]


def _start(index: int, size: str) -> int:
    if size in _SECONDS:
        return index * _SECONDS[size]
    year, month = divmod(index * _MONTHS[size], 12)
    return int(dt.datetime(year, month + 1, 1, tzinfo=dt.timezone.utc).timestamp())


def window() -> list[dt.datetime]:
    """The start and the end of the run's window; empty if it has none."""
    texts = [os.environ.get("SIGNALBOX_PARAM_window_" + each) for each in ("start", "end")]
    times = [dt.datetime.fromisoformat(each.replace("Z", "+00:00")) for each in texts if each]
    zoned = [each if each.tzinfo else each.replace(tzinfo=dt.timezone.utc) for each in times]
    return [each.astimezone(dt.timezone.utc) for each in zoned] if all(texts) else []


class Batches:
    def __init__(self, nodes: Nodes, done: set[str], now: float) -> None:
        self.models = {
            key: node.config
            for key, node in nodes.all.items()
            if getattr(node.config, "incremental_strategy", None) == "microbatch"
            and node.config.materialized == "incremental"
        }
        self._nodes = nodes
        self._now = now
        self._own_range = bool(self.models)
        self._earlier: dict[str, int] = {}
        for token in done:
            name, _, time = token.rpartition(":")
            if name.startswith(("since", "from:", "rest:")):
                self._earlier[name] = min(int(time), self._earlier.get(name, int(time)))

    def flags(self, choice: str) -> list[str]:
        """dbt's --event-time flags. `choice` is "window", "none", "given" (by the user) or ""."""
        bounds = window() if self.models and choice in ("window", "") else []
        if choice == "given" or (bounds and (choice or not self._covers(bounds))):
            for key in (key for key, each in self.models.items() if bounds and each.full_refresh):
                raise ValueError(
                    f"{key} has full_refresh, so it would keep only this run's window;"
                    ' set "event-time: none"'
                )
            if not choice and os.environ.get("SIGNALBOX_RULES") == "unknown":
                warn(
                    "release.changed-result",
                    "the microbatch models build this run's window, where release 0.4"
                    ' used the range of dbt. Set "event-time" or "rules" to choose.',
                )
            self._own_range = False
            texts = (each.strftime("%Y-%m-%dT%H:%M:%S") for each in bounds)
            return [f"--event-time-{name}={text}" for name, text in zip(("start", "end"), texts)]
        return []

    def _covers(self, bounds: list[dt.datetime]) -> bool:
        since = self._earlier.get("since", self._now)
        return all(
            self._first(key, since) <= _index(bounds[0].timestamp(), self._size(key))
            and _index(bounds[1].timestamp() - 1, self._size(key))
            <= _index(self._now, self._size(key))
            for key in self.models
        )

    def _size(self, key: str) -> str:
        return str(self.models[key].batch_size)

    def _first(self, key: str, now: float) -> int:
        """The first batch that dbt itself would build at the time `now`, if the table exists."""
        return _index(now, self._size(key)) - int(self.models[key].lookback)

    def extend(self, running: set[str]) -> None:
        """Raises each model's lookback, so that it includes the batches of earlier attempts."""
        for key in running & self.models.keys() if self._own_range else ():
            size, config = self._size(key), self.models[key]
            first = self._first(key, self._earlier.get("since", self._now))
            begin = _index(config.begin.replace(tzinfo=dt.timezone.utc).timestamp(), size)
            start = self._earlier.get("from:" + digest(key))
            if key not in self._nodes.following(running - {key}):
                start = self._earlier.get("rest:" + self._nodes.fingerprints[key], start)
            first = max(begin, min(first, first if start is None else _index(start, size)))
            config.lookback = max(config.lookback, _index(self._now, size) - first)

    def carried(self) -> list[str]:
        times = {"since": int(self._now), **self._earlier} if self._own_range else {}
        return [f"{name}:{time}" for name, time in sorted(times.items()) if name[:5] != "rest:"]

    def started(self, key: str, event: Any) -> list[str]:
        first = _index(self._now, self._size(key)) + 1 - event.total_batches
        return [f"from:{digest(key)}:{_start(first, self._size(key))}"] if self._own_range else []

    def finished(self, key: str, result: Any) -> list[str]:
        batches = getattr(result, "batch_results", None)
        if key not in self.models or not self._own_range or not (batches and batches.failed):
            return []
        first = min(start for start, _ in batches.failed)
        return [f"rest:{self._nodes.fingerprints[key]}:{int(first.timestamp())}"]
