"""The workloads of run.py for order per key: Leveret's message groups, and RabbitMQ's queues behind a hash exchange."""

import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from typing import NamedTuple

import harness
import tables
from harness import Cluster, Generator
from scenarios import NOT_APPLICABLE, Samples
from tables import NOT_MEASURED, Row

WORKERS = 20
STEADY_RATE = 500
HOT_RATE = 300  # a worker runs at most 200 jobs a second
BACKLOG = 150_000  # more than twice what a node keeps in memory
EXCHANGE, HEADER, QUEUE_PREFIX = "jobs", "key", "ha.jobs."


class Topology(NamedTuple):
    arguments: Mapping[str, object]
    is_ordered: bool
    queues: int = 1
    is_assigned: bool = False  # each worker consumes from one queue instead of all


PLAIN = Topology({}, is_ordered=False)
ORDERED = Topology({"x-message-group-header": HEADER}, is_ordered=True)
FAIR = Topology({**ORDERED.arguments, "x-message-group-mode": "fair"}, is_ordered=False)
HASHED = Topology({"x-single-active-consumer": True}, is_ordered=True, queues=WORKERS)
HASHED_AND_ASSIGNED = HASHED._replace(is_assigned=True)


class Workload(NamedTuple):
    """The options of WorkerPool.java. Without a rate or a backlog, it saturates the workers."""

    keys: int = 1000
    job_millis: int = 5
    seconds: int = 4
    rate: int = 0
    hot_rate: int = 0
    backlog: int = 0


class Outcome(NamedTuple):
    out_of_order: float
    values: list[float]  # depend on the workload
    node_cpu_seconds: float


class Case(NamedTuple):
    rows: Sequence[Row]
    measure: Callable[[Cluster, Generator], Samples]


def has_groups(cluster: Cluster) -> bool:
    return cluster.name in tables.LEVERET_BUILDS


def ordered_topology(cluster: Cluster) -> Topology:
    return ORDERED if has_groups(cluster) else HASHED_AND_ASSIGNED


@contextmanager
def declared(cluster: Cluster, topology: Topology) -> Iterator[list[str]]:
    """Yields the queues. The nodes lead them in turn, so that an assigned worker is connected to its queue's leader."""
    queues = [f"{QUEUE_PREFIX}{each}" for each in range(topology.queues)]
    for index, queue in enumerate(queues):
        with cluster.channel(index % len(cluster.pids)) as channel:
            channel.exchange_declare(EXCHANGE, "x-consistent-hash" if len(queues) > 1 else "fanout", durable=True)
            channel.queue_declare(queue, durable=True, arguments={**cluster.arguments, **topology.arguments})
            channel.queue_bind(queue, EXCHANGE, "1")
    harness.await_mirrors(cluster, QUEUE_PREFIX, len(queues), max_poll_seconds=0.2)
    try:
        yield queues
    finally:
        with cluster.channel() as channel:
            channel.exchange_delete(EXCHANGE)
            for queue in queues:  # RabbitMQ 4.2.5 can fail the next declaration after concurrent deletions
                channel.queue_delete(queue)


def run(cluster: Cluster, generator: Generator, topology: Topology, workload: Workload) -> Outcome:
    """Fails if the topology breaks its promise of order, because the median of the turns could hide that."""
    with declared(cluster, topology) as queues:
        options = workload._asdict() | {
            "port": cluster.port,
            "exchange": EXCHANGE,
            "header": HEADER,
            "queues": ",".join(queues),
            "workers": WORKERS,
            "is_assigned": topology.is_assigned,
        }
        generator.start(*(f"{name}={value}" for name, value in options.items()))
        before = cluster.cpu_seconds()
        generator.skip_to("finished")
        cpu_seconds = cluster.cpu_seconds() - before
        out_of_order, *values = generator.read_results()
    if topology.is_ordered and out_of_order:
        sys.exit(f"{cluster.name}: {out_of_order:.0f} jobs were out of order in {workload}")
    return Outcome(out_of_order, values, cpu_seconds)


def throughput(cluster: Cluster, generator: Generator, topology: Topology) -> Samples:
    outcome = run(cluster, generator, topology, Workload())
    jobs, seconds, generator_cpu_seconds = outcome.values
    yield [jobs / seconds]
    yield [outcome.out_of_order]
    yield [1e6 * outcome.node_cpu_seconds / jobs, 1e6 * generator_cpu_seconds / jobs]


def ordered_throughput(cluster: Cluster, generator: Generator) -> Samples:
    return throughput(cluster, generator, ordered_topology(cluster))


def unassigned_throughput(cluster: Cluster, generator: Generator) -> Samples:
    if has_groups(cluster):
        return iter([NOT_APPLICABLE] * len(tables.UNASSIGNED_JOBS))
    return throughput(cluster, generator, HASHED)


def wait(cluster: Cluster, generator: Generator, hot_rate: int) -> Samples:
    yield run(cluster, generator, ordered_topology(cluster), Workload(rate=STEADY_RATE, hot_rate=hot_rate)).values


def single_key(cluster: Cluster, generator: Generator) -> Samples:
    jobs, seconds, _ = run(cluster, generator, ordered_topology(cluster), Workload(1, job_millis=0, seconds=2)).values
    yield [jobs / seconds]


def drain(cluster: Cluster, generator: Generator, topology: Topology) -> Samples:
    if has_groups(cluster):
        jobs, seconds, _ = run(cluster, generator, topology, Workload(job_millis=0, backlog=BACKLOG)).values
        yield [jobs / seconds]
    else:
        yield NOT_APPLICABLE if topology == FAIR else NOT_MEASURED


def warm_up(cluster: Cluster, generator: Generator) -> Samples:
    """Only Leveret compiles its code while it runs."""
    for topology in (PLAIN, ordered_topology(cluster)):
        run(cluster, generator, topology, Workload(job_millis=0, seconds=12 if has_groups(cluster) else 1))
        if has_groups(cluster):
            run(cluster, generator, topology, Workload())
    yield from ()


WARM_UP = [Case([], warm_up)]
JOBS = [
    Case(tables.UNORDERED_JOBS, partial(throughput, topology=PLAIN)),
    Case(tables.ORDERED_JOBS, ordered_throughput),
    Case([tables.KEY_WAIT], partial(wait, hot_rate=0)),
    Case([tables.HOT_KEY_WAIT], partial(wait, hot_rate=HOT_RATE)),
    Case([tables.SINGLE_KEY], single_key),
]
UNASSIGNED = [Case(tables.UNASSIGNED_JOBS, unassigned_throughput)]
BACKLOGS = [
    Case([tables.PLAIN_DRAIN], partial(drain, topology=PLAIN)),
    Case([tables.FAIR_DRAIN], partial(drain, topology=FAIR)),
]


def measure(cluster: Cluster, class_path: str, cases: Sequence[Case]) -> Samples:
    with harness.start_generator(class_path, "WorkerPool.java") as generator:
        for case in cases:
            yield from case.measure(cluster, generator)
