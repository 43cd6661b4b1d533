"""Calls a task's function, and writes what it returns as outputs."""

from __future__ import annotations

import importlib
import os
import sys
import types
from collections.abc import Callable

from . import Options, Params, cut, one_line, process

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, NoReturn

    from signalbox._runtime import _exchange, _expressions, _outputs, _sharing
else:
    from . import _exchange, _expressions, _outputs, _sharing

# Result files in a shared directory expire at this age. A retry refetches them from the cluster.
_RESULT_SECONDS_MAX = 7 * 24 * 3600


def run(options: Options, params: Params) -> None:
    module, _, name = options["target"].partition(":")
    prepare_path(module)
    # Read now, because the task may change its directory.
    home = os.getcwd()

    def call() -> None:
        function = find(module, name)
        try:
            settings = _expressions.settings(params)
            origin = "" if "version" in settings else options.get("origin", "")
            function, arguments = _expressions.bound(function, params, home, origin == "0.5")
            if origin == "unknown" and settings:
                _report_difference(function, params, home, arguments)
            name_of_files = "-".join(os.environ.get("SIGNALBOX_" + x, "") for x in ("RUN", "TASK"))
            files = _outputs.Files(home, name_of_files, options.get("no-results", ""))
            watch = _outputs.Watch(arguments if "version" in settings else {}, files, settings)
            # A task of a YAML job, or of a flow, is not written as if it shared anything.
            is_shared = type(function).__name__ == "Task"
            own = home if "artifacts" in options else None
            sharing = _sharing.Watch(function, None, own) if is_shared else None
            missing = _sharing.missing_paths(params, settings)
            result = _finished(function, _call(function, arguments))
            _sharing.check_paths(missing)
            watch.ended()
            lists = options.get("lists", "").split(",")
            outputs = _outputs.of(function, result, files, lists, settings | {"origin": origin})
            if sharing:
                sharing.ended(options.get("artifacts", "").splitlines(), params, outputs)
            _write(outputs, home)
        except _exchange.ExchangeError as error:
            _fail(str(error))

    def script() -> None:
        import runpy

        os.environ.update({"SIGNALBOX_PARAM_" + key: each[0] for key, each in params.items()})
        runpy.run_path(os.path.abspath(module), run_name="__main__")
        _finished(None, None)

    def work() -> None:
        try:
            (call if name else script)()
        except BaseException as error:
            if steps := sys.modules.get("signalbox._step_call"):
                steps.failed(error)
            raise

    process.guarded(work)


def _finished(function: object, result: object) -> object:
    """Waits for the steps that the task has submitted, and checks its calls of steps."""
    futures = sys.modules.get("signalbox._futures")
    result = futures.finish(result) if futures else result
    if steps := sys.modules.get("signalbox._step_call"):
        steps.ended(function)
    return result


def _report_difference(function: Any, params: Params, home: str, given: dict[str, Any]) -> None:
    """Reports if release 0.5 passed an argument differently. Runs first, as the call may fail."""
    import json

    release05 = importlib.import_module("._release05", __package__)
    if text := release05.difference(function, params, home, given):
        _write({_outputs.DIFFERENCE: json.dumps(text)}, home)


def prepare_path(module: str) -> None:
    sys.path[:0] = [os.path.abspath(path) for path in (".", "src") if os.path.isdir(path)]
    if module.endswith(".py"):
        if not os.path.isfile(module):
            _fail(f'{module} is not in the working directory; add it to "assets"')
        sys.path.insert(0, os.path.dirname(os.path.abspath(module)))
    else:
        sys.argv[0] = module


def _fail(message: str) -> NoReturn:
    sys.exit("SB-EXEC-041: " + cut(one_line(message), 600))


def find(source: str, name: str) -> Any:
    module = os.path.basename(source)[:-3] if source.endswith(".py") else source
    try:
        found: Any = importlib.import_module(module)
    except ModuleNotFoundError as error:
        if f"{module}.".startswith(f"{error.name}."):
            _fail(
                f'there is no module {module}; add it to "assets" or to the requirements. Outside'
                " the working directory and src/, it needs a pyproject.toml with a build system"
            )
        raise
    for part in name.split("."):
        found = getattr(found, part, None)
    if not callable(found):
        _fail(f"{source} has no function {name}")
    return found


def _call(function: Callable[..., Any], arguments: dict[str, Any]) -> object:
    if hasattr(function, "is_signalbox_task"):
        function = function.function  # type: ignore[attr-defined]
    try:
        result = function(**arguments)
    except TypeError as error:
        if error.__traceback__ and not error.__traceback__.tb_next:
            _fail(f'{error}; "params" has {", ".join(arguments) or "nothing"}')
        raise
    if isinstance(result, types.CoroutineType):
        import asyncio

        return asyncio.run(result)
    return result


def write_outputs(values: dict[str, int]) -> None:
    _write({name: str(value) for name, value in values.items()}, "")


def _write(outputs: dict[str, str], home: str) -> None:
    if not outputs:
        return
    try:
        lines = [f"{name}:={text}\n".encode() for name, text in outputs.items()]
    except ValueError as error:
        _fail(f"cannot pass on the result: {error}")
    with open(os.environ["SIGNALBOX_VALUES"], "ab") as file:
        file.writelines(lines)
    if any(_exchange.RESULTS in text for text in outputs.values()):
        _remove_old_results(os.path.join(home, _exchange.RESULTS), "".join(outputs.values()))


def _remove_old_results(directory: str, in_use: str) -> None:
    import contextlib
    import time

    with contextlib.suppress(OSError):
        for each in os.scandir(directory):
            age = time.time() - each.stat().st_ctime
            if age > _RESULT_SECONDS_MAX and each.name[0] != "." and each.name not in in_use:
                os.remove(each.path)
