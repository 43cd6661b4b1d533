"""Where a job cannot do what its DAG did in Airflow, the import or the run says so."""

from pathlib import Path
from typing import Any

import pytest
from importing import differences, log, reference, results

VERSIONS = ["3", "2.11.2"]


@pytest.mark.parametrize("version", [*VERSIONS, "2.7.3"])
def test_an_item_cannot_read_the_xcom_of_other_items(
    version: str, deploy: Any, admin: Any, tmp_path: Path
) -> None:
    pulls = {
        "own": 'ti.xcom_pull(task_ids="g.first", map_indexes=ti.map_index)',
        "beyond": 'ti.xcom_pull(task_ids="g.first", map_indexes=ti.map_index + 2)',
        "all": 'list(ti.xcom_pull(task_ids="g.first"))',
        "zero": 'ti.xcom_pull(task_ids="g.first", map_indexes=0)',
        "other": 'ti.xcom_pull(task_ids="g.first", map_indexes=ti.map_index ^ 1)',
        "unnamed": 'ti.xcom_push("k", 1) or bool(ti.xcom_pull(key="k"))',
    }
    prefix = f"items{version.replace('.', '')}_"
    source = f"from airflow.{'sdk' if version == '3' else 'decorators'} import task_group"
    for name, pull in pulls.items():
        source += f"""
with DAG("{prefix}{name}", schedule=None, start_date=START):
    @task
    def first(n):
        return n
    @task
    def second(n, ti=None):
        return [n, {pull}]
    @task_group
    def g(n):
        second(first(n))
    g.expand(n=["north", "south"])
"""
    report = deploy(source, version=version)

    runs = {name: admin.run_job(prefix + name) for name in pulls}
    for run in runs.values():
        run.wait(check=False)
    for name in ("all", "zero", "other"):
        assert runs[name].info().state == "FAILED", name
        assert "other map indexes of g.first" in log(runs[name])
    assert report["verdicts"]["blocked"] == [prefix + "all", prefix + "zero"]
    results(runs["unnamed"])
    assert runs["unnamed"].info().warning_codes == ("airflow.missing-xcom",)
    expected = reference(tmp_path / "dags", {}, version)
    for name in ("own", "beyond"):
        assert differences(prefix + name, expected[prefix + name], runs[name]) == []
        assert runs[name].info().warning_codes == ()
