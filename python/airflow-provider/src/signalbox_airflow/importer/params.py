"""Declares Airflow's params as parameters of a job or inputs of an approval."""

import json
from collections.abc import Callable
from typing import Any

from signalbox_airflow import _imported
from signalbox_airflow.importer import values
from signalbox_airflow.importer.literals import Literals
from signalbox_airflow.importer.model import Keys

_LIMITS = ("enum", "minimum", "maximum")


def declare(params: Any, fixed: dict[str, Keys], masked: Callable[[str], str] = str) -> Keys:
    """Converts Airflow params to Signalbox declarations, omitting invalid and reserved names."""
    return {
        name: _declaration(params.get_param(name), fixed[name], masked)
        for name in params
        if _imported.identifier(name) == name and name not in _imported.RESERVED_PARAMS
    }


def inputs(params: Any) -> Keys:
    """The inputs of an approval. An omitted list or object would be empty, so it is JSON text."""
    found = declare(params, {name: _limits(params.get_param(name)) for name in params})
    for name, keys in found.items():
        if keys.get("type") in ("list", "object") and params.get_param(name).value:
            del keys["type"]
    return found


def fixed_arguments(dag: Any, name: str, literals: Literals) -> Keys:
    """A param's default and limits that a job can have. The DAG supplies the others in each run."""
    param = dag.params.get_param(name)
    given = _limits(param) | {"default": param.value}
    fixed = {k: v for k, v in given.items() if literals.has_param(dag.dag_id, name, k, v)}
    fixed = {k: v for k, v in fixed.items() if _fits(v, _imported.param_type(param))}
    is_safe = _is_json(param.value) and not values.is_sensitive(name)
    # Without a default, tasks that read the param stay in the shim, which checks computed limits.
    if len(fixed) < len(given) or not is_safe or "${" in name + repr(param.value):
        fixed.pop("default", None)
    return fixed


def _limits(param: Any) -> Keys:
    limits = {key: param.schema[key] for key in _LIMITS if key in param.schema}
    return {key: list(value) if key == "enum" else value for key, value in limits.items()}


def _declaration(param: Any, fixed: Keys, masked: Callable[[str], str]) -> Keys:
    kind, default = _imported.param_type(param), fixed.get("default")
    keys: Keys = {} if kind == "text" else {"type": kind}
    if default is not None and (kind != "text" or isinstance(default, str)):
        keys["default"] = json.dumps(default) if kind in ("list", "object") else default
    else:
        keys["required"] = False
    if kind in ("text", "integer") and (choices := fixed.get("enum")) and None not in choices:
        keys["choices"] = choices
    if kind in ("integer", "number"):
        keys |= {key[:3]: fixed[key] for key in ("minimum", "maximum") if key in fixed}
    if text := param.description or param.schema.get("title"):
        keys["help"] = " ".join(masked(text).split())[:250]
    return keys


def _fits(value: Any, kind: str) -> bool:
    """Whether a parameter accepts the value. A number has at most 300 digits on each side."""
    if not isinstance(value, float):
        return True
    return kind != "integer" and (value == 0 or 1e-280 < abs(value) < 1e280)


def _is_json(value: Any) -> bool:
    if isinstance(value, list | dict):
        return all(map(_is_json, value.values() if isinstance(value, dict) else value))
    return isinstance(value, str | int | float | None)
