import json
from importlib import resources

import jsonschema
import pytest
from airflow.providers_manager import ProvidersManager
from airflow.sdk.providers_manager_runtime import ProvidersManagerTaskRuntime

from signalbox_airflow.get_provider_info import get_provider_info
from signalbox_airflow.hooks import SignalboxHook


def test_airflow_discovers_the_provider():
    schema = json.loads((resources.files("airflow") / "provider_info.schema.json").read_text())
    jsonschema.validate(get_provider_info(), schema)
    providers = ProvidersManager()
    assert ProvidersManagerTaskRuntime().hooks["signalbox"].connection_testable
    assert "extra__signalbox__namespace" in providers.connection_form_widgets
    assert "signalbox_airflow.links.SignalboxRunLink" in providers.extra_links_class_names


def test_a_connection_can_be_a_uri(cluster, connection, monkeypatch):
    uri = f"signalbox://:{connection['password']}@{cluster.servers[0].address}?namespace=etl"
    monkeypatch.setenv("AIRFLOW_CONN_OTHER", uri)
    hook = SignalboxHook("other")
    assert hook.test_connection()[0]
    assert hook.settings().full_name("nightly") == "etl/nightly"
    assert connection["password"] not in repr(hook.settings())


def test_a_host_without_a_port_gets_the_port_of_the_connection(connect):
    connect(host="a, b:7171,[::1]", port=7272)
    assert SignalboxHook().settings().servers == ("a:7272", "b:7171", "[::1]:7272")


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"host": ""}, "has no host"),
        ({"extra": {"retry_period": "soon"}}, "not a number"),
        ({"password": "hunter2"}, "SB-AUTH-400"),
    ],
)
def test_a_bad_connection_is_explained(connect, fields, message):
    connect(**fields)
    succeeded, explanation = SignalboxHook().test_connection()
    assert not succeeded
    assert message in explanation
    assert "hunter2" not in explanation


def test_a_connection_without_a_token_does_not_use_that_of_the_worker(
    cluster, connect, monkeypatch
):
    monkeypatch.setenv("SIGNALBOX_TOKEN", cluster.token)
    connect(password=None, extra={"ca_cert": cluster.ca_cert.read_text()})
    succeeded, explanation = SignalboxHook().test_connection()
    assert not succeeded
    assert "SB-AUTH-401" in explanation
