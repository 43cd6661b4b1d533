"""The fork protocol of warm interpreters, for Python tasks (`warm.py`) and imported DAGs.

A warm interpreter has imported slow libraries, and forks for each attempt that connects to it.
The attempt's own process, the launcher, then only waits. For each attempt:

1. A fork, the monitor, takes the launcher's mark and becomes the supervisor's child.
2. It sends its pid, and receives the attempt's streams, variables, directory and arguments.
3. It forks the task's process, which sends a byte when it is ready, and starts on getting one.
4. The task may send a result. The monitor sends the wait status of the task's process.

The Airflow shim links to this file, so it must import nothing of the runner. Every attempt loads
it, so it avoids slow modules such as `socket`. See docs/adr/0055-warm-interpreters.md.
"""

from __future__ import annotations

import _signal  # type: ignore[import-not-found,unused-ignore]
import _socket
import gc
import marshal
import os
import resource
import select
import sys
import time

try:
    from _blake2 import blake2b  # type: ignore[import-not-found,unused-ignore]
except ImportError:
    from hashlib import blake2b

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

# Limit per kind, OS user and supervisor. Beyond it, attempts run without a warm interpreter.
INTERPRETERS_MAX = 8
LOAD_SECONDS_MAX = 30
# The supervisor identifies a process's owner by a "mark": a number in its soft RLIMIT_RTTIME.
_ATTEMPT_MARK_MIN = 1 << 62
_LISTENER = 3
# Distinguishes a task's result from a wait status, which never has this bit set.
_RESULT_BIT = 1 << 31


class Launcher:
    """Runs an attempt in a fork of a warm interpreter, which it starts if necessary."""

    wait_s: float = LOAD_SECONDS_MAX
    stdin = b""

    def __init__(
        self, kind: str, mark: int, argv: list[str], env: dict[str, str], code: bytes
    ) -> None:
        """`mark`, `argv` and `env` start the interpreter. `code` is hashed into its address."""
        self.mark, self.argv, self.env = mark, argv, env
        supervisor = os.environ.get("SIGNALBOX_ATTEMPT", "").rpartition("-")[0]
        owner = blake2b(f"{os.getuid()} {supervisor}".encode(), digest_size=8).hexdigest()
        self.prefix = f"signalbox-{kind}-{owner}-"
        # Attempts share an interpreter only if they agree on everything that a fork inherits.
        os.umask(umask := os.umask(0o077))
        limits = [resource.getrlimit(each) for each in range(resource.RLIMIT_RTTIME)]
        inherited = (mark, sorted(env.items()), umask, limits, os.getgid(), os.getgroups())
        digest = blake2b(ascii(inherited).encode() + code, digest_size=32).hexdigest()
        self.address = f"\0{self.prefix}{digest}"

    def run(self, arguments: object) -> tuple[int, int | None] | None:
        """Returns the task's wait status and result, or None if none of its code has run."""
        # Without the attempt's mark, the supervisor would not find the fork.
        if resource.getrlimit(resource.RLIMIT_RTTIME)[0] < _ATTEMPT_MARK_MIN:
            return None
        connection = _socket.socket(_socket.AF_UNIX)
        try:
            monitor = self._request_fork(connection, arguments)
        except OSError:
            return None
        else:
            return _follow(connection, monitor)
        finally:
            connection.close()

    def _request_fork(self, connection: _socket.socket, arguments: object) -> int:
        """Returns the monitor's pid when the task's process is ready."""
        connection.settimeout(self.wait_s)
        try:
            connection.connect(self.address)
        except ConnectionRefusedError:
            self._start()
            connection.connect(self.address)
        _trusted_peer(connection)
        try:
            # Only a fork reads the request, so the interpreter never has the attempt's secrets.
            monitor = _receive_number(connection)
            request = marshal.dumps((dict(os.environb), os.getcwdb(), arguments), 2)  # type: ignore[arg-type,unused-ignore]
            streams = b"".join(each.to_bytes(4, sys.byteorder) for each in range(3))
            rights = (_socket.SOL_SOCKET, _socket.SCM_RIGHTS, streams)
            connection.sendmsg([_encoded(len(request))], [rights])
            connection.sendall(request)
            # Any other byte is a part of the wait status of a fork that has declined.
            if _receive(connection, 1) != b"!":
                raise ConnectionError("the task cannot start warm")
        except _socket.timeout:
            self._kill()
            raise
        return monitor

    def _start(self) -> None:
        listener = _socket.socket(_socket.AF_UNIX)
        try:
            listener.bind(self.address)
            listener.listen(_socket.SOMAXCONN)
            with open("/proc/net/unix", "rb") as sockets:
                names = {line.split()[-1] for line in sockets if self.prefix.encode() in line}
            if len(names) <= INTERPRETERS_MAX:
                self._spawn(listener.fileno())
        except OSError:
            pass  # Another attempt has already bound this address.
        finally:
            listener.close()

    def _spawn(self, listener: int) -> None:
        # Double fork, so that the supervisor adopts the interpreter as an orphan.
        if between := os.fork():
            os.waitpid(between, 0)
            return
        try:
            _set_mark(self.mark)
            os.setsid()
            program = os.path.abspath(self.argv[0]) if "/" in self.argv[0] else self.argv[0]
            os.chdir("/")
            source, writer = _socket.socketpair()
            # Python configures its streams as it starts, so they must be pipes like a task's.
            descriptors = (source.fileno(), os.pipe()[1], os.pipe()[1], listener)
            for number, descriptor in enumerate(descriptors):
                os.dup2(descriptor, number)
            os.set_inheritable(_LISTENER, True)
            kept = os.dup2(writer.fileno(), _LISTENER + 1, inheritable=False)
            # An inherited lock on the virtual environment would prevent its eviction.
            os.closerange(kept + 1, max(map(int, os.listdir("/proc/self/fd"))) + 1)
            os.posix_spawnp(program, [program, *self.argv[1:]], self.env)
            os.close(0)
            stdin = _socket.socket(fileno=kept)
            stdin.settimeout(self.wait_s)
            stdin.sendall(self.stdin)
        finally:
            os._exit(0)

    def _kill(self) -> None:
        """Ends a stuck interpreter, so that later attempts do not wait for it too."""
        connection = _socket.socket(_socket.AF_UNIX)
        connection.settimeout(self.wait_s)
        connection.connect(self.address)
        pid = _trusted_peer(connection)
        connection.close()
        if _mark_of(pid) == self.mark:
            os.kill(pid, _signal.SIGKILL)


