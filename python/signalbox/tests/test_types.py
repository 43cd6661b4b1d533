"""The types of results. DuckDB's Python package is the reference for native=True."""

import os
import random
from datetime import date, timedelta
from decimal import Decimal
from uuid import UUID

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

import signalbox
from signalbox.errors import ConversionWarning
from signalbox.events import Column

SEED = int(os.environ.get("SIGNALBOX_TEST_SEED") or 0)

pytestmark = pytest.mark.filterwarnings("error::signalbox.errors.ConversionWarning")


def day(r):
    return date(1900, 1, 1) + timedelta(r.randrange(70000))


def clock(r):
    return f"{r.randrange(24)}:{r.randrange(60)}:07.{r.choice([0, 5, 123456])}"


SCALARS = {
    "BOOLEAN": lambda r: r.random() < 0.5,
    "TINYINT": lambda r: r.randint(-128, 127),
    "BIGINT": lambda r: r.getrandbits(64) - 2**63,
    "UBIGINT": lambda r: r.getrandbits(64),
    "HUGEINT": lambda r: r.getrandbits(50) << 60,
    "FLOAT": lambda r: r.randint(-99, 99) / 4,
    "DOUBLE": lambda r: r.choice([r.random(), 1e300, "-inf"]),
    "DECIMAL(12,8)": lambda r: r.choice([0, r.randint(-9999, 9999) / 8]),
    "VARCHAR": lambda r: r.choice(["", "null", "1", 'a"\\, b', "grüß 😀"]),
    "BLOB": lambda r: r.choice(["", "\\x00\\xff"]),
    "DATE": day,
    "TIME": clock,
    "TIMESTAMP": lambda r: f"{day(r)} {clock(r)}",
    "TIMESTAMPTZ": lambda r: f"{day(r)} {clock(r)}+05:30",
    "INTERVAL": lambda r: "{} months {} days {} microseconds".format(
        *(r.choice([0, r.randint(-limit, limit)]) for limit in (30, 40, 10**11))
    ),
    "UUID": lambda r: UUID(int=r.getrandbits(128)),
}


def generate(r, depth, nulls=0.15):
    """A random type, and a function that returns SQL for a random value of it."""
    shape = r.choice(["scalar", "list", "struct", "map"]) if depth else "scalar"
    name = r.choice(list(SCALARS))
    if shape != "scalar":
        a, first = generate(r, depth - 1, 0 if shape == "map" else nulls)
        b, second = generate(r, depth - 1, nulls)
        struct = f'STRUCT(a {a}, "b"", (c)" {b})'
        name = {"list": f"{a}[]", "struct": struct, "map": f"MAP({a}, {b})"}[shape]

    def value():
        if r.random() < nulls:
            return "NULL"
        if shape == "list":
            return f"[{', '.join(first() for _ in range(r.randrange(3)))}]"
        if shape == "struct":
            return f"{{a: {first()}, 'b\", (c)': {second()}}}"
        if shape == "map":
            return r.choice(["MAP {}", *[f"MAP([{first()}], [{second()}])"] * 3])
        return f"'{SCALARS[name](r)}'"

    return name, lambda: f"CAST({value()} AS {name})"


def plain(value):
    """Removes the differences between NumPy's containers and Python's."""
    if isinstance(value, dict):
        return [(plain(key), plain(item)) for key, item in value.items()]
    if isinstance(value, (list, tuple, np.ndarray, pd.Series)):
        return [plain(item) for item in value]
    if value is np.ma.masked or pd.isna(value):
        return None
    return value


@pytest.fixture(scope="module")
def client(server):
    with signalbox.Client(server.address) as connected:
        yield connected


