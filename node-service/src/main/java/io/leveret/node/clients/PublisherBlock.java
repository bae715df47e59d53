package io.leveret.node.clients;

import io.leveret.model.VhostName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Blocks one connection during an alarm or a switchover. The connection stops at the start of its next publish, until the
 * last alarm is cleared. Used on the connection's event loop.
 */
public final class PublisherBlock {
    private final ConnectionRegistry registry;
    private final VhostName vhost;
    private final ReadingGate reading;
    private final Consumer<@Nullable String> toClient;

    /** @param toClient gets the reason, and null at the end */
    public PublisherBlock(ConnectionRegistry registry, ConnectionContext context, Consumer<@Nullable String> toClient) {
        this.registry = registry;
        this.vhost = context.vhost().name();
        this.reading = context.reading();
        this.toClient = toClient;
    }

    public void publishing() {
        String reason = registry.blockedBy(vhost);
        if (reason != null && !reading.isBlocked()) {
            reading.block();
            toClient.accept(reason);
        }
    }

    /** An alarm is cleared, perhaps not the last one. */
    public void cleared() {
        if (reading.isBlocked() && registry.blockedBy(vhost) == null) {
            toClient.accept(null);
            reading.unblock();
        }
    }
}
