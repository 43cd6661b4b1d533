"""copies.py ADDRESS DATA_DIR time|memory: a million rows into a new table, with Signalbox and without.

It starts the installed PostgreSQL and MariaDB. The peer is one database's export to a file, and
then the other's import. Each line of output has a name, and the best times of both in ms.
"""

import importlib
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

ROWS = 1_000_000
ROUNDS = 5
COLUMNS = "(id bigint, k integer, x double precision, price decimal(12,2), s text, t timestamp)"
SELECT = (
    "select i::bigint id, (i % 1000)::int k, i * 1.5::float8 x,"
    " (i % 100000 / 100.0)::decimal(12,2) price, 'row ' || i s,"
    " timestamp '2026-01-01' + i * interval '1 second' t from generate_series(1, {}) g(i)"
)


def run(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def free_port() -> str:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return str(probe.getsockname()[1])


@contextmanager
def serving(command: list[str], probe: list[str]) -> Iterator[None]:
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as server:
        try:
            while subprocess.run(probe, capture_output=True, check=False).returncode:
                if server.poll() is not None:
                    raise SystemExit(f"{command} has ended")
                time.sleep(0.2)
            yield
        finally:
            server.terminate()


@contextmanager
def postgres(home: Path) -> Iterator[str]:
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    data = home / "postgres"
    data.mkdir()
    user = []
    if os.getuid() == 0:
        shutil.chown(data, "postgres")
        user = ["setpriv", "--reuid", "postgres", "--regid", "postgres", "--clear-groups"]
    run(*user, f"{programs}/initdb", "-Atrust", "-Upostgres", "-EUTF8", "--no-sync", str(data))
    port = free_port()
    url = f"postgresql://postgres@127.0.0.1:{port}/postgres"
    server = [*user, f"{programs}/postgres", f"-D{data}", f"-p{port}", f"-k{data}"]
    with serving(server, ["psql", "-X", url, "-cselect 1"]):
        yield url


@contextmanager
def mariadb(home: Path) -> Iterator[tuple[str, list[str]]]:
    own = ["--no-defaults", f"--datadir={home}/mariadb"]
    run("mariadb-install-db", *own, "--auth-root-authentication-method=normal", "--skip-test-db")
    port = free_port()
    program = shutil.which("mariadbd") or "/usr/sbin/mariadbd"
    server = [program, *own, f"--port={port}", "--bind-address=127.0.0.1", f"--socket={home}/s"]
    client = ["mariadb", "--no-defaults", "-h127.0.0.1", f"-P{port}", "-uroot"]
    with serving([*server, f"--user={os.getuid()}"], [*client, "-ecreate database bench"]):
        yield f"mariadb://root@127.0.0.1:{port}/bench", [*client, "bench"]


class Bench:
    def __init__(self, client: Any, home: Path, url: str) -> None:
        self.client = client
        self.home = home
        self.url = url
        self.duckdb = importlib.import_module("duckdb")
        self.file = home / "rows.csv"

    def psql(self, *statements: str) -> str:
        return run("psql", "-XqAt", "-vON_ERROR_STOP=1", self.url, *(f"-c{s}" for s in statements))

    def copy(self, task: dict[str, str], target: str, rows: int = ROWS) -> None:
        into = {"datasource": target, "table": "target", "mode": "replace"}
        job = self.client.submit_job({"name": "copy", **task, "into": into})
        job.wait()
        if f"Copied {rows} rows" not in "".join(line.text for line in job.logs()):
            raise SystemExit(f"{task}: the number of rows is wrong")

    def compare(self, name: str, ours: Callable[[], object], peer: Callable[[], object]) -> None:
        """The two alternate, and each starts without the table."""
        times: tuple[list[float], list[float]] = ([], [])
        for _ in range(ROUNDS):
            for work, taken in zip((ours, peer), times):
                self.psql("set client_min_messages = error; drop table if exists target", "checkpoint")
                (self.home / "target.duckdb").unlink(missing_ok=True)
                started = time.perf_counter()
                work()
                taken.append(1000 * (time.perf_counter() - started))
        print(f"copy_{name}", *map(min, times), flush=True)

    def import_to_postgres(self, options: str) -> None:
        self.psql(f"create table target {COLUMNS}", f"\\copy target from '{self.file}' {options}")

    def postgres_to_duckdb(self) -> None:
        def peer() -> None:
            self.psql(f"\\copy source to '{self.file}' csv")
            with self.duckdb.connect(self.home / "target.duckdb") as database:
                database.execute(f"create table target {COLUMNS}")
                database.execute(f"copy target from '{self.file}' (header false)")

        task = {"datasource": self.url, "sql": "table source"}
        target = f"duckdb:{self.home}/target.duckdb"
        self.compare("postgres_to_duckdb", lambda: self.copy(task, target), peer)

    def duckdb_to_postgres(self) -> None:
        create = f"create table source as {SELECT.format(ROWS)}"
        task = {"datasource": f"duckdb:{self.home}/ours.duckdb", "sql": "from source"}
        self.client.submit_sql(create, data_source=task["datasource"]).wait()
        with self.duckdb.connect(self.home / "own.duckdb") as database:
            database.execute(create)

        def peer() -> None:
            with self.duckdb.connect(self.home / "own.duckdb") as database:
                database.execute(f"copy source to '{self.file}' (header false)")
            self.import_to_postgres("csv")

        self.compare("duckdb_to_postgres", lambda: self.copy(task, self.url), peer)

    def mariadb_to_postgres(self, url: str, client: list[str]) -> None:
        self.psql(f"\\copy source to '{self.file}'")
        create = f"create table source {COLUMNS.replace('timestamp', 'datetime')}"
        run(*client, f"-e{create}; load data local infile '{self.file}' into table source")

        def peer() -> None:
            self.file.unlink()
            run(*client, f"-eselect * from source into outfile '{self.file}'")
            self.import_to_postgres("")

        task = {"datasource": url, "sql": "select * from source"}
        self.compare("mariadb_to_postgres", lambda: self.copy(task, self.url), peer)

    def csv_to_postgres(self) -> None:
        self.psql(f"\\copy source to '{self.file}' csv header")
        task = {"workdir": str(self.home), "load": self.file.name}
        self.compare(
            "csv_to_postgres",
            lambda: self.copy(task, self.url),
            lambda: self.import_to_postgres("csv header"),
        )

    def memory(self, data_dir: str) -> None:
        """The peak of the SQL process after ten times the rows, and before."""
        peaks: list[float] = []
        # The first round compiles the code, which takes memory too.
        for rows in (ROWS, ROWS, 10 * ROWS):
            self.psql("drop table if exists source, target", f"create table source as {SELECT.format(rows)}")
            duckdb = f"duckdb:{self.home}/{len(peaks)}.duckdb"
            self.copy({"datasource": self.url, "sql": "table source"}, duckdb, rows)
            self.copy({"datasource": duckdb, "sql": "from target"}, self.url, rows)
            peaks.append(peak_mb(data_dir))
        print("copy_ten_million_rows_memory", peaks[2], peaks[1], flush=True)


def peak_mb(data_dir: str) -> float:
    """Of the SQL processes whose server has this directory."""
    peak = 0
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if b"SqlProgram" in (process / "cmdline").read_bytes():
                status = (process / "status").read_text()
                parent = status.split("PPid:")[1].split()[0]
                if data_dir.encode() in Path("/proc", parent, "cmdline").read_bytes():
                    peak = max(peak, int(status.split("VmHWM:")[1].split()[0]))
    if not peak:
        raise SystemExit("found no SQL process")
    return peak / 1000


def main(address: str, data_dir: str, part: str) -> None:
    with tempfile.TemporaryDirectory() as name:
        home = Path(name)
        home.chmod(0o755)
        with importlib.import_module("signalbox").Client(address) as client, postgres(home) as url:
            bench = Bench(client, home, url)
            bench.psql(f"create table source as {SELECT.format(ROWS)}", "vacuum source")
            if part == "memory":
                return bench.memory(data_dir)
            bench.postgres_to_duckdb()
            bench.duckdb_to_postgres()
            with mariadb(home) as (source, own_client):
                bench.mariadb_to_postgres(source, own_client)
            bench.csv_to_postgres()


if __name__ == "__main__":
    main(*sys.argv[1:])
