"""Refuses the uses of placeholders that Python gives no object a chance to intercept."""

from __future__ import annotations

import ast
import dis
import inspect
import types
from collections.abc import Iterator
from typing import Any

from signalbox._flow import Job, JobError, Task, TaskDecorator

_TO_TEXT = ("str", "repr", "format")
# These leave a placeholder inside a text as it is.
_SAFE_METHODS = ("strip", "lstrip", "rstrip", "join")


def check(function: Any) -> None:
    """Raises a JobError at the line of the job's function that has such a use."""
    try:
        lines, first = inspect.getsourcelines(function)
        indented = lines[0][0].isspace()
        tree = ast.parse("if 1:\n" * indented + "".join(lines))
    except (OSError, SyntaxError):
        return
    for node in _Uses(function).wrong(tree):
        error = JobError(
            f"`{ast.unparse(node)}` needs a value that is known only when the job runs; pass it to"
            " a task, compare it with == in job.when, or format a time as in f'{day:%Y%m}'"
        )
        source = "\n" * (first + node.lineno - 2 - indented) + "raise error"
        code = compile(source, function.__code__.co_filename, "exec")
        exec(code, {"error": error})  # noqa: S102 - This gives the traceback the user's line.


class _Uses:
    def __init__(self, function: Any) -> None:
        self.globals = function.__globals__
        self.params = set(inspect.signature(function).parameters)
        self.values = set(self.params)
        self.texts: set[str] = set()

    def wrong(self, node: ast.AST) -> Iterator[ast.expr]:
        if isinstance(node, ast.expr) and self.is_wrong(node):
            yield node
        for child in ast.iter_child_nodes(node):
            yield from self.wrong(child)
        if isinstance(node, ast.Assign):
            names = set(map(ast.unparse, node.targets))
            is_text, is_value = self.is_text(node.value), self.is_value(node.value)
            self.texts = self.texts | names if is_text else self.texts - names
            self.values = self.values | names if is_value else self.values - names
            self.params -= names

    def is_wrong(self, node: ast.expr) -> bool:
        if isinstance(node, ast.Compare):
            operands = [node.left, *node.comparators]
            by_identity = any(isinstance(each, (ast.Is, ast.IsNot)) for each in node.ops)
            return any(map(self.is_param if by_identity else self.is_text, operands))
        if isinstance(node, ast.Call) and node.args:
            called, first = ast.unparse(node.func), node.args[0]
            return (called in ("isinstance", "type") and self.is_param(first)) or (
                called == "len" and self.is_text(first)
            )
        if isinstance(node, (ast.Attribute, ast.Subscript)):
            return getattr(node, "attr", "") not in _SAFE_METHODS and self.is_text(node.value)
        return False

    def is_param(self, node: ast.AST) -> bool:
        return isinstance(node, ast.Name) and node.id in self.params

    def is_value(self, node: ast.AST) -> bool:
        called = False
        while isinstance(node, (ast.Attribute, ast.Subscript, ast.Call)):
            called |= isinstance(node, ast.Call)
            node = node.func if isinstance(node, ast.Call) else node.value
        name = getattr(node, "id", "")
        is_task = isinstance(self.globals.get(name), (Task, Job, TaskDecorator))
        return name in self.values or (called and is_task)

    def is_text(self, node: ast.AST) -> bool:
        """Whether it is a string with a placeholder in it."""
        if isinstance(node, (ast.JoinedStr, ast.FormattedValue, ast.BinOp)):
            parts = list(ast.iter_child_nodes(node))
        elif isinstance(node, ast.Call) and ast.unparse(node.func).rpartition(".")[2] in _TO_TEXT:
            parts = [*node.args, *(each.value for each in node.keywords)]
        else:
            return isinstance(node, ast.Name) and node.id in self.texts
        return any(self.is_value(each) or self.is_text(each) for each in parts)


def globals_read(code: types.CodeType) -> Iterator[str]:
    yield from (each.argval for each in dis.get_instructions(code) if each.opname == "LOAD_GLOBAL")
    for inner in code.co_consts:
        if isinstance(inner, types.CodeType):
            yield from globals_read(inner)
