#!/usr/bin/python3
"""Declares 10,000 mirrored queues with five messages each, and prints for each following minute what an idle node costs.
First it prints what the admin has used since its start.

With "retries", it instead compares nodes that have an empty queue with nodes on which 100,000 messages wait for a retry.

usage: benchmarks/idle.py PORT [retries]

Start the cluster with cluster.sh. The queues stay, so use one that you will discard.
"""
import sys
import time

import pika

from harness import Cluster, Processes

QUEUES = 10_000
MESSAGES = 5
MINUTES = 4
RETRIES = 100_000
RETRY_QUEUE = "ha.retries"
SETTLE_SECONDS = 60
SAMPLE_SECONDS = 20


def cpu_share(cluster: Cluster, seconds: int) -> float:
    """Of one core, per node."""
    before = cluster.cpu_seconds()
    time.sleep(seconds)
    return (cluster.cpu_seconds() - before) / seconds / len(cluster.pids)


def retries(cluster: Cluster) -> None:
    def sample(label: str) -> None:
        time.sleep(SETTLE_SECONDS)
        # Counts only the threads that retries could keep busy. The JIT compiler is still working off the load.
        before = cluster.message_path_cpu_nanos()
        time.sleep(SAMPLE_SECONDS)
        share = (cluster.message_path_cpu_nanos() - before) / 1e9 / SAMPLE_SECONDS / len(cluster.pids)
        print(f"{label}: {share:.2%} of a core per node", flush=True)

    with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", cluster.port, heartbeat=0)) as connection:
        channel = connection.channel()
        channel.queue_declare(RETRY_QUEUE, durable=True, arguments={"x-delayed-retry-type": "all", "x-delayed-retry-min": 3_600_000})
        for _ in range(RETRIES):
            channel.basic_publish("", RETRY_QUEUE, bytes(100), pika.BasicProperties(delivery_mode=2))
        channel.basic_qos(prefetch_count=1000)
        for method, _, _ in channel.consume(RETRY_QUEUE):
            channel.basic_reject(method.delivery_tag)
            if method.delivery_tag == RETRIES:
                break
        # The consumer stays, and would get any message that became ready.
        channel.queue_declare(RETRY_QUEUE, passive=True)
        sample(f"{RETRIES:,} waiting retries")
        purged = channel.queue_purge(RETRY_QUEUE).method.message_count
        if purged != RETRIES:
            sys.exit(f"only {purged} messages were waiting")
        sample("none")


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
        share = cpu_share(cluster, 60)
        print(f"minute {minute}: {share:.1%} of a core per node, at most {cluster.resident_mib():.0f} MiB resident", flush=True)


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["retries"]):
        sys.exit(__doc__)
    (retries if sys.argv[2:] else main)(Cluster("Leveret=" + sys.argv[1]))