def _follow(connection: _socket.socket, monitor: int) -> tuple[int, int | None]:
    """Starts the task, and waits for its end. If the monitor is lost, the task counts as killed."""
    # Ignore SIGTERM here: the supervisor sends it directly to the task's process.
    _signal.signal(_signal.SIGTERM, _signal.SIG_IGN)
    status, result = int(_signal.SIGKILL), None
    try:
        connection.settimeout(None)
        connection.send(b"!")
        while (number := _receive_number(connection)) & _RESULT_BIT:
            result = number ^ _RESULT_BIT
        status = number
        # The supervisor would report a monitor that outlives the launcher as left behind.
        # The connection closes as the monitor exits, unless a child of the task has inherited it.
        select.select([connection], [], [], 0.1)
        while not _is_zombie(monitor):
            time.sleep(0.0005)
    except (OSError, KeyboardInterrupt):
        pass
    return status, result


def _is_zombie(pid: int) -> bool:
    with open(f"/proc/{pid}/stat", "rb") as stat:
        return stat.read().rpartition(b") ")[2].startswith(b"Z")


def listen() -> _socket.socket:
    """Opens a new interpreter's socket. SIGALRM kills the interpreter unless it serves in time."""
    _signal.signal(_signal.SIGALRM, _signal.SIG_DFL)
    _signal.alarm(LOAD_SECONDS_MAX)
    listener = _socket.socket(fileno=_LISTENER)
    # Listen again, so that SO_PEERCRED gives launchers this process's pid.
    listener.listen(_socket.SOMAXCONN)
    return listener


