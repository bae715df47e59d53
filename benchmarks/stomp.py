#!/usr/bin/python3
"""Measures STOMP on mirrored queues. Prints one line per measurement.

usage: benchmarks/stomp.py [OPTIONS] NAME=PORT=COMMAND ... > RESULTS.tsv

The clusters are given as for failover.py, and run one after the other. They have STOMP on PORT+15000 to PORT+15002.
"""
import argparse
import asyncio
import os
import sys
import time
from asyncio import StreamReader, StreamWriter

from failover import CLIENTS
from harness import QUEUE, Cluster, raise_file_limit, report, started

STOMP = 15000
BODY = b"x" * 1000
# As in harness.stream: unconfirmed messages, prefetch, and messages for each acknowledgement.
WINDOW, PREFETCH, ACKED_TOGETHER = 1000, 200, 50
SECONDS_MAX = 120


async def expect(reader: StreamReader, command: bytes) -> bytes:
    frame = (await reader.readuntil(b"\0")).lstrip()
    if not frame.startswith(command):
        raise RuntimeError(f"expected {command!r}, got {frame[:300]!r}")
    return frame


async def connect(cluster: Cluster, node: int) -> tuple[StreamReader, StreamWriter]:
    reader, writer = await asyncio.open_connection("127.0.0.1", cluster.port + STOMP + node)
    writer.write(b"CONNECT\naccept-version:1.2\nlogin:guest\npasscode:guest\n\n\0")
    await expect(reader, b"CONNECTED")
    return reader, writer


async def stream(cluster: Cluster, seconds: float) -> int:
    """Sends at the leader with a RECEIPT for each message, and consumes at a mirror. Returns how many went through."""
    receipts, sender = await connect(cluster, 0)
    messages, consumer = await connect(cluster, 1)
    destination = f"destination:/amq/queue/{QUEUE}\n".encode()
    consumer.write(b"SUBSCRIBE\nid:0\nack:client\nprefetch-count:%d\n%s\n\0" % (PREFETCH, destination))
    sent = received = 0

    async def consume() -> None:
        nonlocal received
        while True:
            frame = await expect(messages, b"MESSAGE")
            received += 1
            if received % ACKED_TOGETHER == 0:
                consumer.write(b"ACK\nid:%s\n\n\0" % frame.partition(b"\nack:")[2].partition(b"\n")[0])

    consuming = asyncio.create_task(consume())
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if sent >= WINDOW:
            await expect(receipts, b"RECEIPT")
        sender.write(b"SEND\n%spersistent:true\nreceipt:%d\ncontent-length:%d\n\n%s\0" % (destination, sent, len(BODY), BODY))
        sent += 1
    while received < sent and not consuming.done():
        await asyncio.sleep(0.01)
    if consuming.done():
        consuming.result()
    consuming.cancel()
    sender.close()
    consumer.close()
    return sent


def cpu_micros(cluster: Cluster, seconds: float) -> float:
    with cluster.queue():
        before = cluster.cpu_seconds()
        count = asyncio.run(asyncio.wait_for(stream(cluster, seconds), seconds + SECONDS_MAX))
        return 1e6 * (cluster.cpu_seconds() - before) / count


async def storm(cluster: Cluster, clients: int) -> float:
    """All clients connect at once, and subscribe to a topic. They are served when each has got a message from it."""
    async def arrive(client: int) -> tuple[StreamReader, StreamWriter]:
        while True:
            try:
                reader, writer = await connect(cluster, client % 3)
                writer.write(b"SUBSCRIBE\nid:0\ndestination:/topic/news\nreceipt:0\n\n\0")
                await expect(reader, b"RECEIPT")
                return reader, writer
            except (OSError, EOFError, RuntimeError) as fault:
                print(f"{cluster.name}: client {client} tries again: {fault}", file=sys.stderr)
                await asyncio.sleep(1)

    start = time.monotonic()
    connections = await asyncio.gather(*map(arrive, range(clients)))
    connections[0][1].write(b"SEND\ndestination:/topic/news\n\nnews\0")
    await asyncio.gather(*(expect(reader, b"MESSAGE") for reader, _ in connections))
    seconds = time.monotonic() - start
    for _, writer in connections:
        writer.close()
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("clusters", nargs="+")
    parser.add_argument("--warm-up", type=float, default=30, help="seconds of load before the rounds")
    parser.add_argument("--seconds", type=float, default=5, help="of each round")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--subscribers", type=int, default=CLIENTS)
    options = parser.parse_args()
    raise_file_limit()
    os.environ["STOMP"] = "true"
    for text in options.clusters:
        with started(text) as cluster:
            cluster.request("PUT", "policies/%2f/stomp", {"pattern": "^stomp-subscription-", "definition": {"ha-mode": "all"}})
            cpu_micros(cluster, options.warm_up)
            for _ in range(options.rounds):
                report("STOMP: CPU per message, warm", "µs", cluster, cpu_micros(cluster, options.seconds))
            seconds = asyncio.run(asyncio.wait_for(storm(cluster, options.subscribers), 2 * SECONDS_MAX))
            report(f"STOMP: {options.subscribers:,} subscribers return at once", "s", cluster, seconds)


if __name__ == "__main__":
    main()
