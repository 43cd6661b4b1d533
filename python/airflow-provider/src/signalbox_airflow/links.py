"""The button that opens a task's run in Signalbox's web UI."""

import logging
from typing import Any

from airflow.sdk import BaseOperator, BaseOperatorLink, Context

from signalbox import Run

log = logging.getLogger(__name__)


class SignalboxRunLink(BaseOperatorLink):
    @property
    def name(self) -> str:
        return "Signalbox run"

    def get_link(self, operator: BaseOperator, *, ti_key: Any) -> str:
        # Airflow calls this in the task's process, and stores the result for its UI.
        return str(getattr(operator, "run_url", ""))


def publish_run(context: Context, run: Run) -> str:
    """Pushes the run's id and link to XCom, so the button works during the run. Returns the URL."""
    url = run.url
    log.info("Run %s: %s", run.id, url)
    context["ti"].xcom_push("run_id", run.id)
    context["ti"].xcom_push(SignalboxRunLink().xcom_key, url)
    return url
