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
    private final ReadingGate readingGate;
    private final Consumer<@Nullable String> clientNotifier;
    private @Nullable CompletableFuture<Void> unblocked;

    /** @param clientNotifier gets the reason, and null at the end */
    public PublisherBlocker(
            ConnectionRegistry registry, ConnectionContext context, Consumer<@Nullable String> clientNotifier) {
        this.registry = registry;
        this.vhost = context.vhost().name();
        this.readingGate = context.readingGate();
        this.clientNotifier = clientNotifier;
    }

    public void onPublishStarted() {
        String reason = registry.blockedReason(vhost);
        if (reason != null && !readingGate.isBlocked()) {
            readingGate.block();
            unblocked = new CompletableFuture<>();
            clientNotifier.accept(reason);
        }
    }

    /** Completes when the connection may publish again; null if it may now. */
    public @Nullable CompletionStage<Void> whenUnblocked() {
        return unblocked;
    }

    /** An alarm is cleared, perhaps not the last one. */
    public void onAlarmCleared() {
        CompletableFuture<Void> future = unblocked;
        if (future != null && registry.blockedReason(vhost) == null) {
            unblocked = null;
            clientNotifier.accept(null);
            readingGate.unblock();
            future.complete(null);
        }
    }
}
