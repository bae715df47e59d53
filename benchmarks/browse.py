#!/usr/bin/python3
"""Fills a mirrored queue with a million dead letters, and times the message browser through the HTTP API.

usage: benchmarks/browse.py PERFTEST_CLASS_PATH NAME=PORT

Start the cluster with cluster.sh. A round trip is a confirmed publish to the same queue, and a basic.get from it.
"""

import os
import random
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from statistics import median
from threading import Event
from urllib.parse import urlencode

from harness import JAVA, QUEUE, Cluster, publish

MESSAGES = 1_000_000
PAGES = 100
IDLE_SECONDS = 5
PAUSE_SECONDS = 0.005
# Only the last message matches.
SEARCHES: dict[str, dict[str, object]] = {
    "body": {"body": f'"order":{MESSAGES},'},
    "header": {"header": f"customer=customer-{MESSAGES}"},
    "message_id": {"message_id": f"order-{MESSAGES}"},
    "text": {"text": f"customer-{MESSAGES}"},
}


def messages_path(query: dict[str, object]) -> str:
    return f"queues/%2F/{QUEUE}/messages?{urlencode(query)}"


def evict_page_cache(cluster: Cluster) -> None:
    for node in cluster.request("GET", "nodes"):
        for path in Path(node["db_dir"], "journal").iterdir():
            with suppress(FileNotFoundError), path.open("rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def open_pages(cluster: Cluster) -> str:
    millis = []
    for offset in random.Random(1).sample(range(MESSAGES - 50), PAGES):
        start = time.perf_counter()
        page = cluster.request("GET", messages_path({"offset": offset}))
        millis.append(1000 * (time.perf_counter() - start))
        if len(page["messages"]) != 50:
            sys.exit(f"the page at {offset} is incomplete")
    return f"median {median(millis):.0f} ms, worst {max(millis):.0f} ms"


def scan(cluster: Cluster, query: dict[str, object]) -> str:
    start = time.perf_counter()
    pages = [cluster.request("GET", messages_path(query))]
    while "next" in pages[-1]:
        cursor = {"after": pages[-1]["next"], "until": pages[-1]["until"]}
        pages.append(cluster.request("GET", messages_path(query | cursor)))
    rate = sum(page["scanned"] for page in pages) / (time.perf_counter() - start)
    return f"{rate:,.0f} messages/s, {sum(page['matched'] for page in pages):,} matched"


def round_trips(cluster: Cluster, stop: Event) -> list[float]:
    millis = []
    with cluster.channel() as channel:
        while not stop.wait(PAUSE_SECONDS):
            start = time.perf_counter()
            publish(channel)
            channel.basic_get(QUEUE, auto_ack=True)
            millis.append(1000 * (time.perf_counter() - start))
    return millis


def measure(cluster: Cluster, name: str, work: Callable[[], str]) -> None:
    stop = Event()
    with ThreadPoolExecutor(1) as pool:
        traffic = pool.submit(round_trips, cluster, stop)
        try:
            result = work()
        finally:
            stop.set()
    millis = traffic.result()
    print(f"{name}\t{result}\tround trip: median {median(millis):.1f} ms, worst {max(millis):.0f} ms", flush=True)


def idle() -> str:
    time.sleep(IDLE_SECONDS)
    return ""


def main(cluster: Cluster) -> None:
    with cluster.queue():
        filler = str(Path(__file__).with_name("DeadLetters.java"))
        subprocess.check_call([*JAVA, "-cp", sys.argv[1], filler, str(cluster.port), QUEUE, str(MESSAGES)])
        measure(cluster, "No browsing", idle)
        evict_page_cache(cluster)
        measure(cluster, "Page, from disk", partial(open_pages, cluster))
        evict_page_cache(cluster)
        measure(cluster, "Search by body, from disk", partial(scan, cluster, SEARCHES["body"]))
        for name, query in SEARCHES.items():
            measure(cluster, f"Search by {name}", partial(scan, cluster, query))
        measure(cluster, "Groups", partial(scan, cluster, {"count": 0}))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Cluster(sys.argv[2]))