def serve(
    listener: _socket.socket,
    idle_s: float,
    is_current: Callable[[], bool],
    prepare: Callable[[dict[bytes, bytes], Any], None] | None,
) -> tuple[_socket.socket, Any]:
    """Returns only in a task's process, with its connection and the launcher's arguments.

    The interpreter exits when it is idle or no longer current. A task's process first calls
    `prepare` with its variables and arguments. If that raises or is None, the attempt starts cold.
    """
    _signal.alarm(0)
    _signal.signal(_signal.SIGCHLD, _signal.SIG_IGN)
    gc.freeze()
    listener.settimeout(min(idle_s, 1))
    used = time.monotonic()
    while True:
        try:
            descriptor = listener._accept()[0]  # type: ignore[attr-defined]
        except _socket.timeout:
            descriptor = -1
        if (descriptor < 0 and time.monotonic() - used > idle_s) or not is_current():
            os._exit(0)
        if descriptor >= 0:
            if prepare:
                used = time.monotonic()
                if not os.fork():
                    break
            os.close(descriptor)
    try:
        listener.close()
        connection = _socket.socket(fileno=descriptor)
        env, directory, arguments = marshal.loads(_fork_task(connection))
        os.chdir(directory)
        # Reseed numpy, or all forks would draw the same numbers. Python reseeds `random` itself.
        if "numpy.random" in sys.modules:
            sys.modules["numpy.random"].seed()
        prepare(env, arguments)
        connection.sendall(b"!")
        _receive(connection, 1)
    except BaseException:  # noqa: BLE001 - the attempt starts cold
        os._exit(1)
    return connection, arguments


def _fork_task(connection: _socket.socket) -> bytes:
    """Becomes the monitor. Returns only in the task's process, with the launcher's request."""
    _set_mark(_mark_of(_trusted_peer(connection)))
    # Orphan the monitor, so that the supervisor adopts it and gets the task's resource usage.
    if os.fork():
        os._exit(0)
    _signal.signal(_signal.SIGCHLD, _signal.SIG_DFL)
    connection.sendall(_encoded(os.getpid()))
    size, rights, _, _ = connection.recvmsg(4, _socket.CMSG_LEN(12))
    for number, descriptor in enumerate(memoryview(rights[0][2]).cast("i")):
        os.dup2(descriptor, number)
        os.close(descriptor)
    request = _receive(connection, int.from_bytes(size, "big"))
    _signal.pthread_sigmask(_signal.SIG_BLOCK, [_signal.SIGTERM])
    if task := os.fork():
        os.closerange(0, 3)
        connection.sendall(_encoded(os.waitpid(task, 0)[1]))
        os._exit(0)
    _signal.pthread_sigmask(_signal.SIG_UNBLOCK, [_signal.SIGTERM])
    os.setsid()
    return request


def send_result(connection: _socket.socket, result: int) -> None:
    """Sends the task's result to the launcher. User code could fake an exit code with os._exit."""
    connection.sendall(_encoded(_RESULT_BIT | result))


def _encoded(number: int) -> bytes:
    return number.to_bytes(4, "big")


def _receive(connection: _socket.socket, count: int) -> bytes:
    data = b""
    while len(data) < count:
        part = connection.recv(count - len(data))
        if not part:
            raise ConnectionError("the other process has ended")
        data += part
    return data


def _receive_number(connection: _socket.socket) -> int:
    return int.from_bytes(_receive(connection, 4), "big")


def _trusted_peer(connection: _socket.socket) -> int:
    """The peer's pid. Rejects other users and containers, which can reach abstract sockets too."""
    credentials = connection.getsockopt(_socket.SOL_SOCKET, _socket.SO_PEERCRED, 12)
    pid, uid, _ = memoryview(credentials).cast("I")
    if uid != os.getuid() or os.readlink(f"/proc/{pid}/ns/mnt") != os.readlink("/proc/self/ns/mnt"):
        raise PermissionError("the peer is another user's process, or in a container")
    return pid


def _mark_of(pid: int) -> int:
    return resource.prlimit(pid, resource.RLIMIT_RTTIME)[0]


def _set_mark(mark: int) -> None:
    hard = resource.getrlimit(resource.RLIMIT_RTTIME)[1]
    resource.setrlimit(resource.RLIMIT_RTTIME, (mark, hard))
