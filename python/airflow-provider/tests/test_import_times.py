"""Compares the times and intervals of imported schedules with those of Airflow's timetables."""

import json
import os
import random
import subprocess
import zoneinfo
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone

import pytest
from importing import TESTS, import_dags, python_of, write_dag

from signalbox_testing import cli

SEED = int(os.environ.get("SIGNALBOX_TEST_SEED") or 0)
CASES = int(os.environ.get("CASES", "60"))
# With changes at 02:00, at midnight, of half an hour, in the south, and none.
ZONES = (
    *("Europe/Berlin", "Europe/London", "America/New_York", "America/Santiago", "Asia/Beirut"),
    *("Australia/Lord_Howe", "Pacific/Auckland", "Asia/Kolkata", "UTC"),
)
FIELDS = (
    ["0", "30", "15,45", "*/20"],
    ["0", "1", "2", "2", "3", "23", "1-3", "0,12", "*/2", "*/6", "*", "*"],
    ["*", "*", "*", "*/2", "1,15,25-31"],
    ["*"],
    ["*", "*", "*", "MON-FRI", "0"],
)
IMPORTS = """
from airflow.timetables.interval import CronDataIntervalTimetable as Intervals
from airflow.timetables.trigger import CronTriggerTimetable as Triggers
"""


def clock_change(rng, zone):
    """A day on which the zone's offset changes, or else any day."""
    first = datetime(rng.randrange(2019, 2033), 1, 1, 12, tzinfo=timezone.utc)
    days = [first + timedelta(n) for n in range(365)]
    offsets = [day.astimezone(zoneinfo.ZoneInfo(zone)).utcoffset() for day in days]
    changes = [day for day, a, b in zip(days, offsets, offsets[1:], strict=False) if a != b]
    return rng.choice(changes or days)


def case(rng):
    zone = rng.choice(ZONES)
    cron = " ".join(map(rng.choice, FIELDS))
    schedule = rng.choice(
        [
            repr(cron),
            f"Intervals({cron!r}, {zone!r})",
            f"Intervals({cron!r}, {zone!r})",
            f"Triggers({cron!r}, timezone={zone!r}, interval=timedelta(hours={rng.choice([0, 5])}))",
            f"timedelta(hours={rng.choice([1, 7, 24])})",
        ]
    )
    day = clock_change(rng, zone)
    start, end = (
        f"pendulum.parse('{(day + timedelta(n)).date()}T04:00', tz={zone!r})" for n in (-15, 15)
    )
    return f"schedule={schedule}, start_date={start}, end_date={end}, catchup=True"


@pytest.mark.parametrize("version", ["2.9.3", "2.11.2", "3"])
def test_times_and_intervals_are_those_of_airflow(version, tmp_path):
    rng = random.Random(f"{SEED} {version}")
    cases = {f"d{n}": case(rng) for n in range(CASES)}
    source = "".join(f"{dag} = DAG('{dag}', {each})\n" for dag, each in cases.items())
    dags = write_dag(tmp_path, f"{IMPORTS}{source}DAGS = [{', '.join(cases)}]", version)
    out = tmp_path / "runs.json"
    subprocess.run(
        [python_of(version), TESTS / "timetable_runs.py", dags / "dag.py", out], check=True
    )

    options = ["--start", "2018-01-01", "--airflow-version", version[0]]
    assert import_dags(dags, *options, version=version)["problems"] == []

    def differences(dag, runs):
        ends = [datetime.fromtimestamp(runs[n][0], timezone.utc).isoformat() for n in (0, -1)]
        lines = cli(
            "next", tmp_path / f"jobs/{dag}.yaml", "--json", "--from", ends[0], "--to", ends[1]
        )
        times = {
            datetime.fromisoformat(json.loads(e)["time"]).timestamp() for e in lines.splitlines()
        }
        wrong = times ^ {run[0] for run in runs} | {e[0] for e in runs if e[1:3] != e[3:]}
        return [
            f"{datetime.fromtimestamp(each, timezone.utc)}: {cases[dag]}"
            for each in sorted(wrong)[:2]
        ]

    expected = {dag: runs for dag, runs in json.loads(out.read_text()).items() if runs}
    assert len(expected) > 0.9 * CASES
    with ThreadPoolExecutor(2) as pool:
        found = [
            each for part in pool.map(differences, expected, expected.values()) for each in part
        ]
    assert not found, f"SIGNALBOX_TEST_SEED={SEED}\n" + "\n".join(found)
