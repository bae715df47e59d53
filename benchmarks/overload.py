#!/usr/bin/python3
"""Measures wide fanouts and the mirroring of many queues, and their effect on a bystander. Prints one line per scenario.

usage: benchmarks/overload.py [OPTIONS] NAME=PORT=COMMAND ... > RESULTS.tsv

Each COMMAND runs a cluster as for failover.py. The clusters run one after the other, and each is replaced after a failed scenario.
"""
import argparse
import re
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import pika

from harness import PERSISTENT, Cluster, await_mirrors, raise_file_limit, started

FANOUT_MESSAGES, FANOUT_BYTES = 5, 2**20
BACKLOG_MESSAGES, BACKLOG_BYTES = 10, 10_000
SETUP_SECONDS = 120
FULL_GC_SECONDS = 1
BYSTANDER = "ha.bystander"
COLUMNS = ["Scenario", "Broker", "Time (s)", "Heap after GC (MiB)", "Resident (MiB)", "Longest pause (s)"]


class ScenarioFailed(Exception):
    pass


@dataclass
class Scenario:
    """Node 0 leads the queues, which are bound to amq.fanout."""
    title: str
    prefix: str
    count: int

    @property
    def queues(self) -> list[str]:
        return [f"{self.prefix}{each}" for each in range(self.count)]

    def prepare(self, cluster: Cluster) -> None:
        cluster.declare_many(self.queues, 0)
        with cluster.channel() as channel:
            for each in self.queues:
                channel.queue_bind(each, "amq.fanout")

    def run(self, cluster: Cluster) -> None:
        raise NotImplementedError

    def clean_up(self, cluster: Cluster) -> None:
        cluster.delete_many(self.queues)


class Fanout(Scenario):
    def prepare(self, cluster: Cluster) -> None:
        super().prepare(cluster)
        await_mirrors(cluster, self.prefix, self.count)

    def run(self, cluster: Cluster) -> None:
        publish(cluster, FANOUT_MESSAGES, FANOUT_BYTES)
        # Confirms do not wait for evicted mirrors.
        await_mirrors(cluster, self.prefix, self.count)


class Policy(Scenario):
    def prepare(self, cluster: Cluster) -> None:
        super().prepare(cluster)
        publish(cluster, BACKLOG_MESSAGES, BACKLOG_BYTES)

    def run(self, cluster: Cluster) -> None:
        definition = {"ha-mode": "all", "ha-sync-mode": "automatic"}
        cluster.request("PUT", "policies/%2f/backlog", {"pattern": "^" + re.escape(self.prefix), "definition": definition})
        await_mirrors(cluster, self.prefix, self.count)


def publish(cluster: Cluster, count: int, size: int) -> None:
    with cluster.channel() as channel:
        for _ in range(count):
            channel.basic_publish("amq.fanout", "", bytes(size), PERSISTENT, mandatory=True)


def in_background(task: Callable[[], object]) -> Future[object]:
    """A task that hangs ends with its cluster."""
    pool = ThreadPoolExecutor(1)
    result = pool.submit(task)
    pool.shutdown(wait=False)
    return result


def run_within(seconds: int, step: str, cluster: Cluster, task: Callable[[Cluster], None]) -> None:
    result, deadline = in_background(lambda: task(cluster)), time.monotonic() + seconds
    while not wait([result], 0.2).done and time.monotonic() < deadline and is_running(cluster):
        pass
    if not is_running(cluster):
        raise ScenarioFailed(f"{step}: a node exited")
    if not result.done():
        raise ScenarioFailed(f"{step}: not finished in {seconds} s")
    if result.exception():
        raise ScenarioFailed(f"{step}: {type(result.exception()).__name__}")


def is_running(cluster: Cluster) -> bool:
    return all(Path(f"/proc/{pid}/exe").exists() for pid in cluster.pids)


@contextmanager
def repeating(step: Callable[[], object], pause: float) -> Iterator[None]:
    """Repeats the step in a thread, until the block ends or the step fails."""
    def repeat() -> None:
        while not done.wait(pause):
            step()

    done = threading.Event()
    in_background(repeat)
    try:
        yield
    finally:
        done.set()


