#!/usr/bin/python3
"""Compares three-node clusters on this machine, which take turns in each scenario. Prints one line per measurement.

usage: benchmarks/compare.py PERFTEST_CLASS_PATH NAME=PORT[:quorum] ... > RESULTS.tsv

A cluster has AMQP on PORT to PORT+2 of the loopback address, the HTTP API on PORT+10000, and the user guest. Its queues are
mirrored on all nodes, or are quorum queues. Start the clusters afresh, because the first scenario measures cold nodes.
Needs Linux, ss, pika, a JDK and PerfTest.
"""
import csv
import json
import os
import re
import subprocess
import sys
import tempfile
import time
import urllib.request
from base64 import b64encode
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from typing import Any
from uuid import uuid4

import pika
from pika.adapters.blocking_connection import BlockingChannel

JAVA = ["java", "-Xmx768m", "-XX:+UseParallelGC", "-Dfile.encoding=UTF-8"]
QUEUE = "ha.compare"
ROUNDS = 3
DECLARERS = 50
STEP_SECONDS = 2
WARM_UP_SECONDS = 30
REST_SECONDS = 120


def request(port: int, method: str, path: str, body: object = None) -> Any:
    headers = {"Content-Type": "application/json", "Authorization": "Basic " + b64encode(b"guest:guest").decode()}
    url = f"http://127.0.0.1:{port + 10000}/api/{path}"
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method)) as response:
        return json.loads(response.read() or "null")


class Processes:
    """Those that listen on a range of ports."""

    def __init__(self, first_port: int, last_port: int) -> None:
        ports = f"sport >= :{first_port} and sport <= :{last_port}"
        self.pids = set(re.findall(r"pid=(\d+)", subprocess.check_output(["ss", "-Hltnp", ports], text=True)))

    def cpu_seconds(self) -> float:
        stats = [Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in self.pids]
        return sum(int(each[11]) + int(each[12]) for each in stats) / os.sysconf("SC_CLK_TCK")

    def resident_mib(self) -> float:
        """Of the largest process."""
        pages = max(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in self.pids)
        return pages * os.sysconf("SC_PAGE_SIZE") / 2**20


class Cluster(Processes):
    def __init__(self, text: str) -> None:
        self.name, address = text.split("=")
        port, _, kind = address.partition(":")
        self.port = int(port)
        self.stream_login = "guest:guest"
        self.arguments = {"x-queue-type": kind} if kind else {}
        super().__init__(self.port, self.port + 2)
        if len(self.pids) != 3:
            sys.exit(f"{self.name}: expected three nodes from port {port}, found {len(self.pids)}")
        if not kind:
            policy = {"pattern": r"^ha\.", "definition": {"ha-mode": "all", "ha-sync-mode": "automatic"}}
            self.request("PUT", "policies/%2f/compare", policy)

    def request(self, method: str, path: str, body: object = None) -> Any:
        return request(self.port, method, path, body)

    @contextmanager
    def channel(self, node: int = 0) -> Iterator[BlockingChannel]:
        with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", self.port + node, heartbeat=0)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            yield channel

    def declare(self, channel: BlockingChannel, queue: str = QUEUE) -> None:
        channel.queue_declare(queue, durable=True, arguments=self.arguments)

    def declare_many(self, queues: list[str], leader: int) -> None:
        def declare(share: list[str]) -> None:
            with self.channel(leader) as channel:
                for each in share:
                    self.declare(channel, each)

        with ThreadPoolExecutor(DECLARERS) as pool:
            list(pool.map(declare, [queues[each::DECLARERS] for each in range(min(DECLARERS, len(queues)))]))

    @contextmanager
    def queue(self) -> Iterator[BlockingChannel]:
        with self.channel() as channel:
            self.declare(channel)
            yield channel
            channel.queue_delete(QUEUE)


def publish(channel: BlockingChannel, size: int = 1000) -> None:
    channel.basic_publish("", QUEUE, bytes(size), pika.BasicProperties(delivery_mode=2))


def median_millis(step: Callable[[], object], seconds: int = STEP_SECONDS) -> float:
    marks = [time.perf_counter()]
    while marks[-1] - marks[0] < seconds:
        step()
        marks.append(time.perf_counter())
    return 1000 * median(later - earlier for earlier, later in zip(marks, marks[1:]))


def confirm(cluster: Cluster, size: int, seconds: int = STEP_SECONDS) -> float:
    with cluster.queue() as channel:
        return median_millis(lambda: publish(channel, size), seconds)


