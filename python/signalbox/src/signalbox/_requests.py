"""Builds submissions."""

import json
import math
import numbers
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import timedelta
from pathlib import Path
from typing import Any, TypedDict

from signalbox import _api
from signalbox.errors import InvalidRequest, LimitExceeded
from signalbox.task import _format, _plain

Seconds = float | timedelta
Document = str | Mapping[str, Any] | os.PathLike[str]
Assets = Mapping[str, bytes | str | os.PathLike[str]]

_ASSET_BYTES_MAX = 1 << 20
_ASSET_COUNT_MAX = 256
_ASSETS_KEY = re.compile(r"""(^|[{,])\s*["']?assets["']?\s*:""", re.MULTILINE)


class RunOptions(TypedDict, total=False):
    """The options of every submission. None means the default."""

    params: Mapping[str, object] | None
    name: str | None
    request_id: str | None
    fetch_timeout: Seconds | None
    timeout: Seconds | None
    queue: str | None
    priority: int | None
    tasks: str | Sequence[str] | None


def names(value: str | Sequence[str] | None) -> list[str]:
    return [value] if isinstance(value, str) else list(value or ())


def _expect(name: str, value: object, kinds: type | tuple[type, ...], expected: str) -> None:
    if not isinstance(value, kinds):
        raise InvalidRequest(
            "SB-REQUEST-400", f"{name} must be {expected}, not {type(value).__name__}"
        )


def seconds(value: Seconds, name: str) -> float:
    _expect(name, value, (numbers.Real, timedelta), "a number of seconds or a timedelta")
    number = value.total_seconds() if isinstance(value, timedelta) else float(value)
    if not number >= 0:
        raise InvalidRequest("SB-REQUEST-400", f"{name} must be 0 seconds or more, not {value}")
    return number


def _duration(value: Seconds, name: str) -> dict[str, int]:
    number = seconds(value, name)
    if number > 2**32:
        raise InvalidRequest("SB-REQUEST-400", f"{name} is too long; use None for no limit")
    whole, milliseconds = divmod(math.ceil(round(number * 1000, 3)), 1000)
    return {"seconds": whole, "nanos": milliseconds * 1_000_000}


def full_name(namespace: str, name: str) -> str:
    if "/" in name:
        return name.removeprefix("default/") if name.count("/") == 1 else name
    return name if namespace in ("", "default") else f"{namespace}/{name}"


def as_text(name: str, value: object) -> str:
    """Converts a value in the same way as a task output, except that it must not be missing."""
    try:
        plain = _plain(value)
        if plain is not None:
            return _format(plain)
    except (TypeError, ValueError) as error:
        raise InvalidRequest("SB-REQUEST-400", f"cannot send {name!r}: {error}") from None
    raise InvalidRequest("SB-REQUEST-400", f"the value of {name!r} is {value}; omit it")


def texts(argument: str, values: Mapping[str, object] | None) -> dict[str, str]:
    if values is None:
        return {}
    _expect(argument, values, Mapping, "a mapping")
    for name in values:
        _expect(f"a name in {argument}", name, str, "a str")
    return {name: as_text(name, value) for name, value in values.items()}


def check_sql_names(params: Iterable[str]) -> None:
    """SQL variables ignore case, so one value would replace the other."""
    seen: dict[str, str] = {}
    for name in params:
        if (first := seen.setdefault(name.lower(), name)) != name:
            raise InvalidRequest(
                "SB-REQUEST-400",
                f"the parameters {first!r} and {name!r} are one variable in SQL; rename one",
            )


def _fields(namespace: str, options: RunOptions) -> dict[str, Any]:
    """The fields of a RunRequest that the options set."""
    if unknown := options.keys() - RunOptions.__annotations__.keys():
        known = ", ".join(RunOptions.__annotations__)
        raise TypeError(f"unexpected keyword argument {min(unknown)!r}; the options are {known}")
    fields: dict[str, Any] = {key: value for key, value in options.items() if value is not None}
    fields["params"] = texts("params", options.get("params"))
    fields["tasks"] = names(options.get("tasks"))
    for key in fields.keys() & {"name", "queue", "request_id"}:
        _expect(key, fields[key], str, "a str")
    _expect("priority", fields.get("priority", 0), numbers.Integral, "an int")
    for key in fields.keys() & {"timeout", "fetch_timeout"}:
        fields[key] = _duration(fields[key], key)
    if fields.get("name"):
        fields["name"] = full_name(namespace, fields["name"])
    if fields.get("queue") not in (None, "", "default"):
        fields["queue"] = full_name(namespace, fields["queue"])
    return fields


def _single_task(namespace: str, task: dict[str, Any], options: RunOptions) -> Any:
    fields = _fields(namespace, options)
    # The first release ignores these three outside the spec.
    spec: dict[str, Any] = {
        key: fields.pop(key) for key in ("name", "queue", "timeout") if key in fields
    }
    spec["name"] = spec.get("name") or full_name(namespace, task["name"])
    return _api.message("RunRequest")(spec={**spec, "tasks": [task]}, **fields)


def sql(namespace: str, text: str, data_source: str | None, options: RunOptions) -> Any:
    _expect("SQL", text, str, 'one str (use path.read_text() or ";\\n".join(statements))')
    _expect("data_source", data_source or "", str, "a str")
    task = {"name": "sql", "sql": {"text": text, "datasource": data_source or ""}}
    request = _single_task(namespace, task, options)
    check_sql_names(options.get("params") or ())
    return request