def jcmd(cluster: Cluster, *words: str) -> None:
    """Does nothing for nodes that are not JVMs."""
    for pid in cluster.pids:
        program = Path(f"/proc/{pid}/exe").resolve()
        if program.name == "java":
            subprocess.run([program.with_name("jcmd"), "-J-XX:TieredStopAtLevel=1", pid, *words], stdout=subprocess.DEVNULL, check=False)


def peak_heap(logs: Path, is_full_gc: bool) -> str:
    """Remark and Cleanup pauses do not empty the young generation."""
    pattern = rf"Pause (?:{'Full' if is_full_gc else 'Full|Young'}).*->(\d+)M"
    sizes = [int(size) for each in logs.iterdir() for size in re.findall(pattern, each.read_text())]
    return str(max(sizes, default="-"))


def publish_as_bystander(cluster: Cluster, confirms: list[float], done: threading.Event) -> None:
    with cluster.channel(1) as channel:
        while not done.wait(0.01):
            with suppress(pika.exceptions.NackError):
                channel.basic_publish("", BYSTANDER, bytes(1000), PERSISTENT, mandatory=True)
                confirms.append(time.monotonic())


def measure(cluster: Cluster, scenario: Scenario, options: argparse.Namespace) -> bool:
    """Prints the scenario's line, and returns whether it finished."""
    confirms: list[float] = []
    resident = [cluster.resident_mib()]
    done, failure = threading.Event(), None
    with tempfile.TemporaryDirectory() as logs:
        jcmd(cluster, "VM.log", f"output={logs}/%p.log", "what=gc")
        in_background(lambda: publish_as_bystander(cluster, confirms, done))
        time.sleep(1)
        with (repeating(lambda: resident.append(cluster.resident_mib()), 0.1),
              repeating(lambda: jcmd(cluster, "GC.run") if options.full_gc else None, FULL_GC_SECONDS)):
            start = time.monotonic()
            try:
                run_within(options.timeout, "run", cluster, scenario.run)
            except ScenarioFailed as error:
                failure = str(error)
            end = time.monotonic()
        done.set()
        heap = peak_heap(Path(logs), options.full_gc)
        jcmd(cluster, "VM.log", f"output={logs}/%p.log", "what=all=off")
    times = [start, *(each for each in confirms if start < each < end), end]
    pause = max(later - earlier for earlier, later in zip(times, times[1:]))
    report(scenario, cluster, failure or f"{end - start:.1f}", heap, f"{max(resident):.0f}", f"{pause:.2f}")
    return not failure


def report(scenario: Scenario, cluster: Cluster, *cells: str) -> None:
    print(scenario.title, cluster.name, *cells, sep="\t", flush=True)


def run_until_failure(cluster: Cluster, pending: list[Scenario], options: argparse.Namespace) -> None:
    """Removes each scenario that it attempts from the list."""
    cluster.declare_many([BYSTANDER], 0)
    while pending:
        scenario = pending.pop(0)
        try:
            run_within(SETUP_SECONDS, "setup", cluster, scenario.prepare)
        except ScenarioFailed as error:
            report(scenario, cluster, str(error), "-", "-", "-")
            return
        if not measure(cluster, scenario, options) or not pending:
            return
        try:
            run_within(SETUP_SECONDS, "cleanup", cluster, scenario.clean_up)
        except ScenarioFailed:
            return


def main() -> None:
    def counts(text: str) -> list[int]:
        return [int(each) for each in text.split(",") if each]

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clusters", nargs="+")
    parser.add_argument("--fanout", type=counts, default=[10, 100], help="numbers of mirrored queues, such as 10,100")
    parser.add_argument("--policy", type=counts, default=[400, 4000], help="numbers of queues with a backlog")
    parser.add_argument("--timeout", type=int, default=60, help="seconds for the measured part of a scenario")
    parser.add_argument("--full-gc", action="store_true", help="measure the live heap with forced collections, which distort the times")
    options = parser.parse_args()
    raise_file_limit()
    print(*COLUMNS, sep="\t", flush=True)
    for text in options.clusters:
        pending: list[Scenario] = [Fanout(f"Fanout to {each:,} queues", f"ha.fanout{each}.", each) for each in options.fanout]
        pending += [Policy(f"Policy on {each:,} queues", f"backlog{each}.", each) for each in options.policy]
        while pending:
            with started(text) as cluster:
                run_until_failure(cluster, pending, options)


if __name__ == "__main__":
    main()
