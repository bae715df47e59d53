"""Shared by the benchmarks: clusters, their HTTP API, process metrics and load generators.

A cluster has AMQP on PORT to PORT+2 of the loopback address, the HTTP API on PORT+10000, and the user guest.
"""

import csv
import json
import os
import re
import resource
import subprocess
import sys
import tempfile
import time
import urllib.request
from base64 import b64encode
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import pairwise
from pathlib import Path
from statistics import median
from typing import IO, Any, NamedTuple

import pika  # type: ignore[import-not-found]
from pika.adapters.blocking_connection import BlockingChannel  # type: ignore[import-not-found]

JAVA = ["java", "-Xmx768m", "-XX:+UseParallelGC", "-Dfile.encoding=UTF-8"]
QUEUE = "ha.compare"
# The generator shares the cores with the brokers, so its collector and compiler must stay out of the way.
QUIET_JAVA = ["java", "-Xms512m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
MESSAGE_PATH_THREADS = ("leveret-loop", "leveret-journal", "GC Thread")
DECLARERS = 50
STEP_SECONDS = 2
HTTP_TIMEOUT_SECONDS = 300
MIRRORED = {"ha-mode": "all", "ha-sync-mode": "automatic"}
PERSISTENT = pika.BasicProperties(delivery_mode=2)


def raise_file_limit() -> None:
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))


def process_stat(pid: int | str) -> list[str]:
    """Returns the fields of /proc/PID/stat that follow the program's name."""
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()


def process_cpu_seconds(pid: int | str) -> float:
    return sum(map(int, process_stat(pid)[11:13])) / os.sysconf("SC_CLK_TCK")


def data_directory(pid: str) -> Path:
    environment = b"\0" + Path(f"/proc/{pid}/environ").read_bytes()
    return Path(os.fsdecode(environment.split(b"\0LEVERET_DATA=")[1].partition(b"\0")[0]))


def request(port: int, method: str, path: str, body: object = None) -> Any:
    headers = {"Content-Type": "application/json", "Authorization": "Basic " + b64encode(b"guest:guest").decode()}
    url = f"http://127.0.0.1:{port + 10000}/api/{path}"
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(
        urllib.request.Request(url, data, headers, method=method), timeout=HTTP_TIMEOUT_SECONDS
    ) as response:
        return json.loads(response.read() or "null")


class Processes:
    """The processes that listen on a range of ports."""

    def __init__(self, first_port: int, last_port: int) -> None:
        ports = f"sport >= :{first_port} and sport <= :{last_port}"
        self.pids = set(re.findall(r"pid=(\d+)", subprocess.check_output(["ss", "-Hltnp", ports], text=True)))

    def cpu_seconds(self) -> float:
        return sum(map(process_cpu_seconds, self.pids))

    def message_path_cpu_nanos(self) -> int:
        """Counts only event loops, journal and garbage collection. The JIT compiler would distort a short run."""
        nanos = 0
        for thread in (each for pid in self.pids for each in Path(f"/proc/{pid}/task").iterdir()):
            with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
                if (thread / "comm").read_text().startswith(MESSAGE_PATH_THREADS):
                    nanos += int((thread / "schedstat").read_text().split()[0])
        return nanos

    def wake_ups(self) -> dict[Path, int]:
        """Returns the voluntary context switches of each thread."""
        counts = {}
        for status in (each for pid in self.pids for each in Path(f"/proc/{pid}/task").glob("*/status")):
            with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
                counts[status] = int(status.read_text().partition("\nvoluntary_ctxt_switches:")[2].split()[0])
        return counts

    def wake_ups_since(self, before: dict[Path, int]) -> int:
        return sum(count - before.get(thread, 0) for thread, count in self.wake_ups().items())

    def resident_mib(self) -> float:
        """Returns the resident memory of the largest process."""
        pages = max(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in self.pids)
        return pages * os.sysconf("SC_PAGE_SIZE") / 2**20


