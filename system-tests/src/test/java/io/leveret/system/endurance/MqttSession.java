package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.MqttClient;
import io.leveret.testing.MqttInbox;
import io.leveret.testing.MqttOutbox;
import io.leveret.testing.MqttPacket;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A connection of a persistent MQTT 3.1.1 session at QoS 2. Not thread-safe. */
final class MqttSession implements Session {
    private final MqttClient client;
    private final String name;
    private final State state;

    /** What a client keeps between its connections. */
    static final class State {
        private final MqttOutbox<Message> outbox =
                new MqttOutbox<>(message -> message.flow().topic(), Message::encode);
        private final MqttInbox inbox = new MqttInbox();
    }

    MqttSession(Socket socket, String name, State state) throws IOException {
        this.state = state;
        this.name = name;
        client = new MqttClient(socket, MqttClient.V3_1_1).withLogin(Flow.VHOST + ":guest", "guest");
        socket.setSoTimeout(0);
    }

    @Override
    public void startPublishing() throws IOException {
        client.connect(name, false);
        state.outbox.resume(client);
    }

    @Override
    public void publish(List<Message> batch, Consumer<Message> onConfirmed) throws IOException {
        // The outbox resends its own messages, under their packet ids.
        Set<String> resent =
                state.outbox.unacknowledged().stream().map(Message::id).collect(Collectors.toSet());
        for (Message message : batch) {
            if (!resent.contains(message.id())) {
                state.outbox.publish(client, message);
            }
        }
        while (state.outbox.size() > 0) {
            state.outbox.awaitAck(client, onConfirmed);
        }
    }

    @Override
    public void startConsuming(String topic) throws IOException {
        MqttPacket response = client.tryConnect(topic, false);
        if (response.code() != 0 || (!response.isSessionPresent() && client.subscribe(topic, 2) != 2)) {
            throw new IOException("cannot subscribe after " + response);
        }
    }

    @Override
    public void receive(Handler handler) throws IOException {
        state.inbox.awaitPacket(client, packet -> {
            Verdict verdict = handler.onDelivery(Message.decode(packet.payload()), "");
            assertThat(verdict).isEqualTo(Verdict.ACK);
        });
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
