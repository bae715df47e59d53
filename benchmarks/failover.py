#!/usr/bin/python3
"""The faults and the reconnect storm of run.py. As a script, it prints the pauses in confirms with many queues on one leader.

usage: benchmarks/failover.py [--queues COUNT] NAME=PORT[:quorum]=COMMAND ... > RESULTS.tsv

Each COMMAND runs a cluster until it is ended: see cluster.sh and rabbitmq.sh. Every fault gets a new cluster. Only
processes of these commands are frozen and killed.
"""
import argparse
import asyncio
import os
import re
import signal
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from itertools import cycle, pairwise
from typing import Any

import pika
from pika.adapters.asyncio_connection import AsyncioConnection

from harness import Cluster, await_mirrors, data_directory, raise_file_limit, report, started
from load import Route, running_load

BEFORE_SECONDS, FREEZE_SECONDS, AFTER_SECONDS = 1, 15, 4
# Longer than the routing lease, and than the silence after which a node's queues fail over.
SHORT_FREEZE_SECONDS = 2.5
# Keeps freezes more than ten seconds apart, which is the rate limit of early elections.
REST_SECONDS = 6
CLIENTS, CLIENTS_AT_ONCE = 1000, 100
FROZEN_MIRROR = "Pause: a mirror freezes"


def number(cluster: Cluster, node: str) -> int:
    return int(node.removeprefix("rabbit").partition("@")[0]) - cluster.port


def raft_leader(cluster: Cluster) -> int:
    """RabbitMQ has none that matters to these queues, so its last node stands in."""
    nodes = cluster.request("GET", "nodes")
    return next((number(cluster, each["name"]) for each in nodes if each.get("raft_leader")), 2)


@dataclass
class Fault:
    """Nodes count from the Raft leader, which is 0."""
    name: str
    signal: int
    victim: int
    leader: int
    publisher: int


FAULTS = [
    Fault(FROZEN_MIRROR, signal.SIGSTOP, victim=2, leader=1, publisher=0),
    Fault("Pause: a mirror freezes that leads Raft", signal.SIGSTOP, victim=0, leader=1, publisher=2),
    Fault("Pause: the leader freezes, and leads Raft", signal.SIGSTOP, victim=0, leader=0, publisher=1),
    Fault("Pause: the leader is killed, and leads Raft", signal.SIGKILL, victim=0, leader=0, publisher=1),
]


def confirms_during(cluster: Cluster, fault: Fault, count: int) -> list[float]:
    """One publisher waits for each confirm, and takes the queues in turn. Returns the seconds since the fault."""
    first = raft_leader(cluster)
    victim, leader, publisher = ((first + each) % 3 for each in (fault.victim, fault.leader, fault.publisher))
    queues = [f"ha.pause.{time.time_ns()}.{each}" for each in range(count)]
    cluster.declare_many(queues, leader)
    if count > 1 and not cluster.arguments:
        await_mirrors(cluster, "ha.pause.", count)
    pid = cluster.pid_of(victim)
    lasts = FREEZE_SECONDS if fault.signal == signal.SIGSTOP else 0
    with cluster.channel(publisher) as channel:
        def publish(queue: str) -> None:
            channel.basic_publish("", queue, bytes(1000), pika.BasicProperties(delivery_mode=2), mandatory=True)

        publish(queues[0])
        start = time.monotonic() + BEFORE_SECONDS
        threading.Timer(BEFORE_SECONDS, os.kill, [pid, fault.signal]).start()
        if lasts:
            threading.Timer(BEFORE_SECONDS + lasts, os.kill, [pid, signal.SIGCONT]).start()
        times = [-float(BEFORE_SECONDS)]
        for queue in cycle(queues):
            with suppress(pika.exceptions.NackError, pika.exceptions.UnroutableError):
                publish(queue)
                times.append(time.monotonic() - start)
            if times[-1] > lasts + AFTER_SECONDS:
                break
            time.sleep(0.005)
    return times


def raft_term(cluster: Cluster) -> int:
    """Each election raises the term by one, even if nobody wins it. No release has a metric for it."""
    files = (each for pid in cluster.pids for each in data_directory(pid).rglob("raft-meta"))
    return max(int(term) for each in files for term in re.findall(r"^term=(\d+)", each.read_text(), re.MULTILINE))


def await_raft_leader(cluster: Cluster) -> int:
    while True:
        nodes = cluster.request("GET", "nodes")
        leaders = [each["name"] for each in nodes if each["raft_leader"]]
        if len(leaders) == 1 and all(each["running"] and not each["paused"] for each in nodes):
            return number(cluster, leaders[0])
        time.sleep(0.2)


def freeze_raft_leader(cluster: Cluster) -> float:
    """Both other nodes lead a busy queue. Returns the longest wait for a confirm, until a second after the freeze."""
    time.sleep(REST_SECONDS)
    victim = await_raft_leader(cluster)
    pid = cluster.pid_of(victim)
    with running_load(cluster, [Route(leader=each, client=each) for each in range(3) if each != victim]) as load:
        time.sleep(BEFORE_SECONDS)
        start = time.monotonic()
        os.kill(pid, signal.SIGSTOP)
        try:
            time.sleep(SHORT_FREEZE_SECONDS)
            while load.is_stalled() and time.monotonic() - start < FREEZE_SECONDS:
                time.sleep(0.1)
        finally:
            os.kill(pid, signal.SIGCONT)
        time.sleep(1)
        end = time.monotonic()
        # Ends the backoff after the eviction, which doubles with each freeze.
        for queue in load.queues:
            cluster.request("POST", f"queues/%2f/{queue}/actions", {"action": "sync"})
    return load.longest_wait(start, end)


async def answer(call: Callable[..., object], *words: object, name: str = "callback", **options: object) -> Any:
    result = asyncio.get_running_loop().create_future()
    call(*words, **{name: result.set_result}, **options)
    return await asyncio.wait_for(result, 240)


async def storm(port: int) -> float:
    """Each client connects, declares an exclusive queue, binds it three times and consumes."""
    async def arrive(client: int) -> Any:
        async with places:
            address = pika.ConnectionParameters(
                "127.0.0.1", port + client % 3, heartbeat=0, stack_timeout=120, socket_timeout=120)
            connection = await answer(AsyncioConnection, address, name="on_open_callback")
            channel = await answer(connection.channel, name="on_open_callback")
            queue = (await answer(channel.queue_declare, "", exclusive=True)).method.queue
            for key in (f"host.{client}", f"zone.{client % 10}.*", "all.#"):
                await answer(channel.queue_bind, queue, "amq.topic", key)
            await answer(channel.basic_consume, queue, lambda *_: None)
            return connection

    async def leave(connection: Any) -> None:
        closed = asyncio.Event()
        connection.add_on_close_callback(lambda *_: closed.set())
        connection.close()
        await asyncio.wait_for(closed.wait(), 240)

    places, start = asyncio.Semaphore(CLIENTS_AT_ONCE), time.monotonic()
    connections = await asyncio.gather(*map(arrive, range(CLIENTS)))
    seconds = time.monotonic() - start
    await asyncio.gather(*map(leave, connections))
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clusters", nargs="+")
    parser.add_argument("--queues", type=int, default=10_000, help="queues on the leader (default: 10000)")
    options = parser.parse_args()
    raise_file_limit()
    for text in options.clusters:
        for fault in FAULTS:
            with started(text) as cluster:
                times = confirms_during(cluster, fault, options.queues)
                pause = max(later - earlier for earlier, later in pairwise(times))
                report(f"{fault.name}, {options.queues:,} queues", "s", cluster, pause)


if __name__ == "__main__":
    main()
