"""Finding failures, retrying runs, backfilling jobs and repairing datasets."""

import logging
import uuid
from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, Literal, TypedDict

from signalbox.models import Backfill, RepairStep, RetryPlan, RunInfo

from . import _api, _convert, _operations, _requests
from ._link import Link
from ._operations import Handle
from ._steps import Steps

_PAGE_MAX = 1000


class RetryOptions(TypedDict, total=False):
    """The options of `signalbox retry`. Without any, all tasks run again."""

    failed: bool
    latest: bool
    tasks: str | Sequence[str]
    downstream: bool
    done: str | Sequence[str]
    params: Mapping[str, object]
    reason: str
    request_id: str


class BackfillOptions(TypedDict, total=False):
    """The options of `signalbox backfill`."""

    only: str | Sequence[str]
    keys: str | Sequence[str]
    params: Mapping[str, object]
    at_most: int
    newest_first: bool
    go_on: bool
    downstream: bool
    before_start: bool
    ignore_inputs: bool
    dry_run: bool
    request_id: str


class RepairOptions(TypedDict, total=False):
    """The options of `signalbox repair`. A date as `end` includes that day; `exclude` is `--except`."""

    start: str | date
    end: str | date
    key: str
    exclude: list[str]
    kind: Literal["job", "dataset"]
    at_most: int
    dry_run: bool
    request_id: str


def _time(time: object) -> str:
    return time.isoformat() if isinstance(time, date) else str(time or "")


def _check_keys(options: Mapping[str, object], known: Mapping[str, object]) -> None:
    if unknown := options.keys() - known.keys():
        names = ", ".join(known)
        raise TypeError(f"unexpected keyword argument {min(unknown)!r}; the options are {names}")


def _retry_request(run: Handle, options: RetryOptions) -> Any:
    _check_keys(options, RetryOptions.__annotations__)
    done = _requests.names(options.get("done"))
    return _api.message("RunRequest")(
        retry=run.start,
        unfinished=options.get("failed", False) or bool(done and not options.get("tasks")),
        params=_requests.texts("params", options.get("params")),
        request_id=options.get("request_id", ""),
        retry_options={
            "tasks": _requests.names(options.get("tasks")),
            "downstream": options.get("downstream", False),
            "done": done,
            "latest": options.get("latest", False),
            "reason": options.get("reason", ""),
        },
    )


def retry(run: Handle, options: RetryOptions) -> Steps[Handle]:
    return (yield from _operations.submit(run.link, _retry_request(run, options)))


def plan_retry(run: Handle, options: RetryOptions) -> Steps[RetryPlan]:
    request = _retry_request(run, options)
    yield from _operations.require_level(run.link, 4, "plan_retry()")
    chosen = request.retry_options
    query = {
        "run": request.retry,
        "unfinished": request.unfinished,
        "tasks": chosen.tasks,
        "downstream": chosen.downstream,
        "done": chosen.done,
        "latest": chosen.latest,
        "params": [f"{name}={value}" for name, value in request.params.items()],
    }
    return _convert.retry_plan((yield from run.link.call("RunDetails/PlanRetry", query)))


def list_runs(
    link: Link, namespace: str, job: str | None, filters: Mapping[str, object], limit: int
) -> Steps[list[RunInfo]]:
    if used := [name for name, value in filters.items() if value]:
        yield from _operations.require_level(link, 7 if "warning" in used else 4, " and ".join(used))
    scope = {"name": _requests.full_name(namespace, job)} if job else {"namespace": namespace}
    found: list[RunInfo] = []
    token = ""
    while len(found) < limit:
        size = min(_PAGE_MAX, limit - len(found))
        request = {**scope, **filters, "page_size": size, "page_token": token}
        page = yield from link.call("Signalbox/List", request)
        found += map(_convert.run_info, page.runs)
        if not (token := page.next_page_token):
            break
    return found


def backfill(
    link: Link, job: str, start: str | date, end: str | date | None, options: BackfillOptions
) -> Steps[Backfill]:
    _check_keys(options, BackfillOptions.__annotations__)
    request: dict[str, Any] = {
        "request_id": f"python-{uuid.uuid4()}",
        **options,
        "job": job,
        "from": _time(start),
        "to": _time(end),
        "keys": _requests.names(options.get("keys")),
        "only": _requests.names(options.get("only")),
        "params": _requests.texts("params", options.get("params")),
    }
    if request["only"] or request["params"]:
        yield from _operations.require_level(link, 4, "only and params of a backfill")
    if request["keys"]:
        yield from _operations.require_level(link, 6, "keys")
    return _convert.backfill((yield from link.call("BackfillService/Begin", request)))


def repair(link: Link, name: str, options: RepairOptions) -> Steps[list[RepairStep]]:
    _check_keys(options, RepairOptions.__annotations__)
    request: dict[str, object] = {"request_id": f"python-{uuid.uuid4()}", **options, "name": name}
    request["from"] = _time(request.pop("start", None))
    request["to"] = _time(request.pop("end", None))
    yield from _operations.require_level(link, 6, "repair()")
    response = yield from link.call("DatasetService/Repair", request)
    for text in response.unseen:
        logging.getLogger("signalbox").warning("%s", text)
    return list(map(_convert.repair_step, response.steps))


def dismiss(run: Handle, reason: str) -> Steps[None]:
    yield from _operations.require_level(run.link, 6, "dismiss()")
    yield from run.link.call("DatasetService/Dismiss", {"run": run.start, "reason": reason})
