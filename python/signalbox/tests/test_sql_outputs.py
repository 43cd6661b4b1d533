"""A job's function uses the outputs of `task.sql`, whatever the number of rows."""

import datetime as dt
import importlib.util
import json
import sys
from decimal import Decimal

import pytest
from projects import Project

from signalbox import JobError

HEADER = """\
from datetime import date, datetime, timedelta
from decimal import Decimal
from signalbox import job, task

@task
def show(value): return value
@task
def numbers(value: list[int]): return value
@task
def names(value: list[str]): return value
@task
def letters(value): return [each for each in value]
@job(version=2)
def both(shop: str, number: int): return show(f"{shop}{number}")
"""

ONE_ROW = "python.one-row"
COLUMNS = {
    "ids": [7, 8],
    "shops": ["north", "south"],
    "amounts": [0.1, 0.2],
    "days": ["2027-01-09", "2027-01-10"],
    "items": [{"id": 7}, {"id": 8}],
}
QUERY = """
SELECT n "values.ids", shop "values.shops", amount "values.amounts", day "values.days",
  to_json({'id': n}) "values.items"
FROM (VALUES (7, 'north', 0.10, DATE '2027-01-09'), (8, 'south', 0.20, DATE '2027-01-10'))
  t(n, shop, amount, day)
ORDER BY n LIMIT """

# Each has an expression, and a function of the rows that gives its value.
LISTS = [
    ("[show(x) for x in r.ids]", lambda c: c["ids"]),
    ("[show(x) for x in r.shops]", lambda c: c["shops"]),
    ("[x + 1 for x in r.ids]", lambda c: [x + 1 for x in c["ids"]]),
    ("[[show(x) for x in r.ids] for _ in show([0])]", lambda c: [c["ids"]]),
    ("[show(x + 0.2) for x in r.amounts]", lambda c: [0.3, 0.4][: len(c["ids"])]),
    ("[show(x == date(2027, 1, 9)) for x in r.days]", lambda c: [True, False][: len(c["ids"])]),
    ("both.map(shop='s', number=r.ids)", lambda c: [f"s{x}" for x in c["ids"]]),
    (
        "both.map(shop=r.column('shops'), number=r.column('ids'))",
        lambda c: ["north7", "south8"][: len(c["ids"])],
    ),
    ("numbers(r.ids)", lambda c: c["ids"]),
    ("names(r.shops)", lambda c: c["shops"]),
    ("(len(r.ids), sum(r.ids))", lambda c: (len(c["ids"]), sum(c["ids"]))),
    ("7 in r.ids", lambda c: 7 in c["ids"]),
    ("(sorted(r.ids), [*r.ids], r.ids[-1:])", lambda c: (c["ids"], c["ids"], c["ids"][-1:])),
    ("dict(zip(r.shops, r.ids))", lambda c: dict(zip(c["shops"], c["ids"]))),
    ("len(r.ids if show(True) else [])", lambda c: len(c["ids"])),
    ("sum(r.amounts)", lambda c: [0, 0.1, 0.3][len(c["ids"])]),
    ("', '.join(r.column('shops'))", lambda c: ", ".join(c["shops"])),
    ("[x['id'] for x in r.column('items')]", lambda c: c["ids"]),
    ("[show(x['id']) for x in r.items]", lambda c: c["ids"]),
    ("[x['id'] for x in r.items]", lambda c: c["ids"]),
]

# Each has an expression, its value for one row, and its warning.
VALUES = [
    ("r.shops.upper()", "NORTH", None),
    ("f'{r.shops}/{r.amounts}/{r.days}'", "north/0.1/2027-01-09", None),
    ("(r.shops, r.ids, r.amounts, r.days)", ("north", 7, 0.1, "2027-01-09"), None),
    ("(len(str(r.shops)), 'north' in r.shops, 'x' in r.shops)", (5, True, False), None),
    ("('id' in r.items, r.items['id'], list(r.items.keys()))", (True, 7, ["id"]), None),
    ("(r.days[:7], r.days + 'Z', r.days == '2027-01-09')", ("2027-01", "2027-01-09Z", True), None),
    ("(r.days in ['2027-01-09'], r.days in [date(2027, 1, 9)])", (True, True), None),
    ("(r.days == date(2027, 1, 9), r.days < date(2027, 1, 9))", (True, False), None),
    ("r.days + timedelta(days=1)", dt.date(2027, 1, 10), None),
    ("(r.amounts + 0.2 == 0.3, r.amounts * 3, r.amounts - 0.3)", (True, 0.3, -0.2), None),
    ("(r.amounts / 3 * 3 == r.amounts, r.amounts * (1 / 3))", (True, 0.1 * (1 / 3)), None),
    ("(r.amounts == Decimal('0.10'), Decimal(r.amounts))", (True, Decimal("0.1")), None),
    ("([x['id'] for x in r.items], r.items.get('id'))", ([7], 7), None),
    ("max(r.ids, 3)", 7, None),
    ("len(r.shops)", 5, ONE_ROW),
    ("'-'.join(r.shops)", "n-o-r-t-h", ONE_ROW),
    ("'or' in r.shops", True, ONE_ROW),
    ("r.shops[-1]", "h", ONE_ROW),
    ("[x for x in r.shops]", list("north"), ONE_ROW),
    ("letters(r.shops)", list("north"), ONE_ROW),
    ("len(r.items)", 1, ONE_ROW),
    ("[show(x) for x in r.items]", ["id"], ONE_ROW),
]


