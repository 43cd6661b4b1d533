"""SQL results from a real server: their types, and that they are whole or an error."""

import pickle
import socket
from datetime import date, datetime, time, timezone
from decimal import Decimal
from uuid import UUID

import pandas as pd
import pyarrow as pa
import pytest

import signalbox
from signalbox import errors, events
from signalbox._client import _api

KEY = "01234567-89ab-cdef-0123-456789abcdef"
# SQL, Python value, Arrow type
VALUES = [
    ("true", True, pa.bool_()),
    ("(-128)::TINYINT", -128, pa.int8()),
    ("9007199254740993", 9007199254740993, pa.int64()),
    ("18446744073709551615::UBIGINT", 2**64 - 1, pa.uint64()),
    ("0.1::DOUBLE", 0.1, pa.float64()),
    ("12345678901234567.891", Decimal("12345678901234567.891"), pa.decimal128(20, 3)),
    ("'grüß 😀'", "grüß 😀", pa.string()),
    ("'\\x00\\xff'::BLOB", b"\x00\xff", pa.binary()),
    ("DATE '9999-12-31'", date(9999, 12, 31), pa.date32()),
    ("TIME '01:02:03.4'", time(1, 2, 3, 400000), pa.time64("us")),
    (
        "TIMESTAMP '1500-01-31 12:00:00.25'",
        datetime(1500, 1, 31, 12, 0, 0, 250000),
        pa.timestamp("us"),
    ),
    (
        "TIMESTAMPTZ '2026-01-31 12:00:00+05:30'",
        datetime(2026, 1, 31, 6, 30, tzinfo=timezone.utc),
        pa.timestamp("us", "UTC"),
    ),
    ("[9007199254740993, NULL]", [9007199254740993, None], pa.list_(pa.int64())),
]
EXPRESSIONS = [sql for sql, _, _ in VALUES]
EXPECTED = [value for _, value, _ in VALUES]


def with_nulls(expressions):
    columns = (f"CASE i WHEN 0 THEN {sql} END AS c{i}" for i, sql in enumerate(expressions))
    return f"SELECT {', '.join(columns)} FROM range(2) r(i) ORDER BY i"


@pytest.fixture(scope="module")
def client(server):
    with signalbox.Client(server.address) as connected:
        yield connected


@pytest.fixture(scope="module")
def typed(client):
    return client.submit_sql(with_nulls(EXPRESSIONS))


def first_row(table):
    return [column[0].as_py() for column in table.columns]


def test_rows_have_exact_python_values(typed):
    assert list(typed.rows()) == [tuple(EXPECTED), (None,) * len(VALUES)]


def test_values_that_python_cannot_hold_stay_text(client):
    run = client.submit_sql(
        f"SELECT '{KEY}'::UUID, DATE 'infinity', TIME '24:00:00',"
        " TIMESTAMP_NS '2026-01-31 12:00:00.123456789'"
    )

    assert list(run.rows()) == [
        (UUID(KEY), "infinity", "24:00:00", "2026-01-31T12:00:00.123456789")
    ]


def test_arrow_and_polars_have_exact_types(typed):
    table = typed.to_arrow()

    assert table.schema.types == [arrow_type for _, _, arrow_type in VALUES]
    assert first_row(table) == EXPECTED
    assert typed.to_polars().rows() == [tuple(EXPECTED), (None,) * len(VALUES)]


def test_pandas_has_exact_values_and_is_writable(typed):
    frame = typed.to_pandas()

    assert [str(dtype) for dtype in frame.dtypes[:4]] == ["boolean", "Int8", "Int64", "UInt64"]
    expected = [pd.Timestamp(value) if type(value) is date else value for value in EXPECTED]
    assert [frame[name][0] for name in frame] == expected
    assert frame.iloc[1].isna().all()
    frame.loc[0, "c4"] = 2.0


