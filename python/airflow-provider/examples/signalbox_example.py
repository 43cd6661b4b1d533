"""Runs a job, a SQL query and a command on Signalbox. Needs the connection signalbox_default."""

from datetime import timedelta

from airflow.sdk import DAG

from signalbox_airflow.operators import SignalboxRunOperator, SignalboxSQLOperator

EXTRACT = """
name: extract-orders
params:
  day: {type: date}
tasks:
  extract:
    script: |
      echo "extracting $SIGNALBOX_PARAM_day"
      echo orders=3 >>"$SIGNALBOX_VALUES"
"""

BEST_SHOP = """
SELECT shop, sum(amount) AS total
FROM (VALUES ('north', 12.50), ('south', 7.25), ('north', 3.00)) orders(shop, amount)
WHERE amount >= getvariable('minimum')::DECIMAL
GROUP BY shop ORDER BY total DESC LIMIT 1
"""

# With retries, a task whose worker dies reattaches to its run.
with DAG("signalbox_example", default_args={"retries": 2}):
    extract = SignalboxRunOperator(
        task_id="extract",
        document=EXTRACT,
        parameters={"day": "{{ dag_run.run_after | ds }}"},
        deferrable=True,
        execution_timeout=timedelta(hours=1),
    )
    best_shop = SignalboxSQLOperator(task_id="best_shop", sql=BEST_SHOP, parameters={"minimum": 1})
    report = SignalboxRunOperator(
        task_id="report",
        command=[
            "echo",
            "{{ ti.xcom_pull('extract').extract.orders }} orders,",
            "best shop {{ ti.xcom_pull('best_shop')[0].shop }}",
        ],
    )
    [extract, best_shop] >> report