def source(*lines, rows=1):
    query = f"r = task.sql({QUERY + str(rows)!r}, datasource='duckdb::memory:')"
    body = "".join(f"    {each}\n" for each in (query, *lines))
    return f"{HEADER}@job(version=2)\ndef uses():\n{body}"


def first(rows):
    return {name: values[:rows] for name, values in COLUMNS.items()}


def outcome_of(directory, expression, rows):
    file = directory / "uses.py"
    file.write_text(source(f"return show({expression})"))
    stub = {name: x if rows > 1 else x[0] if x else None for name, x in first(rows).items()}
    spec = importlib.util.spec_from_file_location("uses", file)
    sys.modules["uses"] = module = importlib.util.module_from_spec(spec)
    try:
        spec.loader.exec_module(module)
        return module.uses.test(stubs={"sql": stub})
    finally:
        del sys.modules["uses"]


@pytest.mark.parametrize("rows", [0, 1, 2])
@pytest.mark.parametrize(("expression", "expected"), LISTS, ids=[each[0] for each in LISTS])
def test_a_column_is_a_list_where_only_a_list_fits(tmp_path, expression, expected, rows):
    outcome = outcome_of(tmp_path, expression, rows)

    assert (outcome.value, outcome.warning_codes) == (expected(first(rows)), [])


@pytest.mark.parametrize(("expression", "expected", "code"), VALUES)
def test_one_row_stays_a_value_and_warns_if_a_list_fits_too(tmp_path, expression, expected, code):
    outcome = outcome_of(tmp_path, expression, 1)

    assert (repr(outcome.value), set(outcome.warning_codes)) == (repr(expected), {code} - {None})


def test_an_empty_text_stays_a_text(tmp_path, monkeypatch):
    monkeypatch.setitem(COLUMNS, "shops", [""])

    outcome = outcome_of(tmp_path, "(r.shops[:3], '' in r.shops, len(r.shops))", 1)
    assert (outcome.value, outcome.warning_codes) == (("", True, 0), [])


@pytest.mark.parametrize(
    ("expression", "advice"),
    [
        ("both.map(shop=r.shops, number=r.ids)", r'column\("NAME"\)'),
        ("task.script('ls').column('ids')", "task.sql"),
        ("task.transfer('a', 'b')", "one dictionary"),
        ("task.transfer(to='b')", "one dictionary"),
    ],
)
def test_an_error_names_the_form_that_works(tmp_path, expression, advice):
    with pytest.raises(JobError, match=advice):
        outcome_of(tmp_path, expression, 1)


@pytest.mark.exhaustive
@pytest.mark.parametrize("rows", [0, 1, 2])
def test_a_server_gives_the_same_values(tmp_path, server, rows):
    cases = [(expression, expected(first(rows))) for expression, expected in LISTS]
    cases += [each[:2] for each in VALUES if rows == 1 and not each[2]]
    cases += [("len(r.shops)", 5)] * (rows == 1)
    expressions, expected = zip(*cases)
    wanted = repr(expected).replace("datetime.", "")
    project = Project(tmp_path, server)
    project.write(
        "uses.py",
        source(f"same([{', '.join(expressions)}], list({wanted}))", rows=rows)
        + "@task\ndef same(found, wanted): assert found == wanted, found\n",
    )

    result = project.cli("run", "uses.py:uses")
    status = json.loads(project.cli("status", "uses", "--json").stdout)
    assert result.returncode == 0, result.stdout + result.stderr
    assert (ONE_ROW in json.dumps(status)) == (rows == 1)
