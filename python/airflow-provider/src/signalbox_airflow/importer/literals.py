"""Finds the arguments of DAGs and operators that are the same each time that a file loads."""

import ast
import re
from collections import Counter
from typing import Any

_COMPUTED = object()
_DAG = re.compile(r"(.*\.)?(dag|\w*DAG|\w+Dag)")
_CHANGES_PARAMS = re.compile(r"\.params(\[.*\] .?= | .?= |\.update\()")


class _Param(dict[str, Any]):
    """The arguments of a call of Param."""


class Literals:
    """The keyword arguments of a module's calls. Whatever is not a literal equals no value."""

    def __init__(self, tree: ast.Module) -> None:
        nodes = list(ast.walk(tree))
        self._constants: dict[str, Any] = {}
        self._find_constants(tree, nodes)
        self._calls = [self._arguments(each) for each in nodes if isinstance(each, ast.Call)]
        functions = [each for each in nodes if isinstance(each, ast.FunctionDef)]
        self._dags = [each for node in functions for each in self._decorated(node, nodes)]
        decorators = {each for node in functions for each in node.decorator_list}
        for call in (e for e in nodes if isinstance(e, ast.Call) and e not in decorators):
            dag = self._dag(call, _COMPUTED)
            # The project's own function creates a DAG if it gets that DAG's id and params.
            if _is_dag(call) or ("params" in dag and dag["dag_id"] is not _COMPUTED):
                self._dags.append(dag)
        self._changes_params = bool(_CHANGES_PARAMS.search(ast.unparse(tree)))

    def has_param(self, dag_id: str, name: str, key: str, value: Any) -> bool:
        """Whether each call that may create the DAG has this argument of a Param as a literal."""
        found = (each.get("params") for each in self._creating(dag_id))
        params = (e.get(name, _COMPUTED) if isinstance(e, dict) else _COMPUTED for e in found)
        given = (each if isinstance(each, _Param) else {"default": each} for each in params)
        same = [each.get(key, _COMPUTED) == value for each in given]
        return bool(same) and all(same) and not self._changes_params

    def may_override(self, task: Any, name: str) -> bool:
        """Whether a call with the task's id may give it its own value for the DAG's param."""
        own = task.task_id.rpartition(".")[2]
        found = (each.get("params", {}) for each in self._calls if each.get("task_id") == own)
        return any(not isinstance(each, dict) or name in each for each in found)

    def texts(self, task: Any) -> set[str]:
        """The strings that each call with the task's id has, or that its default_args have."""
        own = task.task_id.rpartition(".")[2]
        calls = [e | {"task_id": None} for e in self._calls if e.get("task_id") == own]
        defaults = [each.get("default_args") for each in self._creating(task.dag_id)]
        found = (set.intersection(*map(_texts, each)) for each in (calls, defaults) if each)
        return set().union(*found)

    def _creating(self, dag_id: str) -> list[dict[str, Any]]:
        named = [each for each in self._dags if each["dag_id"] == dag_id]
        return named or [each for each in self._dags if each["dag_id"] is _COMPUTED]

    def _find_constants(self, tree: ast.Module, nodes: list[ast.AST]) -> None:
        names = [each for each in nodes if isinstance(each, ast.Name)]
        bound = Counter(each.id for each in names if not isinstance(each.ctx, ast.Load))
        bound.update(each.arg for each in nodes if isinstance(each, ast.arg))
        bound.update(each.asname or each.name for each in nodes if isinstance(each, ast.alias))
        # A list or a dict may change, unless its only use is as a keyword argument.
        passed = {each.value for each in nodes if isinstance(each, ast.keyword)}
        used = {e.id for e in names if isinstance(e.ctx, ast.Load) and e not in passed}
        for statement in tree.body:
            match statement:
                case ast.Assign([ast.Name(name)], node) | ast.AnnAssign(
                    ast.Name(name), _, ast.expr() as node
                ) if bound[name] == 1 and (isinstance(node, ast.Constant) or name not in used):
                    self._constants[name] = self._value(node)

    def _decorated(self, function: ast.FunctionDef, nodes: list[ast.AST]) -> list[dict[str, Any]]:
        """The arguments of @dag. Its function's defaults are params, unless a call has others."""
        dags = [self._dag(each, function.name) for each in function.decorator_list if _is_dag(each)]
        for dag in dags:
            calls = (e for e in nodes if isinstance(e, ast.Call) and (e.args or e.keywords))
            is_given = any(getattr(each.func, "id", "") == function.name for each in calls)
            pairs = zip(function.args.args[::-1], function.args.defaults[::-1], strict=False)
            own = {e.arg: _COMPUTED if is_given else self._value(default) for e, default in pairs}
            if isinstance(params := dag.get("params", {}), dict):
                dag["params"] = params | own
        return dags

    def _dag(self, node: ast.expr, default_id: Any) -> dict[str, Any]:
        if not isinstance(node, ast.Call):
            return {"dag_id": default_id}
        dag_id = self._value(node.args[0]) if node.args else default_id
        return {"dag_id": dag_id} | self._arguments(node)

    def _arguments(self, call: ast.Call) -> dict[str, Any]:
        return {each.arg: self._value(each.value) for each in call.keywords if each.arg}

    def _value(self, node: ast.expr) -> Any:
        match node:
            case ast.Constant(value):
                return value
            case ast.UnaryOp(ast.USub(), ast.Constant(int() | float() as number)):
                return -number
            case ast.Name(name):
                return self._constants.get(name, _COMPUTED)
            case ast.List(items) | ast.Tuple(items):
                return [self._value(each) for each in items]
            case ast.Dict(keys, values):
                own = [each.value for each in keys if isinstance(each, ast.Constant)]
                if len(own) == len(keys):
                    return dict(zip(own, map(self._value, values), strict=True))
            case ast.Call(ast.Name("dict"), [], keywords) if all(each.arg for each in keywords):
                return self._arguments(node)
            case ast.Call(ast.Name("Param") | ast.Attribute(attr="Param"), given):
                default = {"default": self._value(given[0])} if given else {}
                return _Param(self._arguments(node) | default)
        return _COMPUTED


def _is_dag(node: ast.expr) -> bool:
    return bool(_DAG.fullmatch(ast.unparse(getattr(node, "func", node))))


def _texts(value: Any) -> set[str]:
    if isinstance(value, dict | list):
        return set().union(*map(_texts, value.values() if isinstance(value, dict) else value))
    return {value} if isinstance(value, str) else set()
