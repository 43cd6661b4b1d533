"""Reuses or records one call of a step, and checks the calls of a whole attempt."""

from __future__ import annotations

import _thread
import binascii
import json
import os
import sys
import time
from collections import deque
from contextvars import ContextVar

from signalbox import _digest, _effects, _recorded, _step_log, checkpoint
from signalbox._journal import Journal
from signalbox._runtime import _variables

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from signalbox._step import Options

_SECRET_BYTES_MAX = 9_500
_NONE = binascii.b2a_base64(_recorded.dump(None, {}), newline=False).decode()

_current: ContextVar[Call | None] = ContextVar("step", default=None)
finished: ContextVar[list[str] | None] = ContextVar("finished", default=None)
"""Gets the names of the calls that run to their end."""
unawaited: list[str] = []
_errors: deque[BaseException] = deque(maxlen=20)
_lock = _thread.allocate_lock()
_journals: dict[int, Journal] = {}
_secrets: set[str] = set()
_warned: set[str] = set()
_ran: set[str] = set()
# For each recent call in an exception's handler: the exception, the key, the name, and whether it may undo.
_handlers: deque[tuple[BaseException, str, str, bool]] = deque(maxlen=20)
_DELETIONS = ("create or replace table ", "delete from ", "drop table ", "truncate ")
# Each attempt's connection starts with such a table empty.
_TEMPORARY = ("create temp table ", "create temporary table ", "create table #")
# The texts with such a statement that steps have got as arguments.
_deletions_in_steps: set[str] = set()


