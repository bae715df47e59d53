"""The MQTT workloads of run.py. Each yields a sample for each of its rows in tables.py, and fails on a wrong count."""

import os
import random
import signal
import subprocess
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, suppress
from pathlib import Path

from harness import MIRRORED, Cluster, Processes, await_mirrors, data_directory
from mqtt_client import RETAIN, Client, Reactor, check
from scenarios import FALLS_BEHIND, MAX_LAG_MILLIS, NOT_APPLICABLE, Samples
from tables import LEVERET, LEVERET_BUILDS, Sample

PORT_OFFSET = 16000
NODES = 3
QUEUE_PREFIX = "mqtt-subscription-"
PAYLOAD_BYTES = 100
RATE, TURN_SECONDS, WARM_UP_SECONDS = 1000, 3, 20
MAX_IN_FLIGHT = 1000
DEVICES, STORM_SECONDS = 10_000, 60
NEW_DEVICES = 3000
# Stays within RabbitMQ's listen backlog of 128 per node, beyond which a connect waits for a retransmission.
MAX_CONNECTING = 300
PROBE_INTERVAL_SECONDS = 0.05
LEASE_LAPSE = b"holding publishes"
FILTERS, FILTERS_PER_PACKET = 3000, 500
TOPICS, UPDATES = 100_000, 1_000_000


def port_of(cluster: Cluster, node: int) -> int:
    return cluster.port + PORT_OFFSET + node % NODES


def mirror_sessions(cluster: Cluster) -> None:
    """Leveret mirrors them by default. RabbitMQ and a baseline get a policy."""
    if cluster.name != LEVERET:
        cluster.request("PUT", "policies/%2f/mqtt", {"pattern": f"^{QUEUE_PREFIX}", "definition": MIRRORED})


def connect_publishers(reactor: Reactor, cluster: Cluster, count: int, qos: int = 1) -> list[Client]:
    """Those with QoS 2 have persistent sessions, which store their packet ids."""
    publishers = [
        Client(reactor, port_of(cluster, each), b"publisher-%d" % each, is_persistent=qos == 2, qos=qos)
        for each in range(count)
    ]
    reactor.run_until(lambda: all(each.is_ready for each in publishers))
    return publishers


