"""Gives Airflow and Signalbox the same updates, and compares the runs that they start.

Each run must start at the same step, with the same updates. SIGNALBOX_AIRFLOW_SEEDS sets the number
of sequences. The known differences are in docs/reference/airflow-import.md.
"""

import itertools
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx
import pytest
from asset_sequences import FIXED_SEEDS, SEED, Consumer, Step, consumers, steps

from signalbox_testing import Server, wait_until

SEEDS = range(int(os.environ.get("SIGNALBOX_AIRFLOW_SEEDS", "6" if SEED else "3")))
TIMEOUT_S = 300
# By consumer, each run's step, its kind, and the steps of its updates.
Started = dict[str, list]


@pytest.fixture(scope="module")
def airflow_runs(tmp_path_factory: pytest.TempPathFactory) -> list[Started]:
    home = tmp_path_factory.mktemp("assets")
    (home / "dags").mkdir()
    for name in ("asset_sequences.py", "asset_dags.py"):
        shutil.copy(Path(__file__).with_name(name), home / "dags")
    settings = {
        "AIRFLOW_HOME": str(home),
        "AIRFLOW__CORE__DAGBAG_IMPORT_TIMEOUT": str(TIMEOUT_S),
        "SEEDS": str(len(SEEDS)),
    }
    process = subprocess.run(
        [sys.executable, home / "dags/asset_dags.py", home / "runs.json"],
        env=os.environ | settings,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=TIMEOUT_S * len(SEEDS),
        check=False,
    )
    assert process.returncode == 0, process.stdout[-5000:]
    return json.loads((home / "runs.json").read_text())


@pytest.fixture(scope="module")
def http(tmp_path_factory: pytest.TempPathFactory) -> Iterator[httpx.Client]:
    with Server(tmp_path_factory.mktemp("triggers") / "data") as server:
        url = f"http://{server.http_address}/v1"
        with httpx.Client(base_url=url, timeout=TIMEOUT_S, trust_env=False) as client:
            yield client


@pytest.mark.parametrize("seed", SEEDS)
def test_updates_start_the_same_runs(
    seed: int, airflow_runs: list[Started], http: httpx.Client
) -> None:
    for name, runs in Signalbox(http, seed).follow().items():
        assert as_airflow_lists_them(runs, steps(seed)) == airflow_runs[seed][name], name
        triggered = [run for run in runs if run[1] == "dataset"]
        for (earlier_step, _, _), (_, _, updates) in itertools.pairwise(triggered):
            assert min(updates) > earlier_step, f"{name} has left an update for a later run"


def test_sequences_merge_updates_and_keep_them_across_ticks(airflow_runs: list[Started]) -> None:
    causes, kept = set(), False
    for seed in SEEDS[:FIXED_SEEDS]:
        for runs in airflow_runs[seed].values():
            assert any(len(updates) > 0 for _, _, updates in runs)
            ticks = [step for step, kind, _ in runs if kind == "scheduled"]
            for step, _, updates in runs:
                if len(updates) > 1:
                    causes.add(steps(seed)[step].action)
                    kept |= any(updates[0] < tick < step for tick in ticks)
    assert causes == {"update", "succeed", "fail"}
    assert kept


def as_airflow_lists_them(runs: list, sequence: list[Step]) -> list:
    """Airflow ends a run's list at the latest first update of an asset. The next has the rest."""
    result, rest = [], []
    for step, kind, updates in runs:
        listed = updates
        if kind == "dataset":
            firsts = {sequence[update].target: update for update in reversed(updates)}
            count = updates.index(max(firsts.values())) + 1
            listed, rest = rest + updates[:count], updates[count:]
        result.append([step, kind, listed])
    return result


def document(name: str, consumer: Consumer) -> dict[str, str]:
    """A triggered run lives until the test answers its approval. A scheduled one ends at once."""
    task = {"wait-for": {"approval": "End?"}, "if": 'run.kind == "dataset"'}
    job = {"name": name, "on": consumer.condition | {"windows": False}, "tasks": {"task": task}}
    if consumer.scheduled:
        job["schedule"] = {"every": "1s"}
    if consumer.runs_max > 1:
        job["concurrency"] = {"at-most": consumer.runs_max}
    return {"name": name, "text": json.dumps(job)}


class Signalbox:
    """Its schedules follow the real clock, so a `tick` waits for the next scheduled run."""

    def __init__(self, http: httpx.Client, seed: int) -> None:
        self.http = http
        self.seed = seed
        self.jobs = consumers(seed)
        self.live = {name: [] for name in self.jobs}
        self.started = {name: [] for name in self.jobs}

    def follow(self) -> Started:
        documents = [document(name, consumer) for name, consumer in self.jobs.items()]
        self.call("/jobs:apply", {"documents": documents, "prune": True})
        for number, step in enumerate(steps(self.seed)):
            self.act(number, step)
            for run in self.runs("states=QUEUED&states=RUNNING", "dataset"):
                if run["id"] not in self.live[run["name"]]:
                    self.live[run["name"]].append(run["id"])
                    self.record(number, "dataset", run)
        for name in self.jobs:
            self.call(f"/jobs/{name}:pause", {})
            for run in self.live[name]:
                self.call(f"/runs/{run}:cancel", {})
        return self.started

    def act(self, number: int, step: Step) -> None:
        if step.action == "update":
            self.call(f"/datasets/{step.target}:update", {"fields": {"step": str(number)}})
        elif step.action == "tick":
            for name, consumer in self.jobs.items():
                if consumer.scheduled:
                    self.record(number, "scheduled", self.next_scheduled_run(name))
        elif self.live[step.target]:
            answer = "reject" if step.action == "fail" else "approve"
            path = f"/runs/{self.live[step.target].pop(0)}:{answer}"
            wait_until(path, lambda: self.http.post(path, json={"task": "task"}).is_success)

    def next_scheduled_run(self, name: str) -> dict:
        query = f"name={name}"
        earlier = {run["id"] for run in self.runs(query, "schedule")}
        return wait_until(
            f"{name} is scheduled",
            lambda: [run for run in self.runs(query, "schedule") if run["id"] not in earlier],
        )[0]

    def record(self, number: int, kind: str, run: dict) -> None:
        updates = self.call(f"/runs/{run['id']}:datasets").get("startedBy", [])
        numbers = sorted(int(update["fields"]["step"]) for update in updates)
        self.started[run["name"]].append([number, kind, numbers])

    def runs(self, query: str, cause: str) -> list[dict]:
        listed = self.call(f"/runs?pageSize=100&causes={cause}&{query}").get("runs", [])
        return [run for run in listed if run["name"] in self.jobs]

    def call(self, path: str, body: dict | None = None) -> Any:
        response = self.http.request("GET" if body is None else "POST", path, json=body)
        assert response.is_success, response.text
        return response.json()
