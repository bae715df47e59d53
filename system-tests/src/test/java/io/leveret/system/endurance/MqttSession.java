package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An MQTT 3.1.1 session at QoS 1. Not thread-safe. */
final class MqttSession implements Session {
    private final MqttClient client;
    private final String name;

    MqttSession(Socket socket, String name) throws IOException {
        this.name = name;
        client = new MqttClient(socket, MqttClient.V3_1_1).withLogin(Flow.VHOST + ":guest", "guest");
        socket.setSoTimeout(0);
    }

    @Override
    public void startPublishing() throws IOException {
        client.connect(name, true);
    }

    @Override
    public void publish(List<Message> batch, Consumer<Message> onConfirmed) throws IOException {
        Map<Integer, Message> pending = new HashMap<>();
        for (Message message : batch) {
            int id = client.nextId();
            pending.put(id, message);
            client.sendPublish(id, message.flow().topic(), message.encode(), 1);
        }
        while (!pending.isEmpty()) {
            onConfirmed.accept(
                    pending.remove(client.expect(MqttPacket.Type.PUBACK).id()));
        }
    }

    @Override
    public void startConsuming(String topic) throws IOException {
        MqttPacket response = client.tryConnect(topic, false);
        if (response.code() != 0 || (!response.isSessionPresent() && client.subscribe(topic, 1) != 1)) {
            throw new IOException("cannot subscribe after " + response);
        }
    }

    @Override
    public void receive(Handler handler) throws IOException {
        MqttPacket packet = client.expect(MqttPacket.Type.PUBLISH);
        assertThat(handler.onDelivery(Message.decode(packet.payload()), "")).isEqualTo(Verdict.ACK);
        client.sendAck(MqttPacket.Type.PUBACK, packet.id(), 0);
    }

    @Override
    public void disconnect() throws IOException {
        client.disconnect();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
