"""Runs dbt in this process, through its programmatic API."""

from __future__ import annotations

import gc
import itertools
import json
import os
import re
import shutil
import signal
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, NoReturn

from . import Options, Params, call, cut, dbt_profile, dbt_warnings, one_line, rejects, warn
from .dbt_batches import Batches, window
from .dbt_log import Log, message_of, ran_token, state_of
from .dbt_nodes import Nodes, digest, is_source
from .dbt_tables import SCHEMA, State, Tables

_RESOURCE_TYPES = {
    "build": ("model", "seed", "snapshot", "test", "unit_test", "function"),
    "run": ("model",),
    "test": ("test", "unit_test"),
    "seed": ("seed",),
    "snapshot": ("snapshot",),
}
_HAS_A_KEY = re.compile(
    r"(-[smtf]|--(select(or)?|models?|exclude|vars|target|threads|full-refresh|defer|state"
    r"|profile|(profiles|project)-dir))(=.*)?",
    re.DOTALL,
)
_CHANGES_SELECTION = re.compile(r"--((exclude-)?resource-types?|indirect-selection)\b|-[sm].")
_OF_NODES = ("models", "seeds", "snapshots", "tests", "data_tests", "unit_tests", "sources")
_AFFECTS_NODES = re.compile(r"DBT_(?!ENV_|.*(LOG|DEBUG|_PATH|_DIR))")
_MAY_SELECT_NOTHING = re.compile(r"--selector=|\b(state|source_status):")
_TRUE = ("1", "true", "t", "yes", "y", "on")
_LOCKED = ("Could not set lock on file", "Conflicting lock")
_SQL_CHARS_MAX = 8 << 20


