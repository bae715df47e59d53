"""The workloads of run.py. Each yields one sample for each of its rows in tables.py."""

import asyncio
import os
import re
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import ExitStack
from functools import partial
from itertools import islice, pairwise
from math import floor
from statistics import mean, median

import compare
import counters
import failover
import harness
import rates
import tables
from harness import MIRRORED, PERSISTENT, QUEUE, Cluster, Processes
from tables import Sample

Samples = Iterator[Sample]

NOT_APPLICABLE, FALLS_BEHIND = "n/a", "falls behind"
COLD_SECONDS = 4
BINDERS, BIND_SECONDS = 4, 3
RATE_SECONDS = 4
FIRST_LOAD_RATE, FIRST_LOAD_SECONDS = 200, 10
MAX_LAG_MILLIS = 1000
SERVICES, SERVICE_SECONDS = 100, 8
LINK_MEGABITS = 100
MIRRORS = 2


def p50_and_p99(millis: list[float]) -> Sample:
    return [median(millis), sorted(millis)[len(millis) * 99 // 100]]


def idle_memory(cluster: Cluster, not_before: float) -> Samples:
    time.sleep(max(0, not_before - time.monotonic()))
    yield [cluster.resident_mib()]


def cold_requests(cluster: Cluster, ready_at: float) -> Samples:
    yield from idle_memory(cluster, ready_at + 60)
    admin = Processes(cluster.port + 10000, cluster.port + 10000)
    yield [admin.resident_mib()] if cluster.name in tables.LEVERET_BUILDS else NOT_APPLICABLE
    yield [time.monotonic() - ready_at]
    with cluster.queue() as channel:
        yield p50_and_p99(harness.sample_millis(lambda: harness.publish(channel), COLD_SECONDS))
    yield [compare.exclusive_queue(cluster, COLD_SECONDS)]
    yield [compare.declaration(cluster)]


def storm(cluster: Cluster) -> Samples:
    yield [asyncio.run(failover.storm(cluster.port))]
    # The next measurement must not compete with the deletion of the exclusive queues.
    while cluster.queue_names():
        time.sleep(0.5)


def first_load(cluster: Cluster, class_path: str) -> Samples:
    def measure() -> Samples:
        cpu, confirm_p50, confirm_p99, *_ = rates.measure(generator, cluster, FIRST_LOAD_RATE, FIRST_LOAD_SECONDS)
        yield [cpu]
        yield [confirm_p50, confirm_p99]

    with harness.start_generator(class_path) as generator:
        yield from measure()
        rates.measure(generator, cluster, rates.WARM_UP_RATE, rates.WARM_UP_SECONDS)
        yield from measure()


def saturation(cluster: Cluster, class_path: str, seconds: int) -> Samples:
    yield [harness.cpu_micros(cluster, class_path, seconds)]


def warm_requests(cluster: Cluster) -> Samples:
    yield [compare.confirm(cluster, 2**20, seconds=1)]
    for measure in (compare.short_connection, compare.new_queue, compare.exclusive_queue, compare.declaration):
        yield [measure(cluster)]


def publish_during(cluster: Cluster, gap_seconds: float, *tasks: Callable[[], float]) -> tuple[list[float], float]:
    """Returns a bystander's confirm times in milliseconds, and the sum of the tasks' results.

    The tasks run in other processes, because threads would delay the bystander through the interpreter lock.
    """
    with cluster.queue() as channel, ProcessPoolExecutor(len(tasks)) as pool:
        channel.queue_bind(QUEUE, "amq.topic", "orders.*")
        publish = partial(channel.basic_publish, "amq.topic", "orders.new", bytes(1000), PERSISTENT, mandatory=True)
        publish()
        futures = [pool.submit(task) for task in tasks]
        millis = []
        while not all(each.done() for each in futures):
            start = time.perf_counter()
            publish()
            millis.append(1000 * (time.perf_counter() - start))
            time.sleep(gap_seconds)
        return millis, sum(each.result() for each in futures)


def bind_nothing() -> float:
    time.sleep(BIND_SECONDS)
    return 0


def bind_repeatedly(cluster: Cluster, node: int) -> float:
    """Returns the changes per second."""

    def step() -> None:
        key = f"replies.{time.monotonic_ns()}"
        channel.queue_bind(queue, "amq.topic", key)
        channel.queue_unbind(queue, "amq.topic", key)

    with cluster.channel(node) as channel:
        queue = channel.queue_declare("", exclusive=True).method.queue
        return 2 * 1000 / mean(harness.sample_millis(step, BIND_SECONDS))


def binders(cluster: Cluster) -> Samples:
    yield p50_and_p99(publish_during(cluster, 0.005, bind_nothing)[0])
    tasks = [partial(bind_repeatedly, cluster, each % 3) for each in range(BINDERS)]
    millis, changes = publish_during(cluster, 0.005, *tasks)
    yield p50_and_p99(millis)
    yield [changes]


def steady_rates(cluster: Cluster, class_path: str) -> Samples:
    with harness.start_generator(class_path) as generator:
        rates.measure(generator, cluster, rates.WARM_UP_RATE, seconds=1)  # compiles the generator
        for rate, rows in tables.RATES.items():
            cpu, *values = rates.measure(generator, cluster, rate, RATE_SECONDS)
            latencies = harness.Latencies(*values)
            if max(latencies.confirm_p50, latencies.delivery_p50) > MAX_LAG_MILLIS:
                yield from [FALLS_BEHIND] * len(rows)
            else:
                yield [cpu]
                yield [latencies.confirm_p50, latencies.confirm_p99]
                yield [latencies.delivery_p50, latencies.delivery_p99, latencies.delivery_p999]


def system_calls(cluster: Cluster, class_path: str, overloading_rates: list[int]) -> Samples:
    with harness.start_generator(class_path) as generator:
        rates.measure(generator, cluster, rates.WARM_UP_RATE, seconds=1)  # compiles the generator
        for rate in tables.RATES:
            yield FALLS_BEHIND if rate in overloading_rates else [rates.count_system_calls(generator, cluster, rate)]


def counts(cluster: Cluster, class_path: str) -> Samples:
    def count_per_message(send: Callable[[], float]) -> Samples:
        with ExitStack() as counting:
            can_count_calls = counters.can_count_system_calls()
            stop = counting.enter_context(counters.system_calls(cluster)) if can_count_calls else None
            bytes_before, wake_ups_before = allocated_bytes(), cluster.wake_ups()
            messages = send()
            calls = stop() if stop else None
            wake_ups, allocated = cluster.wake_ups_since(wake_ups_before), allocated_bytes() - bytes_before
        yield [allocated / messages]
        yield tables.NOT_MEASURED if calls is None else [calls / messages]
        yield [wake_ups / messages]

    def await_stream(rate: int) -> float:
        time.sleep(RATE_SECONDS)
        return rate * RATE_SECONDS

    with counters.allocations(cluster) as allocated_bytes:
        yield from count_per_message(partial(harness.saturate, cluster, class_path, RATE_SECONDS + 1))
        with harness.start_generator(class_path) as generator:
            for rate in tables.RATES:
                with generator.stream(cluster, rate, RATE_SECONDS + 1):
                    samples = list(count_per_message(partial(await_stream, rate)))
                    is_behind = generator.finish().confirm_p50 > MAX_LAG_MILLIS
                yield from [FALLS_BEHIND] * len(samples) if is_behind else samples


def services(cluster: Cluster, class_path: str, rate: int, warm_up_seconds: int) -> Samples:
    options = (
        f"--queue-pattern ha.service-%d --queue-pattern-from 1 --queue-pattern-to {SERVICES} --auto-delete false"
        f" --producers {SERVICES} --consumers {SERVICES} --confirm 1 --qos 10 --publishing-interval {SERVICES / rate}"
        f" --producer-random-start-delay 1 --producer-scheduler-threads {SERVICES}"
    ).split()
    if cluster.arguments:
        options += ["--queue-args", "x-queue-type=quorum"]
    command = [*harness.QUIET_JAVA, "-Duser.language=en", *harness.perf_test_arguments(cluster, class_path, [0, 1, 2])]
    pattern = re.compile(rb"confirmed: ([\d.]+).*confirm latency: \d+/(\d+)/\d+/\d+/(\d+)")
    with subprocess.Popen([*command, *options], stdout=subprocess.PIPE) as clients:
        try:
            reports = (list(map(float, each.groups())) for each in map(pattern.search, clients.stdout or ()) if each)
            list(islice(reports, warm_up_seconds))
            start, cpu_before, wake_ups_before = time.monotonic(), cluster.cpu_seconds(), cluster.wake_ups()
            measured = list(islice(reports, SERVICE_SECONDS))
            seconds, cpu = time.monotonic() - start, cluster.cpu_seconds() - cpu_before
            wake_ups = cluster.wake_ups_since(wake_ups_before)
        finally:
            clients.kill()
    if len(measured) < SERVICE_SECONDS:
        raise RuntimeError("PerfTest ended early")
    confirmed, p50_micros, p99_micros = zip(*measured, strict=True)
    messages = mean(confirmed) * seconds
    yield [mean(confirmed)]
    yield [1e6 * cpu / messages]
    yield [wake_ups / messages]
    yield [median(p50_micros) / 1000, median(p99_micros) / 1000]


def fill_unmirrored(cluster: Cluster, queue: str, count: int, size: int) -> None:
    with cluster.channel() as confirming:
        channel = confirming.connection.channel()
        cluster.declare(channel, queue)
        for _ in range(count):
            channel.basic_publish("", queue, os.urandom(size), PERSISTENT)
        while channel.queue_declare(queue, passive=True).method.message_count < count:
            time.sleep(0.1)
    time.sleep(1)  # lets the broker flush the backlog


def mirror(cluster: Cluster, queue: str, settings: dict[str, object]) -> float:
    """Returns the seconds from setting a policy until both mirrors are synchronised."""
    start = time.monotonic()
    cluster.request("PUT", f"policies/%2f/{queue}", {"pattern": f"^{queue}$", "definition": MIRRORED | settings})
    harness.await_mirrors(cluster, queue, 1, max_poll_seconds=0.2)
    return time.monotonic() - start


def small_batches(cluster: Cluster) -> Samples:
    if cluster.arguments:
        yield NOT_APPLICABLE
        return
    fill_unmirrored(cluster, "batches", 6000, 100)
    yield [mirror(cluster, "batches", {"ha-sync-batch-size": 1})]


def backlog(cluster: Cluster) -> Samples:
    if cluster.arguments:
        yield from [NOT_APPLICABLE] * len(tables.BACKLOG)
        return
    count, size = 1000, 100_000
    fill_unmirrored(cluster, "backlog", count, size)
    millis, seconds = publish_during(cluster, 0.02, partial(mirror, cluster, "backlog", {}))
    megabits = MIRRORS * count * size * 8 / 1e6
    yield [median(millis), max(millis)]
    yield [100 * megabits / seconds / LINK_MEGABITS]


def publish_large(cluster: Cluster) -> float:
    body = os.urandom(15_000_000)
    with cluster.channel() as channel:
        start = time.monotonic()
        for _ in range(3):
            channel.basic_publish("", "ha.large", body, PERSISTENT, mandatory=True)
        return time.monotonic() - start


def large_messages(cluster: Cluster) -> Samples:
    cluster.declare_many(["ha.large"], 0)
    millis, seconds = publish_during(cluster, 0.02, partial(publish_large, cluster))
    yield [median(millis), max(millis)]
    yield [seconds]


def elections(cluster: Cluster, freezes: int) -> Samples:
    compare.exclusive_queue(cluster, COLD_SECONDS)
    term = failover.raft_term(cluster)
    millis = [1000 * failover.freeze_raft_leader(cluster) for _ in range(freezes)]
    print(f"{cluster.name}: pauses in ms:", *map(round, millis), file=sys.stderr, flush=True)
    yield [median(millis), max(millis)]
    yield [freezes]
    yield [failover.raft_term(cluster) - term]


def pause(cluster: Cluster, fault: failover.Fault) -> Samples:
    times = failover.confirms_during(cluster, fault, count=1)
    yield [1000 * max(later - earlier for earlier, later in pairwise(times))]
    if fault.name == failover.FROZEN_MIRROR:
        counts = Counter(floor(10 * each) for each in times)
        yield [counts[tenth] for tenth in tables.TIMELINE_TENTHS]
