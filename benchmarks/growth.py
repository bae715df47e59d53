#!/usr/bin/python3
"""Measures how the cost of each kind of object grows with its number, on one node.

usage: benchmarks/growth.py JAR [limits]

It prints the CPU time to create and delete the objects, the live heap that they take, and what is left afterwards, for a
number and for ten times that number. With "limits", it fills nodes with a heap of 256 MB until they refuse.

JAR is as for footprint.py. The node uses the default ports. Needs Linux, the JDK's jcmd, and pika.
"""
import base64
import contextlib
import hashlib
import hmac
import http.client
import itertools
import json
import os
import secrets
import socket
import struct
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from pika import frame, spec

import footprint
from harness import raise_file_limit

CONTROL = ("127.0.0.1", 15681)
SECRET = secrets.token_hex(16)
# Requests that wait together share a Raft entry, as those of many clients do.
AT_ONCE = 50


class Refused(Exception):
    pass


def control(method, path, body=None):
    """Sends a signed request to the control API."""
    def encoded(digest):
        return base64.urlsafe_b64encode(digest).decode().rstrip("=")

    data = b"" if body is None else json.dumps(body).encode()
    target, millis, nonce = "/control/" + path, str(int(time.time() * 1000)), secrets.token_hex(16)
    digest = encoded(hashlib.sha256(data).digest())
    signed = "\n".join(["leveret-control-1", method, target, "", millis, nonce, digest]).encode()
    with contextlib.closing(http.client.HTTPConnection(*CONTROL)) as connection:
        connection.request(method, target, data, {
            "Leveret-Time": millis, "Leveret-Nonce": nonce, "Leveret-Body": digest,
            "Leveret-Signature": encoded(hmac.digest(SECRET.encode(), signed, "sha256"))})
        answer = connection.getresponse()
        text = answer.read().decode()
    if answer.status >= 300:
        raise Refused(f"{answer.status} {text}")


def delete(paths):
    with ThreadPoolExecutor(AT_ONCE) as threads:
        list(threads.map(lambda path: control("DELETE", path), paths))


class Client:
    """A connection that sends a request on each of its channels at a time."""

    def __init__(self, channels=AT_ONCE):
        self.socket = socket.create_connection(footprint.ADDRESS)
        self.input = self.socket.makefile("rb")
        self.channels = range(1, channels + 1)
        self.ask([frame.ProtocolHeader()])
        self.ask([frame.Method(0, spec.Connection.StartOk({}, "PLAIN", "\0guest\0guest"))])
        self.ask([frame.Method(0, spec.Connection.TuneOk(2047, 131072, 0)), frame.Method(0, spec.Connection.Open("/"))])
        self.each(spec.Channel.Open() for _ in self.channels)

    def ask(self, frames, answers=1):
        self.socket.sendall(b"".join(each.marshal() for each in frames))
        for _ in range(answers):
            head = self.input.read(7)
            method = frame.decode_frame(head + self.input.read(struct.unpack(">I", head[3:])[0] + 1))[1].method
            if isinstance(method, (spec.Channel.Close, spec.Connection.Close)):
                raise Refused(f"{method.reply_code} {method.reply_text}")

    def each(self, methods, then=lambda channel: []):
        methods = iter(methods)
        while some := list(zip(self.channels, methods)):
            self.ask([each for at, method in some for each in (frame.Method(at, method), *then(at))], len(some))

    def close(self):
        with contextlib.suppress(Refused, OSError, struct.error):
            self.ask([frame.Method(0, spec.Connection.Close(200, "", 0, 0))])
        self.input.close()
        self.socket.close()


def publish(channel, exchange, key):
    return [frame.Method(channel, spec.Basic.Publish(exchange=exchange, routing_key=key)),
            frame.Header(channel, 0, spec.BasicProperties())]


def client():
    return contextlib.closing(Client())


# Each of these creates its objects, yields, and deletes them.

def exchanges(count):
    with client() as amqp:
        amqp.each(spec.Exchange.Declare(exchange=f"e{i}", type="direct", durable=True) for i in range(count))
        amqp.ask([each for i in range(count) for each in publish(1 + i % AT_ONCE, f"e{i}", "key")], 0)
        amqp.each(spec.Basic.Qos() for _ in amqp.channels)
        yield
        amqp.each(spec.Exchange.Delete(exchange=f"e{i}") for i in range(count))


def bindings(count):
    with client() as amqp:
        amqp.each([spec.Queue.Declare(queue="q", arguments={"x-max-length": 0})])
        keys = itertools.count()
        amqp.each((spec.Queue.Bind(queue="q", exchange="amq.topic", routing_key=f"user.{i}.*") for i in range(count)),
                  then=lambda channel: publish(channel, "amq.topic", f"user.{next(keys)}.login"))
        yield
        amqp.each(spec.Queue.Unbind(queue="q", exchange="amq.topic", routing_key=f"user.{i}.*") for i in range(count))
        amqp.each([spec.Queue.Delete(queue="q")])


def queues(count):
    with client() as amqp:
        amqp.each(spec.Queue.Declare(queue=f"q{i}", durable=True) for i in range(count))
        yield
        amqp.each(spec.Queue.Delete(queue=f"q{i}") for i in range(count))


def consumers(count):
    with client() as amqp:
        amqp.each([spec.Queue.Declare(queue="q")])
        amqp.each(spec.Basic.Consume(queue="q", consumer_tag=f"c{i}") for i in range(count))
        yield
        amqp.each(spec.Basic.Cancel(consumer_tag=f"c{i}") for i in range(count))
        amqp.each([spec.Queue.Delete(queue="q")])


def clients(count, channels_each):
    with contextlib.ExitStack() as opened:
        for _ in range(count):
            opened.callback(Client(channels_each).close)
        yield


