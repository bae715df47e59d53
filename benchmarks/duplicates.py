#!/usr/bin/python3
"""Prints the CPU time per message of a mirrored queue, with and without the features that avoid duplicates.

usage: benchmarks/duplicates.py PERFTEST_CLASS_PATH NAME=PORT ...

The clusters are as for compare.py, and take turns. A release without the features ignores the arguments.
"""

import subprocess
import sys
from pathlib import Path
from statistics import median

from compare import JAVA, QUEUE, ROUNDS, Cluster, report
from cost import cpu_nanos

SECONDS = 6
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
        before = cpu_nanos(cluster)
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
        nanos = cpu_nanos(cluster) - before
        channel.queue_delete(QUEUE)
    return nanos / 1000 / int(received.split()[-1])


def main(clusters: list[Cluster]) -> None:
    cases = [(scenario, cluster) for scenario in QUEUES for cluster in clusters]
    rounds = [
        [cpu_micros(cluster, QUEUES[scenario]) for scenario, cluster in cases] for _ in range(WARM_UP_ROUNDS + ROUNDS)
    ]
    for (scenario, cluster), samples in zip(cases, zip(*rounds[WARM_UP_ROUNDS:], strict=True), strict=True):
        report(scenario, "µs", cluster, median(samples))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main([Cluster(each) for each in sys.argv[2:]])
