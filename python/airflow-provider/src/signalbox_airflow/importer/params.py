"""Declares Airflow's params as parameters of a job or inputs of an approval."""

import json
from collections.abc import Callable
from typing import Any

from signalbox_airflow import _imported
from signalbox_airflow.importer import values
from signalbox_airflow.importer.literals import Literals
from signalbox_airflow.importer.model import Keys


def declare(params: Any, defaults: Keys | None = None, masked: Callable[[str], str] = str) -> Keys:
    """Converts Airflow params to Signalbox declarations, omitting invalid and reserved names."""
    return {
        name: _declaration(params.get_param(name), (defaults or {}).get(name), masked)
        for name in params
        if _imported.identifier(name) == name and name not in _imported.RESERVED_PARAMS
    }


def fixed_defaults(dag: Any, literals: Literals) -> Keys:
    """The defaults that a job can have. The DAG supplies the others in each run."""
    found = {name: dag.params.get_param(name).value for name in dag.params}
    return {
        name: value
        for name, value in found.items()
        if literals.has_param(dag.dag_id, name, value)
        and _is_json(value)
        and not values.is_sensitive(name)
        and "${" not in name + repr(value)
    }


def _declaration(param: Any, default: Any, masked: Callable[[str], str]) -> Keys:
    kind, schema = _imported.param_type(param), param.schema
    keys: Keys = {} if kind == "text" else {"type": kind}
    if default is not None and (kind != "text" or isinstance(default, str)):
        keys["default"] = json.dumps(default) if kind in ("list", "object") else default
    else:
        keys["required"] = False
    if kind in ("text", "integer") and (choices := schema.get("enum")) and None not in choices:
        keys["choices"] = list(choices)
    if kind in ("integer", "number"):
        keys |= {key[:3]: schema[key] for key in ("minimum", "maximum") if key in schema}
    if text := param.description or schema.get("title"):
        keys["help"] = " ".join(masked(text).split())[:250]
    return keys


def _is_json(value: Any) -> bool:
    if isinstance(value, list | dict):
        return all(map(_is_json, value.values() if isinstance(value, dict) else value))
    return isinstance(value, str | int | float | None)