def _fail(message: object, advice: str = "") -> NoReturn:
    sys.exit("SB-EXEC-042: " + cut(one_line(message), 600) + advice)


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
        numbered = (name for name in options if name.startswith("args."))
        self.args = [options[name] for name in sorted(numbered, key=lambda name: int(name[5:]))]
        for each in filter(_HAS_A_KEY.fullmatch, self.args):
            _fail(f'{each} cannot be in "args"; use the keys of "dbt", "params" and "datasource"')
        self.log = Log(os.environ.get("DBT_LOG_LEVEL") == "debug")
        self.selectors = dbt_warnings.Selectors()
        self.manifest: Any = None
        self.skipped: list[str] = []
        self.left: set[str] = set()
        """The selected nodes that a retry does not run."""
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
        """Handles SIGTERM like Ctrl-C, on which dbt cancels its queries and fails their nodes."""
        self.log.interrupted = True
        raise KeyboardInterrupt

    def _flags(self, *names: str) -> list[str]:
        return [f"--{name}={self.options[name]}" for name in names if self.options.get(name)]

    def _invoke(self, *arguments: str, quiet: bool = False) -> Any:
        common = ["--log-level", "none", "--no-use-colors", "--vars", self.yaml.dump(self.vars)]
        callbacks = [self.selectors.on_event, *([] if quiet else [self.log.on_event])]
        runner = self.runner(self.manifest, callbacks)
        outcome = runner.invoke([*arguments, *common, *self.profile])
        pause = 0.0
        # Retrying on a locked DuckDB file is safe: the adapter opens it before anything runs.
        while any(text in str(outcome.exception) for text in _LOCKED):
            if not pause:
                print("Waiting for the DuckDB file, which another process has open")
            pause = min(5, 2 * pause or 0.25)
            time.sleep(pause)
            outcome = runner.invoke([*arguments, *common, *self.profile])
        if outcome.exception:
            _fail(f"dbt {arguments[0]}: {str(outcome.exception) or 'interrupted'}")
        return outcome

    def run(self, done: set[str]) -> None:
        project = self.yaml.safe_load(Path("dbt_project.yml").read_bytes())
        state = self._state(project)
        has_packages = any(map(os.path.exists, ("packages.yml", "dependencies.yml")))
        if has_packages and not any(Path("dbt_packages").glob("*")):
            self._invoke("deps")
        # Parse from scratch, because a cached parse has the paths of another attempt's directory.
        self.manifest = self._invoke("parse", "--no-write-json", "--no-partial-parse").result
        if self.connection:
            self.manifest.metadata.env[SCHEMA] = self.connection["schema"]
        dbt_warnings.check_variables(self.options.get("empty", "").split(), self.manifest, project)
        dbt_warnings.check_conditions(self.vars, self.manifest)
        if self.command == "run-operation":
            return self._operate(state)
        try:
            nodes = Nodes(self.manifest, self._settings(project))
            batches = Batches(nodes, done, time.time())
            times = batches.flags(self._event_time())
        except ValueError as error:
            _fail(error)
        self.log.begin(nodes, batches, done)
        selection = [*self._flags("select", "exclude", "selector"), *state]
        if state and self.options.get("schema") and self.command in _RESOURCE_TYPES:
            self._protect_state(nodes, selection)
        if selection and rejects("dbt.empty-selector") and self.command in _RESOURCE_TYPES:
            self._list(selection)
            self.selectors.report(stops=True)
        reused: list[str] = []
        running = set(nodes.all)
        if self._may_reuse(done):
            reused, running = self._reuse(nodes, self._list(selection), done)
            selection = self._select_exactly(running)
        batches.extend(running)
        for key in filter(self.log.appends, () if self._refreshes() else running):
            if ran_token(key) in done:
                self.log.warnings[key] = "it is incremental, and keeps the earlier attempt's rows."
        switches = [*self._switch("full-refresh"), *self._switch("defer"), *self._flags("threads")]
        outcome = self._invoke(*self.command.split(), *selection, *times, *switches, *self.args)
        self.selectors.report(stops=False)
        self._conclude(outcome, nodes, reused, done)

    def _state(self, project: dict[str, Any]) -> list[str]:
        """Copies the manifest for dbt's --state before dbt overwrites it. Returns the flags."""
        job, source = self.options.get("state"), os.environ.get("DBT_STATE")
        if job:
            source = os.environ.get("DBT_TARGET_PATH") or project.get("target-path", "target")
            if "has-state" not in self.options:
                _fail(f"the state of {job} is only given to runs that a user or a client starts")
            if not Path(source, "manifest.json").is_file():
                _fail(f"the artifacts of {job} lack this project's {source}/manifest.json")
        for name in ("manifest.json", "sources.json") if source else ():
            if Path(str(source), name).is_file():
                shutil.copy(Path(str(source), name), self.scratch)
        return ["--state", self.scratch] if job else []

    def _protect_state(self, nodes: Nodes, selection: list[str]) -> None:
        """Fails if the project ignores `schema`, and so would replace a relation of production."""
        job, state = self.options["state"], State(Path(self.scratch, "manifest.json"))
        own = os.environ.get("SIGNALBOX_JOB", "")
        shared = state.shared(
            nodes.all, "--store-failures" in self.args or _is_on("STORE_FAILURES")
        )
        if not shared or job in (own, own.rpartition("/")[2], "default/" + own):
            return
        names = dbt_warnings.listed({shared[key] for key in self._list(selection) & shared.keys()})
        if names and state.has_schema(self.options["schema"]):
            warn("dbt.same-schema", f"{job} has the same schema, so this task replaces {names}")
        elif names:
            _fail(
                f"nothing was built, because the task would write relations of {job}: {names}",
                '. They ignore "schema"; make generate_schema_name and a snapshot\'s target_schema'
                " use target.schema, or exclude them",
            )

    def _event_time(self) -> str:
        given = any(each.startswith(("--event-time", "--sample")) for each in self.args)
        if given or "DBT_EVENT_TIME_START" in os.environ or self.command not in ("build", "run"):
            return "given"
        # A full refresh ignores the run's window, or the table would lose all other windows.
        default = "none" if os.environ.get("SIGNALBOX_RULES") == "0.4" else ""
        return "none" if self._refreshes() else self.options.get("event-time", default)

    def _refreshes(self) -> bool:
        return bool(self._switch("full-refresh")) or _is_on("FULL_REFRESH")

    def _operate(self, state: list[str]) -> None:
        macro = self.options["macro"]
        package, _, name = macro.rpartition(".")
        heads = (
            each.macro_sql.partition("%}")[0]
            for each in self.manifest.macros.values()
            if each.name == name and package in ("", each.package_name)
        )
        accepted = set(re.findall(r"[(,]\s*(\w+)", " ".join(heads)))
        own = self.yaml.dump({key: self.vars[key] for key in accepted & self.vars.keys()})
        arguments = ("--args", own, *state, *self._switch("defer"), *self.args)
        outcome = self._invoke("run-operation", macro, *arguments)
        if not outcome.success:
            _fail(f"{macro} failed: {' '.join(map(message_of, outcome.result.results))}")
        print("[dbt.tables] total: 0 read, 0 built")

    def _may_reuse(self, done: set[str]) -> bool:
        if not done or self.command not in _RESOURCE_TYPES:
            return False
        possible = self._keeps_results() and not any(map(_CHANGES_SELECTION.match, self.args))
        if not possible and "chosen:" in done:
            _fail("this task cannot run only some nodes again; retry the whole dbt task")
        return possible

    def _reuse(
        self, nodes: Nodes, selected: set[str], done: set[str]
    ) -> tuple[list[str], set[str]]:
        """Reports the nodes that a retry omits. Returns the reused nodes, and the nodes to run."""
        # A retry of chosen nodes marks each other node "keep:" if it succeeded, or else "skip:".
        kept = {key for key in selected if "keep:" + nodes.names[key] in done}
        self.skipped = sorted(key for key in selected if "skip:" + nodes.names[key] in done)
        outdated = nodes.following(key for key in selected if not nodes.has_succeeded(key, done))
        reused = [key for key in nodes.fingerprints if key in selected and key not in outdated]
        running = (selected & outdated).difference(kept, self.skipped)
        if reused and not running and nodes.hooks("on-run-start", "on-run-end"):
            running.add(self._harmless(reused))
            reused.remove(*running)
        self.left = selected - running
        print(f"Reusing {len(reused)} of {len(selected)} nodes, and running {len(running)}")
        for key in reused:
            self.log.reuse(key, done)
        for key in sorted(kept & outdated):
            self.log.keep_outdated(key)
        for key in self.skipped:
            self.log.report(key, "SKIPPED", message="it has not succeeded, and was not selected")
        return reused, running

    def _harmless(self, nodes: list[str]) -> str:
        """Picks a node that is safe to run again, because dbt runs no hook without a node."""
        tests = [key for key in nodes if key.startswith("test.")]
        last = self.manifest.nodes.get(nodes[-1])
        if not tests and not (last and last.config.materialized in ("view", "table", "seed")):
            _fail(
                "only the on-run-end hooks are left, which dbt cannot run alone; "
                "use retry --task to run all nodes again, or retry --done"
            )
        return (tests or nodes)[-1]

    def _switch(self, name: str) -> list[str]:
        value = self.options.get(name, "").lower()
        if value not in ("true", "false", ""):
            _fail(f'"{name}" is {value!r}; expected true or false')
        return ["--" + name] if value == "true" else []

    def _settings(self, project: dict[str, Any]) -> object:
        """The settings that can change any node's result, and so are in every fingerprint."""
        return (
            self.vars,
            Path("vars.yml").read_text("utf-8") if os.path.isfile("vars.yml") else "",
            {key: each for key, each in project.items() if key not in (*_OF_NODES, "on-run-end")},
            # Pass a digest, or `Nodes` would see the database file's path and hash its content.
            digest(dbt_profile.without_secrets(self.connection))
            if self.connection
            else _own_profiles(),
            self._flags("target", "full-refresh", "defer", "event-time"),
            self.args,
            window(),
            sorted(each for each in os.environ.items() if _AFFECTS_NODES.match(each[0])),
            self.manifest.metadata.dbt_version,
        )

    def _keeps_results(self) -> bool:
        """Whether tables survive until a retry. Those in the attempt's directory do not."""
        if self.manifest.metadata.adapter_type not in ("duckdb", "sqlite"):
            return True
        return bool(self.connection) and os.environ["SIGNALBOX_DATASOURCE"].startswith("duckdb:/")

    def _list(self, selection: list[str]) -> set[str]:
        """The nodes that the command would run."""
        arguments = [*selection, "--output", "json", "--output-keys", "unique_id config"]
        selects = False
        for each in self.args:
            selects = bool(_CHANGES_SELECTION.match(each)) if each.startswith("-") else selects
            arguments += [each] if selects else []
        # `dbt list` obeys DBT_*RESOURCE_TYPES, so unset them if the real command ignores them.
        for parts in itertools.product(("", "ENGINE_"), ("", "EXCLUDE_")):
            if self.command not in ("build", "test"):
                os.environ.pop("DBT_{}{}RESOURCE_TYPES".format(*parts), None)
        listed = map(
            json.loads, self._invoke("list", *arguments, "--no-print", quiet=True).result or ()
        )
        return {
            node["unique_id"]
            for node in listed
            if node["unique_id"].partition(".")[0] in _RESOURCE_TYPES[self.command]
            and node["config"].get("materialized") != "ephemeral"
        }

    def _select_exactly(self, keys: set[str]) -> list[str]:
        """Selects nodes by id: marks them failed in a run_results.json, and uses `result:error`."""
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

    def _conclude(self, outcome: Any, nodes: Nodes, reused: list[str], done: set[str]) -> None:
        results = {each.node.unique_id: each for each in outcome.result or ()}
        for key, result in results.items():
            self.log.finish(key, result)
        tables = Tables(self.manifest, nodes)
        # If a node was skipped, omit reused tests: their passes would hide earlier failures.
        for key in () if self.skipped else reused:
            tables.print_test(key, "warn" if key in self.log.warnings else "pass", "reused")
        for key, result in results.items():
            if is_source(key):
                tables.print_freshness(key, result, message_of(result))
            tables.print_test(key, str(result.status), result.message)
        failed = [key for key, each in results.items() if state_of(each.status) == "FAILED"]
        compiled = {key: results[key].node for key in (*failed, *results)}
        self._describe([*compiled.values(), *(nodes.all[key] for key in reused)], tables)
        if failed:
            _fail(
                f"{_first_of(failed, nodes)} failed: {message_of(results[failed[0]])}",
                _advice(
                    nodes,
                    [key for key in failed if results[key].status == "fail"],
                    {*results, *self.left},
                ),
            )
        if not outcome.success:
            _fail(f"dbt {self.command} failed")
        if self.skipped:
            others = _first_of(self.skipped, nodes)
            _fail(f"the selected nodes have succeeded, but not {others}; use retry --failed")
        compares = _MAY_SELECT_NOTHING.search(
            " ".join(self._flags("select", "exclude", "selector"))
        )
        if not results and not reused and not (compares and "state" in self.options):
            _fail(f"dbt {self.command} selected no node; check the selection with dbt list")
        built = [key for key, each in results.items() if state_of(each.status) == "SUCCEEDED"]
        rows = dbt_profile.count_rows(self.connection, [results[key].node for key in built])
        for key in built:
            tables.print_build(key, results[key], rows.get(key))
        # "recorded:" in `done` means an earlier run recorded the reused nodes' dataset updates.
        updated = [*built, *(() if "recorded:" in done else reused)]
        for key in updated:
            tables.print_details(key)
        succeeded = {key for key in updated if not is_source(key)}
        tables.print_use(succeeded, filter(is_source, results), self.left)
        counts = {"nodes": len(results) + len(reused), "warnings": len(self.log.warnings)}
        call.write_outputs(counts)
        dbt_warnings.report_nodes(self.log.warnings, nodes)

    def _describe(self, described: list[Any], tables: Tables) -> None:
        """Logs each node's table, description and SQL. Caps the SQL to leave room in the log."""
        room = _SQL_CHARS_MAX
        for node in described:
            key = node.unique_id
            sql = (getattr(node, "compiled_code", None) or "").strip()
            room -= len(sql)
            self.log.text(key, "table", tables.name(key))
            self.log.text(key, "description", node.description)
            self.log.text(key, "sql", sql if room >= 0 else "")