class Cluster(Processes):
    def __init__(self, text: str, nodes: int = 3) -> None:
        self.name, address = text.split("=")
        port, _, kind = address.partition(":")
        self.port = int(port)
        self.stream_login = "guest:guest"
        self.arguments = {"x-queue-type": kind} if kind else {}
        self.script_pid: int | None = None  # of cluster.sh or rabbitmq.sh, if this program started it
        super().__init__(self.port, self.port + nodes - 1)
        if len(self.pids) != nodes:
            sys.exit(f"{self.name}: expected {nodes} nodes from port {port}, found {len(self.pids)}")
        if not kind:
            policy = {"pattern": r"^ha\.", "definition": MIRRORED}
            self.request("PUT", "policies/%2f/compare", policy)

    def request(self, method: str, path: str, body: object = None) -> Any:
        return request(self.port, method, path, body)

    def pid_of(self, node: int) -> int:
        (pid,) = Processes(self.port + node, self.port + node).pids & self.pids
        return int(pid)

    @contextmanager
    def channel(self, node: int = 0) -> Iterator[BlockingChannel]:
        with pika.BlockingConnection(
            pika.ConnectionParameters("127.0.0.1", self.port + node, heartbeat=0)
        ) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            yield channel

    def declare(self, channel: BlockingChannel, queue: str = QUEUE) -> None:
        channel.queue_declare(queue, durable=True, arguments=self.arguments)

    def declare_many(self, queues: list[str], leader: int) -> None:
        def declare(share: list[str]) -> None:
            with self.channel(leader) as channel:
                for each in share:
                    self.declare(channel, each)

        with ThreadPoolExecutor(DECLARERS) as pool:
            list(pool.map(declare, [queues[each::DECLARERS] for each in range(min(DECLARERS, len(queues)))]))

    def queue_names(self) -> list[str]:
        return [each["name"] for each in self.request("GET", "queues/%2f?disable_stats=true&columns=name")]

    def delete_many(self, queues: list[str]) -> None:
        def delete(share: list[str]) -> None:
            with self.channel() as channel:
                for each in share:
                    channel.queue_delete(each)

        with ThreadPoolExecutor(DECLARERS) as pool:
            list(pool.map(delete, [queues[each::DECLARERS] for each in range(min(DECLARERS, len(queues)))]))

    @contextmanager
    def queue(self) -> Iterator[BlockingChannel]:
        with self.channel() as channel:
            self.declare(channel)
            yield channel
            channel.queue_delete(QUEUE)


@contextmanager
def started(text: str, log: IO[str] = sys.stderr, nodes: int = 3) -> Iterator[Cluster]:
    """Runs the cluster NAME=PORT[:quorum]=COMMAND until the block ends."""
    name, address, command = text.split("=", 2)
    port = int(address.partition(":")[0])
    with subprocess.Popen(["sh", "-c", "exec env " + command], stdout=log, stderr=log) as process:
        try:
            deadline = time.monotonic() + 300
            while not is_ready(port, nodes):
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"{name}: the cluster did not start")
                time.sleep(0.5)
            cluster = Cluster(f"{name}={address}", nodes)
            cluster.script_pid = process.pid
            if not all(process.pid in ancestors(int(each)) for each in cluster.pids):
                sys.exit(f"{name}: other processes listen on the ports from {port}")
            time.sleep(2)
            yield cluster
        finally:
            process.terminate()


def ancestors(pid: int) -> Iterator[int]:
    while pid > 1:
        pid = int(process_stat(pid)[1])
        yield pid


def is_ready(port: int, nodes: int = 3) -> bool:
    with suppress(OSError):
        return (
            len(Processes(port, port + nodes - 1).pids) == nodes
            and sum(bool(each.get("running")) for each in request(port, "GET", "nodes")) == nodes
        )
    return False


def await_mirrors(cluster: Cluster, prefix: str, count: int, max_poll_seconds: float = 2) -> None:
    """Waits until the queues have two synchronised mirrors, or three online members if they are quorum queues.

    Without statistics the list is cheap and current. RabbitMQ collects them only every five seconds.
    """
    column, replicas = ("online", 3) if cluster.arguments else ("synchronised_slave_nodes", 2)
    while True:
        start = time.monotonic()
        queues = cluster.request("GET", f"queues/%2f?disable_stats=true&columns=name,{column}")
        if count == sum(each["name"].startswith(prefix) and len(each.get(column) or []) == replicas for each in queues):
            return
        time.sleep(max(0.1, min(max_poll_seconds, 4 * (time.monotonic() - start))))


