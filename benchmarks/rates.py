#!/usr/bin/python3
"""Prints CPU time, latency and system calls per message at steady rates, as medians of several rounds.

usage: benchmarks/rates.py PERFTEST_CLASS_PATH NAME=PORT[:quorum] ...

The clusters are as for compare.py, and take turns. Counting system calls needs perf and root, and has its own round.
"""

import sys
import time
from statistics import median

import counters
from harness import Cluster, Generator, Latencies, report, start_generator

RATES = (200, 1000, 5000)
ROUNDS = 5
SECONDS = 5
WARM_UP_RATE = 2000
WARM_UP_SECONDS = 40


def measure(generator: Generator, cluster: Cluster, rate: int, seconds: int = SECONDS) -> tuple[float, ...]:
    """Returns the CPU time per message in microseconds, followed by the latencies."""
    with generator.stream(cluster, rate, seconds):
        before = cluster.cpu_seconds()
        latencies = generator.finish()
        return (1e6 * (cluster.cpu_seconds() - before) / (rate * seconds), *latencies)


def count_system_calls(generator: Generator, cluster: Cluster, rate: int, seconds: int = SECONDS - 1) -> float:
    with generator.stream(cluster, rate, seconds + 1):
        with counters.system_calls(cluster) as stop:
            time.sleep(seconds)
            calls = stop()
        generator.finish()
    return calls / (rate * seconds)


def compare_at(rate: int, generator: Generator, clusters: list[Cluster]) -> None:
    rounds = [[measure(generator, each, rate) for each in clusters] for _ in range(ROUNDS)]
    for cluster, samples in zip(clusters, zip(*rounds, strict=True), strict=True):
        cpu, *latencies = map(median, zip(*samples, strict=True))
        report(f"{rate}/s: CPU per message", "µs", cluster, cpu)
        for name, millis in zip(Latencies._fields, latencies, strict=True):
            report(f"{rate}/s: {name.replace('_', ' ')}", "ms", cluster, millis)
        if counters.can_count_system_calls():
            report(f"{rate}/s: system calls", "per message", cluster, count_system_calls(generator, cluster, rate))


def main(clusters: list[Cluster]) -> None:
    with start_generator(sys.argv[1]) as generator:
        for cluster in clusters:
            measure(generator, cluster, WARM_UP_RATE, WARM_UP_SECONDS)
        for rate in reversed(RATES):
            compare_at(rate, generator, clusters)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main([Cluster(each) for each in sys.argv[2:]])
