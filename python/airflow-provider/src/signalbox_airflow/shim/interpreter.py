"""Imports Airflow, and runs one task, or forks a process for each task that connects.

Each fork takes its attempt's mark, so cancels, timeouts and leases apply as usual.
"""

import atexit
import gc
import importlib
import io
import json
import marshal
import os
import select
import signal
import socket
import sys
import threading
import time
import traceback
from collections.abc import Callable
from typing import NoReturn

from signalbox_airflow._imported import isolate_airflow
from signalbox_airflow.shim.preload import check_user, set_mark

_MASKERS = ("airflow.sdk._shared.secrets_masker", "airflow.utils.log.secrets_masker")
# Most tasks would import these.
_COMMON_MODULES = ("encodings.idna", "jinja2.ext", "airflow.version")
_OF_AIRFLOW_2 = ("airflow.decorators.python", "airflow.operators.bash")
_OF_AIRFLOW_3 = (
    "airflow.providers.standard.decorators.python",
    "airflow.sdk.definitions.decorators",
    "airflow.sdk.definitions.asset.metadata",
)


class _MaskedStream(io.TextIOWrapper):  # type: ignore[type-arg,unused-ignore]
    """Signalbox masks a connection as a whole. Airflow's masker also knows the password in it."""

    def __init__(self, descriptor: int) -> None:
        raw = io.FileIO(descriptor, "w", closefd=False)
        super().__init__(io.BufferedWriter(raw), "utf-8", "backslashreplace", line_buffering=True)

    def write(self, text: str) -> int:
        masker = sys.modules.get(_MASKERS[0]) or sys.modules.get(_MASKERS[1])
        redact = getattr(masker, "redact", str)
        super().write(redact(text))
        return len(text)


def run_cold(arguments: list[str]) -> NoReturn:
    own = json.loads(os.environ.get("SIGNALBOX_AIRFLOW_OWN_MODULES", "[]"))
    sys.path += map(os.path.abspath, own)
    os._exit(_complete(_load(), arguments))


def serve(idle_s: float) -> NoReturn:
    """Exits when it is idle, its supervisor has ended, or what it has loaded has changed."""
    listener = socket.socket(fileno=os.dup(0))
    run = _load()
    is_2 = sys.modules["airflow"].__version__.startswith("2.")
    for name in _COMMON_MODULES + (_OF_AIRFLOW_2 if is_2 else _OF_AIRFLOW_3):
        importlib.import_module(name)
    gc.freeze()
    signal.alarm(0)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    used, loaded = time.monotonic(), _circumstances()
    while time.monotonic() - used < idle_s:
        is_wanted = select.select([listener], [], [], 1)[0]
        if _circumstances() != loaded:
            break
        if is_wanted:
            used = time.monotonic()
            with listener.accept()[0] as connection:
                if not os.fork():
                    try:
                        listener.close()
                        _become_task(connection, run)
                    finally:
                        os._exit(0)
    os._exit(0)


def _circumstances() -> list[object]:
    home = os.environ["AIRFLOW_HOME"]
    paths = [each for each in sys.path if each.endswith(("site-packages", "dist-packages"))]
    paths += [os.environ.get("AIRFLOW_CONFIG", home + "/airflow.cfg")]
    paths.append(getattr(sys.modules.get("airflow_local_settings"), "__file__", home + "/config"))
    found = [os.stat(each).st_ctime_ns if os.path.exists(each) else None for each in paths]
    return [os.getppid(), os.path.isdir(home), *found]


def _load() -> Callable[[list[str]], int]:
    isolate_airflow()
    # Airflow's loggers keep the streams that they find.
    sys.stdout, sys.stderr = _MaskedStream(1), _MaskedStream(2)
    gc.disable()
    from signalbox_airflow.shim import runner

    gc.freeze()
    gc.enable()
    return runner.main


def _complete(run: Callable[[list[str]], int], arguments: list[str]) -> int:
    """Runs the task and does what an exit would, except for the slow release of all modules."""
    try:
        code = run(arguments)
    except BaseException:  # noqa: BLE001
        traceback.print_exc()
        code = 1
    threading._shutdown()  # type: ignore[attr-defined]
    atexit._run_exitfuncs()
    sys.stdout.flush()
    sys.stderr.flush()
    return code


def _become_task(connection: socket.socket, run: Callable[[list[str]], int]) -> None:
    check_user(connection)
    mark, descriptors, _, _ = socket.recv_fds(connection, 8, 3)
    set_mark(int.from_bytes(mark, "big"))
    os.setsid()
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    # The supervisor adopts the orphan, and does not end the attempt while it lives.
    if os.fork():
        return
    sys.stdout.flush()
    for number, descriptor in enumerate(descriptors):
        os.dup2(descriptor, number)
        os.close(descriptor)
    connection.sendall(b"%d" % os.getpid())
    arguments, env, directory = marshal.load(connection.makefile("rb"))
    os.environ.update(env)
    isolate_airflow()
    os.chdir(directory)
    if numpy_random := sys.modules.get("numpy.random"):
        numpy_random.seed()
    connection.sendall(b"%d" % _complete(run, arguments))
