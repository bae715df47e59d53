#!/usr/bin/python3
"""Measures what LDAP costs. Prints one line per measurement.

usage: benchmarks/logins.py [OPTIONS] PERFTEST_CLASS_PATH FOLDER > RESULTS.tsv

FOLDER is as for cluster.sh. This starts Debian's slapd on loopback with the directory of the system tests, and two clusters in
turn: without the cache backend, and with it. Each check of the LDAP user's permissions needs the server.
"""
import argparse
import asyncio
import copy
import multiprocessing
import os
import shlex
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pika
from pika.adapters.asyncio_connection import AsyncioConnection

from compare import confirm
from failover import CLIENTS, CLIENTS_AT_ONCE, answer
from harness import QUEUE, Cluster, Processes, cpu_micros, median_millis, raise_file_limit, report, started

HERE = Path(__file__).resolve().parent
DIRECTORY = HERE.parent / "system-tests/src/test/resources/ldap"
BASE = "dc=example,dc=test"
USER, PASSWORD = "ann", "ann-secret"
LOGINS_PER_SECOND = 10


@dataclass
class Slapd:
    process: subprocess.Popen[bytes]
    log: Path
    port: int

    def binds(self) -> int:
        return sum(f'BIND dn="uid={USER},' in each and " method=" in each for each in self.log.read_text().splitlines())


@contextmanager
def slapd(port: int) -> Iterator[Slapd]:
    # slapd allocates memory for each file that it may open.
    command = ["sh", "-c", 'ulimit -n 1024; exec /usr/sbin/slapd "$@"', "sh"]
    settings = ["-f", str(DIRECTORY / "slapd.conf")]
    with tempfile.TemporaryDirectory() as folder, Path(folder, "log").open("wb") as log:
        Path(folder, "data").mkdir()
        subprocess.run([*command, "-T", "add", *settings, "-l", str(DIRECTORY / "directory.ldif")], cwd=folder, check=True)
        with subprocess.Popen([*command, *settings, "-d", "stats", "-h", f"ldap://127.0.0.1:{port}"],
                              cwd=folder, stderr=log) as process:
            try:
                while Processes(port, port).pids != {str(process.pid)}:
                    if process.poll() is not None:
                        raise SystemExit("slapd did not start: " + Path(log.name).read_text())
                    time.sleep(0.1)
                yield Slapd(process, Path(log.name), port)
            finally:
                process.kill()


def cluster_with(name: str, backend: str, server: Slapd, port: int, folder: str) -> AbstractContextManager[Cluster]:
    in_group = f'{{in_group, "cn=writers,ou=groups,{BASE}"}}'
    return started(f"{name}={port}=" + shlex.join([
        f"LEVERET_AUTH_BACKENDS=internal,{backend}", "LEVERET_AUTH_CACHE_BACKEND=ldap",
        "LEVERET_LDAP_SERVERS=127.0.0.1", f"LEVERET_LDAP_PORT={server.port}",
        f"LEVERET_LDAP_USER_DN_PATTERN=uid=${{username}},ou=people,{BASE}",
        f"LEVERET_LDAP_VHOST_ACCESS_QUERY={in_group}", f"LEVERET_LDAP_RESOURCE_ACCESS_QUERY={in_group}",
        str(HERE / "cluster.sh"), str(port), folder]))


def named(cluster: Cluster, name: str) -> Cluster:
    other = copy.copy(cluster)
    other.name = name
    return other


def cpu(clusters: list[Cluster], options: argparse.Namespace) -> None:
    """Both users stream at the same time, because the machine's speed drifts. They swap their clusters after each round."""
    for round_ in range(-2, options.rounds):
        users = [named(clusters[0], "internal user"), named(clusters[1], "LDAP user")]
        users[1].stream_login = f"{USER}:{PASSWORD}"
        seconds = options.warm_up if round_ < 0 else options.seconds
        with ThreadPoolExecutor(len(users)) as pool:
            runs = [pool.submit(cpu_micros, each, options.perf_test, seconds) for each in users]
        for each, run in zip(users, runs):
            report("CPU per message" + (", warm-up" if round_ < 0 else ""), "µs", each, run.result())
        clusters = clusters[::-1]


