"""Runs a task of the installed Armada operator in two queues, through a secured Signalbox server."""

import os
from datetime import datetime, timezone
from unittest import mock

import grpc
from armada.operators.armada import ArmadaOperator
from armada_client.armada.submit_pb2 import JobSubmitRequestItem


class SignalboxToken(grpc.AuthMetadataPlugin):
    def __call__(self, context, callback):
        callback([("authorization", "Bearer " + os.environ["SIGNALBOX_TOKEN"])], None)


def credentials():
    return grpc.composite_channel_credentials(grpc.ssl_channel_credentials(), grpc.metadata_call_credentials(SignalboxToken()))


def operator(queue):
    common = {"task_id": queue, "name": queue, "armada_queue": queue, "poll_interval": 1}
    job = JobSubmitRequestItem(priority=1, namespace="default")
    target = os.environ["SIGNALBOX"]
    try:
        from armada.model import GrpcChannelArgs
    except ImportError:
        callback = {"module_name": __name__, "function_name": "credentials", "function_kwargs": {}}
        channel = {"target": target, "credentials_callback_args": callback}
        return ArmadaOperator(armada_channel_args=channel, job_service_channel_args=channel, job_request_items=[job], **common)
    return ArmadaOperator(channel_args=GrpcChannelArgs(target=target, auth=SignalboxToken()), job_request=job, deferrable=False, **common)


def context(queue):
    """What Airflow's scheduler would provide."""
    xcom = {}
    task = mock.Mock(task_id=queue, dag_id="secured", run_id="secured", try_number=1, max_tries=0, map_index=-1, default_args={})
    task.task.retries = 0
    task.xcom_push = lambda key, value: xcom.update({key: value})
    task.xcom_pull = lambda key, **_: xcom.get(key)
    task.start_date = datetime.now(timezone.utc)
    return {"ti": task, "task": task, "dag": task, "run_id": "secured"}


for name in ("etl", "finance"):
    try:
        operator(name).execute(context(name))
        print(name + ": succeeded")
    except grpc.RpcError as error:
        print(name + ": " + error.code().name)
