"""rows.py LAUNCHER ADDRESS QUERY [POSTGRES_URL]: a million rows, with Signalbox and without.

Each line of output has a name, and the best times in seconds of Signalbox and of its peer.
"""

import importlib
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROWS = 1_000_000
ROUNDS = 10


def compare(
    name: str, ours: Callable[[], Any], peer: Callable[[], Any], count: Callable[[Any], int] = len
) -> None:
    """The two alternate. Counting the rows is not timed."""
    times: tuple[list[float], list[float]] = ([], [])
    for _ in range(ROUNDS):
        for work, taken in zip((ours, peer), times):
            started = time.perf_counter()
            result = work()
            taken.append(time.perf_counter() - started)
            if count(result) != ROWS:
                raise SystemExit(f"{name}: got {count(result)} rows")
            del result
    print(name, *map(min, times), flush=True)


def from_duckdb(client: Any, cli: list[str], query: str, csv: Path) -> None:
    duckdb = importlib.import_module("duckdb")
    compare(
        "duckdb_to_pandas",
        lambda: client.submit_sql(query).to_pandas(),
        lambda: duckdb.sql(query).df(),
    )

    def our_csv() -> None:
        with csv.open("w") as out:
            command = [*cli, "-e", query, "--output", "csv"]
            subprocess.run(command, stdout=out, stderr=subprocess.DEVNULL, check=True)

    def count(_: object) -> int:
        lines = csv.read_bytes().count(b"\n")
        csv.unlink()
        return lines - 1

    compare("duckdb_to_csv", our_csv, lambda: duckdb.execute(f"copy ({query}) to '{csv}'"), count)


def from_postgres(client: Any, cursor: Any, url: str) -> None:
    select = "select * from signalbox_bench.source"

    def with_adbc() -> Any:
        cursor.execute(select)
        return cursor.fetch_df()

    def count(_: object) -> int:
        cursor.execute("select count(*) from signalbox_bench.target")
        rows = int(cursor.fetchall()[0][0])
        cursor.execute("truncate signalbox_bench.target")
        return rows

    compare(
        "postgres_to_pandas",
        lambda: client.submit_sql(select, data_source=url).to_pandas(),
        with_adbc,
    )
    into = {"datasource": url, "table": "signalbox_bench.target", "mode": "append"}
    job = {"name": "copy", "sql": select, "datasource": url, "into": into}
    pipe = (
        f'psql -X "$0" -c "copy ({select}) to stdout"'
        ' | psql -Xq "$0" -c "copy signalbox_bench.target from stdin"'
    )
    compare(
        "postgres_to_postgres",
        lambda: client.submit_job(job).wait(),
        lambda: subprocess.run(["sh", "-c", pipe, url], check=True),
        count,
    )


def main() -> None:
    launcher, address, query, *urls = sys.argv[1:]
    client = importlib.import_module("signalbox").Client(address)
    with tempfile.TemporaryDirectory() as directory:
        from_duckdb(client, [launcher, "sql", "--server", address], query, Path(directory, "a.csv"))
    for url in filter(None, urls):
        adbc = importlib.import_module("adbc_driver_postgresql.dbapi")
        with adbc.connect(url, autocommit=True) as connection, connection.cursor() as cursor:
            cursor.execute("create schema signalbox_bench")
            try:
                cursor.execute(f"create table signalbox_bench.source as {query}")
                cursor.execute("create table signalbox_bench.target (like signalbox_bench.source)")
                from_postgres(client, cursor, url)
            finally:
                cursor.execute("drop schema signalbox_bench cascade")


if __name__ == "__main__":
    main()
