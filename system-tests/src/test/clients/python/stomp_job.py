"""Sends and consumes with stomp.py while the test kills the queue's leader, on neither of whose ports it is connected.

usage: stomp_job.py SENDER_PORT CONSUMER_PORT QUEUE

Prints "loaded" once messages flow, and goes on for a while after a line on standard input. Then it prints its counts.
"""
import sys
import threading
from collections import Counter

import stomp
from stomp.utils import Frame

WINDOW, BEFORE, AFTER, HELD, SECONDS_MAX = 50, 500, 500, 10, 180

changed = threading.Condition()
killed = threading.Event()
receipts: list[int] = []
deliveries: Counter[int] = Counter()
unflagged: list[int] = []
errors: list[str] = []


def connect(port: str, listener: stomp.ConnectionListener) -> stomp.Connection12:
    connection = stomp.Connection12([("127.0.0.1", int(port))], vhost="/")
    connection.set_listener("job", listener)
    connection.connect("guest", "guest", wait=True)
    return connection


class Listener(stomp.ConnectionListener):
    def on_receipt(self, frame: Frame) -> None:
        with changed:
            receipts.append(int(frame.headers["receipt-id"]))
            changed.notify_all()

    def on_message(self, frame: Frame) -> None:
        number = int(frame.body)
        with changed:
            if deliveries[number] and frame.headers["redelivered"] != "true":
                unflagged.append(number)
            deliveries[number] += 1
            changed.notify_all()
        # Some stay unacknowledged, so that the next leader has to repeat them.
        if number >= HELD or deliveries[number] > 1:
            consumer.ack(frame.headers["ack"])

    def on_error(self, frame: Frame) -> None:
        with changed:
            errors.append(frame.body)
            changed.notify_all()


def send(number: int) -> None:
    with changed:
        assert changed.wait_for(lambda: errors or number - len(receipts) < WINDOW, SECONDS_MAX), "no RECEIPT"
    assert not errors, errors
    sender.send(destination, str(number), persistent="true", receipt=str(number))


destination = "/amq/queue/" + sys.argv[3]
sender, consumer = connect(sys.argv[1], Listener()), connect(sys.argv[2], Listener())
consumer.subscribe(destination, id="0", ack="client-individual", headers={"prefetch-count": "100"})
threading.Thread(target=lambda: (sys.stdin.readline(), killed.set()), daemon=True).start()
sent = since_kill = 0
while since_kill < AFTER:
    send(sent)
    sent += 1
    since_kill += killed.is_set()
    if sent == BEFORE:
        with changed:
            assert changed.wait_for(lambda: len(deliveries) >= HELD, SECONDS_MAX), "no MESSAGE"
        print("loaded", flush=True)
with changed:
    changed.wait_for(lambda: errors or (
        len(receipts) == sent == len(deliveries) and all(deliveries[each] > 1 for each in range(HELD))), SECONDS_MAX)
    print("in order", receipts == list(range(sent)))
    print("lost", len(set(receipts) - set(deliveries)))
    print("held ones repeated", all(deliveries[each] > 1 for each in range(HELD)))
    print("unflagged", len(unflagged))
    print("errors", errors)
    print(sent, "sent,", sum(deliveries.values()) - len(deliveries), "repeats")
