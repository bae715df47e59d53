"""The everyday requests of run.py. Each function repeats its request, and returns the median in milliseconds."""

from uuid import uuid4

from harness import QUEUE, STEP_SECONDS, Cluster, median_millis, publish


def confirm(cluster: Cluster, size: int, seconds: int = STEP_SECONDS) -> float:
    with cluster.queue() as channel:
        return median_millis(lambda: publish(channel, size), seconds)


def short_connection(cluster: Cluster) -> float:
    def step() -> None:
        with cluster.channel(1) as channel:
            cluster.declare(channel)
            publish(channel)

    with cluster.queue():
        return median_millis(step)


def exclusive_queue(cluster: Cluster, seconds: int = STEP_SECONDS) -> float:
    def step() -> None:
        name = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(name, "amq.topic", name)
        channel.queue_delete(name)

    with cluster.channel() as channel:
        return median_millis(step, seconds)


def new_queue(cluster: Cluster) -> float:
    def step() -> None:
        cluster.declare(channel)
        publish(channel)
        channel.queue_delete(QUEUE)

    with cluster.channel() as channel:
        return median_millis(step)


def declaration(cluster: Cluster) -> float:
    names = []

    def step() -> None:
        names.append(str(uuid4()))
        channel.queue_declare(names[-1], durable=True)

    with cluster.channel() as channel:
        millis = median_millis(step)
        for each in names:
            channel.queue_delete(each)
    return millis