class Call:
    """One call of a step in a task."""

    key: str

    def __init__(self, options: Options, args: Any, kwargs: Any) -> None:
        self.options, self.parent = options, _current.get()
        self.journal = _journal()
        self.arguments = options.arguments(args, kwargs)
        self.digests = {name: _digest.of(each) for name, each in self.arguments.items()}
        # A reused step does not call its inner steps, so those count their occurrences apart.
        scope = self.parent.key if self.parent else ""
        files = _effects.contents(_recorded.items(list(self.arguments.values()))[:100])
        call = _digest.of_text(repr((scope, options.identity, sorted(self.digests.items()), files)))
        self.variables = options.variables()
        self.given = _recorded.items(
            [*options.args, *args, *kwargs.values(), *self.variables.values()]
        )
        self.passed = [*args, *kwargs.values()]
        self.handled = None if self.parent else sys.exc_info()[1]
        """The exception in whose `except` or `finally` block the call is made."""
        _deletions_in_steps.update(str(each) for each in self.given if _is_deletion(each))
        self.globals = _effects.inputs(options.inner, options.ignore)
        self.inner_problem, self.writes_temporary = "", False
        self.key, self.record = self.journal.take(call, self._context)
        self.name = self.record["name"] if self.record else self.journal.new_name(options.name)
        self.started = time.time()
        # The other items of a loop do not depend on the one that has failed.
        self.follows = "" if options.name in self.journal.seen else self.journal.recovered
        self.journal.seen[options.name] = None
        self.outputs: list[bytes] = []
        self.held: list[tuple[Any, str]] = []

    def _context(self) -> object:
        return _effects.context(self.options.inner, self.options.ignore)

    def reuse(self) -> list[Any]:
        """A list with the recorded result, or an empty one if the function must run."""
        record = self.record
        if not record or self.options.always or record.get("failing"):
            return []
        problem = record.get("problem")
        if record.get("is_false") and self.journal.has_failed():
            if record["is_false"] != "bare":
                return []
            problem = "it has returned False, and the flow has then raised an exception"
        elif record is self.journal.last and record.get("is_false") == "bare":
            problem = "it has returned False just before the failure, so it may check for done work"
        elif self._has_nothing(record) and (
            self.key in self.journal.suspects
            or (record is self.journal.last and self.journal.has_refused())
        ):
            problem = "it has returned nothing, and the code that got this has raised an exception"
        elif record.get("drawn", {}).items() & _variables.generators().items():
            problem = "it draws from a seeded random generator"
        if not problem:
            try:
                data = binascii.a2b_base64(self.journal.result(self.key, record))
                result = _recorded.load(data, self.arguments)
            except Exception as error:  # noqa: BLE001 - the code may have changed
                problem = f"its result cannot be read: {error}"
            else:
                produced = record.get("produced", {})
                lost = _effects.lost(record.get("files", {})) or self._overwritten(produced)
                if not lost:
                    _effects.reused(produced)
                    _secrets.update(record.get("masks", ()))
                    if record.get("outputs"):
                        _write_outputs(record["outputs"].encode())
                    _step_log.report(self.name, "REUSED", self.started)
                    self._warn_of_reuse(record)
                    self._note_reuse(record, result)
                    return [result]
                problem = f"its file {os.path.basename(lost)} is gone or has changed"
        _warn(
            "step.repeated",
            f"the step {self.options.name} runs again, because {problem}. Later steps are still"
            " reused, so it must not undo their work",
        )
        return []

    def _has_nothing(self, record: dict[str, Any]) -> bool:
        """None counts only if the function could have returned something else."""
        return bool(record.get("is_empty")) or (
            record is self.journal.last
            and record.get("result") == _NONE
            and _variables.chooses_none(self.options.inner)
        )

    def _note_reuse(self, record: dict[str, Any], result: object) -> None:
        journal, name = self.journal, self.options.name
        journal.reused += 1
        journal.last_reused = self
        journal.note_recovery(name, record)
        journal.note_result(self.key, result)
        if record.get("retried"):
            journal.retried.add(self.key.partition(".")[0])
        # Such a result does not hold the call's work, so that is somewhere else.
        if self.options.undoes is not False and (result is None or type(result) in (int, str)):
            journal.seen[name] = self, result

    def _overwritten(self, produced: dict[str, str]) -> str:
        """Names a file of this call that has the content of another call."""
        shared = filter(self.journal.has_versions, produced)
        return next((x for x in shared if _digest.of_file(x) != produced[x]), "")

    def _only_deletes(self) -> bool:
        texts = _variables.texts(_variables.reach(self.options.inner, exact=True))
        texts.update(each for each in self.given if isinstance(each, str))
        return any(map(_is_deletion, texts)) and "insert" not in str(texts).lower()

    def _warn_of_reuse(self, record: dict[str, Any]) -> None:
        if self.follows and self.journal.follows_failure(record):
            _warn(
                "step.outdated",
                f"the step {self.options.name} is reused, although {self.follows} had failed before"
                " it and has now succeeded; pass it that result, or set always=True",
            )
        if path := _effects.removed(*record.get("times", (0, 0))):
            _warn(
                "step.after-clean-up",
                f"the step {self.options.name} is reused, but code outside steps has deleted"
                f" {os.path.basename(path)}, which was written during it; delete that in a step",
            )
        then = record.get("globals", {})
        if name := self.journal.deleter:
            self.journal.deleter = ""
            _warn(
                "step.after-clean-up",
                f"the step {name}, which deletes rows, has run again, but {self.options.name} is"
                " reused; make them one step, or set undoes=False if it leaves that work alone",
            )
        for name in (each for each in then if then[each] != self.globals.get(each, then[each])):
            _warn(
                "step.other-globals",
                f"the step {self.options.name} is reused, although the global {name} had another"
                ' value then; pass it as an argument, or list it in "ignore"',
            )
        if names := self.journal.take_clean_ups():
            _warn(
                "step.after-clean-up",
                f"an earlier attempt called {names} as it failed, and this one reuses"
                f" {self.options.name}. Set undoes=True on a step that deletes the work of others,"
                " and undoes=False on one that does not",
            )

    def _warn_of_reset(self) -> None:
        """The call before this one may have emptied a table that this one has then half filled."""
        last, self.journal.last_reused = self.journal.last_reused, None
        if last and last._only_deletes():
            _warn(
                "step.repeated",
                f"the step {self.options.name} may have done a part of its work in an earlier"
                f" attempt, and {last.options.name}, which deletes rows, is reused; make them one step",
            )

    def _may_miss(self, reused: Any, result: object) -> bool:
        """Whether a later call may have replaced the work that a reused one left for this one."""
        later, own = self.journal.ahead(reused.options.name), reused.record["result"]
        if not later or result is None:
            return bool(later)
        if isinstance(result, str):
            # Names that differ keep the calls' work apart.
            return bool(later.get("result", own) == own)
        # A number that this call does not get, but that is about the same item, counts rows.
        is_same_item = {*reused.digests.values()} <= {*self.digests.values()}
        return is_same_item and id(result) not in map(id, self.passed)

    def _warn_of_gap(self) -> None:
        """An earlier attempt has continued past this call, so it now runs after later ones."""
        name = self.options.name
        if self.key.partition(".")[0] in self.journal.retried:
            _warn(
                "step.other-calls",
                f"the step {name} has failed in an earlier attempt, and its next call had the same"
                " arguments. If that was for another item, one item is lost and another is"
                " repeated; pass the item as an argument",
            )
        seen = list(self.journal.seen.items())
        for other, reused in seen[: [each for each, _ in seen].index(name)]:
            if reused and self._may_miss(*reused):
                _warn(
                    "step.after-clean-up",
                    f"the step {name} follows a reused call of {other}, whose work a later call of"
                    f" {other} may have replaced; make them one step, or set undoes=False on"
                    f" {other} if its calls leave each other's work alone",
                )

    def __enter__(self) -> None:
        if self.handled and self.options.undoes:
            self.journal.clear()
        elif self.handled:
            _handlers.append((self.handled, self.key, self.name, self.options.undoes is None))
        self.journal.is_undone |= bool(self.options.undoes) and self.journal.has_failed_call
        _ran.add(self.options.name)
        self._warn_of_reset()
        if self.journal.reused and not self.options.always:
            self._warn_of_gap()
        _step_log.report(self.name, "RUNNING", self.started)
        self.effects = _effects.Effects(self.options.inner, self.options.ignore, self.given[:100])
        self.tokens: tuple[Any, ...] = (
            _current.set(self),
            _step_log.prefix.set(f"[{self.name}] "),
            _step_log.held.set(self.held if self.options.secret else _step_log.held.get()),
        )

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        _step_log.end(f"[{self.name}] ")
        self.effects.stop()
        for token in self.tokens:
            token.var.reset(token)
        if error is not None:
            _errors.append(error)
            self.journal.has_failed_call = True
            # asyncio cancels a call that has timed out.
            may_be_caught = isinstance(error, Exception) or type(error).__name__ == "CancelledError"
            if may_be_caught and not (self.record and "result" in self.record):
                got = [x[1] for x in map(self.journal.empty.get, map(id, self.passed)) if x]
                self._add({"raised": True, "failing": True, "times": self._times(), "got": got}, [])
            self.journal.give_back(self.key, self._context())
            self._report("FAILED", f"{type(error).__name__}: {error}")

    def finish(self, result: object) -> None:
        """Records the call, and returns when that is durable."""
        if (names := finished.get()) is not None and not self.options.always:
            names.append(self.options.name)
        if self.journal.is_retry and self.options.undoes is not False and self._only_deletes():
            self.journal.deleter = self.options.name
        masks = _recorded.masks(result) if self.options.secret else []
        _secrets.update(masks)
        change = "it always runs" if self.options.always else self._change()
        record: dict[str, Any] = {"problem": change} if change else self._record(result)
        if self.parent and self.options.always:
            self.parent.inner_problem = f"it calls {self.options.name}, which always runs"
        elif self.parent and change:
            self.parent.inner_problem = f"it calls {self.options.name}, which has to run again"
        if not self.options.secret and _secrets and "result" in record:
            data = binascii.a2b_base64(record["result"])
            masks = [x for x in list(_secrets) if x.encode(errors="surrogatepass") in data]
        if self.options.secret and "result" in record:
            # The masks also mark the record as secret, so it needs one.
            masks = masks or [self.key]
        if masks and len(json.dumps([masks, record])) > _SECRET_BYTES_MAX:
            record = {"problem": "its result has a secret, and is too large to be encrypted"}
        earlier = self.record or {}
        if (earlier.get("raised") or earlier.get("is_false")) and not _recorded.is_failure(result):
            record["failed_at"] = earlier["times"][1]
        if self.journal.is_new_try(self.key):
            record["retried"] = True
        self._add(record | {"due": self._is_due()}, masks)
        self.journal.note_result(self.key, result)
        self.journal.note_recovery(self.options.name, record)
        problem = "" if self.options.always else record.get("problem", "")
        self._report("SUCCEEDED", problem and f"not recorded, because {problem}")

    def _times(self) -> list[float]:
        return [round(self.started, 3), round(time.time(), 3)]

    def _add(self, record: dict[str, Any], masks: list[str]) -> None:
        try:
            if not (self.handled and self.options.undoes):
                self.journal.add(self.key, record | {"name": self.name}, masks)
        except checkpoint.CheckpointError as error:
            # No `except Exception` around the call may take this for a failure of the step.
            raise SystemExit(f"cannot record the step {self.name}: {error}") from None

    def _is_due(self) -> bool:
        """Whether a later attempt's main process is expected to make this call too."""
        pools = sys.modules.get("multiprocessing")
        return not (self.parent or self.options.always or (pools and pools.parent_process()))

    def _report(self, state: str, message: str) -> None:
        for stream, line in self.held:
            stream.line(line)
        _step_log.report(self.name, state, self.started, message)

    def _change(self) -> str:
        """What the call has changed in the process. Its callers have to run again too."""
        for name, before in self.digests.items():
            if before is not None and _digest.of(value := self.arguments[name]) != before:
                if not any(map(_digest.temporary_root, _recorded.items(value))):
                    return f'it changes {name} in place; change a copy, or list it in "ignore"'
                self.writes_temporary = True
        for name, value in self.options.variables().items():
            if name not in self.options.ignore and value is not self.variables.get(name, value):
                return f'it assigns {name}; return the value, or list it in "ignore"'
        return self.effects.problem(self.given) or self.inner_problem

    def _record(self, result: object) -> dict[str, Any]:
        for name in (name for name, digest in self.digests.items() if digest is None):
            return {"problem": f'its argument {name} cannot be compared; list it in "ignore"'}
        if self.writes_temporary:
            return {"problem": "it writes to a temporary directory"}
        try:
            data = _recorded.dump(result, self.arguments)
        except Exception as error:  # noqa: BLE001 - each library has its own error for that
            return {"problem": f"its result cannot be pickled: {error}"[:200]}
        record: dict[str, Any] = {"result": binascii.b2a_base64(data, newline=False).decode()}
        if files := self.effects.files(_recorded.items(result)[:100]):
            record["files"] = files
        if produced := self.effects.produced(files):
            record["produced"] = produced
        if self.globals:
            record["globals"] = self.globals
        if drawn := self.effects.drawn():
            record["drawn"] = drawn
        record["times"] = self._times()
        if _recorded.is_empty(result):
            record["is_empty"] = True
        if _recorded.is_failure(result):
            self.journal.has_failed_call = True
            # False may be ordinary data, unlike the other forms.
            record["is_false"] = "bare" if result is False else True
        if self.outputs:
            record["outputs"] = b"".join(self.outputs).decode()
        return record