def short_connection(cluster: Cluster) -> float:
    def step() -> None:
        with cluster.channel(1) as channel:
            cluster.declare(channel)
            publish(channel)

    with cluster.queue():
        return median_millis(step)


def exclusive_queue(cluster: Cluster, seconds: int = STEP_SECONDS) -> float:
    def step() -> None:
        name = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(name, "amq.topic", name)
        channel.queue_delete(name)

    with cluster.channel() as channel:
        return median_millis(step, seconds)


def new_queue(cluster: Cluster) -> float:
    def step() -> None:
        cluster.declare(channel)
        publish(channel)
        channel.queue_delete(QUEUE)

    with cluster.channel() as channel:
        return median_millis(step)


def declaration(cluster: Cluster) -> float:
    names = []

    def step() -> None:
        names.append(str(uuid4()))
        channel.queue_declare(names[-1], durable=True)

    with cluster.channel() as channel:
        millis = median_millis(step)
        for each in names:
            channel.queue_delete(each)
    return millis


def stream(cluster: Cluster, class_path: str, seconds: int, consumer_node: int = 1) -> list[dict[str, str]]:
    """Runs a publisher at the leader, which is node 0, and a consumer. Returns the consumer's figures for each second."""
    def start(node: int, *options: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen(
            [*JAVA, "-cp", class_path, "com.rabbitmq.perf.PerfTest",
             "--uri", f"amqp://{cluster.stream_login}@127.0.0.1:{cluster.port + node}",
             "--predeclared", "--queue", QUEUE, "--routing-key", QUEUE,
             "--time", str(seconds), "--size", "1000", "--flag", "persistent", *options],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    with cluster.queue(), tempfile.TemporaryDirectory() as folder:
        figures = Path(folder, "figures.csv")
        for each in [start(consumer_node, "-x", "0", "-y", "1", "-q", "200", "-A", "50", "-o", str(figures)),
                     start(0, "-x", "1", "-y", "0", "-c", "1000")]:
            if each.wait():
                sys.exit(f"{cluster.name}: PerfTest failed: {each.args!r}")
        return list(csv.DictReader(figures.read_text().splitlines()))


def cpu_micros(cluster: Cluster, class_path: str, seconds: int = 10) -> float:
    before = cluster.cpu_seconds()
    received = sum(float(each["received (msg/s)"]) for each in stream(cluster, class_path, seconds))
    return 1e6 * (cluster.cpu_seconds() - before) / received


def latency_millis(cluster: Cluster) -> dict[str, float]:
    """The client has only the C1 compiler, so that its own JIT is done after the warm-up."""
    with cluster.queue():
        figures = subprocess.check_output(
            [*JAVA, "-XX:TieredStopAtLevel=1", "-cp", sys.argv[1], str(Path(__file__).with_name("Latency.java")),
             QUEUE, str(cluster.port), str(cluster.port + 1)], text=True).splitlines()[-1]  # its log comes first
    return dict(zip(["p99", "p99.9"], map(float, figures.split()), strict=True))


def report(scenario: str, unit: str, cluster: Cluster, figure: float) -> None:
    print(scenario, unit, cluster.name, f"{figure:.3f}", sep="\t", flush=True)


def main(clusters: list[Cluster]) -> None:
    def measure(scenario: str, unit: str, figure: Callable[[Cluster], float], rounds: int = ROUNDS) -> None:
        for each in clusters * rounds:
            report(scenario, unit, each, figure(each))

    measure("Resident memory of a node, idle", "MiB", Cluster.resident_mib, 1)
    measure("CPU per message, first 10 s", "µs", lambda each: cpu_micros(each, sys.argv[1]), 1)
    measure("Publish 1 MB and wait", "ms", lambda each: confirm(each, 2**20))
    measure("Connect, redeclare, publish, close", "ms", short_connection)
    measure("New queue: declare, confirm, delete", "ms", new_queue)
    measure("Declare a durable, unmirrored queue", "ms", declaration)
    for cluster in clusters:
        exclusive_queue(cluster, WARM_UP_SECONDS)
    measure("Declare a durable queue, warm", "ms", declaration)
    for cluster in clusters:
        stream(cluster, sys.argv[1], WARM_UP_SECONDS)
    for cluster in clusters * ROUNDS:
        for percentile, millis in latency_millis(cluster).items():
            report(f"{percentile} latency at 5,000 messages/s", "ms", cluster, millis)
    time.sleep(REST_SECONDS)
    measure("Resident memory, 2 minutes after load", "MiB", Cluster.resident_mib, 1)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main([Cluster(each) for each in sys.argv[2:]])