def _is_on(flag: str) -> bool:
    return any(os.environ.get(f"DBT_{each}{flag}", "").lower() in _TRUE for each in ("", "ENGINE_"))


def _advice(nodes: Nodes, failed: list[str], selected: set[str]) -> str:
    """Suggests a retry that reloads the tested data. `retry --failed` would test the old rows."""
    copies = nodes.first_copies([key for key in failed if key.startswith("test.")], selected)
    if not copies:
        return ""
    task, run_id = (os.environ.get("SIGNALBOX_" + each, "") for each in ("TASK", "RUN"))
    names = " --task ".join(sorted(f"{task}.{nodes.names[key]}" for key in copies))
    return (
        ". If you correct the source data, run: "
        f"signalbox retry {run_id} --task {names if len(names) <= 200 else task} --downstream"
    )


def _first_of(keys: list[str], nodes: Nodes) -> str:
    return nodes.names[keys[0]] + (f" and {len(keys) - 1} more" if keys[1:] else "")


def _own_profiles() -> list[str]:
    homes = (os.environ.get("DBT_PROFILES_DIR", "."), ".", os.path.expanduser("~/.dbt"))
    files = (Path(home, "profiles.yml") for home in homes)
    return [file.read_text("utf-8") for file in files if file.is_file()][:1]
