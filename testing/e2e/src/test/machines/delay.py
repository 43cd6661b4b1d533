"""Delays what a test machine sends to others: delay.py MILLISECONDS sport|dport PORT ADDRESS...

Not every kernel has netem, so the packets take a detour through a TUN device. The script prints
"ready". A line of its standard input sets another delay. At the end of the input, it sends the
packets that it still holds, and exits.
"""

import fcntl
import os
import select
import socket
import struct
import subprocess
import sys
import time
from collections import deque

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


def ip(*commands: str) -> None:
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def is_bare_ack(packet: bytes) -> bool:
    """These are not delayed, because that would also stall the opposite direction."""
    tcp = packet[(packet[0] & 15) * 4 :]
    return len(tcp) == (tcp[12] >> 4) * 4 and tcp[13] == 0x10


def main() -> None:
    delay_ms, end, port, *addresses = sys.argv[1:]
    tun = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", b"delay", IFF_TUN | IFF_NO_PI))
    wire = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
    wire.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
    rule = f"ipproto tcp {end} {port} lookup 100"
    routes = [f"route add {address} dev delay table 100" for address in addresses]
    ip("link set delay up", *routes, f"rule add {rule}")
    print("ready", flush=True)

    def send(packet: bytes) -> None:
        wire.sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))

    held: deque[tuple[float, bytes]] = deque()
    while True:
        timeout = max(0, held[0][0] - time.monotonic()) if held else None
        readable = select.select([tun, 0], [], [], timeout)[0]
        if 0 in readable and not (delay_ms := os.read(0, 100).decode()):
            break
        # The kernel also sends IPv6 packets of its own to a new device.
        if tun in readable and (packet := os.read(tun, 65536))[0] >> 4 == 4:
            if is_bare_ack(packet):
                send(packet)
            else:
                held.append((time.monotonic() + int(delay_ms) / 1000, packet))
        while held and held[0][0] <= time.monotonic():
            send(held.popleft()[1])
    ip(f"rule del {rule}")
    for _, packet in held:
        send(packet)


main()
