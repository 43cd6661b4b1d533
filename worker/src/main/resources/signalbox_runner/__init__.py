"""Runs Python and dbt tasks. The worker sends this package to each attempt as one script.

It needs only the standard library of Python 3.9. Every task pays for its imports, so slow modules
are imported where they are used.
"""

from __future__ import annotations

import os
import sys

Options = dict[str, str]
Params = dict[str, list[str]]
"""By name: the text of a value, and its JSON."""

_INSIDE = "--in-environment"


def one_line(text: object) -> str:
    return " ".join(str(text).split())


def main(kind: str, options: Options, params: Params, done: list[str]) -> None:
    """`done` has the fingerprints of the child tasks that need not run again."""
    if sys.argv[1:] != [_INSIDE]:
        from . import environment

        python = environment.activate(options) or sys.executable
        os.execv(python, [python, sys.argv[0], _INSIDE])
    del sys.argv[1:]
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    if kind == "dbt":
        from . import dbt_task

        dbt_task.run(options, params, set(done))
    else:
        from . import call

        call.run(options["target"], params)
