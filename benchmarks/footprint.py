#!/usr/bin/python3
"""Measures one node: its start, what it takes when idle, and what many queues and connections add.

usage: benchmarks/footprint.py JAR [COUNT]

JAR is what bin/prepare-node has made, such as .leveret/lib/node-service.jar. COUNT is 10000 by default. The node uses the
default ports. Needs Linux, the JDK's jcmd, and pika.
"""
import os
import re
import secrets
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pika
from pika import frame, spec

from harness import process_cpu_seconds, raise_file_limit

ADDRESS = ("127.0.0.1", 5672)
IDLE_SECONDS = 30


class Node:
    """A node from its start to its planned stop."""

    def __init__(self, title, environment):
        self.title = title
        self.environment = environment

    def __enter__(self):
        began = time.monotonic()
        program = Path(__file__).resolve().parent.parent / "bin/run-node"
        self.process = subprocess.Popen([program], env=self.environment, stdout=subprocess.DEVNULL)
        while not listens():
            if self.process.poll() is not None:
                sys.exit("the node has stopped")
            time.sleep(0.02)
        print(f"{self.title}: {time.monotonic() - began:.1f} s, {self.cpu_seconds():.1f} s of CPU")
        return self

    def __exit__(self, *fault):
        self.process.terminate()
        self.process.wait()

    def cpu_seconds(self):
        return process_cpu_seconds(self.process.pid)

    def kib(self, name):
        return int(re.search(name + r":\s+(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1])

    def memory(self):
        """Resident memory and live objects, in KiB."""
        resident = self.kib("VmRSS")
        objects = subprocess.check_output(["jcmd", str(self.process.pid), "GC.class_histogram"], text=True)
        return resident, int(objects.split()[-1]) / 1024

    def add(self, what, count, make):
        before = self.memory()
        began = time.monotonic()
        made = [make(number) for number in range(count)]
        rate = count / (time.monotonic() - began)
        resident, live = ((now - then) / count for now, then in zip(self.memory(), before))
        print(f"{count} {what}: {rate:.0f} a second, each {live:.1f} KiB of live objects, {resident:.1f} KiB resident")
        return made


def listens():
    with socket.socket() as probe:
        return probe.connect_ex(ADDRESS) == 0


def connect(_):
    """A connection with a channel, on a plain socket. One of pika takes four file descriptors."""
    client = socket.create_connection(ADDRESS)
    for request in (
        [frame.ProtocolHeader()],
        [frame.Method(0, spec.Connection.StartOk({}, "PLAIN", "\0guest\0guest"))],
        [frame.Method(0, spec.Connection.TuneOk(2047, 131072, 0)), frame.Method(0, spec.Connection.Open("/"))],
        [frame.Method(1, spec.Channel.Open())],
    ):
        client.sendall(b"".join(each.marshal() for each in request))
        if not client.recv(4096):
            sys.exit("the node has refused a connection")
    return client


def main(jar, count="10000"):
    if listens():
        sys.exit("port 5672 is taken. Run 'bin/leveret down' first")
    raise_file_limit()
    with tempfile.TemporaryDirectory() as data:
        environment = dict(os.environ, LEVERET_JAR=jar, LEVERET_DATA=data, LEVERET_SECRET=secrets.token_hex(16))
        with Node("first start", environment) as node:
            time.sleep(10)
            before = node.cpu_seconds()
            print(f"10 s later: {before:.1f} s of CPU")
            time.sleep(IDLE_SECONDS)
            print(f"idle: {100 * (node.cpu_seconds() - before) / IDLE_SECONDS:.2f} % of a core,",
                  f"{node.kib('VmRSS') // 1024} MiB resident, {node.kib('RssAnon') // 1024} MiB of it not backed by files")
            with pika.BlockingConnection(pika.ConnectionParameters(*ADDRESS)) as connection:
                channel = connection.channel()
                node.add("queues", int(count), lambda number: channel.queue_declare(f"queue.{number}", durable=True))
            for each in node.add("connections", int(count), connect):
                each.close()
        with Node(f"start with {count} queues", environment):
            pass


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) in (2, 3) else sys.exit(__doc__)
