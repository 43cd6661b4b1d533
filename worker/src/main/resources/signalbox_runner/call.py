"""Calls a task's function, and writes the dictionary that it returns as outputs."""

from __future__ import annotations

import importlib
import json
import os
import sys
import types
from collections.abc import Callable, Mapping

from . import Params, one_line

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn


def run(target: str, params: Params) -> None:
    module, _, name = target.partition(":")
    sys.path[:0] = [os.path.abspath(path) for path in (".", "src") if os.path.isdir(path)]
    if module.endswith(".py"):
        if not os.path.isfile(module):
            _fail(f'{module} is not in the working directory; add it to "assets"')
        sys.path.insert(0, os.path.dirname(os.path.abspath(module)))
    else:
        sys.argv[0] = module
    try:
        if name:
            write_outputs(_call(_find(module, name), params))
        else:
            import runpy

            os.environ.update({"SIGNALBOX_PARAM_" + key: each[0] for key, each in params.items()})
            runpy.run_path(os.path.abspath(module), run_name="__main__")
    except Exception as error:  # noqa: BLE001 - any failure of the user's code
        _print_traceback(error)
        sys.exit(1)


def _fail(message: str) -> NoReturn:
    sys.exit("SB-EXEC-041: " + one_line(message)[:600])


def _print_traceback(error: Exception) -> None:
    """The last line of standard error becomes the task's message."""
    import traceback

    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename.startswith("<"):
        frames = frames.tb_next
    text = "".join(traceback.format_exception(type(error), error, frames))
    last = text.splitlines()[-1]
    if type(error).__name__ not in last or len(last) > 300:
        text += f"{type(error).__name__}: {one_line(error)[:300]}\n"
    sys.stderr.write(text)


def _find(source: str, name: str) -> Any:
    module = os.path.basename(source)[:-3] if source.endswith(".py") else source
    try:
        found: Any = importlib.import_module(module)
    except ModuleNotFoundError as error:
        if f"{module}.".startswith(f"{error.name}."):
            _fail(f'there is no module {module}; add it to "assets", or to the requirements')
        raise
    for part in name.split("."):
        found = getattr(found, part, None)
    if not callable(found):
        _fail(f"{source} has no function {name}")
    return found


def _call(function: Callable[..., Any], params: Params) -> object:
    plain = function
    while hasattr(plain, "__wrapped__"):
        plain = plain.__wrapped__
    arguments = {}
    for name, (text, typed) in params.items():
        try:
            hint, value = _annotation(plain, name), json.loads(typed)
            arguments[name] = (
                _convert(hint, value, text) if hint else _like_default(plain, name, value)
            )
        except (ValueError, TypeError, ArithmeticError) as error:
            _fail(f'the argument "{name}" has the invalid value {text[:80]!r}: {error}')
    try:
        result = function(**arguments)
    except TypeError as error:
        if error.__traceback__ and not error.__traceback__.tb_next:
            _fail(f'{error}; "params" has {", ".join(params) or "nothing"}')
        raise
    if isinstance(result, types.CoroutineType):
        import asyncio

        return asyncio.run(result)
    return result


def _annotation(function: Any, name: str) -> Any:
    try:
        hint = getattr(function, "__annotations__", {}).get(name)
        while isinstance(hint, str):
            hint = eval(hint, getattr(function, "__globals__", {}))
    except NameError as error:
        _fail(f'cannot read the type of "{name}": {error}; import it outside of TYPE_CHECKING')
    return hint


def _like_default(function: Any, name: str, value: object) -> object:
    """Without an annotation, the string "false" would be true where the default is False."""
    code, defaults = getattr(function, "__code__", None), getattr(function, "__defaults__", None)
    names = code.co_varnames[: code.co_argcount] if code else ()
    known = dict(zip(reversed(names), reversed(defaults or ())))
    kind = type({**known, **(getattr(function, "__kwdefaults__", None) or {})}.get(name))
    if not isinstance(value, str) or kind not in (bool, int, float):
        return value
    return _union((bool,) if kind is bool else (kind, float), value, value)


