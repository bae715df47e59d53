#!/usr/bin/python3
"""Compares the heap per MQTT device and the CPU per QoS 1 message of this checkout with those of another.

Both must be built. A policy mirrors the sessions of the baseline. As in cost.py, the clusters take turns, and only
event loops, journal and garbage collection count.
"""

import argparse
import signal
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from pathlib import Path
from statistics import median

import harness
import install
import mqtt
from cost import cpu_nanos
from harness import Cluster
from install import Broker
from mqtt import Telemetry
from mqtt_client import Client, Reactor
from sections import OUTPUT, log_of, print_progress
from tables import BASELINE, CHECKOUT, LEVERET, Sample, format_cell

# These connect before the first measurement, so that the nodes' one-time allocations do not count.
WARM_UP_DEVICES = 150
TURN_SECONDS = 4


@contextmanager
def started(brokers: Sequence[Broker]) -> Iterator[list[Cluster]]:
    with ExitStack() as running:
        clusters = []
        for broker in brokers:
            print_progress(f"Starting {broker.name}")
            log = running.enter_context(log_of(broker).open("a"))
            clusters.append(running.enter_context(harness.started(broker.specification, log)))
            mqtt.mirror_sessions(clusters[-1])
        yield clusters


def report(title: str, unit: str, rounds: Sequence[Sequence[Sample]]) -> None:
    """Each round has the baseline's sample, and then this checkout's. The ratio is the median of the rounds' ratios."""
    cells = " | ".join(format_cell(samples, unit) for samples in zip(*rounds, strict=True))
    ratios = [new[0] / old[0] for old, new in rounds if not isinstance(old, str) and not isinstance(new, str)]
    summary = f"{median(ratios):.2f}" if len(ratios) == len(rounds) else "unknown"
    spread = f" ({min(ratios):.2f} to {max(ratios):.2f})" if len(ratios) > 1 else ""
    print(f"| {title} | {cells} | {summary}{spread} |", flush=True)


def add_devices(reactor: Reactor, cluster: Cluster, count: int, is_persistent: bool) -> None:
    def await_ready(devices: Sequence[Client]) -> None:
        reactor.run_until(lambda: all(each.is_ready for each in devices))

    numbers = range(len(reactor.clients), len(reactor.clients) + count)
    for first in range(0, count, mqtt.MAX_CONNECTING):
        wave = numbers[first : first + mqtt.MAX_CONNECTING]
        await_ready([mqtt.open_device(reactor, cluster, each, each, is_persistent) for each in wave])


def heap_per_device(reactor: Reactor, cluster: Cluster, count: int, is_persistent: bool) -> Sample:
    def add_and_measure(added: int, total: int) -> float:
        add_devices(reactor, cluster, added, is_persistent)
        harness.await_mirrors(cluster, mqtt.QUEUE_PREFIX, total if is_persistent else 0)
        return sum(mqtt.live_heap_kib(cluster))

    before = add_and_measure(WARM_UP_DEVICES, WARM_UP_DEVICES)
    return [(add_and_measure(count, WARM_UP_DEVICES + count) - before) / count]


def compare_heap(clusters: Sequence[Cluster], devices: int) -> None:
    with ExitStack() as connected:
        reactors = {each: connected.enter_context(closing(Reactor())) for each in clusters}
        for kind, is_persistent in ("Clean", False), ("Persistent", True):
            samples = [heap_per_device(reactors[each], each, devices, is_persistent) for each in clusters]
            report(f"{kind} sessions: live heap per device, sum of all nodes", "KiB", [samples])


def counted_cpu_seconds(cluster: Cluster) -> float:
    return cpu_nanos(cluster) / 1e9


def compare_cpu(clusters: Sequence[Cluster], rounds: int) -> None:
    with ExitStack() as connected:
        loads = [Telemetry(connected.enter_context(closing(Reactor())), each) for each in clusters]
        for load, cluster in zip(loads, clusters, strict=True):
            load.cpu_seconds = partial(counted_cpu_seconds, cluster)

        def take_turns(turn: Callable[[Telemetry], Sample], count: int) -> list[list[Sample]]:
            return [[turn(load) for load in loads] for _ in range(count)]

        def saturate(load: Telemetry) -> Sample:
            return next(iter(load.saturate(TURN_SECONDS)))

        def stream(load: Telemetry) -> Sample:
            return load.stream(len(load.publishers), TURN_SECONDS)

        print_progress("Warming up")
        take_turns(saturate, rounds)
        report("Saturation: CPU per message", "µs", take_turns(saturate, rounds))
        report("1,000/s from 100 publishers: CPU per message", "µs", take_turns(stream, rounds))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("baseline", type=Path, metavar="CHECKOUT", help="another built Leveret")
    add("--devices", type=int, default=2000, help="devices of each kind; 0 skips the heap (default: 2000)")
    add("--rounds", type=int, default=9, help="turns of the warm-up and of each load; 0 skips the CPU (default: 9)")
    options = parser.parse_args()
    harness.raise_file_limit()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    builds = [(BASELINE, 6200, options.baseline.resolve()), (LEVERET, 6100, CHECKOUT)]
    brokers = [install.install_leveret(*each).with_environment("MQTT=true") for each in builds]
    print(f"| Scenario | {BASELINE} | {LEVERET} | Ratio |\n|---|---:|---:|---:|", flush=True)
    if options.devices > 0:
        with started(brokers) as clusters:
            compare_heap(clusters, options.devices)
    if options.rounds > 0:
        with started(brokers) as clusters:
            compare_cpu(clusters, options.rounds)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    main()
