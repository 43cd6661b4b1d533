"""to_pandas.py CLIENT ADDRESS TRIES QUERY: prints the best time in seconds from a query to a frame.

CLIENT is signalbox or sqlflow. ADDRESS is that of the server. Imports are not timed.
"""

import importlib
import sys
import time
from collections.abc import Callable
from typing import Any

ROWS = 1_000_000


def reader(client: str, address: str) -> Callable[[str], Any]:
    importlib.import_module("pandas")
    module = importlib.import_module(client)
    if client == "sqlflow":
        released = module.Client(server_url=address)
        return lambda query: released.execute(query).get(0).to_dataframe()
    importlib.import_module("pyarrow")
    ours = module.Client(address)
    return lambda query: ours.submit_sql(query).to_pandas()


def seconds(read: Callable[[str], Any], query: str) -> float:
    started = time.perf_counter()
    frame = read(query)
    took = time.perf_counter() - started
    if len(frame) != ROWS:
        raise SystemExit(f"got {len(frame)} rows")
    return took


def main() -> None:
    client, address, tries, query = sys.argv[1:]
    read = reader(client, address)
    print(min(seconds(read, query) for _ in range(int(tries))))


if __name__ == "__main__":
    main()
