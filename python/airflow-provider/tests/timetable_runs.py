"""timetable_runs.py FILE OUT: writes the runs of each DAG, as its Airflow schedules them."""

import contextlib
import json
import runpy
import sys
from pathlib import Path

from airflow.timetables.base import TimeRestriction

sys.path.append(str(Path(__file__).parents[1] / "src"))
from signalbox_airflow import _timetables


def scheduled(dag):
    timetable = _timetables.of(dag)
    restriction, last = TimeRestriction(dag.start_date, dag.end_date, catchup=True), None
    # At some clock changes Airflow's scheduler stalls: 2 repeats an interval, and 3 raises.
    with contextlib.suppress(ValueError):
        while info := timetable.next_dagrun_info(
            last_automated_data_interval=last, restriction=restriction
        ):
            if last and info.data_interval.end <= last.end:
                return
            yield info
            last = info.data_interval


def describe(dag):
    """For each run: its time, its interval, and the interval that the shim gives it."""
    previous = None
    for run in scheduled(dag):
        own = _timetables.interval(_timetables.of(dag), run.run_after, previous)
        if previous:
            yield [time.timestamp() for time in (run.run_after, *run.data_interval, *own)]
        previous = run.run_after


if __name__ == "__main__":
    dags = runpy.run_path(sys.argv[1])["DAGS"]
    Path(sys.argv[2]).write_text(json.dumps({dag.dag_id: list(describe(dag)) for dag in dags}))