def _is_refusal(error: BaseException) -> bool:
    """Whether the project's own `raise` or `assert` is the origin of the exception."""
    import dis

    trace = error.__traceback__
    while trace and trace.tb_next:
        trace = trace.tb_next
    return bool(
        trace
        and _variables.is_own(sys.modules.get(trace.tb_frame.f_globals.get("__name__", "")))
        and dis.opname[trace.tb_frame.f_code.co_code[trace.tb_lasti]] == "RAISE_VARARGS"
    )


def _journal() -> Journal:
    with _lock:
        if os.getpid() not in _journals:
            _step_log.install()
            given = os.environ.get("SIGNALBOX_SECRET_VARIABLES", "").split()
            _secrets.update(x for x in map(os.getenv, given) if x and len(x) >= _recorded.MASK_CHARS_MIN)
            _journals[os.getpid()] = Journal()
        return _journals[os.getpid()]


def _warn(code: str, text: str) -> None:
    import importlib

    if text in _warned:
        return
    _warned.add(text)
    importlib.import_module("signalbox.task")._warn(code, text)


def failed(error: BaseException) -> None:
    """Marks the calls that have handled the exception that ends the attempt. They are not reused."""
    journal = _journals.get(os.getpid())
    if not journal or (isinstance(error, SystemExit) and not error.code):
        return
    if journal.reused:
        last = f", last {journal.last_reused.options.name}" if journal.last_reused else ""
        print(
            f"signalbox: {journal.reused} steps were reused{last}. If a result has caused this"
            " failure, raise inside its step; `signalbox retry --task` runs all steps again",
            file=sys.stderr,
        )
    causes: list[BaseException] = [error]
    for each in causes:
        causes += (x for x in (each.__cause__, each.__context__) if x and x not in causes)
    if isinstance(error, Exception) and not any(x is each for x in causes for each in _errors):
        journal.mark_failed(_is_refusal(error))
    for handled, key, name, may_undo in list(_handlers):
        if any(handled is each for each in causes):
            journal.add(key, {"name": name, "failing": True, "may_undo": may_undo}, [])


