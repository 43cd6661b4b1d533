"""A task without keys logs in with each cloud's SDK. Every request goes to a mock."""

import base64
import json
import os
from urllib.parse import urlsplit

import boto3
import google.auth
import requests
from azure.identity import DefaultAzureCredential
from google.auth.transport.requests import Request

print("aws", boto3.Session().get_credentials().access_key)


def to_mock(url, **options):
    return Request()(url=os.environ["MOCK"] + urlsplit(url).path, **options)


# With a project, the library does not ask Google for one.
os.environ["GOOGLE_CLOUD_PROJECT"] = "test"
credentials, _ = google.auth.default(request=to_mock)
credentials.refresh(to_mock)
print("google", credentials.token)


class Entra(requests.Session):
    """Azure's SDK requires https, so this answers in its place."""

    def send(self, request, **options):
        raise AssertionError("unexpected request to " + request.url)

    def request(self, method, url, data, **options):
        payload = data["client_assertion"].split(".")[1]
        audience = json.loads(base64.urlsafe_b64decode(payload + "=="))["aud"]
        print("azure", urlsplit(url).path.split("/")[1], data["client_id"], audience, flush=True)
        os._exit(0)


os.environ["AZURE_TOKEN_CREDENTIALS"] = "prod"
azure = DefaultAzureCredential(exclude_managed_identity_credential=True, session=Entra())
azure.get_token("https://storage.azure.com/.default")
