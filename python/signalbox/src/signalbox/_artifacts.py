"""Lists and downloads artifacts. The artifacts of a task are in one tar archive."""

import hashlib
import os
import shutil
import tarfile
import tempfile
from pathlib import Path
from typing import IO, Any, Callable, TypeVar

from signalbox._operations import Handle
from signalbox._steps import Blocking, Steps
from signalbox.errors import IncompleteResult, InvalidRequest, NotFound
from signalbox.models import Artifact

T = TypeVar("T")


def _list(run: Handle, task: str | None) -> Steps[list[Any]]:
    found: list[Any] = []
    request = {"run": run.start, "task": task or "", "page_token": ""}
    while True:
        page = yield from run.link.call("FileService/ListArtifacts", request)
        found += page.artifacts
        if not page.next_page_token:
            return found
        request["page_token"] = page.next_page_token


def artifacts(run: Handle, task: str | None) -> Steps[list[Artifact]]:
    return [Artifact(each.task, each.path, each.size) for each in (yield from _list(run, task))]


def read(run: Handle, path: str, task: str | None) -> Steps[bytes]:
    found = [each for each in (yield from _list(run, task)) if each.path == path]
    if not found:
        raise NotFound("SB-PYTHON-404", f"run {run.id} has no artifact {path!r}")
    if len(found) > 1:
        tasks = ", ".join(each.task for each in found[:10])
        raise InvalidRequest("SB-PYTHON-300", f"several tasks have {path!r}; select one of {tasks}")
    return (yield from _with_archive(run, found[0].archive, lambda tar: _member(tar, path).read()))


def download(run: Handle, directory: str | os.PathLike[str], task: str | None) -> Steps[list[Path]]:
    by_task: dict[str, list[Any]] = {}
    for each in (yield from _list(run, task)):
        by_task.setdefault(each.task, []).append(each)
    written: list[Path] = []
    for files in by_task.values():
        written += yield from _with_archive(
            run,
            files[0].archive,
            lambda tar: [extract(tar, Path(directory), each.task, each.path) for each in files],
        )
    return written


def _with_archive(run: Handle, blob: Any, use: Callable[[tarfile.TarFile], T]) -> Steps[T]:
    digest = hashlib.sha256()
    with tempfile.TemporaryFile() as file:
        while file.tell() < blob.size:
            request = {"blob": blob, "offset": file.tell()}
            chunk = yield from run.link.call("FileService/ReadBlob", request, lambda _: True)
            if not chunk.data:
                break
            digest.update(chunk.data)
            file.write(chunk.data)
        if digest.hexdigest() != blob.sha256:
            raise _damaged("its hash does not match")

        def unpack() -> T:
            file.seek(0)
            try:
                with tarfile.open(fileobj=file, mode="r:", encoding="utf-8") as tar:
                    return use(tar)
            except tarfile.TarError as error:
                raise _damaged(str(error)) from None

        result: T = yield Blocking(unpack)
        return result


def _damaged(reason: str) -> IncompleteResult:
    return IncompleteResult("SB-PYTHON-206", f"an archive of artifacts is not usable: {reason}")


def _member(tar: tarfile.TarFile, path: str) -> IO[bytes]:
    try:
        member = tar.getmember(path)
    except KeyError:
        raise _damaged(f"it lacks {path!r}") from None
    content = tar.extractfile(member) if member.isreg() else None
    if content is None:
        raise _damaged(f"{path!r} is not a regular file")
    return content


def extract(tar: tarfile.TarFile, directory: Path, task: str, path: str) -> Path:
    """Writes one regular file to DIRECTORY/TASK/PATH, and never outside the directory."""
    content = _member(tar, path)
    parts = f"{task}/{path}".split("/")
    target = directory.joinpath(*parts)
    inside = target.parent.resolve().is_relative_to(directory.resolve())
    if not inside or any(part in ("", ".", "..") or Path(part).name != part for part in parts):
        raise _damaged(f"{task}/{path} would be written outside {directory}")
    target.parent.mkdir(parents=True, exist_ok=True)
    # A new file replaces a link instead of writing through it.
    target.unlink(missing_ok=True)
    mode = 0o777 if tar.getmember(path).mode & 0o100 else 0o666
    with open(target, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
        shutil.copyfileobj(content, file)
    return target
