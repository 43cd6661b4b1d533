"""The description that Airflow reads through the `apache_airflow_provider` entry point."""

from typing import Any


def get_provider_info() -> dict[str, Any]:
    def modules(name: str) -> list[dict[str, Any]]:
        return [{"integration-name": "Signalbox", "python-modules": [f"signalbox_airflow.{name}"]}]

    def field(label: str, kind: str, description: str) -> dict[str, Any]:
        return {"label": label, "schema": {"type": [kind, "null"]}, "description": description}

    connection_type = {
        "connection-type": "signalbox",
        "hook-class-name": "signalbox_airflow.hooks.SignalboxHook",
        "hook-name": "Signalbox",
        "conn-fields": {
            "ca_cert": field("CA certificate", "string", "For a proxy: a PEM file, or its text."),
            "namespace": field("Namespace", "string", "For names without a namespace."),
            "retry_period": field(
                "Retry period", "number", "Seconds to retry a call while no server answers."
            ),
        },
        "ui-field-behaviour": {
            "hidden-fields": ["schema", "login"],
            "relabeling": {"host": "Servers", "password": "Token"},
            "placeholders": {"host": "a.example.com,b.example.com,c.example.com", "port": "7070"},
        },
    }
    return {
        "package-name": "signalbox-airflow",
        "name": "Signalbox",
        "description": "Runs jobs, commands and SQL programs on Signalbox.",
        "integrations": [{"integration-name": "Signalbox", "tags": ["software"]}],
        "hooks": modules("hooks"),
        "operators": modules("operators"),
        "sensors": modules("sensors"),
        "triggers": modules("triggers"),
        "connection-types": [connection_type],
        "extra-links": ["signalbox_airflow.links.SignalboxRunLink"],
    }