def address(port: int) -> pika.ConnectionParameters:
    return pika.ConnectionParameters("127.0.0.1", port, credentials=pika.PlainCredentials(USER, PASSWORD),
                                     heartbeat=0, stack_timeout=120, socket_timeout=120)


def keep_logging_in(port: int) -> None:
    """At a fixed rate, however long the answers take."""
    async def arrive() -> None:
        while True:
            AsyncioConnection(address(port), lambda connection: connection.close(), lambda *_: None, lambda *_: None)
            await asyncio.sleep(1 / LOGINS_PER_SECOND)

    asyncio.run(arrive())


def outage(cluster: Cluster, server: Slapd, seconds: int) -> None:
    def log_in() -> None:
        pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", cluster.port)).close()

    ldap_clients = multiprocessing.Process(target=keep_logging_in, args=[cluster.port], daemon=True)
    ldap_clients.start()
    confirm(cluster, 1000, seconds)
    median_millis(log_in, seconds)
    for is_frozen in (False, True, True, False):
        server.process.send_signal(signal.SIGSTOP if is_frozen else signal.SIGCONT)
        state = named(cluster, "slapd frozen" if is_frozen else "slapd running")
        report("Internal user: publish 1 KB and wait", "ms", state, confirm(cluster, 1000, seconds))
        report("Internal user: connect and close", "ms", state, median_millis(log_in, seconds))
    ldap_clients.terminate()
    ldap_clients.join()


async def reconnect(cluster: Cluster, server: Slapd) -> None:
    """The clients consume from a mirrored queue at its leader. That node is killed, and they go to the two others."""
    async def arrive(port: int) -> Any:
        async with places:
            connection = await answer(AsyncioConnection, address(port), name="on_open_callback")
            connection.add_on_close_callback(lambda *_: None)
            channel = await answer(connection.channel, name="on_open_callback")
            await answer(channel.basic_consume, QUEUE, lambda *_: None)
            return connection

    with cluster.channel() as declaring:
        cluster.declare(declaring)
    places = asyncio.Semaphore(CLIENTS_AT_ONCE)
    await asyncio.gather(*(arrive(cluster.port) for _ in range(CLIENTS)))
    binds, start = server.binds(), time.monotonic()
    os.kill(int(Processes(cluster.port, cluster.port).pids.pop()), signal.SIGKILL)
    connections = await asyncio.gather(*(arrive(cluster.port + 1 + each % 2) for each in range(CLIENTS)))
    report("1,000 clients of an LDAP user reconnect", "s", cluster, time.monotonic() - start)
    report("Binds for these", "binds", cluster, server.binds() - binds)
    for each in connections:
        each.close()
    while not all(each.is_closed for each in connections):
        await asyncio.sleep(0.1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("perf_test", help="the class path of PerfTest")
    parser.add_argument("folder")
    parser.add_argument("--port", type=int, default=6100, help="of the first node; slapd takes the one before it")
    parser.add_argument("--rounds", type=int, default=8, help="streams for each user")
    parser.add_argument("--seconds", type=int, default=10, help="of a stream; a latency takes a quarter as long")
    parser.add_argument("--warm-up", type=int, default=35, help="seconds of the two rounds before those")
    options = parser.parse_args()
    raise_file_limit()
    with slapd(options.port - 1) as server:
        with cluster_with("no cache", "ldap", server, options.port, options.folder) as cluster:
            with cluster_with("second", "ldap", server, options.port + 100, options.folder) as second:
                cpu([cluster, second], options)
            outage(cluster, server, max(1, options.seconds // 4))
            asyncio.run(reconnect(cluster, server))
        with cluster_with("cache", "cache", server, options.port, options.folder) as cluster:
            asyncio.run(reconnect(cluster, server))


if __name__ == "__main__":
    main()
