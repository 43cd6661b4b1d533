"""Traces and logs, with the real OpenTelemetry SDK in the client and in a task."""

import json
import sys
import threading
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.sdk.trace import TracerProvider

import signalbox
from signalbox_testing import Server, cli, wait_until

TASK = """
import os
from opentelemetry import propagate
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor

provider = TracerProvider()
provider.add_span_processor(SimpleSpanProcessor(OTLPSpanExporter()))
parent = propagate.extract({"traceparent": os.environ["TRACEPARENT"]})
with provider.get_tracer("task").start_as_current_span("own work", parent):
    print("the key is", os.environ["KEY"])
"""


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        down = self.server.down
        if down:
            self.server.refused += 1
        elif self.path == "/v1/traces":
            for resource in ExportTraceServiceRequest.FromString(body).resource_spans:
                self.server.spans += [span for each in resource.scope_spans for span in each.spans]
        else:
            for resource in ExportLogsServiceRequest.FromString(body).resource_logs:
                self.server.logs += [log for each in resource.scope_logs for log in each.log_records]
        self.send_response(503 if down else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def traced(tmp_path_factory):
    with ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as receiver:
        receiver.spans, receiver.logs, receiver.down, receiver.refused = [], [], False, 0
        receiver.url = f"http://127.0.0.1:{receiver.server_port}"
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        options = [f"--otel.endpoint={receiver.url}", "--otel.logs=true"]
        with Server(tmp_path_factory.mktemp("otel") / "data", *options) as server:
            yield server, receiver
        receiver.shutdown()


def span(receiver, name):
    return wait_until(name, lambda: next((s for s in receiver.spans if s.name == name), None))


def post(server, path, body, **headers):
    headers["Content-Type"] = "application/json"
    url = f"http://{server.http_address}/v1/{path}"
    with urllib.request.urlopen(urllib.request.Request(url, json.dumps(body).encode(), headers)):
        pass


def test_a_tasks_span_is_a_child_of_its_attempt(traced):
    server, receiver = traced
    post(server, "secrets", {"name": "key", "value": "not-for-the-receiver"})
    task = {
        "command": [sys.executable, "-c", TASK],
        "secrets": ["key"],
        "env": {"OTEL_EXPORTER_OTLP_ENDPOINT": receiver.url},
    }
    with (
        signalbox.Client(server.address) as client,
        TracerProvider().get_tracer("test").start_as_current_span("caller") as caller,
    ):
        client.submit_job({"name": "nightly", "tasks": {"load": task}}).wait()

    own, attempt, run = (span(receiver, name) for name in ("own work", "load", "nightly"))
    assert own.parent_span_id == attempt.span_id
    assert attempt.parent_span_id == run.span_id
    assert int.from_bytes(run.parent_span_id, "big") == caller.get_span_context().span_id
    assert {int.from_bytes(each.trace_id, "big") for each in (own, attempt, run)} == {
        caller.get_span_context().trace_id
    }
    lines = wait_until("logs", lambda: [x for x in receiver.logs if x.span_id == attempt.span_id])
    assert [line.body.string_value for line in lines] == ["the key is ***"]


def test_runs_go_on_while_the_receiver_is_down_and_arrive_afterwards(traced):
    server, receiver = traced
    receiver.down = True
    job = {"name": "late", "tasks": {"count": {"script": "seq 20000; exit 3"}}}
    parent = f"00-{'1' * 32}-{'2' * 16}-01"
    post(server, "runs", {"document": {"text": json.dumps(job)}}, traceparent=parent)
    cli("run", "--server", server.address, "--name", "from-shell", "--", "true", env={"TRACEPARENT": parent})
    wait_until("both signals were refused", lambda: receiver.refused >= 2)
    receiver.down = False

    assert span(receiver, "late").parent_span_id.hex() == "2" * 16
    assert span(receiver, "from-shell").trace_id.hex() == "1" * 32
    attempt = span(receiver, "count")
    assert attempt.status.code == attempt.status.STATUS_CODE_ERROR

    def numbers():
        return [x.body.string_value for x in receiver.logs if x.span_id == attempt.span_id]

    wait_until("the last line", lambda: "20000" in numbers())
    assert numbers() == [str(number) for number in range(1, 20001)]
