"""The Python tasks of jobs/daily.yaml."""

import csv
from datetime import date
from pathlib import Path


def extract(until: date, into: Path) -> dict[str, int]:
    """Copies the observations up to a day. The file stands in for a source system."""
    with open("data/weather.csv", newline="") as source:
        header, *rows = csv.reader(source)
    rows = [row for row in rows if date.fromisoformat(row[0]) <= until]
    into.parent.mkdir(exist_ok=True)
    with into.open("w", newline="") as target:
        csv.writer(target).writerows([header, *rows])
    return {"days": len(rows)}


def report(extracted: int, modelled: int, wettest_mm: float) -> None:
    if modelled != extracted:
        raise ValueError(f"the models have {modelled} of {extracted} days")
    text = f"In {modelled} days, the wettest month had {wettest_mm:.1f} mm of rain.\n"
    Path("report.md").write_text(text)
