#!/usr/bin/python3
"""Prints the CPU time per message of several builds of Leveret, at saturation and at a steady rate.

usage: benchmarks/cost.py PERFTEST_CLASS_PATH NAME=PORT ...

The clusters are as for compare.py. They take turns, because the speed of a shared machine changes within seconds.
"""
import sys
from contextlib import suppress
from pathlib import Path
from statistics import median

from compare import ROUNDS
from harness import Cluster, report, start_generator, stream

SECONDS = 10
STEADY_RATE = 1000
# The figures of new nodes fall for about so long.
WARM_UP_ROUNDS = 5
# The JIT compiler is left out, because it is not done in so short a time.
COUNTED_THREADS = ("leveret-loop", "leveret-journal", "GC Thread")


def cpu_nanos(cluster: Cluster) -> int:
    nanos = 0
    for pid in cluster.pids:
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with suppress(FileNotFoundError, ProcessLookupError):  # other threads may end meanwhile
                if (thread / "comm").read_text().startswith(COUNTED_THREADS):
                    nanos += int((thread / "schedstat").read_text().split()[0])
    return nanos


def cpu_micros(cluster: Cluster, consumer_node: int) -> float:
    before = cpu_nanos(cluster)
    received = sum(float(each["received (msg/s)"]) for each in stream(cluster, sys.argv[1], SECONDS, consumer_node))
    return (cpu_nanos(cluster) - before) / 1000 / received


def measure(scenario: str, clusters: list[Cluster], consumer_node: int) -> None:
    rounds = [[cpu_micros(each, consumer_node) for each in clusters] for _ in range(WARM_UP_ROUNDS + ROUNDS)]
    for cluster, figures in zip(clusters, zip(*rounds[WARM_UP_ROUNDS:])):
        report(scenario, "µs", cluster, median(figures))


def measure_steady_rate(clusters: list[Cluster]) -> None:
    with start_generator(sys.argv[1]) as generator:

        def sample(cluster: Cluster) -> float:
            with generator.stream(cluster, STEADY_RATE, SECONDS):
                before = cpu_nanos(cluster)
                generator.finish()
                return (cpu_nanos(cluster) - before) / 1000 / (STEADY_RATE * SECONDS)

        rounds = [[sample(each) for each in clusters] for _ in range(ROUNDS)]
    for cluster, figures in zip(clusters, zip(*rounds)):
        report(f"Mirrored, {STEADY_RATE} messages/s", "µs", cluster, median(figures))


def main(clusters: list[Cluster]) -> None:
    measure("Mirrored, consumer on another node", clusters, consumer_node=1)
    measure_steady_rate(clusters)
    for each in clusters:
        each.request("DELETE", "policies/%2f/compare", {})
    measure("Unmirrored, consumer at the leader", clusters, consumer_node=0)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main([Cluster(each) for each in sys.argv[2:]])
