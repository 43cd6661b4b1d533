"""A job that times the passing of a data frame between tasks, beside pyarrow alone.

From the producer's return to the start of the consumer's function, less the same for one row.
"""

import statistics
import sys
import tempfile
import time

import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.parquet as pq
from signalbox import job, task

ROWS = 1_000_000
ROUNDS = 7


def orders(rows: int) -> pd.DataFrame:
    random = np.random.default_rng(1)
    return pd.DataFrame(
        {
            "id": np.arange(rows),
            "amount": random.random(rows),
            "placed": pd.date_range("2026-01-01", periods=rows, freq="s"),
            "customer": pd.Series(random.integers(0, 100_000, rows)).map("customer {}".format),
        }
    )


@task
def produce(rows: int) -> tuple[pd.DataFrame, float]:
    return orders(rows), time.time()


@task
def consume(frame: pd.DataFrame, returned: float) -> float:
    return time.time() - returned


@task
def pyarrow_alone() -> float:
    with tempfile.NamedTemporaryFile() as file:
        # The first round loads the libraries, as the tasks with one row do.
        for frame in (orders(1), orders(ROWS)):
            began = time.time()
            pq.write_table(pa.Table.from_pandas(frame), file.name)
            pq.read_table(file.name).to_pandas()
    return time.time() - began


@task
def report(large: list[float], small: list[float], peer: list[float]) -> None:
    ours = statistics.median(large) - statistics.median(small)
    print("figure", 1000 * ours, 1000 * statistics.median(peer))


@job(defaults={"env": {"SIGNALBOX_INTERPRETER": sys.executable}})
def frames() -> None:
    times: list[float] = []
    for _ in range(ROUNDS):
        for rows in (ROWS, 1):
            times.append(consume(*produce.with_options(needs=times[-1:])(rows)))
        times.append(pyarrow_alone.with_options(needs=times[-1])())
    report(times[0::3], times[1::3], times[2::3])
