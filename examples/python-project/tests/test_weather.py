from datetime import date

from jobs.weather import extract, weather


def test_a_task_is_a_function() -> None:
    assert len(extract("rain", until=date(2015, 1, 2))) == 1


def test_the_job_counts_the_days_of_each_kind() -> None:
    outcome = weather.test({"window_date": date(2015, 12, 31), "kinds": ["fog", "drizzle"]})

    assert outcome.results["report"] == 59