def command(
    namespace: str,
    argv: Sequence[str | os.PathLike[str]],
    env: Mapping[str, object] | None,
    image: str | None,
    options: RunOptions,
) -> Any:
    if isinstance(argv, (str, bytes)) or not argv:
        raise InvalidRequest(
            "SB-REQUEST-400",
            'argv must be a list, such as ["echo", "hello"] or ["sh", "-c", "echo hello"]',
        )
    words = [os.fspath(word) for word in argv]
    name = _as_name(Path(words[0]).name, "command")
    if image is None:
        task = {"name": name, "command": {"argv": words}, "env": texts("env", env)}
        return _single_task(namespace, task, options)
    text = json.dumps(
        {"command": words, "env": texts("env", env), "container": image}, ensure_ascii=False
    )
    return _document(namespace, {"text": text, "name": name}, options)


def registered(namespace: str, job: str, options: RunOptions) -> Any:
    return _api.message("RunRequest")(job=full_name(namespace, job), **_fields(namespace, options))


def job(namespace: str, document: Document, assets: Assets | None, options: RunOptions) -> Any:
    name, files = "job", None
    try:
        if isinstance(document, os.PathLike):
            path = Path(document)
            name, text = _as_name(path.stem, name), path.read_text("utf-8-sig")
            if assets is None:
                assets = _declared_assets(text, path.parent)
        elif isinstance(document, str):
            text = document
            if re.fullmatch(r"[^\s:]+\.(ya?ml|json)", text):
                raise InvalidRequest(
                    "SB-REQUEST-400", f"a str is the text of a job; for a file, pass Path({text!r})"
                )
        else:
            _expect("document", document, Mapping, "a str, a mapping or a Path")
            text = as_text("document", document)
        files = _read_assets(assets or {})
    except (OSError, UnicodeDecodeError) as error:
        raise InvalidRequest("SB-REQUEST-400", f"cannot read the job's files: {error}") from None
    return _document(namespace, {"text": text, "name": name, "assets": files}, options)


def _document(namespace: str, document: dict[str, Any], options: RunOptions) -> Any:
    if namespace:
        document["name"] = f"{namespace}/{document['name']}"
    return _api.message("RunRequest")(document=document, **_fields(namespace, options))


def _as_name(text: str, otherwise: str) -> str:
    return re.sub(r"[^A-Za-z0-9_-]+", "-", text).strip("-_")[:60] or otherwise


def _declared_assets(text: str, directory: Path) -> Assets:
    """The files that a job file names. The server reports what is wrong with the text."""
    declared = _parse(text).get("assets") if _ASSETS_KEY.search(text) else None
    if isinstance(declared, dict) and isinstance(declared.get("paths"), list):
        raise InvalidRequest(
            "SB-REQUEST-400",
            "the Python client does not read `assets: {root, paths}`; register the job with"
            " `signalbox job apply`, and start it with run_job()",
        )
    if isinstance(declared, str):
        declared = [declared]
    if not isinstance(declared, list):
        return {}
    for name in declared:
        if os.path.isabs(str(name)) or ".." in Path(str(name)).parts:
            raise InvalidRequest(
                "SB-REQUEST-400", f"the asset {name!r} is outside the job file's directory"
            )
    return {str(name): directory / str(name) for name in declared}


def _parse(text: str) -> dict[str, Any]:
    try:
        parsed = json.loads(text)
    except ValueError:
        try:
            import yaml
        except ImportError:
            raise InvalidRequest(
                "SB-REQUEST-400",
                "finding the assets of a YAML file needs PyYAML; pip install PyYAML, or pass"
                " the files as assets={name: Path}",
            ) from None
        try:
            parsed = yaml.load(text, yaml.BaseLoader)  # It builds only str, list and dict.
        except yaml.YAMLError:
            return {}
    return parsed if isinstance(parsed, dict) else {}


def _read_assets(assets: Assets) -> dict[str, bytes]:
    files: dict[str, bytes] = {}
    for name, content in _asset_contents(assets):
        files[name] = content
        if len(files) > _ASSET_COUNT_MAX or sum(map(len, files.values())) > _ASSET_BYTES_MAX:
            raise LimitExceeded(
                "SB-PYTHON-413",
                f"the Python client sends at most {_ASSET_COUNT_MAX} assets of 1 MiB in total, and"
                f" {name!r} exceeds that; register the job with `signalbox job apply`, and start it"
                " with run_job()",
            )
    return files


def _asset_contents(assets: Assets) -> Iterator[tuple[str, bytes]]:
    for name, source in assets.items():
        if isinstance(source, (str, bytes)):
            yield name, source.encode() if isinstance(source, str) else source
        elif Path(source).is_dir():
            children = sorted(Path(source).iterdir())
            yield from _asset_contents({f"{name}/{child.name}": child for child in children})
        elif Path(source).is_file():
            with open(source, "rb") as file:
                yield Path(name).as_posix(), file.read(_ASSET_BYTES_MAX + 1)
        else:
            raise InvalidRequest("SB-REQUEST-400", f"the asset {os.fspath(source)} is not a file")
