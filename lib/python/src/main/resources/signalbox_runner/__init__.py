"""Runs Python and dbt tasks. The worker sends this package to each attempt as one script.

It needs only the standard library of Python 3.9. Every task pays for its imports, so slow modules
are imported where they are used.
"""

from __future__ import annotations

import gc
import os
import sys

Options = dict[str, str]
Params = dict[str, list[str]]
"""Maps each argument's name to its value as text and as JSON."""

INSIDE = "--in-environment"


def one_line(text: object) -> str:
    return " ".join(str(text).split())


def cut(text: str, chars_max: int) -> str:
    """Truncates text. The ellipsis tells the worker to mask a secret that was cut short."""
    return text if len(text) <= chars_max else text[: chars_max - 1] + "…"


def rejects(code: str) -> bool:
    """Whether this warning fails the task, because the task is strict and does not accept it."""
    strict, *accepted = os.environ.get("SIGNALBOX_STRICT", "").split(",")
    return strict == "true" and code not in accepted


def warn(code: str, text: str, stops: bool = True) -> None:
    """Adds a warning to the run's result. With `stops`, a task that rejects it ends at once."""
    text = cut(one_line(text), 800)
    print("Warning: " + text, flush=True)
    # The CLI also runs this package, to compile and check jobs.
    if "SIGNALBOX_VALUES" in os.environ:
        with open(os.environ["SIGNALBOX_VALUES"], "ab") as file:
            file.write(f"signalbox_warning={code}: {text}\n".encode(errors="replace"))
        if stops and rejects(code):
            sys.exit(f"the task is strict, and does not accept {code}: {text}")


def main(
    sdk: dict[str, str], kind: str, options: Options, params: Params, items: list[str]
) -> None:
    """Runs the task. `sdk` maps the file names of the package `signalbox` to their source.

    `items` are a command's arguments, or the fingerprints of the dbt nodes that need not run again.
    """
    if sys.argv[1:] != [INSIDE]:
        from . import environment

        python = environment.activate(options) or sys.executable
        if kind == "python":
            # Each task evaluates an expression such as list(set(names)) itself, and all must agree.
            os.environ.setdefault("PYTHONHASHSEED", "1")
        if "SIGNALBOX_WARM_VARIABLES" in os.environ:
            from . import warm

            warm.delegate(python, options, params)
        os.execvp(python, [python, sys.argv[0], INSIDE])
    del sys.argv[1:]
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    from . import process

    process.supply(sdk)
    if kind == "python":
        from . import call
    # The runner's objects live until exit, so the garbage collector need not scan them.
    gc.freeze()
    gc.enable()
    if kind == "dbt":
        from . import dbt_task

        dbt_task.run(options, params, set(items))
    elif kind == "python":
        call.run(options, params)
    elif kind in ("command", "script"):
        process.replace(items, kind == "script")
    else:
        import atexit

        from . import tools

        # Skip garbage collection and finalization: they cost a quarter of pandas' import time.
        gc.disable()
        tools.run(kind, options, items)
        atexit._run_exitfuncs()
        sys.stdout.flush()
        os._exit(0)
