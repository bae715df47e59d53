#!/usr/bin/python3
"""Declares 10,000 mirrored queues with five messages each, and prints for each following minute what an idle node costs.
First it prints what the admin has used since its start.

usage: benchmarks/idle.py PORT

The cluster is as for compare.py. The queues stay, so use one that you will discard.
"""
import sys
import time

import pika

from compare import Cluster, Processes

QUEUES = 10_000
MESSAGES = 5
MINUTES = 4


def main(cluster: Cluster) -> None:
    admin = Processes(cluster.port + 10000, cluster.port + 10000)
    print(f"admin: {admin.cpu_seconds():.1f} s of CPU, {admin.resident_mib():.0f} MiB resident", flush=True)
    names = [f"ha.idle.{number}" for number in range(QUEUES)]
    cluster.request("POST", "definitions/%2f", {
        "queues": [{"name": each, "durable": True, "auto_delete": False, "arguments": {}} for each in names],
        "bindings": [{"source": "amq.fanout", "destination": each, "destination_type": "queue", "routing_key": "", "arguments": {}}
                     for each in names]})
    with cluster.channel() as channel:
        for _ in range(MESSAGES):
            channel.basic_publish("amq.fanout", "", bytes(100), pika.BasicProperties(delivery_mode=2), mandatory=True)
    for minute in range(1, MINUTES + 1):
        before = cluster.cpu_seconds()
        time.sleep(60)
        share = (cluster.cpu_seconds() - before) / 60 / len(cluster.pids)
        print(f"minute {minute}: {share:.1%} of a core per node, at most {cluster.resident_mib():.0f} MiB resident", flush=True)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Cluster("Leveret=" + sys.argv[1]))
