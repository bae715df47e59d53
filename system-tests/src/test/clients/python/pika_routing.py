"""A pika publisher and subscriber for each node, written as in the tutorials.

They keep pika's defaults, so their exchanges are non-durable. They declare everything whenever they connect, and try the other
nodes when their own one fails. Arguments: the queue arguments as JSON, then HOST:PORT of each node. A line of input stops the
publishers, and the end of input stops the program. PikaApplications reads the output.
"""
import itertools
import json
import os
import sys
import threading
import time

import pika

EXCHANGES = {"topic.transient": "topic", "fanout.transient": "fanout"}
PERSISTENT = pika.BasicProperties(delivery_mode=2)
queue_arguments = json.loads(sys.argv[1])
nodes = [pika.ConnectionParameters(host, int(port)) for host, port in (each.split(":") for each in sys.argv[2:])]
stopped = threading.Event()
output = threading.RLock()
ids = itertools.count()


def report(event, client, *fields):
    # On Linux this is the clock of Java's System.nanoTime.
    line = "\t".join([event, client, str(time.monotonic_ns()), *fields])
    with output:
        print(line, flush=True)


def publish(name, connection, channel):
    channel.confirm_delivery()
    for exchange in itertools.cycle(EXCHANGES):
        connection.sleep(0.25)
        with output:  # no "publish" event may follow "stopped"
            if stopped.is_set():
                continue
            body = "%s.%d" % (name, next(ids))
            report("publish", name, exchange, "audit.pika", body)
        channel.basic_publish(exchange, "audit.pika", body, PERSISTENT)
        report("ok", name)


def subscribe(name, _connection, channel):
    def on_message(_channel, method, _properties, body):
        report("delivery", name, name, body.decode())
        channel.basic_ack(method.delivery_tag)

    channel.queue_declare(name, durable=True, arguments=queue_arguments)
    channel.basic_consume(name, on_message)
    for exchange in EXCHANGES:
        report("bind", name, exchange, name, "audit.#")
        channel.queue_bind(name, exchange, "audit.#")
        report("ok", name)
    channel.start_consuming()


def run(application, name, first):
    while True:
        try:
            with pika.BlockingConnection(nodes[first:] + nodes[:first]) as connection:
                channel = connection.channel()
                for exchange, exchange_type in EXCHANGES.items():
                    channel.exchange_declare(exchange, exchange_type)
                application(name, connection, channel)
        except Exception as error:  # pika's connection workflow also raises types outside AMQPError
            report("error", name, repr(error))
        time.sleep(0.5)


for index in range(len(nodes)):
    for role, function in (("publisher", publish), ("subscriber", subscribe)):
        threading.Thread(target=run, args=(function, "pika-%s%d" % (role, index + 1), index), daemon=True).start()
sys.stdin.readline()
stopped.set()
report("stopped", "pika")
sys.stdin.read()
with output:
    os._exit(0)