@pytest.mark.parametrize("seed", range(SEED, SEED + 6))
def test_native_values_equal_those_of_duckdb(client, monkeypatch, seed):
    r = random.Random(seed)
    columns = [generate(r, at % 3) for at in range(45)]
    rows = (f"({', '.join(value() for _, value in columns)})" for _ in range(4))
    sql = f"FROM (VALUES {', '.join(rows)})"
    reference = duckdb.connect()
    reference.execute("SET TimeZone = 'UTC'")
    run = client.submit_sql(sql)
    if seed % 2:
        call = client._link.call

        def without_arrow(name, request, *rest):
            return call(
                name, request | {"arrow_rows": False} if "Fetch" in name else request, *rest
            )

        monkeypatch.setattr(client._link, "call", without_arrow)

    rows = list(zip(*run.rows(native=True)))
    table, frame = run.to_arrow(native=True), run.to_pandas(native=True)
    polars = run.to_polars(native=True)

    expected_rows = list(zip(*reference.sql(sql).fetchall()))
    expected_table, expected_frame = reference.sql(sql).to_arrow_table(), reference.sql(sql).df()
    for at, (name, _) in enumerate(columns):
        assert rows[at] == expected_rows[at], name
        assert table[at].equals(expected_table[at]), name
        ours, theirs = frame.iloc[:, at], expected_frame.iloc[:, at]
        assert ours.dtype.kind == theirs.dtype.kind, name
        assert plain(ours) == plain(theirs if name in SCALARS else expected_rows[at]), name
        if "INTERVAL" not in name:  # Polars cannot read DuckDB's intervals.
            assert polars[:, at].equals(pl.Series(expected_table[at]), check_dtypes=True), name


def test_native_tuples_json_and_nanoseconds(client):
    run = client.submit_sql(
        """SELECT (1, 'a'), {j: '{"n":1.10}'::JSON}, INTERVAL 1 MONTH, MAP {2: 'b', 1: NULL},
        {t: TIMESTAMP_NS '1970-01-01 00:00:00.000000001'}"""
    )

    (row,) = run.rows(native=True)

    assert row[:4] == ((1, "a"), {"j": '{"n":1.10}'}, timedelta(30), {2: "b", 1: None})
    assert run.to_arrow(native=True)[4][0]["t"].value == 1
    assert run.to_polars(native=True)[0, 2] == timedelta(30)


@pytest.mark.parametrize("method", ["rows", "to_arrow", "to_pandas", "to_polars"])
def test_conversion_to_text_is_reported(client, method):
    run = client.submit_sql(
        "SELECT {a: 1} AS s, [INTERVAL 1 DAY] AS i, '101'::BIT AS b, 'x', uuid(), '1'::JSON, NULL"
    )

    def first_row(found):
        return next(found) if method == "rows" else pl.DataFrame(found).row(0)

    with pytest.warns(ConversionWarning) as warned:
        row = first_row(getattr(run, method)())

    assert row[:3] == ('{"a":1}', ["P1D"], "101")
    assert [str(each.message).split("'")[1] for each in warned] == ["s", "i", "b"]


def test_sqlite_columns_have_the_types_of_their_values(client):
    run = client.submit_sql(
        """CREATE TABLE t (b BOOLEAN, n NUMERIC, i INT, s TEXT, d DATE, mixed INT);
        INSERT INTO t VALUES (1, NULL, 1, '007', '2026-01-31', 1), (0, 2, 2.5, '1', NULL, '0x10');
        SELECT b, n * 2, i, s, count(*) OVER () FROM t; SELECT d FROM t; SELECT mixed FROM t""",
        data_source="sqlite::memory:",
    )
    numbers, dates, mixed = run.results()

    assert numbers.to_polars().dtypes == [pl.Boolean, pl.Int64, pl.Float64, pl.String, pl.Int64]
    assert numbers.to_polars().rows() == list(run.rows(statement=3))
    assert dates.to_polars().rows() == list(run.rows(statement=4))
    with pytest.warns(ConversionWarning, match="'mixed' is text"):
        assert mixed.to_pandas().mixed.tolist() == ["1", "0x10"]


