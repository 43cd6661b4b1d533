"""Runs the attempts of flows without a server: `python step_attempts.py DIRECTORY...`.

Each directory has a `flows.py` with `main`. Checkpoints are kept in a file, and the warnings of the
last attempt in `values`. Each attempt is a new process with a new working directory.
"""

import json
import os
import sys
import traceback
from pathlib import Path

ATTEMPTS_MAX = 3


def attempt(directory, number):
    (home := directory / f"attempt-{number}").mkdir()
    os.chdir(home)
    (directory / "values").write_text("")
    variables = {"RUN": "r", "JOB": "j", "TASK": "t", "CHECKPOINTS": "", "ATTEMPT_NUMBER": number, "VALUES": directory / "values"}
    os.environ.update({f"SIGNALBOX_{name}": str(each) for name, each in variables.items()})
    sys.path.insert(0, str(directory))
    from signalbox import _step_call, checkpoint

    # Opened once, because a step's writes to files are observed.
    log = os.open(directory / "checkpoints", os.O_CREAT | os.O_APPEND | os.O_WRONLY)

    def ask(request, body=b""):
        if body:
            return os.write(log, body + b"\n")
        lines = (directory / "checkpoints").read_text().splitlines()
        stored = {name: each for line in lines for name, each in json.loads(line).items()}
        stored = {name: each for name, each in stored.items() if each is not None}
        return stored if request == "checkpoints" else stored.get(request.split()[1])

    checkpoint._ask = ask
    try:
        function = __import__("flows").main.function
        function()
        _step_call.ended(function)
    except Exception as error:  # noqa: BLE001 - it fails the attempt
        traceback.print_exc()
        _step_call.failed(error)
        return 1
    return 0


def succeeds(directory):
    for number in range(1, ATTEMPTS_MAX + 1):
        if not (pid := os.fork()):
            os._exit(attempt(directory, number))
        if not os.waitpid(pid, 0)[1]:
            return True
    return False


if __name__ == "__main__":
    for each in map(Path, sys.argv[1:]):
        if succeeds(each):
            (each / "succeeded").touch()