def channels(count):
    return clients(count // 1000, 1000)


def connections(count):
    return clients(count, 0)


def users(count):
    names = [f"u{i}" for i in range(count)]
    control("POST", "definitions", {
        "users": [{"name": each, "password": each, "tags": ""} for each in names],
        "permissions": [{"user": each, "vhost": "/", "configure": "", "write": each, "read": each} for each in names]})
    yield
    delete("users/" + each for each in names)


def policies(count):
    control("POST", "definitions/%2F", {"queues": [{"name": f"q{i}.a", "durable": True} for i in range(500)]})
    control("POST", "definitions/%2F", {"policies": [
        {"name": f"p{i}", "pattern": f"^q{i}\\.", "apply-to": "queues", "definition": {"max-length": 10}}
        for i in range(count)]})
    yield
    delete(f"policies/%2F/p{i}" for i in range(count))
    delete(f"queues/%2F/q{i}.a" for i in range(500))


def vhosts(count):
    control("POST", "definitions", {"vhosts": [{"name": f"v{i}"} for i in range(count)]})
    yield
    delete(f"vhosts/v{i}" for i in range(count))


KINDS = {exchanges: 1000, bindings: 2000, queues: 1000, consumers: 5000, channels: 2000, connections: 500, users: 1000,
         policies: 500, vhosts: 500}


def cpu_seconds(pid):
    """Of the process, without the JIT compiler, whose work at first would hide a cost that grows too fast."""
    def of(stat):
        name, fields = stat.read_text().rsplit(")", 1)
        return name, sum(map(int, fields.split()[11:13])) / os.sysconf("SC_CLK_TCK")

    total = of(Path(f"/proc/{pid}/stat"))[1]
    for each in Path(f"/proc/{pid}/task").glob("*/stat"):
        with contextlib.suppress(OSError):
            name, seconds = of(each)
            total -= seconds if "CompilerT" in name else 0
    return total


def heap(pid):
    """The live heap in MiB, and the number of objects of Leveret's classes in it."""
    rows = [each.split() for each in subprocess.check_output(["jcmd", str(pid), "GC.class_histogram"], text=True).splitlines()]
    return int(rows[-1][-1]) / 2 ** 20, sum(int(row[1]) for row in rows if len(row) > 3 and row[3].startswith("io.leveret"))


def measure(pid, kind, count):
    steps, seconds, heaps = kind(count), 0, [heap(pid)]
    for _ in ("create", "delete"):
        before = cpu_seconds(pid)
        next(steps, None)
        time.sleep(1)  # for what the node does after its answer
        seconds += cpu_seconds(pid) - before
        heaps.append(heap(pid))
    return seconds, heaps[1][0] - heaps[0][0], heaps[2][0] - heaps[0][0], heaps[2][1] - heaps[0][1]


def growth(pid):
    print("| Kind | Number at 1× | CPU at 1× | at 10× | Heap at 1× | at 10× | Left after 10× | Leveret objects left |")
    print("|---|" + "---:|" * 7)
    for kind, count in KINDS.items():
        list(kind(count))  # warms up
        once, tenfold = measure(pid, kind, count), measure(pid, kind, 10 * count)
        print(f"| {kind.__name__.capitalize()} | {count:,} | {once[0]:.2f} s | {tenfold[0]:.2f} s | {once[1]:.1f} MiB "
              f"| {tenfold[1]:.1f} MiB | {tenfold[2]:.1f} MiB | {tenfold[3]:,} |", flush=True)


def limits(node):
    large = {"note": "x" * 100_000}
    for title, method in {
        "queues": lambda i: spec.Queue.Declare(queue=f"q{i}", durable=True),
        "bindings": lambda i: spec.Queue.Bind(queue="q", exchange="amq.topic", routing_key=f"user.{i}.*"),
        "exchanges with 100 KB of arguments": lambda i: spec.Exchange.Declare(exchange=f"e{i}", type="direct", durable=True, arguments=large),
        "consumers": lambda i: spec.Basic.Consume(queue="q", consumer_tag=f"c{i}"),
    }.items():
        with tempfile.TemporaryDirectory() as data:
            with node(title, data, "-Xmx256m") as running, client() as amqp:
                amqp.each([spec.Queue.Declare(queue="q", durable=True)])
                numbers, most = itertools.count(), 0
                try:
                    while True:
                        amqp.each(method(next(numbers)) for _ in range(20_000))
                        most = heap(running.process.pid)[0]
                except Refused as refusal:
                    print(f"refused after about {next(numbers):,}, at {max(most, heap(running.process.pid)[0]):.0f} MiB: {refusal}")
            with node("restart", data, "-Xmx256m"):
                control("DELETE", "queues/%2F/q")


def main(jar, mode=None):
    if footprint.listens():
        sys.exit("port 5672 is taken. Run 'bin/leveret down' first")
    raise_file_limit()

    def node(title, data, options):
        return footprint.Node(title, dict(
            os.environ, LEVERET_JAR=jar, LEVERET_DATA=data, LEVERET_SECRET=SECRET, LEVERET_JAVA_OPTS=options))

    if mode == "limits":
        limits(node)
    else:
        with tempfile.TemporaryDirectory() as data:
            # Compiler threads that stay can be subtracted, and a complete compaction leaves no garbage in the figures.
            options = "-Xmx1g -XX:+UseParallelGC -XX:-UseDynamicNumberOfCompilerThreads -XX:HeapMaximumCompactionInterval=0"
            with node("start", data, options) as running:
                growth(running.process.pid)


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) > 1 and sys.argv[2:] in ([], ["limits"]) else sys.exit(__doc__)