def encode_number(number: int) -> bytes:
    return number.to_bytes(4) * (PAYLOAD_BYTES // 4)


class Telemetry:
    """Sends from the publishers of each node to a persistent session on the next. Each message must arrive once."""

    def __init__(self, reactor: Reactor, cluster: Cluster, qos: int = 1) -> None:
        self.reactor = reactor
        self.cpu_seconds: Callable[[], float] = cluster.cpu_seconds
        self.site = b"site" if qos == 1 else b"meter"
        self.sent = 0
        self.undelivered: set[bytes] = set()
        for node in range(NODES):
            name, topic_filter = b"%b-%d" % (self.site, node), b"%b/%d/+" % (self.site, node)
            session = Client(reactor, port_of(cluster, node + 1), name, topic_filter, is_persistent=True, qos=qos)
            session.on_message = lambda topic, payload: self.undelivered.remove(payload)
        self.publishers = connect_publishers(reactor, cluster, 100, qos)
        reactor.run_until(lambda: all(each.is_ready for each in reactor.clients.values()))
        await_mirrors(cluster, QUEUE_PREFIX + self.site.decode(), NODES)

    def publish(self, publisher: int) -> None:
        payload = encode_number(self.sent)
        self.sent += 1
        self.undelivered.add(payload)
        self.publishers[publisher].publish(b"%b/%d/%d" % (self.site, publisher % NODES, publisher), payload)

    def drain(self) -> None:
        self.reactor.run_until(lambda: not self.undelivered and not any(each.unacked for each in self.publishers))

    def saturate(self, seconds: int) -> Samples:
        start, cpu_before, self.sent = time.monotonic(), self.cpu_seconds(), 0
        while time.monotonic() - start < seconds:
            unacked = sum(len(each.unacked) for each in self.publishers[:NODES])
            for _ in range(MAX_IN_FLIGHT - max(unacked, len(self.undelivered))):
                self.publish(self.sent % NODES)
            self.reactor.poll()
        self.drain()
        yield [1e6 * (self.cpu_seconds() - cpu_before) / self.sent]
        yield [self.sent / (time.monotonic() - start)]

    def stream(self, publishers: int, seconds: int) -> Sample:
        start, cpu_before = time.monotonic(), self.cpu_seconds()
        for number in range(RATE * seconds):
            time.sleep(max(0, start + number / RATE - time.monotonic()))
            self.publish(number % publishers)
            self.reactor.poll(0)
        self.drain()
        if time.monotonic() - start > seconds + MAX_LAG_MILLIS / 1000:
            return FALLS_BEHIND
        return [1e6 * (self.cpu_seconds() - cpu_before) / (RATE * seconds)]


def messages(cluster: Cluster, turns: int) -> Samples:
    mirror_sessions(cluster)
    with closing(Reactor()) as reactor:
        telemetry = Telemetry(reactor, cluster)
        list(telemetry.saturate(WARM_UP_SECONDS))
        for _ in range(turns):
            yield from telemetry.saturate(TURN_SECONDS)
            yield telemetry.stream(1, TURN_SECONDS)
            yield telemetry.stream(len(telemetry.publishers), TURN_SECONDS)
    if cluster.name != LEVERET:
        yield from [NOT_APPLICABLE] * 2 * turns
        return
    with closing(Reactor()) as reactor:
        telemetry = Telemetry(reactor, cluster, qos=2)
        list(telemetry.saturate(WARM_UP_SECONDS))
        for _ in range(turns):
            yield from telemetry.saturate(TURN_SECONDS)


def subscribe_hub(reactor: Reactor, cluster: Cluster, name: bytes, filters_per_packet: int) -> Sample:
    """Returns the seconds until the last SUBACK. The hub stays connected, so that no deletion disturbs the next."""
    hub = Client(reactor, port_of(cluster, 1), name)
    reactor.run_until(lambda: hub.is_ready)
    filters = [b"%b/entity-%d/state" % (name, each) for each in range(FILTERS)]
    start = time.monotonic()
    for first in range(0, FILTERS, filters_per_packet):
        hub.subscribe(filters[first : first + filters_per_packet])
    reactor.run_until(lambda: not hub.unacked)
    seconds = time.monotonic() - start
    missing = set(filters[::100])
    hub.on_message = lambda topic, payload: missing.remove(topic)
    for topic in list(missing):
        hub.publish(topic, b"on")
    reactor.run_until(lambda: not missing and not hub.unacked)
    return [seconds]


def subscriptions(cluster: Cluster, turns: int) -> Samples:
    with closing(Reactor()) as reactor:
        for turn in range(turns):
            # The nodes are still warming up, so a fixed order would favour the second.
            for size in (1, FILTERS_PER_PACKET)[:: -1 if turn % 2 else 1]:
                yield subscribe_hub(reactor, cluster, b"hub-%d-%d" % (turn, size), size)


def open_device(reactor: Reactor, cluster: Cluster, number: int, node: int, is_persistent: bool) -> Client:
    name = b"device-%d" % number
    return Client(reactor, port_of(cluster, node), name, name + b"/command", is_persistent, name + b"/status")


class Fleet:
    """Devices that each have a will and a subscription, and retry if they are refused."""

    def __init__(self, reactor: Reactor, cluster: Cluster, is_persistent: bool) -> None:
        self.reactor = reactor
        self.cluster = cluster
        self.is_persistent = is_persistent
        self.devices: dict[int, Client] = {}
        self.probes = connect_publishers(reactor, cluster, NODES)
        self.next_probe = 0.0

    def open(self, number: int, node: int) -> Client:
        device = open_device(self.reactor, self.cluster, number, node, self.is_persistent)
        device.may_be_refused = True
        return device

    def probe_lease(self) -> None:
        """Publishes through each node, because a node logs a lapse of its lease only if something waits for it."""
        if time.monotonic() > self.next_probe:
            self.next_probe = time.monotonic() + PROBE_INTERVAL_SECONDS
            for each in self.probes:
                each.publish(b"probe", b"")

    def connect(self, numbers: Iterable[int], node_offset: int) -> Sample:
        """Drops all connections, and connects these devices. Gives up after STORM_SECONDS."""
        start = time.monotonic()
        while self.devices:
            self.devices.popitem()[1].abort()
        waiting = deque(numbers)
        connecting: dict[int, Client] = {}
        while (waiting or connecting) and time.monotonic() - start < STORM_SECONDS:
            while waiting and len(connecting) < MAX_CONNECTING:
                number = waiting.popleft()
                connecting[number] = self.open(number, number + node_offset)
            self.probe_lease()
            self.reactor.poll()
            for number in [number for number, each in connecting.items() if each.is_ready or each.is_closed]:
                if (device := connecting.pop(number)).is_ready:
                    self.devices[number] = device
                else:
                    waiting.append(number)
        seconds, count = time.monotonic() - start, len(self.devices)
        if waiting or connecting:
            return f"unfinished: {count:,} in {seconds:.0f} s"
        self.check_subscriptions()
        return [seconds] if count == DEVICES else f"only those {count:,}: {seconds:.1f} s"

    def check_subscriptions(self) -> None:
        sample = {each.topic_filter: each for each in list(self.devices.values())[::100]}
        missing = set(sample)
        for topic, device in sample.items():
            device.on_message = lambda topic, payload: missing.discard(topic)
            self.probes[0].publish(topic, b"ping")
        self.reactor.run_until(lambda: not missing)


def new_devices(cluster: Cluster) -> Samples:
    with closing(Reactor()) as reactor:
        fleet = Fleet(reactor, cluster, is_persistent=False)
        before = cluster.cpu_seconds()
        outcome = fleet.connect(range(NEW_DEVICES), node_offset=0)
        yield [1000 * (cluster.cpu_seconds() - before) / NEW_DEVICES] if len(fleet.devices) == NEW_DEVICES else outcome


def live_heap_kib(cluster: Cluster) -> list[float]:
    """Forces a full collection on each node."""
    histograms = (subprocess.check_output(["jcmd", pid, "GC.class_histogram"]) for pid in cluster.pids)
    return [int(each.split()[-1]) / 1024 for each in histograms]


def storms(cluster: Cluster, is_persistent: bool, log: Path) -> Samples:
    mirror_sessions(cluster)
    with closing(Reactor()) as reactor:
        fleet = Fleet(reactor, cluster, is_persistent)
        heap_before = sum(live_heap_kib(cluster)) if cluster.name in LEVERET_BUILDS else 0
        log_start = log.stat().st_size
        yield fleet.connect(range(DEVICES), node_offset=0)
        # Those that were connecting at the deadline must not compete with the next storm.
        reactor.run_until(lambda: all(each.is_ready for each in reactor.clients.values()))
        reconnection = fleet.connect(sorted(fleet.devices), node_offset=1)
        check(all(each.is_resumed == is_persistent for each in fleet.devices.values()), "wrong Session Present flag")
        yield reconnection
        if cluster.name in LEVERET_BUILDS:
            yield [log.read_bytes().count(LEASE_LAPSE, log_start)]
            yield [(sum(live_heap_kib(cluster)) - heap_before) / (len(reactor.clients) - len(fleet.probes))]
        else:
            yield from [NOT_APPLICABLE] * 2


def file_sizes(directory: Path) -> Iterator[int]:
    for parent, _, names in os.walk(directory):
        for name in names:
            with suppress(FileNotFoundError):
                yield Path(parent, name).stat().st_blocks * 512


def data_mib(pid: str) -> float:
    return sum(file_sizes(data_directory(pid))) / 2**20


class RetainedTopics:
    """Writes retained messages, and compares what a subscriber gets with the last value of each topic."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.values: dict[bytes, bytes] = {}
        self.writes = 0
        self.peak_data_mib = 0.0

    def write(self, numbers: Iterable[int]) -> float:
        """Returns the seconds until all are acknowledged. Each topic has one publisher, which orders its values."""
        with closing(Reactor()) as reactor:
            publishers = connect_publishers(reactor, self.cluster, NODES)
            start = time.monotonic()
            for number in numbers:
                topic = b"site/%d/sensor/%d/state" % divmod(number, 100)
                self.writes += 1
                self.values[topic] = encode_number(self.writes)
                publishers[number % NODES].publish(topic, self.values[topic], RETAIN)
                if self.writes % 100 == 0:
                    reactor.run_until(lambda: sum(len(each.unacked) for each in publishers) <= MAX_IN_FLIGHT - 100)
                if self.writes % 10_000 == 0:
                    self.peak_data_mib = max(self.peak_data_mib, *map(data_mib, self.cluster.pids))
            reactor.run_until(lambda: not any(each.unacked for each in publishers))
            return time.monotonic() - start

    def read(self, node: int) -> Sample:
        """Returns the seconds from connecting until the first value, and until the last."""
        start = time.monotonic()
        missing = dict(self.values)

        def on_message(topic: bytes, payload: bytes) -> None:
            check(missing.pop(topic, None) == payload, f"{topic!r} is repeated, or has a wrong value")

        with closing(Reactor()) as reactor:
            Client(reactor, port_of(self.cluster, node), b"reader-%d" % node, b"#").on_message = on_message
            reactor.run_until(lambda: len(missing) < len(self.values))
            first = time.monotonic() - start
            reactor.run_until(lambda: not missing)
        return [first, time.monotonic() - start]


def retained(cluster: Cluster) -> Samples:
    topics = RetainedTopics(cluster)
    yield [topics.write(range(TOPICS))]
    yield [topics.write(random.Random(1).choices(range(TOPICS), k=UPDATES))]
    yield [topics.peak_data_mib]
    yield [max(live_heap_kib(cluster)) / 1024]
    name = cluster.request("GET", "queues/%2f/amq.mqtt.retained")["node"]
    leader_port = int(name.removeprefix("rabbit").partition("@")[0])
    yield topics.read(leader_port - cluster.port + 1)
    (pid,) = Processes(leader_port, leader_port).pids & cluster.pids
    os.kill(int(pid), signal.SIGKILL)
    yield topics.read(leader_port - cluster.port + 2)
