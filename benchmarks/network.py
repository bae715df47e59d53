"""Delays or throttles the traffic of some loopback ports, in a private network namespace."""

import ctypes
import fcntl
import multiprocessing
import os
import select
import shutil
import struct
import subprocess
import time
from collections import deque
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
MAX_PACKET_BYTES = 65535


def execute(command: str) -> None:
    subprocess.run(command.split(), check=True)


def echo_packets(device: int, delay_seconds: float) -> None:
    """Writes each packet back to the TUN device after a delay. TCP's windows bound the pending packets."""
    pending: deque[tuple[float, bytes]] = deque()
    while True:
        timeout = max(0, pending[0][0] - time.monotonic()) if pending else None
        if select.select([device], [], [], timeout)[0]:
            pending.append((time.monotonic() + delay_seconds, os.read(device, MAX_PACKET_BYTES)))
        while pending and pending[0][0] <= time.monotonic():
            os.write(device, pending.popleft()[1])


class Namespace:
    """Moves the calling thread and its future children into a new network namespace, or raises OSError.

    Shaping is only available through an instance, so it never affects the host's network.
    """

    def __init__(self) -> None:
        if os.geteuid() != 0:
            raise OSError("it needs root")
        if missing := [tool for tool in ("ip", "tc", "nft") if not shutil.which(tool)]:
            raise OSError(f"it needs {' and '.join(missing)}")
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
            raise OSError(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
        execute("ip link set lo up")

    @contextmanager
    def throttle(self, ports: list[int], megabits: int) -> Iterator[None]:
        """Makes all the ports, in both directions, share one link."""
        selected = ",".join(map(str, ports))
        rules = "".join(f'tcp {end} {{ {selected} }} meta priority set "1:1"; ' for end in ("sport", "dport"))
        with ExitStack() as undo:
            execute("ip link set lo mtu 1500")
            undo.callback(execute, "ip link set lo mtu 65536")
            execute("tc qdisc add dev lo root handle 1: htb r2q 100")
            undo.callback(execute, "tc qdisc del dev lo root")
            execute(f"tc class add dev lo parent 1: classid 1:1 htb rate {megabits}mbit burst 128k cburst 128k")
            execute("tc qdisc add dev lo parent 1:1 bfifo limit 500k")
            execute(f"nft table inet throttle {{ chain out {{ type filter hook postrouting priority 0; {rules} }}; }}")
            undo.callback(execute, "nft delete table inet throttle")
            yield

    @contextmanager
    def delay(self, ports: list[int], round_trip_millis: int) -> Iterator[None]:
        """Routes the ports through a TUN device, because the kernels of many virtual machines lack netem."""
        with ExitStack() as undo:
            device = os.open("/dev/net/tun", os.O_RDWR)
            undo.callback(os.close, device)
            fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"delay", IFF_TUN | IFF_NO_PI))
            echo = multiprocessing.get_context("fork").Process(
                target=echo_packets, args=(device, round_trip_millis / 2000)
            )
            echo.start()
            undo.callback(echo.join)
            undo.callback(echo.kill)
            for setting in ("route_localnet", "accept_local"):
                Path("/proc/sys/net/ipv4/conf/delay", setting).write_text("1")
            for interface in ("all", "delay"):
                Path("/proc/sys/net/ipv4/conf", interface, "rp_filter").write_text("0")
            execute(f"ip link set delay mtu {MAX_PACKET_BYTES} txqueuelen 10000 up")
            execute("ip route add 127.0.0.1 dev delay src 127.0.0.1 table 100")
            rules = [f"pref 1 iif lo {end} {port} lookup 100" for port in ports for end in ("sport", "dport")]
            for rule in [*rules, "pref 2 lookup local"]:
                execute(f"ip rule add {rule}")
                undo.callback(execute, f"ip rule del {rule}")
            execute("ip rule del pref 0")
            undo.callback(execute, "ip rule add pref 0 lookup local")
            yield
