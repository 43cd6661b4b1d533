"""Prints the median seconds of a chain of trivial calls: steps.py (dbos | steps | tasks) COUNT.

The time is from the start call to its result, in a client that is already running.
"""

import statistics
import sys
import time
from collections.abc import Callable


def add(n: int) -> int:
    return n + 1


def in_dbos(count: int) -> Callable[[], object]:
    from dbos import DBOS

    DBOS(
        config={
            "name": "bench",
            "system_database_url": "sqlite:///dbos.sqlite",
            "run_admin_server": False,
            "log_level": "ERROR",
        }
    )
    recorded = DBOS.step()(add)

    def chain() -> None:
        n = 0
        for _ in range(count):
            n = recorded(n)

    workflow: Callable[[], object] = DBOS.workflow()(chain)
    DBOS.launch()
    return workflow


def in_signalbox(job: str, count: int) -> Callable[[], object]:
    import signalbox

    client = signalbox.Client()
    params = {"count": count} if job == "steps" else {}
    return lambda: client.run_job(job, params=params).wait()


def main(kind: str, count: int) -> None:
    run = in_dbos(count) if kind == "dbos" else in_signalbox(kind, count)
    times = []
    for _ in range(12 if count < 100 and kind != "tasks" else 4):
        started = time.perf_counter()
        run()
        times.append(time.perf_counter() - started)
    print(statistics.median(times[1:]))
    if kind == "dbos":
        sys.modules["dbos"].DBOS.destroy()


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))
