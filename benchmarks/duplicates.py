#!/usr/bin/python3
"""Prints the CPU time per message of a mirrored queue, with and without the features that avoid duplicates.

usage: benchmarks/duplicates.py PERFTEST_CLASS_PATH NAME=PORT ...

Start the clusters with cluster.sh. They take turns. A release without the features ignores the arguments.
"""

import subprocess
import sys
from pathlib import Path
from random import Random
from statistics import median

from harness import JAVA, QUEUE, Cluster, report

SECONDS = 3
ROUNDS = 7
WARM_UP_ROUNDS = 2
QUEUES: dict[str, dict[str, object]] = {
    "Mirrored": {},
    "Mirrored, deduplicating": {
        "x-message-deduplication": True,
        "x-deduplication-header": "message_id",
        "x-cache-ttl": 600_000,
    },
    "Quorum": {"x-queue-type": "quorum"},
}


def cpu_micros(cluster: Cluster, arguments: dict[str, object]) -> float:
    with cluster.channel() as channel:
        channel.queue_declare(QUEUE, durable=True, arguments=arguments)
        before = cluster.message_path_cpu_nanos()
        received = subprocess.check_output(
            [
                *JAVA,
                "-cp",
                sys.argv[1],
                str(Path(__file__).with_name("KeyedStream.java")),
                str(cluster.port),
                str(cluster.port + 1),
                QUEUE,
                str(SECONDS),
            ],
            text=True,
        )
        nanos = cluster.message_path_cpu_nanos() - before
        channel.queue_delete(QUEUE)
    return nanos / 1000 / int(received.split()[-1])


def main(clusters: list[Cluster]) -> None:
    cases = [(scenario, cluster) for scenario in QUEUES for cluster in clusters]
    samples: dict[tuple[str, Cluster], list[float]] = {case: [] for case in cases}
    for number in range(WARM_UP_ROUNDS + ROUNDS):
        # A turn pays for the compaction and compilation that the previous one left behind, so vary the order.
        for scenario, cluster in Random(number).sample(cases, len(cases)):
            samples[scenario, cluster].append(cpu_micros(cluster, QUEUES[scenario]))
    for (scenario, cluster), values in samples.items():
        report(scenario, "µs", cluster, median(values[WARM_UP_ROUNDS:]))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main([Cluster(each) for each in sys.argv[2:]])
