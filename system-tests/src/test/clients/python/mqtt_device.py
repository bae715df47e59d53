"""A Paho client over TLS for MqttClientsIT. Publishes each input line, and prints what it receives."""

import sys

import paho.mqtt.client as mqtt

port, client_id, persistent, topic_filter, will_topic, ca_file = sys.argv[1:]


def on_connect(client, _userdata, flags, code):
    if flags["session present"]:
        print("ready")
    elif code == 0:
        client.subscribe(topic_filter, 2)


device = mqtt.Client(client_id, clean_session=persistent != "true")
device.on_connect = on_connect
device.on_subscribe = lambda *_: print("ready")
device.on_message = lambda _client, _userdata, m: print(m.topic, m.payload.decode(), m.qos, m.retain)
device.will_set(will_topic, "offline", 1)
device.tls_set(ca_file)
device.connect("localhost", int(port))
device.loop_start()
for line in sys.stdin:
    topic, payload, qos, retain = line.split()
    device.publish(topic, payload, int(qos), retain == "true")