def publish(channel: BlockingChannel, size: int = 1000) -> None:
    channel.basic_publish("", QUEUE, bytes(size), PERSISTENT)


def sample_millis(step: Callable[[], object], seconds: int) -> list[float]:
    marks = [time.perf_counter()]
    while marks[-1] - marks[0] < seconds:
        step()
        marks.append(time.perf_counter())
    return [1000 * (later - earlier) for earlier, later in pairwise(marks)]


def median_millis(step: Callable[[], object], seconds: int = STEP_SECONDS) -> float:
    return median(sample_millis(step, seconds))


def perf_test_arguments(cluster: Cluster, class_path: str, nodes: list[int]) -> list[str]:
    uris = ",".join(f"amqp://{cluster.stream_login}@127.0.0.1:{cluster.port + node}" for node in nodes)
    return ["-cp", class_path, "com.rabbitmq.perf.PerfTest", "--uris", uris, "--size", "1000", "--flag", "persistent"]


def stream(cluster: Cluster, class_path: str, seconds: int, consumer_node: int = 1) -> list[dict[str, str]]:
    """Runs a publisher at the leader (node 0) and a consumer. Returns the consumer's metrics for each second."""

    def start(node: int, *options: str) -> subprocess.Popen[bytes]:
        queue = f"--predeclared --queue {QUEUE} --routing-key {QUEUE} --time {seconds}".split()
        command = [*JAVA, *perf_test_arguments(cluster, class_path, [node]), *queue, *options]
        return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    with cluster.queue(), tempfile.TemporaryDirectory() as directory:
        metrics = Path(directory, "metrics.csv")
        for each in [
            start(consumer_node, "-x", "0", "-y", "1", "-q", "200", "-A", "50", "-o", str(metrics)),
            start(0, "-x", "1", "-y", "0", "-c", "1000"),
        ]:
            if each.wait():
                sys.exit(f"{cluster.name}: PerfTest failed: {each.args!r}")
        return list(csv.DictReader(metrics.read_text().splitlines()))


def saturate(cluster: Cluster, class_path: str, seconds: int) -> float:
    """Returns the number of messages received."""
    return sum(float(each["received (msg/s)"]) for each in stream(cluster, class_path, seconds))


def cpu_micros(cluster: Cluster, class_path: str, seconds: int = 10) -> float:
    before = cluster.cpu_seconds()
    received = saturate(cluster, class_path, seconds)
    return 1e6 * (cluster.cpu_seconds() - before) / received


class Latencies(NamedTuple):
    confirm_p50: float
    confirm_p99: float
    confirm_p999: float
    delivery_p50: float
    delivery_p99: float
    delivery_p999: float


class Generator:
    """Controls a running SteadyStream.java or WorkerPool.java."""

    def __init__(self, commands: IO[str], output: IO[str]) -> None:
        self.commands = commands
        self.output = output

    @contextmanager
    def stream(self, cluster: Cluster, rate: int, seconds: int) -> Iterator[None]:
        """Enters when the measured publishes start. Call finish() before leaving."""
        with cluster.queue():
            self.start(QUEUE, cluster.port, rate, seconds)
            yield

    def finish(self) -> Latencies:
        self.skip_to("finished")
        return Latencies(*self.read_results())

    def start(self, *arguments: object) -> None:
        """Returns when the measured period starts."""
        print(*arguments, file=self.commands, flush=True)
        self.skip_to("started")

    def read_results(self) -> list[float]:
        return [float(each) for each in self.output.readline().split()] or sys.exit("the load generator has failed")

    def skip_to(self, marker: str) -> None:
        if not any(line.strip() == marker for line in iter(self.output.readline, "")):
            sys.exit("the load generator has failed")


@contextmanager
def start_generator(class_path: str, source: str = "SteadyStream.java") -> Iterator[Generator]:
    command = [*QUIET_JAVA, "-cp", class_path, str(Path(__file__).with_name(source))]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        if process.stdin and process.stdout:
            yield Generator(process.stdin, process.stdout)


def report(scenario: str, unit: str, cluster: Cluster, value: float) -> None:
    print(scenario, unit, cluster.name, f"{value:.3f}", sep="\t", flush=True)
