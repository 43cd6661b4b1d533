from collections.abc import Sequence
from datetime import date

import pandas as pd
from signalbox import job, task


@task(retries=2)
def extract(kind: str, until: date) -> pd.DataFrame:
    """The days with one kind of weather. The file stands in for a source system."""
    days = pd.read_csv("data/weather.csv", parse_dates=["date"])
    return days.query("weather == @kind and date <= @until")


@task
def report(frames: list[pd.DataFrame]) -> int:
    for days in frames:
        warmest = days.nlargest(1, "temp_max").iloc[0]
        print(f"{len(days)} days of {warmest['weather']}, with up to {warmest['temp_max']} °C")
    return sum(map(len, frames))


@job(schedule="0 3 * * *", strict=True)
def weather(window_date: date, kinds: Sequence[str] = ("rain", "sun")) -> None:
    """Reports the warmest day for each kind of weather."""
    report(extract.map(kind=kinds, until=window_date))
