"""Runs dbt in this process, through its programmatic API."""

from __future__ import annotations

import gc
import json
import os
import signal
import sys
import tempfile
from pathlib import Path
from typing import Any, NoReturn

from . import Options, Params, call, dbt_profile, one_line
from .dbt_nodes import Log, Nodes, Tables, state_of

_RESOURCE_TYPES = {
    "build": ("model", "seed", "snapshot", "test", "unit_test", "function"),
    "run": ("model",),
    "test": ("test", "unit_test"),
    "seed": ("seed",),
    "snapshot": ("snapshot",),
}


def _fail(message: object) -> NoReturn:
    sys.exit("SB-EXEC-042: " + one_line(message)[:600])


def run(options: Options, params: Params, done: set[str]) -> None:
    project = Path(options.get("project") or ".", "dbt_project.yml")
    if not project.is_file():
        _fail(f'{project} is not in the working directory; add the project to "assets"')
    url = "" if "target" in options else os.environ.get("SIGNALBOX_DATASOURCE", "")
    try:
        connection = dbt_profile.connection(url, options) if url else {}
    except ValueError as error:
        _fail(error)
    if options.get("schema") and not url:
        _fail('"schema" needs a "datasource"; otherwise the profile sets the schema')
    os.chdir(project.parent)
    os.environ.setdefault("DBT_SEND_ANONYMOUS_USAGE_STATS", "false")
    try:
        with tempfile.TemporaryDirectory(prefix="signalbox-dbt-") as scratch:
            _Invocation(options, params, connection, scratch).run(done)
    except KeyboardInterrupt:
        _fail("dbt was interrupted")


