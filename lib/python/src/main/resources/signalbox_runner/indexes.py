"""Translates index settings between pip and uv, because a worker may have either installer."""

from __future__ import annotations

import configparser
import os
from pathlib import Path
from typing import Any

from . import warn

# Maps each pip.conf setting to uv's equivalent environment variables.
_SETTINGS = {
    "index-url": ("UV_DEFAULT_INDEX", "UV_INDEX_URL"),
    "extra-index-url": ("UV_EXTRA_INDEX_URL", "UV_INDEX"),
    "find-links": ("UV_FIND_LINKS",),
}


def _of_pip(setting: str) -> str:
    return "PIP_" + setting.upper().replace("-", "_")


def _given(names: tuple[str, ...]) -> str:
    return next(filter(None, map(os.environ.get, names)), "")


def for_pip() -> dict[str, str]:
    variables = {}
    for setting, names in _SETTINGS.items():
        values = _given(names).split("," if setting == "find-links" else None)
        # uv's indexes can have names: NAME=URL.
        urls = [
            each.partition("=")[2] if "=" in each.partition(":")[0] else each for each in values
        ]
        if any(urls) and _of_pip(setting) not in os.environ:
            variables[_of_pip(setting)] = " ".join(urls)
    return variables


def for_uv() -> dict[str, str]:
    variables = {}
    files = {} if _has_uv_config() else _pip_config()
    for setting, names in _SETTINGS.items():
        value = os.environ.get(_of_pip(setting)) or files.get(setting, "")
        if value and not _given(names):
            variables[names[0]] = ("," if setting == "find-links" else " ").join(value.split())
        elif (
            setting == "index-url"
            and _of_pip(setting) in os.environ
            and _differ(value, _given(names))
        ):
            warn("python.other-index", f"uv uses {names[0]}, which differs from PIP_INDEX_URL")
    return variables


def of_project(table: dict[str, Any], source: str) -> tuple[list[str], dict[str, str]]:
    """Turns [tool.uv] index settings into pip/uv flags and variables, unless already set."""
    tables = (table.get("pip", {}), table)
    if not isinstance(tables[0], dict):
        # ValueError is how the installer reports a mistake in a file.
        raise ValueError(f"{source}: tool.uv.pip must be a table")  # noqa: TRY004
    variables = {}
    for setting, names in _SETTINGS.items():
        values = [value for each in tables for value in _strings(each, setting, source)]
        if values and not _given((*names, _of_pip(setting))):
            urls = [_url(each, source) for each in values[: 1 if setting == "index-url" else None]]
            variables[_of_pip(setting)] = " ".join(urls)
            variables[names[0]] = ("," if setting == "find-links" else " ").join(urls)
    return ["--no-index"] if tables[0].get("no-index", table.get("no-index")) else [], variables


def _strings(table: dict[str, Any], setting: str, source: str) -> list[str]:
    if setting not in table:
        return []
    single = setting == "index-url"
    values = [table[setting]] if single else table[setting]
    if not isinstance(values, list) or not all(isinstance(each, str) for each in values):
        expected = "a string" if single else "a list of strings"
        raise ValueError(f"{source}: {setting} must be {expected}")
    return values


def _url(location: str, source: str) -> str:
    if "://" in location:
        return location.replace(" ", "%20")
    path = Path(source).absolute().parent / location
    if not path.exists():
        # Fail here, because pip would silently use the default index instead.
        raise ValueError(f"{source} takes packages from {location}, which does not exist")
    return path.as_uri()


def _differ(one: str, other: str) -> bool:
    return one.rstrip("/") != other.rstrip("/")


def _config_home() -> str:
    return os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")


def uv_config_files() -> list[str]:
    """The files outside a project from which uv may read settings."""
    system = (os.environ.get("XDG_CONFIG_DIRS") or "/etc/xdg").split(":")
    paths = [each + "/uv/uv.toml" for each in (_config_home(), *system, "/etc")]
    return [*paths, os.environ.get("UV_CONFIG_FILE", "")]


def _has_uv_config() -> bool:
    paths = ("uv.toml", _config_home() + "/uv/uv.toml", "/etc/uv/uv.toml")
    return "UV_CONFIG_FILE" in os.environ or any(map(os.path.isfile, paths))


def _pip_config() -> dict[str, str]:
    config = configparser.RawConfigParser(strict=False)
    paths = [
        "/etc/pip.conf",
        os.path.expanduser("~/.pip/pip.conf"),
        _config_home() + "/pip/pip.conf",
    ]
    try:
        config.read([*paths, os.environ.get("PIP_CONFIG_FILE", "")])
    except configparser.Error as error:
        raise ValueError(f"pip's configuration is invalid: {error}") from None
    sections = filter(config.has_section, ("global", "install"))
    return {
        name.replace("_", "-"): value for each in sections for name, value in config.items(each)
    }
