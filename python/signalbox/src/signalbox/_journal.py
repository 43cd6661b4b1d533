"""The finished step calls of a task, as checkpoints.

Each call is stored under `step/KEY`. Many small ones are then replaced by one `steps/ID`, which is
large enough to be stored outside the replicated state. A long result is in parts below `step-part/`.
"""

from __future__ import annotations

import _thread
import os

from signalbox import _recorded, checkpoint

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Record = dict[str, Any]

_PREFIXES = ("step/", "steps/", "step-part/")
_FAILED = "-failed"
_LOOSE_MAX = 500
_LOOSE_BYTES_MAX = 100_000
# The worker stores a longer value as a file, of which only a reference counts as loose.
_SMALL_BYTES_MAX = 16_000
_BATCH_BYTES_MAX = 4_000_000
_PART_CHARS = 8_000_000


def _part(key: str, record: Record, number: int) -> str:
    return f"step-part/{key}/{record['attempt']}/{number}"


class Journal:
    """Thread-safe. A record has the step's `name` for display, and the `attempt` that wrote it."""

    def __init__(self) -> None:
        self.attempt = "-".join(
            os.environ.get("SIGNALBOX_" + each, "") for each in ("RUN", "ATTEMPT_NUMBER")
        )
        self.reused = 0
        self.last_reused: Any = None
        self.seen: dict[str, Any] = {}
        """The steps that this attempt has called, in order. Each has its last call, if reused."""
        self.empty: dict[int, tuple[object, str]] = {}
        """This attempt's empty results by their id, each with the key of its call."""
        self.retried: set[str] = set()
        """The calls for which this attempt has reused what it took for a failed call's new try."""
        self.recovered = ""
        """The first step so far that has succeeded after failing in an earlier attempt."""
        self.failed_at = float("inf")
        """When that step had failed. What was recorded later may depend on its failure."""
        self.deleter = ""
        """The last step of this attempt that has only deleted rows."""
        self.has_failed_call = self.is_undone = False
        """Whether a call of this attempt has failed, and a step with `undoes` has followed it."""
        self._lock = _thread.allocate_lock()
        self._records: dict[str, Record] = {}
        self._loose: dict[str, Record] = {}
        self._loose_bytes = self._batch_bytes = self._batches = 0
        self._names: dict[str, int] = {}
        self._taken: set[str] = set()
        self._given_back: dict[str, object] = {}
        self._load()
        self.is_retry = bool(self._records)
        done = (x for x in self._records.values() if "times" in x and not x.get("raised"))
        self.last: Record | None = max(done, key=lambda x: x["times"][1], default=None)
        """The call that the earlier attempts finished last. Its result may have led to their end."""
        self._versions: dict[str, set[str]] = {}
        self._latest: dict[str, str] = {}
        self.suspects: set[str] = set()
        """The keys of the calls whose empty result has gone to a call that then failed."""
        for key, record in sorted(self._records.items(), key=lambda x: x[1].get("times", [])):
            self._latest[record["name"].partition(".")[0]] = key
            self.suspects.update(record.get("got", ()))
            for path, digest in record.get("produced", {}).items():
                self._versions.setdefault(path, set()).add(digest)
        self._clean_ups = [x["name"] for x in self._records.values() if x.get("may_undo")]

    def _load(self) -> None:
        listed = checkpoint._ask("checkpoints")
        # A record that is stored alone is newer than one in a batch, and batches are numbered.
        for name in sorted(listed, key=lambda each: (each.startswith("step/"), each)):
            if not name.startswith(("step/", "steps/")):
                continue
            value = listed[name] or checkpoint.get(name, {})
            if name.startswith("steps/"):
                self._records.update(value)
                self._batches += 1
            elif "masks" in value:
                self._records[name[5:]] = value["record"] | {"masks": value["masks"]}
            elif value:
                self._records[name[5:]] = value
                self._add_loose(name[5:], value)
        for record in self._records.values():
            self._count(record["name"])

    def _count(self, name: str) -> None:
        base, _, number = name.partition(".")
        self._names[base] = max(self._names.get(base, 0), int(number or 1))

    def new_name(self, base: str) -> str:
        with self._lock:
            number = self._names[base] = self._names.get(base, 0) + 1
        return base if number == 1 else f"{base}.{number}"

    def take(self, call: str, context: Callable[[], object]) -> tuple[str, Record | None]:
        """Returns the key of a call's next occurrence, and its record from an earlier attempt."""
        with self._lock:
            number = self._names.get(call, 0)
            while True:
                key = f"{call}.{number}"
                record = self._records.get(key)
                # Another process of this attempt has used a key with a record of this attempt.
                is_own = record and record["attempt"] == self.attempt and not record.get("raised")
                is_used = key in self._taken or is_own
                if not is_used and (
                    key not in self._given_back or self._given_back[key] == context()
                ):
                    break
                number += 1
            self._names[call] = number + 1
            self._taken.add(key)
            return key, record

    def give_back(self, key: str, context: object) -> None:
        """Lets the next equal call take a failed call's key, where a later attempt looks first.

        A call in another context, such as the next customer's environment, is not a new try.
        """
        call, _, number = key.rpartition(".")
        with self._lock:
            self._taken.discard(key)
            self._given_back[key] = context
            self._names[call] = min(self._names[call], int(number))

    def is_new_try(self, key: str) -> bool:
        return key in self._given_back

    def note_result(self, key: str, result: object) -> None:
        # All zeros are one object, so only the last call's can be traced.
        self.empty.pop(id(0), None)
        if _recorded.is_empty(result):
            self.empty[id(result)] = result, key

    def ahead(self, step: str) -> Record | None:
        """The step's last call in earlier attempts, if this attempt has not got that far."""
        key = self._latest.get(step, "")
        return None if key in self._taken else self._records.get(key)

    def has_versions(self, path: str) -> bool:
        """Whether calls of earlier attempts have given this file different contents."""
        return len(self._versions.get(path, ())) > 1

    def has_failed(self) -> bool:
        """Whether an earlier attempt has ended with an exception that no step raised."""
        return _FAILED in self._records

    def has_refused(self) -> bool:
        """Whether that exception came from a `raise` or `assert` of the project."""
        return bool(self._records.get(_FAILED, {}).get("refused"))

    def mark_failed(self, refused: bool) -> None:
        """A step whose result reports a failure may be the cause, so it is not reused after this."""
        if self.is_undone:
            self.clear()
        self.add(_FAILED, {"name": _FAILED, "refused": refused}, [])

    def take_clean_ups(self) -> str:
        """Names the calls that may have undone the work of others. Empty after the first time."""
        with self._lock:
            found, self._clean_ups = self._clean_ups, []
        return ", ".join(found)

    def clear(self) -> None:
        """Deletes all records."""
        with self._lock:
            names = [x for x in checkpoint._ask("checkpoints") if x.startswith(_PREFIXES)]
            checkpoint._store(dict.fromkeys(names))
            self._records, self._loose, self._loose_bytes, self._batch_bytes = {}, {}, 0, 0

    def note_recovery(self, name: str, record: Record) -> None:
        if record.get("failed_at", self.failed_at) < self.failed_at:
            self.recovered, self.failed_at = name, record["failed_at"]

    def follows_failure(self, record: Record) -> bool:
        return bool(record.get("times", [0])[0] >= self.failed_at)

    def unused(self) -> list[Record]:
        """The calls of earlier attempts that this one should have made too."""
        return [
            record
            for key, record in self._records.items()
            if record.get("due") and key not in self._taken and record["attempt"] != self.attempt
        ]

    def result(self, key: str, record: Record) -> str:
        parts = (checkpoint.get(_part(key, record, at)) for at in range(record.get("parts", 0)))
        return str(record["result"] + "".join(parts))

    def add(self, key: str, record: Record, masks: list[str]) -> None:
        """Returns when the record is durable. With `masks`, it is encrypted."""
        record = record | {"attempt": self.attempt}
        if masks:
            with self._lock:
                self._loose.pop(key, None)  # The record of a failed try.
            checkpoint._store({"step/" + key: {"masks": masks, "record": record}}, secret=True)
            return
        text = record.get("result", "")
        if len(text) > _BATCH_BYTES_MAX:
            starts = range(0, len(text), _PART_CHARS)
            for at, start in enumerate(starts):
                checkpoint.set(_part(key, record, at), text[start : start + _PART_CHARS])
            record |= {"result": "", "parts": len(starts)}
        with self._lock:
            self._add_loose(key, record)
            if (
                len(self._loose) < _LOOSE_MAX
                and self._loose_bytes < _LOOSE_BYTES_MAX
                and self._batch_bytes < _BATCH_BYTES_MAX
            ):
                checkpoint._store({"step/" + key: record})
                return
            self._batches += 1
            batch = {f"steps/{self._batches:06}-{os.urandom(4).hex()}": self._loose}
            checkpoint._store(batch | dict.fromkeys("step/" + each for each in self._loose))
            self._loose, self._loose_bytes, self._batch_bytes = {}, 0, 0

    def _add_loose(self, key: str, record: Record) -> None:
        size = 250 + sum(
            len(str(record.get(each, ""))) for each in ("result", "outputs", "files", "produced")
        )
        self._loose[key] = record
        self._loose_bytes += size if size < _SMALL_BYTES_MAX else 200
        self._batch_bytes += size
