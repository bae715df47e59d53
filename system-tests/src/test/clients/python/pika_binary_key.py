"""Sends or receives one message, and prints its routing keys in Base64. The Java client supports only UTF-8 keys.

Usage: PORT publish EXCHANGE KEY | PORT get QUEUE | PORT reject QUEUE
"""

import base64
import sys

import pika

port, action, name, *encoded = sys.argv[1:]
with pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(port))) as connection:
    channel = connection.channel()
    if action == "publish":
        key = base64.b64decode(encoded[0])
        channel.confirm_delivery()
        try:
            channel.basic_publish(name, key, b"", pika.BasicProperties(delivery_mode=2), mandatory=True)
            print("confirmed")
        except pika.exceptions.UnroutableError as error:
            print("returned", base64.b64encode(error.messages[0].method.routing_key).decode())
        except pika.exceptions.ChannelClosedByBroker as error:
            print(error.reply_text)
    else:
        if action == "get":
            method, properties, _ = channel.basic_get(name)
        else:
            method, properties, _ = next(channel.consume(name, inactivity_timeout=60))
        channel.basic_reject(method.delivery_tag, requeue=action == "get")
        deaths = (properties.headers or {}).get("x-death", [])
        keys = [method.routing_key] + [key for death in deaths for key in death["routing-keys"]]
        print(*(base64.b64encode(key).decode() for key in keys))
