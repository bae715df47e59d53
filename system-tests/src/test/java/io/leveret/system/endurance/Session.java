package io.leveret.system.endurance;

import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.function.Consumer;

/**
 * A blocking connection that either publishes or consumes. Confirms and deliveries have no timeout, because a reconnect would
 * hide a stalled client. Not thread-safe.
 */
interface Session extends AutoCloseable {
    int PREFETCH = 50;

    enum Verdict {
        ACK,
        REQUEUE,
        REJECT
    }

    interface Handler {
        /** @param deathReason empty unless the message is a dead letter that arrives over AMQP */
        Verdict onDelivery(Message message, String deathReason);
    }

    static Session open(Flow.Protocol protocol, Cluster cluster, int node, String name, MqttSession.State mqttState)
            throws Exception {
        return switch (protocol) {
            case AMQP -> new AmqpSession(cluster, node, name);
            case MQTT -> new MqttSession(new Socket(cluster.host(node), cluster.mqttPort(node)), name, mqttState);
            case STOMP -> new StompSession(new Socket(cluster.host(node), cluster.stompPort(node)), name);
        };
    }

    void startPublishing() throws IOException;

    /** Publishes persistently, and waits for all results. */
    void publish(List<Message> batch, Consumer<Message> onConfirmed) throws IOException, InterruptedException;

    /** @param topic names the queue, or in MQTT the persistent session and its subscription */
    void startConsuming(String topic) throws IOException;

    /** Waits for one delivery, and settles it. */
    void receive(Handler handler) throws IOException, InterruptedException;

    /** Ends the session as its protocol prescribes. */
    void disconnect() throws IOException;

    /** Closes the socket, as a crashing client would. */
    @Override
    void close() throws IOException;
}