@pytest.mark.parametrize(
    ("values", "given", "expected"),
    [
        ("['A1', 'A12', 'B''7']", ["A12", "B'7"], ["A12", "B'7"]),
        ("[1, 12, -7]", np.array([12, -7]), [12, -7]),
        ("['a']", [], []),
    ],
)
def test_list_parameter_matches_its_elements(client, values, given, expected):
    sql = f"FROM unnest({values}) t(v) WHERE v IN getvariable('given')"
    run = client.submit_sql(sql, params={"given": given})

    assert [value for (value,) in run.rows()] == expected
    assert list(run.info().params) == ["given"]


def test_list_parameter_is_still_json_and_text_stays_text(client):
    sql = """SELECT from_json(getvariable('a'), '["TEXT"]'), getvariable('b')"""

    assert list(client.submit_sql(sql, params={"a": ["x"], "b": "[1]"}).rows()) == [(["x"], "[1]")]


def text_result(column, values):
    """What a server sends for a type that is text in Arrow."""
    table, sink = pa.table({column.name: values}), pa.BufferOutputStream()
    with pa.ipc.new_stream(sink, table.schema) as writer:
        writer.write(table)
    return signalbox.Result("sql", 1, (column,), [sink.getvalue().to_pybytes()])


@pytest.mark.parametrize("logical", ["DECIMAL", ""])
def test_unconstrained_decimals_are_numbers(logical):
    texts, numbers = ["45", None, "-0.125"], [45, None, Decimal("-0.125")]
    flat = text_result(Column("n", "numeric", logical), texts)
    lists = text_result(Column("n", "_numeric", logical and "DECIMAL[]"), [texts, None, []])

    assert flat.to_arrow()["n"].type == pa.decimal128(38, 3)
    assert flat.to_pandas(native=True).n.dtype == "float64"
    for result, expected in ((flat, numbers), (lists, [numbers, None, []])):
        assert result.to_arrow()["n"].to_pylist() == expected
        assert result.to_pandas().n.tolist() == expected
        assert result.to_polars()["n"].to_list() == expected


def test_decimals_beyond_a_library_are_reported():
    column, third = Column("n", "numeric", "DECIMAL"), "0." + "3" * 40
    wide, infinite = text_result(column, [third]), text_result(column, ["1", "Infinity"])

    assert wide.to_arrow()["n"][0].as_py() == wide.to_pandas().n[0] == Decimal(third)
    with pytest.warns(ConversionWarning, match="'n' is rounded"):
        assert wide.to_polars().item() == 1 / 3
    assert infinite.to_pandas().n.tolist() == [1, Decimal("Infinity")]
    assert infinite.to_pandas(native=True).n.tolist() == [1, float("inf")]
    with pytest.warns(ConversionWarning, match="'n' is text"):
        assert infinite.to_arrow()["n"].to_pylist() == ["1", "Infinity"]


@pytest.mark.parametrize("count", [1, 50_000])
@pytest.mark.parametrize("native", [False, True])
def test_every_column_of_a_frame_is_writable(client, count, native):
    values = "i, i / 2, nullif(i, 3), i * 1.5, i::TEXT, now(), now()::TIMESTAMP, today(), i > 1"
    frame = client.submit_sql(f"SELECT {values} FROM range({count}) r(i)").to_pandas(native=native)

    for at in range(frame.shape[1]):
        frame.iloc[0, at] = frame.iloc[-1, at]

    assert frame.iloc[0].tolist() == frame.iloc[-1].tolist()


def test_picture_is_not_a_table(client):
    run = client.submit_sql("""
        SELECT i AS x, i * 2.0 AS y FROM range(50) r(i) TO TRAIN xgboost.gbtree LABEL y INTO shown;
        SELECT i AS x FROM range(50) r(i) TO EXPLAIN shown""")

    assert [row[0] for row in run.rows()] == run.to_pandas().iloc[:, 0].tolist() == ["x"]
    assert len(run.results()) == 2
