"""Hands a task to a warm interpreter (interpreter.py), which has imported Airflow.

The import takes longer than most tasks. This module runs for each task, as the main program of the
shim's archive, so it imports little.
See docs/adr/0039-imported-dags.md.
"""

import _blake2  # type: ignore[import-not-found,unused-ignore]
import _signal  # type: ignore[import-not-found,unused-ignore]
import _socket
import marshal
import os
import resource
import select
import sys

_RUN_MARK = 1 << 61
_ATTEMPT_MARK = 1 << 62
_RUN_IDLE_MS = 60_000
# As in the Python runner's warm.py. A task that gets no interpreter starts cold.
_INTERPRETERS_MAX = 8
_LOAD_SECONDS_MAX = 30
_TASK_VARIABLES = ("SIGNALBOX_", "AIRFLOW_CONN_", "AIRFLOW_VAR_", "PWD", "OLDPWD")


def main(arguments: list[str]) -> None:
    """The arguments of an interpreter are its idle time in milliseconds, and "serve"."""
    serves = "".join(arguments[:1]).isdigit()
    if serves:
        # The signal kills an interpreter that is stuck. `serve` cancels it after the load.
        _signal.signal(_signal.SIGALRM, _signal.SIG_DFL)
        _signal.alarm(_LOAD_SECONDS_MAX)
    else:
        os.environ["PATH"] = os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])
        code = _run_forked(arguments)
        if code is not None:
            os._exit(code)
    from signalbox_airflow.shim import interpreter

    if serves:
        interpreter.serve(int(arguments[0]) / 1000)
    interpreter.run_cold(arguments)


def set_mark(mark: int) -> None:
    """The task supervisor identifies the owner of a process by this limit."""
    resource.setrlimit(resource.RLIMIT_RTTIME, (mark, resource.RLIM_INFINITY))


def check_user(connection: _socket.socket) -> None:
    credentials = connection.getsockopt(_socket.SOL_SOCKET, _socket.SO_PEERCRED, 12)
    if memoryview(credentials).cast("I")[1] != os.getuid():
        raise PermissionError("the socket belongs to another user")


def _run_forked(arguments: list[str]) -> int | None:
    """The task's exit code, or None if it has certainly not started."""
    offer = os.environ.pop("SIGNALBOX_WARM", "")
    os.environ.pop("SIGNALBOX_WARM_VARIABLES", "")
    mark = resource.getrlimit(resource.RLIMIT_RTTIME)[0]
    if (
        mark < _ATTEMPT_MARK
        or os.environ.get("SIGNALBOX_AIRFLOW_PRELOAD") == "false"
        # Airflow imports an XCom backend while it is imported itself, from the project's copy.
        or "SIGNALBOX_AIRFLOW_OWN_MODULES" in os.environ
    ):
        return None
    try:
        # Without the worker's offer, the interpreter lasts for one run.
        own = f"{_RUN_MARK + int(os.environ.get('SIGNALBOX_RUN', '')[1:])} {_RUN_IDLE_MS}"
        connection = _connect(*map(int, (offer or own).split()))
        streams = b"".join(each.to_bytes(4, sys.byteorder) for each in range(3))
        rights = (_socket.SOL_SOCKET, _socket.SCM_RIGHTS, streams)
        connection.sendmsg([mark.to_bytes(8, "big")], [rights])
        process = os.pidfd_open(int(connection.recv(16)))
    except (OSError, ValueError):
        return None
    # The supervisor signals the fork itself.
    _signal.signal(_signal.SIGTERM, _signal.SIG_IGN)
    connection.settimeout(None)
    connection.sendall(marshal.dumps((arguments, dict(os.environ), os.getcwd())))
    select.select([process], [], [])
    connection.setblocking(False)
    try:
        return int(connection.recv(16))
    except (OSError, ValueError):
        print("The task's process was killed, or has exited without a result.", file=sys.stderr)
        return 1


def _connect(mark: int, idle_ms: int) -> _socket.socket:
    """Connects to the interpreter that has this task's settings, and starts it if there is none."""
    env = {key: value for key, value in os.environ.items() if not key.startswith(_TASK_VARIABLES)}
    os.umask(umask := os.umask(0o077))
    limits = [resource.getrlimit(limit) for limit in range(resource.RLIMIT_RTTIME)]
    supervisor = os.environ.get("SIGNALBOX_ATTEMPT", "").rpartition("-")[0]
    owner = _blake2.blake2s(f"{os.getuid()} {supervisor}".encode(), digest_size=8).hexdigest()
    prefix = f"signalbox-airflow-{owner}-"
    settings = [mark, sys.executable, sorted(env.items()), umask, limits]
    with open(sys.argv[0], "rb") as shim:
        key = _blake2.blake2s(repr(settings).encode() + shim.read()).hexdigest()
    address = "\0" + prefix + key
    listener = _socket.socket(_socket.AF_UNIX)
    try:
        listener.bind(address)
        if _count_addresses(prefix) <= _INTERPRETERS_MAX:
            listener.listen(_socket.SOMAXCONN)
            _start(listener.fileno(), env, mark, idle_ms)
    except OSError:
        pass  # It is running already.
    finally:
        listener.close()
    connection = _socket.socket(_socket.AF_UNIX)
    connection.settimeout(_LOAD_SECONDS_MAX)
    connection.connect(address)
    check_user(connection)
    return connection


def _count_addresses(prefix: str) -> int:
    with open("/proc/net/unix", "rb") as sockets:
        return len({line.split()[-1] for line in sockets if prefix.encode() in line})


def _start(listener: int, env: dict[str, str], mark: int, idle_ms: int) -> None:
    if parent := os.fork():
        os.waitpid(parent, 0)
        return
    try:
        import subprocess

        program = sys.argv[0]
        start = ["-m", str(__package__)] if program.endswith(".py") else [os.path.abspath(program)]
        set_mark(mark)
        subprocess.Popen(
            [sys.executable, *start, str(idle_ms), "serve"],
            stdin=listener,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            cwd="/",
            env=env,
            start_new_session=True,
        )
    finally:
        os._exit(0)


if __name__ == "__main__":
    main(sys.argv[1:])
