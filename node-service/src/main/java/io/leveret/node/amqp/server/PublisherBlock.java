package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.ConnectionMethod;
import io.leveret.node.amqp.wire.Method;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Blocks one connection during an alarm or a switchover. The connection stops after the method frame of its next publish, until the
 * last alarm is cleared. The client gets connection.blocked and connection.unblocked if it understands them. Used on the connection's
 * event loop.
 */
final class PublisherBlock {
    private final Supplier<@Nullable String> reason;
    private final ReadingGate reading;
    private final Handshake client;
    private final Consumer<Method> toClient;

    /** @param reason why publishers are blocked; null when they are not */
    PublisherBlock(
            Supplier<@Nullable String> reason, ReadingGate reading, Handshake client, Consumer<Method> toClient) {
        this.reason = reason;
        this.reading = reading;
        this.client = client;
        this.toClient = toClient;
    }

    void publishing() {
        String alarm = reason.get();
        if (alarm != null && !reading.isBlocked()) {
            reading.setBlocked(true);
            if (isUnderstood()) {
                toClient.accept(new ConnectionMethod.Blocked(alarm));
            }
        }
    }

    /**
     * An alarm is cleared, perhaps not the last one.
     *
     * @param isRunning false when the connection is closing: nothing is sent then
     */
    void cleared(boolean isRunning) {
        if (reading.isBlocked() && reason.get() == null) {
            reading.setBlocked(false);
            if (isRunning && isUnderstood()) {
                toClient.accept(new ConnectionMethod.Unblocked());
            }
        }
    }

    private boolean isUnderstood() {
        return client.hasCapability("connection.blocked");
    }
}