def test_large_result_comes_as_arrow_on_every_page(client):
    run = client.submit_sql("SELECT i, repeat('x', 50) AS s FROM range(100000) r(i)")

    (result,) = run.results()

    assert {type(each) for each in result._responses} == {bytes}
    assert len(result._responses) > 4
    assert result.to_arrow()["i"].to_pylist() == list(range(100_000))


def test_value_that_arrow_cannot_hold_makes_only_its_column_text(client):
    day = "CASE i WHEN 50000 THEN DATE 'infinity' ELSE DATE '2026-01-31' END"
    run = client.submit_sql(f"SELECT {day} AS day, {', '.join(EXPRESSIONS)} FROM range(50001) r(i)")

    with pytest.warns(UserWarning, match="column 'day' is text") as warned:
        table = run.to_arrow()

    assert len(warned) == 1
    assert table["day"].to_pylist() == ["2026-01-31"] * 50_000 + ["infinity"]
    assert table.schema.types[1:] == [arrow_type for _, _, arrow_type in VALUES]
    assert first_row(table.slice(50_000))[1:] == EXPECTED


@pytest.mark.parametrize("packed", [True, False])
def test_server_without_arrow_gives_the_same_values(typed, monkeypatch, packed):
    call = typed._handle.link.call

    def as_earlier_release(name, request, *rest):
        return call(name, {**request, "arrow_rows": False, "packed_rows": packed}, *rest)

    monkeypatch.setattr(typed._handle.link, "call", as_earlier_release)

    assert first_row(typed.to_arrow()) == EXPECTED


def test_long_row_arrives_whole(client):
    run = client.submit_sql("SELECT 1 AS n, repeat('x', 6000000) AS s")

    assert run.to_arrow().to_pylist() == [{"n": 1, "s": "x" * 6_000_000}]


def test_empty_result_has_its_columns_and_repeated_names_survive(client):
    run = client.submit_sql("SELECT 1 AS a, 'x' AS a WHERE false")

    assert run.to_arrow().schema.types == [pa.int32(), pa.string()]
    assert list(run.to_pandas().columns) == ["a", "a"]
    assert run.to_polars().columns == ["a", "a_1"]
    assert list(run.rows()) == []


def test_several_results_must_be_selected(client):
    run = client.submit_sql("CREATE TEMP TABLE t AS SELECT 1 AS a; FROM t; SELECT 2 AS b")

    assert [(each.statement, each.to_arrow().to_pylist()) for each in run.results()] == [
        (2, [{"a": 1}]),
        (3, [{"b": 2}]),
    ]
    assert list(run.rows(statement=3)) == [(2,)]
    for read in (run.to_pandas, lambda: list(run.rows())):
        with pytest.raises(errors.InvalidRequest, match="task='sql', statement=3"):
            read()
    for read in (run.to_pandas, lambda **selection: list(run.rows(**selection))):
        with pytest.raises(errors.NotFound, match="no result for statement 1"):
            read(statement=1)


def test_results_of_concurrent_tasks_stay_apart(client):
    def query(value):
        return {"sql": f"SELECT {value} AS v FROM range(300000)", "datasource": "duckdb::memory:"}

    run = client.submit_job({"tasks": {"numbers": query("7"), "words": query("'seven'")}})

    assert run.to_arrow(task="words")["v"].to_pylist() == ["seven"] * 300_000
    assert run.to_arrow(task="numbers")["v"].to_pylist() == [7] * 300_000


def test_retried_task_gives_the_rows_of_its_last_attempt(client):
    client.submit_sql("CREATE TABLE attempts (n INT)").wait()
    sql = """
        SELECT (SELECT count(*) + 1 FROM attempts) AS n FROM range(3);
        INSERT INTO attempts VALUES (0);
        SELECT if(count(*) = 1, error('once'), 0) FROM attempts"""
    run = client.submit_job({"sql": sql, "retries": {"count": 1, "delay": "1s"}})

    assert list(run.rows(statement=1)) == [(2,)] * 3
    assert run.to_pandas(statement=1).n.tolist() == [2] * 3
    assert events.Rows("job", 1, [(1,)] * 3) in list(run.events())


