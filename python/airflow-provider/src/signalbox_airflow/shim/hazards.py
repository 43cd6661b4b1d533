"""Adds warnings to the run's result, where a task may not do what it did in Airflow."""

import json
import os

_raised: list[tuple[str, str]] = []


def warn(code: str, text: str) -> None:
    if (code, text) not in _raised:
        _raised.append((code, text))
        print("WARNING " + text)
        with open(os.environ["SIGNALBOX_VALUES"], "a") as file:
            file.write(f"signalbox_warning:={json.dumps(f'{code}: {text}')}\n")


def rejected() -> str:
    """Why a strict task fails for the warnings so far, or "" if it does not."""
    strict, *accepted = os.environ.get("SIGNALBOX_STRICT", "").split(",")
    for code, text in _raised:
        if strict == "true" and code not in accepted:
            return f"the task is strict, and does not accept {code}: {text}"
    return ""
