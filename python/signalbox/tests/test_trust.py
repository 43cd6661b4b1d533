"""Which servers get the token. A relay with each certificate stands before a real server."""

import contextlib
import hashlib
import subprocess

import pytest
from relay import Relay, certificate, presenting

import signalbox
from signalbox import errors

OF_SERVERS = "DNS:cluster.signalbox.internal"
SECRET = "5" * 40


def token_of(ca):
    pem = subprocess.check_output(["openssl", "x509", "-in", f"{ca}.crt", "-noout", "-pubkey"])
    key = subprocess.check_output(["openssl", "pkey", "-pubin", "-outform", "DER"], input=pem)
    return f"sbt_{hashlib.sha256(key).hexdigest()[:32]}_{'0' * 10}_{SECRET}"


@pytest.fixture
def ca(tmp_path):
    return certificate(tmp_path / "ca")


def assert_trusted(server, tls, **credentials):
    with (
        Relay(server.address, tls) as relay,
        signalbox.Client(relay.address, **credentials) as client,
    ):
        # The server is not secured, so its only possible objection is to the token.
        with contextlib.suppress(errors.Unauthenticated):
            client.server_info()
        assert SECRET.encode() in relay.received


def assert_untrusted(server, tls, reason, **credentials):
    with (
        Relay(server.address, tls) as relay,
        signalbox.Client(relay.address, **credentials) as client,
    ):
        with pytest.raises(errors.UntrustedServer, match=reason):
            client.server_info()
        assert relay.received == b""


def test_server_of_the_tokens_cluster_is_trusted_at_any_address(server, ca, tmp_path):
    leaf = certificate(tmp_path / "leaf", OF_SERVERS, ca)

    assert_trusted(server, presenting(leaf, ca), token=token_of(ca))


def test_clusters_ca_may_be_an_intermediate(server, ca, tmp_path):
    intermediate = certificate(tmp_path / "intermediate", issuer=ca)
    leaf = certificate(tmp_path / "leaf", OF_SERVERS, intermediate)

    assert_trusted(server, presenting(leaf, intermediate), token=token_of(intermediate))


def test_server_of_another_cluster_is_rejected(server, ca, tmp_path):
    other = certificate(tmp_path / "other")
    leaf = certificate(tmp_path / "leaf", f"{OF_SERVERS},IP:127.0.0.1", other)

    assert_untrusted(server, presenting(leaf, other), "another cluster", token=token_of(ca))


def test_presenting_the_ca_without_its_signature_is_rejected(server, ca, tmp_path):
    (tmp_path / "other").mkdir()
    leaf = certificate(tmp_path / "leaf", OF_SERVERS, certificate(tmp_path / "other/ca"))

    assert_untrusted(server, presenting(leaf, ca), "not from the trusted CA", token=token_of(ca))


def test_certificate_of_the_cluster_must_be_a_servers(server, ca, tmp_path):
    leaf = certificate(tmp_path / "leaf", f"{OF_SERVERS}.example", ca)

    assert_untrusted(server, presenting(leaf, ca), "SB-TLS-495", token=token_of(ca))


def test_proxy_needs_a_trusted_ca_and_the_right_name(server, ca, tmp_path, monkeypatch):
    company = certificate(tmp_path / "company")
    right = presenting(certificate(tmp_path / "right", "IP:127.0.0.1", company))
    wrong = presenting(certificate(tmp_path / "wrong", "DNS:other.example", company))
    token = token_of(ca)

    assert_untrusted(server, right, "give its CA in ca_cert", token=token)
    assert_untrusted(server, wrong, "mismatch", token=token, ca_cert=f"{company}.crt")
    assert_trusted(server, right, token=token, ca_cert=f"{company}.crt")
    monkeypatch.setenv("SSL_CERT_FILE", f"{company}.crt")
    assert_trusted(server, right, token=token)


def test_token_is_never_sent_in_plaintext(server, ca):
    with Relay(server.address) as relay:
        client = signalbox.Client(relay.address, token=token_of(ca))
        with pytest.raises(errors.UntrustedServer, match="does not use TLS"):
            client.server_info()
        assert SECRET.encode() not in relay.received