def _convert(hint: Any, value: Any, text: str) -> Any:
    """Converts a JSON value, or its text, to an annotated type."""
    hint = getattr(hint, "__supertype__", None) or getattr(hint, "__value__", hint)
    origin, members = getattr(hint, "__origin__", hint), getattr(hint, "__args__", ())
    kind = getattr(origin, "__name__", None) or str(origin).removeprefix("typing.")
    if hasattr(hint, "__metadata__"):
        return _convert(origin, value, text)
    if hint is None or kind in ("Any", "object"):
        return value
    if kind == "Union" or type(hint).__name__ == "UnionType":
        return _union(members, value, text)
    if kind == "Literal":
        return _choice({_text(each): each for each in members}, text)
    if value is None:
        raise ValueError(f"expected {kind}")
    if hint is bool:
        return _choice({"true": True, "false": False}, text)
    if hasattr(hint, "__members__"):
        return _choice({**hint.__members__, **{_text(each.value): each for each in hint}}, text)
    if hasattr(hint, "fromisoformat"):
        time = hint.fromisoformat(text.replace("Z", "+00:00"))
        is_naive = hasattr(time, "astimezone") and not time.tzinfo
        return hint.fromisoformat(time.isoformat() + "+00:00") if is_naive else time
    if kind in ("str", "int", "float", "Decimal", "UUID", "Path"):
        return hint(text)
    return _structure(origin, members, json.loads(text))


def _structure(kind: Any, members: tuple[Any, ...], value: Any) -> Any:
    def item(hint: Any, each: Any) -> Any:
        return _convert(hint, each, _text(each))

    if hasattr(kind, "model_validate"):
        return kind.model_validate(value)
    if isinstance(value, dict) and hasattr(kind, "__dataclass_fields__"):
        import typing

        hints = typing.get_type_hints(kind)
        return kind(**{name: item(hints.get(name), each) for name, each in value.items()})
    if isinstance(value, dict) and issubclass(kind, Mapping):
        keys, values = members or (None, None)
        return {item(keys, key): item(values, each) for key, each in value.items()}
    if isinstance(value, list) and kind is tuple and members and ... not in members:
        if len(members) != len(value):
            raise ValueError(f"expected {len(members)} items")
        return tuple(item(members[at], each) for at, each in enumerate(value))
    if isinstance(value, list) and (kind in (tuple, set, frozenset) or issubclass(list, kind)):
        items = [item(members[0] if members else None, each) for each in value]
        return items if issubclass(list, kind) else kind(items)
    raise ValueError(f"cannot convert it to {getattr(kind, '__name__', kind)}")


def _union(members: tuple[Any, ...], value: Any, text: str) -> Any:
    if type(value) in members:
        return value
    if not text and type(None) in members:
        return None
    *others, last = (each for each in members if each is not type(None))
    for member in others:
        try:
            return _convert(member, value, text)
        except (ValueError, TypeError, ArithmeticError):
            continue
    return _convert(last, value, text)


def _choice(choices: dict[str, Any], text: str) -> Any:
    if text not in choices:
        raise ValueError("expected one of " + ", ".join(choices))
    return choices[text]


def _text(value: object) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def write_outputs(outputs: object) -> None:
    if outputs is None:
        return
    if not isinstance(outputs, Mapping):
        _fail(f"the function returned {type(outputs).__name__}; return a dictionary, or nothing")
    lines = []
    for name, value in outputs.items():
        if not (isinstance(name, str) and name.isidentifier() and name.isascii()):
            _fail(f"{name!r} is not an output name; use letters, digits and underscores")
        try:
            text = json.dumps(
                value, default=_plain, allow_nan=False, ensure_ascii=False, separators=(",", ":")
            )
            lines.append(f"{name}:={text}\n".encode())
        except (TypeError, ValueError) as error:
            _fail(f'cannot store the output "{name}": {error}')
    with open(os.environ["SIGNALBOX_VALUES"], "ab") as file:
        file.writelines(lines)


def _plain(value: Any) -> object:
    """Converts what JSON has no type for."""
    kind = type(value).__name__
    if kind in ("NaTType", "NAType"):
        return None
    if kind == "Decimal":
        return format(value, "f")
    if kind in ("UUID", "datetime64") or isinstance(value, os.PathLike):
        return str(value)
    if hasattr(type(value), "__members__"):
        return value.value
    # NumPy's tolist() turns times into integers.
    if getattr(getattr(value, "dtype", None), "kind", "") not in ("m", "M"):
        for method in ("isoformat", "tolist", "to_list", "to_pylist", "as_py"):
            if hasattr(type(value), method):
                return getattr(value, method)()
    raise TypeError(f"the type {kind} is not supported; convert it, or write an artifact")
