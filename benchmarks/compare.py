#!/usr/bin/python3
"""Compares three-node clusters on this machine, which take turns in each scenario. Prints one line per measurement.

usage: benchmarks/compare.py PERFTEST_CLASS_PATH NAME=PORT[:quorum] ... > RESULTS.tsv

A cluster has AMQP on PORT to PORT+2 of the loopback address, the HTTP API on PORT+10000, and the user guest. Its queues are
mirrored on all nodes, or are quorum queues. Start the clusters afresh, because the first scenario measures cold nodes.
Needs Linux, ss, pika, a JDK and PerfTest.
"""
import sys
import time
from collections.abc import Callable
from uuid import uuid4

from harness import QUEUE, STEP_SECONDS, Cluster, cpu_micros, median_millis, publish, report, start_generator, stream

ROUNDS = 3
WARM_UP_SECONDS = 30
REST_SECONDS = 120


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


def latency_millis(cluster: Cluster) -> dict[str, float]:
    """The client has only the C1 compiler, so that its own JIT is done after the warm-up."""
    with start_generator(sys.argv[1]) as generator:
        for seconds in (4, 15):
            with generator.stream(cluster, 5000, seconds):
                latencies = generator.finish()
    return {"p99": latencies.delivery_p99, "p99.9": latencies.delivery_p999}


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
