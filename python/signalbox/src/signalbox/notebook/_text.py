"""A run as plain text, for terminals and for exports without HTML."""

from ._progress import Picture, Progress, Table, printable
from ._training import Training


def render(progress: Progress) -> str:
    header = f"Run {progress.run_id} {progress.state.lower()} {progress.details()} {progress.url}"
    lines = [header, progress.message, *progress.log_lines()]
    for block in progress.blocks:
        if isinstance(block, Training):
            lines.append(progress.prefix(block.task) + block.summary())
        elif isinstance(block, Picture):
            lines.append(f"[Picture of statement {block.statement}]")
        else:
            lines += [*_table(block), progress.prefix(block.task) + block.summary()]
    return printable("\n".join(filter(None, lines)))


def _table(table: Table) -> list[str]:
    rows = [[column.name for column in table.columns]]
    rows += [["NULL" if cell is None else cell for cell in row] for row in table.rows]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
