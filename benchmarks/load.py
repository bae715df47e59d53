"""A steady load on several replicated queues, which records each confirm so that it can be evaluated by period."""

import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from typing import NamedTuple

from harness import PERSISTENT, Cluster, await_mirrors
from pika.adapters.blocking_connection import BlockingChannel  # type: ignore[import-not-found]
from pika.exceptions import NackError  # type: ignore[import-not-found]

RATE = 200
STALL_SECONDS = 0.1


class Route(NamedTuple):
    leader: int  # the node that leads the queue
    client: int  # the node to which its publisher connects


class Confirm(NamedTuple):
    due: float
    sent: float
    received: float


class Load:
    """Each client waits for each confirm, repeats nacked messages, and consumes from the next client's queue.

    Times are those of time.monotonic(). Evaluate waits after the load has ended, so that none is still pending.
    """

    def __init__(self, clients: int, rate: float) -> None:
        self.prefix = f"ha.load.{time.time_ns()}."
        self.queues = [f"{self.prefix}{each}" for each in range(clients)]
        self.rate = rate
        self.confirms: list[Confirm] = []
        self.last_confirmed = [0.0] * clients
        self.is_running = True

    def run_client(self, index: int, channel: BlockingChannel) -> None:
        channel.basic_qos(prefetch_count=100)
        channel.basic_consume(self.queues[index - 1], lambda _, method, *__: channel.basic_ack(method.delivery_tag))
        due = time.monotonic() + index / self.rate
        while self.is_running:
            channel.connection.sleep(max(0, due - time.monotonic()))
            sent = time.monotonic()
            while self.last_confirmed[index] < sent:
                with suppress(NackError):
                    channel.basic_publish("", self.queues[index], bytes(1000), PERSISTENT, mandatory=True)
                    self.last_confirmed[index] = time.monotonic()
            self.confirms.append(Confirm(due, sent, self.last_confirmed[index]))
            due += len(self.queues) / self.rate

    def is_stalled(self) -> bool:
        return time.monotonic() - min(self.last_confirmed) > STALL_SECONDS

    def count(self, start: float, end: float) -> int:
        return sum(start <= each.received < end for each in self.confirms)

    def longest_wait(self, start: float, end: float) -> float:
        """Returns seconds, and includes the waits that only overlap the period."""
        return max(each.received - each.sent for each in self.confirms if each.received >= start and each.sent < end)

    def latency_millis(self, start: float, end: float) -> list[float]:
        """Counts from when a message was due, so that a pause weighs as much as the messages that it delays."""
        return [1000 * (each.received - each.due) for each in self.confirms if start <= each.received < end]


@contextmanager
def running_load(cluster: Cluster, routes: Sequence[Route], rate: float = RATE) -> Iterator[Load]:
    """Declares a queue for each route, and deletes it afterwards. The rate is the total per second."""
    load = Load(len(routes), rate)
    for queue, route in zip(load.queues, routes, strict=True):
        cluster.declare_many([queue], route.leader)
    await_mirrors(cluster, load.prefix, len(routes), max_poll_seconds=0.2)
    with ExitStack() as connected, ThreadPoolExecutor(len(routes)) as pool:
        channels = [connected.enter_context(cluster.channel(each.client)) for each in routes]
        clients = [pool.submit(load.run_client, *each) for each in enumerate(channels)]
        try:
            yield load
        finally:
            load.is_running = False
        for each in clients:
            each.result()
        for queue in load.queues:
            channels[0].queue_delete(queue)