def test_statement_that_fails_halfway_gives_no_table(client):
    run = client.submit_sql("SELECT if(i < 900000, i, error('halfway')) FROM range(1000000) r(i)")

    with pytest.raises(errors.RunFailed, match="halfway"):
        run.to_pandas()
    with pytest.raises(errors.RunFailed, match="halfway"):
        list(run.rows())


def test_failure_has_its_sql_state(client):
    execution = client.execute("CREATE TEMP TABLE t (a INT UNIQUE); INSERT INTO t VALUES (1), (1)")
    run = execution.run

    for read in (run.wait, run.to_pandas, lambda: list(run.rows()), lambda: list(execution)):
        with pytest.raises(errors.RunFailed) as raised:
            read()
        assert pickle.loads(pickle.dumps(raised.value)).sql_state.startswith("23")


def test_failure_to_connect_has_its_sql_state(client):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        url = f"postgresql://user@127.0.0.1:{closed.getsockname()[1]}/db"
        with pytest.raises(errors.RunFailed) as raised:
            client.submit_sql("SELECT 1", data_source=url).wait()

    assert raised.value.sql_state.startswith("08")


def test_cancelled_run_gives_no_table(client):
    run = client.submit_sql(
        "SELECT 1; SELECT count(*) FROM range(1000000000000) r(i) WHERE i % 7 = 3"
    )
    rows = run.rows(statement=1)
    assert next(rows) == (1,)

    run.cancel()

    with pytest.raises(errors.RunCancelled):
        next(rows)
    with pytest.raises(errors.RunCancelled):
        run.to_arrow(statement=1)


@pytest.mark.parametrize("damage", ["flip", "truncate", "delete"])
def test_damaged_output_gives_no_table(client, server, damage):
    run = client.submit_sql(f"SELECT i, '{damage} {KEY}' FROM range(50000) r(i)")
    run.wait()
    files = [path for path in (server.data_dir / "output").rglob("*") if path.is_file()]
    (file,) = (path for path in files if f"{damage} {KEY}".encode() in path.read_bytes())
    data = file.read_bytes()
    half = data[: len(data) // 2]
    if damage == "delete":
        file.unlink()
    else:
        file.write_bytes(half if damage == "truncate" else half.ljust(len(data), b"\xff"))

    with pytest.raises(errors.IncompleteResult):
        run.to_pandas()
    with pytest.raises(errors.IncompleteResult):
        list(run.rows())


def test_watch_streams_arrow_too(client):
    run = client.submit_sql("SELECT i, repeat('x', 50) FROM range(50000) r(i)")
    watch = _api.method("Signalbox/Watch")

    pages = client._link._connection.stream(watch, watch.request(token=run.token, arrow_rows=True))

    streams = [each.arrow_rows.data for page in pages for each in page.responses]
    table = pa.concat_tables(pa.ipc.open_stream(data).read_all() for data in streams if data)
    assert table["i"].to_pylist() == list(range(50_000))


@pytest.mark.parametrize(
    ("kind", "usual", "odd"),
    [
        ("timestamp", "2020-01-01T01:02:00", "infinity"),
        ("timestamptz", "2020-01-01T01:02:03.100Z", "infinity"),
        ("time", "01:02:03.000010", "24:00:00"),
    ],
)
def test_equal_values_have_one_text_beside_an_odd_one(client, kind, usual, odd):
    run = client.submit_sql(
        f"SELECT if(i = 7000, '{odd}', '{usual}')::{kind} FROM range(9000) r(i)"
    )

    with pytest.warns(UserWarning, match="is text"):
        assert set(run.to_arrow()[0].to_pylist()) == {usual, odd}
