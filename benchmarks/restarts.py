"""The workloads of run.py in which a node leaves. Each yields one sample for each of its rows in tables.py."""

import os
import select
import signal
import time
from collections import Counter
from contextlib import closing
from typing import NamedTuple

from failover import number
from harness import Cluster, Processes, await_mirrors
from load import Route, running_load
from scenarios import Samples, p50_and_p99

RESTARTED_NODE = 2  # the one that the clusters' scripts can start again
SETTLE_SECONDS, BEFORE_SECONDS, RETURN_SECONDS, AFTER_SECONDS = 2, 5, 15, 8
KILLED_NODE, KILLED_QUEUES = 1, 100


class Mark(NamedTuple):
    time: float
    cpu_seconds: float


def mark(cluster: Cluster, delay_seconds: float = 0) -> Mark:
    time.sleep(max(0, delay_seconds))
    return Mark(time.monotonic(), cluster.cpu_seconds())


def stop_node(cluster: Cluster) -> None:
    pid = cluster.pid_of(RESTARTED_NODE)
    with closing(os.fdopen(os.pidfd_open(pid))) as process:
        os.kill(pid, signal.SIGTERM)
        select.select([process], [], [])
    cluster.pids.remove(str(pid))


def start_node(cluster: Cluster) -> None:
    """Returns when the node listens."""
    assert cluster.script_pid
    os.kill(cluster.script_pid, signal.SIGUSR1)
    while not (pids := Processes(cluster.port + RESTARTED_NODE, cluster.port + RESTARTED_NODE).pids):
        time.sleep(0.25)
    cluster.pids |= pids


def restart(cluster: Cluster) -> Samples:
    with running_load(cluster, [Route(leader, client) for leader in range(3) for client in range(2)]) as load:
        settled = mark(cluster, SETTLE_SECONDS)
        stopping = mark(cluster, BEFORE_SECONDS)
        stop_node(cluster)
        starting = mark(cluster, SETTLE_SECONDS)
        start_node(cluster)
        await_mirrors(cluster, load.prefix, len(load.queues), max_poll_seconds=0.25)
        sync_seconds = time.monotonic() - starting.time
        returned = mark(cluster, RETURN_SECONDS - sync_seconds)
        finished = mark(cluster, AFTER_SECONDS)
    yield [1000 * load.longest_wait(stopping.time, starting.time)]
    yield [1000 * load.longest_wait(starting.time, finished.time)]
    yield [sync_seconds]
    for start, end in (settled, stopping), (starting, returned), (returned, finished):
        yield [1e6 * (end.cpu_seconds - start.cpu_seconds) / load.count(start.time, end.time)]
        yield p50_and_p99(load.latency_millis(start.time, end.time))


def takeover(cluster: Cluster) -> Samples:
    """Yields the larger share first."""
    prefix = "ha.takeover."

    def count_leaders() -> Counter[int]:
        queues = cluster.request("GET", "queues/%2f?disable_stats=true&columns=name,node")
        nodes = (each.get("node") for each in queues if each["name"].startswith(prefix))
        return Counter(number(cluster, each) for each in nodes if each)

    cluster.declare_many([f"{prefix}{each}" for each in range(KILLED_QUEUES)], KILLED_NODE)
    await_mirrors(cluster, prefix, KILLED_QUEUES)
    if (leaders := count_leaders())[KILLED_NODE] != KILLED_QUEUES:
        raise RuntimeError(f"the queues have other leaders than the node that declared them: {leaders}")
    os.kill(cluster.pid_of(KILLED_NODE), signal.SIGKILL)
    survivors = [each for each in range(3) if each != KILLED_NODE]
    while sum(leaders[each] for each in survivors) < KILLED_QUEUES:
        time.sleep(0.5)
        leaders = count_leaders()
    yield sorted((100 * leaders[each] / KILLED_QUEUES for each in survivors), reverse=True)
