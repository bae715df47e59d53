"""Measures CPU time, latency and system calls per message at a steady rate, for run.py."""

import time

import counters
from harness import Cluster, Generator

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
