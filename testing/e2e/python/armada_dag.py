"""Jobs in Armada whose states Airflow asks a Signalbox server for, with either of the operators that Armada has released.

As a program it is an Airflow that runs this DAG. Each task's job is in a namespace of the task's name.
"""

import os
import sys
from datetime import datetime

from airflow import DAG
from armada.operators.armada import ArmadaOperator
from armada_client.armada.submit_pb2 import JobSubmitRequestItem
from armada_client.k8s.io.api.core.v1 import generated_pb2 as core

# As docs/guides/armada.md has it.
PATIENT = """{"methodConfig": [{"name": [{}], "waitForReady": true, "timeout": "600s", "retryPolicy": {
    "maxAttempts": 5, "initialBackoff": "0.1s", "maxBackoff": "1s", "backoffMultiplier": 2,
    "retryableStatusCodes": ["UNAVAILABLE"]}}]}"""
OPTIONS = [("grpc.service_config", PATIENT), ("grpc.max_reconnect_backoff_ms", 5000)]


def task(name, **signalbox):
    job = JobSubmitRequestItem(
        priority=1,
        namespace=name,
        pod_spec=core.PodSpec(containers=[core.Container(name="main", image="busybox")]),
    )
    common = {"task_id": name, "name": name, "armada_queue": os.environ["QUEUE"], "poll_interval": 1}
    try:
        from armada.model import GrpcChannelArgs
    except ImportError:
        return ArmadaOperator(
            armada_channel_args={"target": os.environ["ARMADA"]},
            job_service_channel_args=signalbox,
            job_request_items=[job],
            **common,
        )
    return ArmadaOperator(channel_args=GrpcChannelArgs(**signalbox), job_request=job, deferrable=False, **common)


with DAG("armada", schedule="@once", start_date=datetime(2026, 1, 1), is_paused_upon_creation=False):
    for name in ("good", "bad", "stopped", "long"):
        task(name, target=os.environ["ONE_SERVER"], options=OPTIONS)
    task("either", target=os.environ["TWO_SERVERS"])

if __name__ == "__main__":
    from airflow.__main__ import main

    for command in (["db", "migrate"], ["scheduler", "--skip-serve-logs"]):
        sys.argv[1:] = command
        main()
