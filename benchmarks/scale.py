"""The workload of run.py for clusters of any size, whose queues have three replicas."""

import math
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import NamedTuple

from harness import MIRRORED, Cluster, await_mirrors
from load import Route, running_load
from scenarios import Samples

WARM_UP_MESSAGES_PER_NODE = 1000
SETTLE_SECONDS, IDLE_SECONDS, MESSAGE_SECONDS = 4, 5, 5
DECLARATIONS = 90
COMPILER_THREADS = ("C1 Compiler", "C2 Compiler")


class Cost(NamedTuple):
    cpu_seconds: float
    wake_ups: float


def cpu_without_compiler(cluster: Cluster) -> float:
    """Each node compiles the same code once, which would look like a cost that grows with the cluster."""
    nanos = 0
    for thread in (each for pid in cluster.pids for each in Path(f"/proc/{pid}/task").iterdir()):
        with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
            if (thread / "comm").read_text().startswith(COMPILER_THREADS):
                nanos += int((thread / "schedstat").read_text().split()[0])
    return cluster.cpu_seconds() - nanos / 1e9


def cost_per_unit(cluster: Cluster, work: Callable[[], float], idle_second: Cost) -> Cost:
    """The work returns its number of units. The idle cost of the time that it takes is subtracted."""
    start, cpu_before, wake_ups_before = time.monotonic(), cpu_without_compiler(cluster), cluster.wake_ups()
    units = work()
    seconds = time.monotonic() - start
    total = Cost(cpu_without_compiler(cluster) - cpu_before, cluster.wake_ups_since(wake_ups_before))
    return Cost(*((spent - idle * seconds) / units for spent, idle in zip(total, idle_second, strict=True)))


def costs(cluster: Cluster) -> Samples:
    nodes = len(cluster.pids)
    definition = MIRRORED | {"ha-mode": "exactly", "ha-params": 3}
    cluster.request("PUT", "policies/%2f/compare", {"pattern": r"^ha\.", "definition": definition})
    routes = [Route(leader=each, client=each) for each in range(nodes)]

    def rest() -> float:
        time.sleep(IDLE_SECONDS)
        return IDLE_SECONDS

    def await_messages() -> float:
        before = len(load.confirms)
        time.sleep(MESSAGE_SECONDS)
        return len(load.confirms) - before

    def declare(prefix: str) -> float:
        for each in range(DECLARATIONS):
            cluster.declare(channels[each % nodes], f"{prefix}{each}")
        await_mirrors(cluster, prefix, DECLARATIONS)
        return DECLARATIONS

    with running_load(cluster, routes, rate=math.inf) as load:
        while len(load.confirms) < WARM_UP_MESSAGES_PER_NODE * nodes:
            time.sleep(0.1)
    with ExitStack() as connected:
        channels = [connected.enter_context(cluster.channel(each)) for each in range(nodes)]
        declare("ha.warm-up.")
        time.sleep(SETTLE_SECONDS)
        idle_second = cost_per_unit(cluster, rest, Cost(0, 0))
        yield [100 * idle_second.cpu_seconds]
        with running_load(cluster, routes) as load:
            time.sleep(1)
            message = cost_per_unit(cluster, await_messages, idle_second)
        yield [1e6 * message.cpu_seconds]
        yield [message.wake_ups]
        declaration = cost_per_unit(cluster, lambda: declare("ha.measured."), idle_second)
        yield [1000 * declaration.cpu_seconds]
        yield [declaration.wake_ups]
