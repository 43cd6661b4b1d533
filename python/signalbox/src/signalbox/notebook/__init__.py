"""The %%signalbox magic for Jupyter and IPython. Load it with `%load_ext signalbox.notebook`."""

from typing import Any

from IPython.core.magic import no_var_expand

from . import _magics

__all__ = ["load_ipython_extension"]


def load_ipython_extension(shell: Any) -> None:
    """Registers %%signalbox and %signalbox. IPython calls it for %load_ext."""

    def signalbox(line: str, cell: str | None = None) -> None:
        _magics.execute(line, cell, shell.user_ns)

    parsers = _magics.cell_parser(), _magics.line_parser()
    signalbox.__doc__ = "\n".join(parser.format_help() for parser in parsers)
    shell.register_magic_function(no_var_expand(signalbox), "line_cell")
