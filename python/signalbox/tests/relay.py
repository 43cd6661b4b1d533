"""A TCP relay that tests put between the client and a server."""

import contextlib
import select
import socket
import ssl
import subprocess
import threading
from pathlib import Path


class Relay:
    """Forwards connections to `target`. With `tls`, it terminates TLS as a proxy does."""

    def __init__(self, target: str, tls: ssl.SSLContext | None = None) -> None:
        self.received = b""
        self.silent = False
        """While it is set, connections stay open, and all responses are dropped."""
        self.silent_after: bytes | None = None
        """Sets `silent` once a client has sent this."""
        host, port = target.split(":")
        self._target = host, int(port)
        self._tls = tls
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._sockets = [self._listener]
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for each in self._sockets:
            with contextlib.suppress(OSError):
                each.shutdown(socket.SHUT_RDWR)
            each.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                front, _ = self._listener.accept()
                threading.Thread(target=self._serve, args=[front], daemon=True).start()

    def _serve(self, front):
        # One thread for both directions, because a TLS socket is not thread-safe.
        with contextlib.suppress(OSError, ValueError), contextlib.ExitStack() as stack:
            if self._tls:
                front = self._tls.wrap_socket(front, server_side=True)
            stack.enter_context(front)
            back = stack.enter_context(socket.create_connection(self._target))
            self._sockets += [front, back]
            while True:
                source = select.select([front, back], [], [])[0][0]
                data = source.recv(1 << 16)
                if not data:
                    return
                if source is front:
                    self.received += data
                    self.silent |= bool(self.silent_after and self.silent_after in self.received)
                    back.sendall(data)
                elif not self.silent:
                    front.sendall(data)


def certificate(path: Path, name: str = "", issuer: Path | None = None) -> Path:
    """Writes PATH.crt and PATH.key: for a subjectAltName, or without one for a CA."""
    command = ["openssl", "req", "-x509", "-nodes", "-days", "2", "-subj", f"/CN={path.name}"]
    command += ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
    command += ["-out", f"{path}.crt", "-keyout", f"{path}.key"]
    if name:
        command += ["-addext", f"subjectAltName={name}", "-addext", "basicConstraints=CA:FALSE"]
    if issuer:
        command += ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key"]
    subprocess.run(command, check=True, capture_output=True)
    return path


def presenting(leaf: Path, *chain: Path) -> ssl.SSLContext:
    file = leaf.with_suffix(".chain")
    file.write_text("".join(Path(f"{each}.crt").read_text() for each in (leaf, *chain)))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file, f"{leaf}.key")
    context.set_alpn_protocols(["h2"])
    return context