def _is_deletion(value: object) -> bool:
    return type(value) is str and _starts(value, _DELETIONS)


def _starts(text: str, statements: tuple[str, ...]) -> bool:
    return (" ".join(text[:200].lower().split()) + " ").startswith(statements)


def ended(function: object) -> None:
    """Warns if the task's function has done less, or undone more, than its reused calls assume."""
    for name in unawaited:
        raise RuntimeError(f"the step {name} was called, but never awaited, so it has not run")
    journal = _journals.get(os.getpid())
    if journal and journal.reused:
        # Drivers do not report their statements, so the function's text has to do.
        plain = _variables.reach(function, lambda x: "submit" in getattr(x, "__dict__", ()), True)
        texts = _variables.texts(plain)
        found = sorted(x for x in texts if _is_deletion(x) or _starts(x, _TEMPORARY))
        writers = (x for x in _variables.reach(function) if "to_sql" in _variables.names(x))
        if "replace" in texts and len({each in plain for each in writers}) == 2:
            found.append('to_sql(if_exists="replace")')
        for text in found:
            if not any(text in each for each in _deletions_in_steps):
                _warn(
                    "step.after-clean-up",
                    f"steps were reused, but {' '.join(text.split())[:60]} is outside a step, so"
                    " it may have deleted their work; move it into one",
                )
    # A step that has not run at all has not repeated anything, unless it stood in for another.
    names = [
        each["name"]
        for each in (journal.unused() if journal else ())
        if each["name"].partition(".")[0] in _ran or (journal and journal.follows_failure(each))
    ]
    if names:
        _warn(
            "step.other-calls",
            f"an earlier attempt finished {len(names)} calls that this one has not made with the"
            f" same arguments, so their work may be repeated: {', '.join(names[:10])}",
        )


def warn_of_retry(flow: str, names: list[str]) -> None:
    if names:
        _warn(
            "step.repeated",
            f"the flow {flow} is retried inside its task, so its finished steps run again:"
            f" {', '.join(list(dict.fromkeys(names))[:10])}",
        )


def _write_outputs(lines: bytes) -> None:
    with open(os.environ["SIGNALBOX_VALUES"], "ab") as file:
        file.write(lines)
    wrote(lines)


def wrote(lines: bytes) -> None:
    """Records the outputs, events and warnings of the running steps, to repeat them on reuse."""
    call = _current.get()
    while call:
        call.outputs.append(lines)
        call = call.parent


def begin(options: Options, args: Any, kwargs: Any) -> Call | None:
    """None where a step is a plain call."""
    flow = sys.modules.get("signalbox._flow")
    if flow and flow.active():
        raise flow.JobError(
            f"the step {options.name} would run when the job is compiled; call it inside a task,"
            " or use @flow instead of @job"
        )
    try:
        return Call(options, args, kwargs) if checkpoint._is_durable() else None
    except checkpoint.CheckpointError as error:
        raise SystemExit(f"cannot start the step {options.name}: {error}") from None
