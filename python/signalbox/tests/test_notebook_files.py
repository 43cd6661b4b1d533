"""Which local files a SQL cell sends, and which it warns about."""

import pytest
from IPython.core.error import UsageError

from signalbox.notebook import _files

MONTHS = ["feb.csv", "jan.csv"]
DATA = ["data/.b.csv", "data/deep/a.csv"]


@pytest.fixture(autouse=True)
def _directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "data/deep").mkdir(parents=True)
    for name in [*MONTHS, *DATA, "notes.txt"]:
        (tmp_path / name).touch()


@pytest.mark.parametrize(
    ("sql", "sent"),
    [
        ("FROM 'jan.csv' a, '*.csv' b", MONTHS),
        ('FROM t JOIN /* all */ "???.csv" USING (n)', MONTHS),
        ("SUMMARIZE $$[fj]*.csv$$", MONTHS),
        ("FROM read_csv(['jan.csv', 'feb.csv'], nullstr = 'notes.txt')", MONTHS),
        ("COPY t FROM './*.csv'", MONTHS),
        ("FROM read_csv('data/')", DATA),
        ("FROM 'data/**'", DATA),
        ("FROM 'data/**/*.csv'", DATA),
        ("FROM 'jan.csv' SELECT 1, '*' -- FROM 'feb.csv'", ["jan.csv"]),
        ("""SELECT a IS DISTINCT FROM '*', '*' FROM "data" d""", []),
        ("COPY (FROM 'jan.csv') TO 'data'; FROM 'data/**'", ["jan.csv"]),
        ("FROM '../*/*.csv', '/absent/*.csv', '', read_csv(getvariable('p'))", []),
    ],
)
def test_the_files_that_sql_reads_are_sent(sql, sent):
    assert list(_files.assets(_files.file_use(sql), [])) == sent


@pytest.mark.parametrize("path", ["'*' || '.csv'", "['jan.csv', getvariable('p')]", "$p"])
def test_a_computed_path_never_sees_files_that_were_sent_implicitly(path):
    use = _files.file_use(f"FROM 'jan.csv', read_csv({path})")
    with pytest.raises(UsageError, match="including jan.csv"):
        _files.assets(use, ["notes.txt"])
    assert list(_files.assets(use, ["*.csv"])) == MONTHS


@pytest.mark.parametrize(
    ("sql", "count"),
    [
        ("COPY t TO 'a.csv' (DELIMITER '|'); EXPORT DATABASE 'dump'; ATTACH 'a.db' AS a", 3),
        ("COPY (SELECT a SIMILAR TO 'x') TO '/srv/a.csv'; COPY t TO 's3://bucket/a.csv'", 0),
        ("ATTACH ':memory:'; ATTACH 'dbname=a password=b' AS a (TYPE 'postgres')", 0),
    ],
)
def test_only_files_that_are_deleted_have_a_warning(sql, count):
    assert len(_files.warnings(_files.file_use(sql))) == count
