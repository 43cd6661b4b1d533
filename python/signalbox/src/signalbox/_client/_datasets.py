"""Datasets, their updates, and lineage."""

import logging
from collections.abc import Mapping
from datetime import date, datetime, timedelta
from typing import Literal

from signalbox.errors import InvalidRequest
from signalbox.models import Dataset, Lineage, RunDatasets

from . import _convert, _requests
from ._link import Link
from ._operations import Handle, new_request_id, require_level
from ._steps import Steps

Window = str | date | tuple[str | date, str | date]
Direction = Literal["upstream", "downstream"]
Kind = Literal["job", "dataset"]

_NODES_MAX = 25_000
_log = logging.getLogger("signalbox")


def list_datasets(link: Link, namespace: str, search: str, stale: bool) -> Steps[list[Dataset]]:
    request = {"namespace": namespace, "search": search, "stale": stale}
    found: list[Dataset] = []
    while True:
        page = yield from link.call("DatasetService/List", request)
        found += map(_convert.dataset, page.datasets)
        if not page.next_page_token:
            return found
        request["page_token"] = page.next_page_token


def get(link: Link, name: str, key: str) -> Steps[Dataset]:
    if key:
        yield from require_level(link, 6, "key")
    request = {"dataset": name, "key": key}
    return _convert.dataset((yield from link.call("DatasetService/Get", request)))


def _ends(window: Window) -> list[str]:
    """The window's start and end as text. The server validates them."""
    ends: object = window
    if isinstance(ends, str):
        ends = ends.split("/") if "/" in ends else date.fromisoformat(ends)
    if isinstance(ends, date) and not isinstance(ends, datetime):
        ends = (ends, ends + timedelta(days=1))
    if not isinstance(ends, (tuple, list)) or not all(ends):
        raise ValueError(window)
    return [end.isoformat() if isinstance(end, date) else str(end) for end in ends]


def _window_fields(window: Window | None) -> dict[str, str]:
    try:
        start, end = ("", "") if window is None else _ends(window)
    except (ValueError, OverflowError):
        raise InvalidRequest(
            "SB-DATASET-400", f"window must be a date or a pair (start, end), not {window!r}"
        ) from None
    return {"window_start": start, "window_end": end}


def release(link: Link, job: str, window: Window | None, force: bool) -> Steps[list[str]]:
    request = {"job": job, "force": force, **_window_fields(window)}
    return list((yield from link.call("DatasetService/ReleaseWaits", request)).released)


def update_request(
    name: str, fields: Mapping[str, object] | None, window: Window | None, key: str, empty: bool
) -> dict[str, object]:
    texts = _requests.texts("fields", fields)
    return {"dataset": name, **_window_fields(window), "key": key, "fields": texts, "empty": empty}


def update(link: Link, request: Mapping[str, object], request_id: str | None) -> Steps[list[str]]:
    if request["key"]:
        yield from require_level(link, 6, "key")
    if request["empty"]:
        yield from require_level(link, 7, "empty")
    request = {**request, "request_id": request_id or new_request_id(link)}
    response = yield from link.call("DatasetService/Update", request)
    for warning in response.warnings:
        _log.warning("%s", warning)
    return list(response.jobs)


def lineage(
    link: Link, name: str, direction: Direction | None, depth: int | None, kind: Kind | None
) -> Steps[Lineage]:
    if depth is not None and depth < 1:
        raise InvalidRequest("SB-REQUEST-400", "depth must be 1 or more, or None for no limit")
    request = {
        "name": name,
        "direction": direction,
        "depth": depth,
        "kind": kind,
        "limit": _NODES_MAX,
    }
    return _convert.lineage((yield from link.call("DatasetService/GetLineage", request)))


def of_run(run: Handle) -> Steps[RunDatasets]:
    response = yield from run.link.call("DatasetService/GetRunDatasets", {"run": run.start})
    return _convert.run_datasets(response)