class _Invocation:
    def __init__(
        self, options: Options, params: Params, connection: dict[str, str | int], scratch: str
    ) -> None:
        self.options = options
        self.connection = connection
        self.scratch = scratch
        self.command = options.get("command", "build")
        self.vars = {name: json.loads(each[1]) for name, each in params.items()}
        self.log = Log(os.environ.get("DBT_LOG_LEVEL") == "debug")
        self.manifest: Any = None
        signal.signal(signal.SIGTERM, self._interrupt)
        self.profile = (
            dbt_profile.write(connection, scratch) if connection else self._flags("target")
        )
        # Collecting garbage among dbt's many modules takes a tenth of a short build.
        gc.disable()
        try:
            import yaml
            from dbt.cli.main import dbtRunner
        except ModuleNotFoundError as error:
            _fail(f"{error}; add dbt-core and an adapter, such as dbt-duckdb, to the requirements")
        gc.freeze()
        gc.enable()
        self.yaml, self.runner = yaml, dbtRunner

    def _interrupt(self, *_: object) -> NoReturn:
        """dbt cancels its queries, and reports their nodes as failed."""
        self.log.interrupted = True
        raise KeyboardInterrupt

    def _flags(self, *names: str) -> list[str]:
        return [f"--{name}={self.options[name]}" for name in names if self.options.get(name)]

    def _invoke(self, *arguments: str, quiet: bool = False) -> Any:
        common = ["--log-level", "none", "--no-use-colors", "--vars", self.yaml.dump(self.vars)]
        runner = self.runner(self.manifest, [] if quiet else [self.log.on_event])
        outcome = runner.invoke([*arguments, *common, *self.profile])
        if outcome.exception:
            _fail(f"dbt {arguments[0]}: {str(outcome.exception) or 'interrupted'}")
        return outcome

    def run(self, done: set[str]) -> None:
        has_packages = any(map(os.path.exists, ("packages.yml", "dependencies.yml")))
        if has_packages and not any(Path("dbt_packages").glob("*")):
            self._invoke("deps")
        # A cached parse has the paths of the directory in which it was made.
        self.manifest = self._invoke("parse", "--no-write-json", "--no-partial-parse").result
        try:
            nodes = self.log.nodes = Nodes(self.manifest, self._settings())
        except ValueError as cycle:
            _fail(cycle)
        selection = self._flags("select", "exclude", "selector")
        reused: list[str] = []
        if done and self._keeps_results():
            selected = self._list(selection)
            reused = nodes.reusable(selected, done)
            if reused and len(reused) == len(selected) and self._has_end_hook():
                reused.remove(self._harmless(reused))
            print(
                f"Reusing {len(reused)} of {len(selected)} nodes; the others are unfinished or changed"
            )
            for key in reused:
                self.log.reuse(key, done)
            selection = self._select_exactly(selected.difference(reused))
        outcome = self._invoke(self.command, *selection, *self._flags("threads"), *self._refresh())
        self._conclude(outcome, nodes, reused)

    def _harmless(self, nodes: list[str]) -> str:
        """A node that can run twice, because dbt runs no hook without a node."""
        tests = [key for key in nodes if key.startswith("test.")]
        last = self.manifest.nodes.get(nodes[-1])
        if not tests and not (last and last.config.materialized in ("view", "table", "seed")):
            _fail(
                "only the on-run-end hooks are left, which dbt cannot run alone; "
                "use retry --task to run all nodes again, or retry --done"
            )
        return (tests or nodes)[-1]

    def _has_end_hook(self) -> bool:
        return any("on-run-end" in node.tags for node in self.manifest.nodes.values())

    def _refresh(self) -> list[str]:
        value = self.options.get("full-refresh", "").lower()
        if value not in ("true", "false", ""):
            _fail(f'"full-refresh" is {value!r}; expected true or false')
        return ["--full-refresh"] if value == "true" else []

    def _settings(self) -> object:
        """What may change the result of any node."""
        project = self.yaml.safe_load(Path("dbt_project.yml").read_bytes())
        return repr(
            (
                self.vars,
                project.get("vars"),
                {**self.connection, "password": ""},
                self._flags("target", "full-refresh"),
            )
        )

    def _keeps_results(self) -> bool:
        """A profile's file database may have been in the earlier attempt's directory."""
        if self.manifest.metadata.adapter_type not in ("duckdb", "sqlite"):
            return True
        return bool(self.connection) and os.environ["SIGNALBOX_DATASOURCE"].startswith("duckdb:/")

    def _list(self, selection: list[str]) -> set[str]:
        output = ("--output", "json", "--output-keys", "unique_id config", "--no-print")
        listed = map(json.loads, self._invoke("list", *selection, *output, quiet=True).result or ())
        return {
            node["unique_id"]
            for node in listed
            if node["unique_id"].partition(".")[0] in _RESOURCE_TYPES[self.command]
            and node["config"].get("materialized") != "ephemeral"
        }

    def _select_exactly(self, keys: set[str]) -> list[str]:
        """Only the selector `result` matches by unique id, so this writes the file that it reads."""
        failure = {"status": "error", "timing": [], "thread_id": "", "execution_time": 0}
        unset = ("message", "failures", "compiled", "compiled_code", "relation_name")
        results = {
            "metadata": {
                "dbt_schema_version": "https://schemas.getdbt.com/dbt/run-results/v6.json"
            },
            "results": [
                {"unique_id": key, "adapter_response": {}, **failure, **dict.fromkeys(unset)}
                for key in keys
            ],
            "elapsed_time": 0,
        }
        Path(self.scratch, "run_results.json").write_text(json.dumps(results))
        return ["--select=result:error", "--indirect-selection=empty", "--state", self.scratch]

    def _conclude(self, outcome: Any, nodes: Nodes, reused: list[str]) -> None:
        results = {each.node.unique_id: each for each in outcome.result or ()}
        for key, result in results.items():
            self.log.finish(key, result)
        tables = Tables(self.manifest)
        for key in reused:
            tables.print_test(key, "warn" if key in self.log.warned else "pass", "reused")
        for key, result in results.items():
            tables.print_test(key, str(result.status), result.message)
        failed = [key for key, each in results.items() if state_of(each.status) == "FAILED"]
        if failed:
            more = f" and {len(failed) - 1} more" if failed[1:] else ""
            _fail(f"{nodes.names[failed[0]]}{more} failed: {results[failed[0]].message}")
        if not outcome.success:
            _fail(f"dbt {self.command} failed")
        if not results and not reused:
            _fail(f"dbt {self.command} selected no node; check the selection with dbt list")
        built = [key for key, each in results.items() if state_of(each.status) == "SUCCEEDED"]
        for key in built:
            tables.print_details(key, results[key].adapter_response.get("rows_affected"))
        for key in reused:
            tables.print_details(key, None)
        tables.print_use({*built, *reused})
        call.write_outputs({"nodes": len(results) + len(reused), "warnings": len(self.log.warned)})
