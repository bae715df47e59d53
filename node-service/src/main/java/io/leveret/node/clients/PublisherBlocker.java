package io.leveret.node.clients;

import io.leveret.model.VhostName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Blocks one connection during an alarm or a switchover. The connection stops at the start of its next publish, until the
 * last alarm is cleared. Used on the connection's event loop.
 */
public final class PublisherBlocker {
    private final ConnectionRegistry registry;
    private final VhostName vhost;
    private final ReadingGate reading;
    private final Consumer<@Nullable String> toClient;
    private @Nullable CompletableFuture<Void> end;

    /** @param toClient gets the reason, and null at the end */
    public PublisherBlocker(
            ConnectionRegistry registry, ConnectionContext context, Consumer<@Nullable String> toClient) {
        this.registry = registry;
        this.vhost = context.vhost().name();
        this.reading = context.reading();
        this.toClient = toClient;
    }

    public void publishing() {
        String reason = registry.blockedBy(vhost);
        if (reason != null && !reading.isBlocked()) {
            reading.block();
            end = new CompletableFuture<>();
            toClient.accept(reason);
        }
    }

    /** Completes when the connection may publish again; null if it may now. */
    public @Nullable CompletionStage<Void> end() {
        return end;
    }

    /** An alarm is cleared, perhaps not the last one. */
    public void cleared() {
        CompletableFuture<Void> ended = end;
        if (ended != null && registry.blockedBy(vhost) == null) {
            end = null;
            toClient.accept(null);
            reading.unblock();
            ended.complete(null);
        }
    }
}
