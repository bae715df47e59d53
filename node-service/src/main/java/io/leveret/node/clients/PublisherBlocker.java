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
    private final ReadingGate gate;
    private final Consumer<@Nullable String> notifier;
    private @Nullable CompletableFuture<Void> unblocked;

    /** {@code notifier} is called with the reason when the connection is blocked, and with null when unblocked. */
    public PublisherBlocker(
            ConnectionRegistry registry, ConnectionContext context, Consumer<@Nullable String> notifier) {
        this.registry = registry;
        this.vhost = context.vhost().name();
        this.gate = context.readingGate();
        this.notifier = notifier;
    }

    public void onPublishStarted() {
        String reason = registry.blockedReason(vhost);
        if (reason != null && !gate.isBlocked()) {
            gate.block();
            unblocked = new CompletableFuture<>();
            notifier.accept(reason);
        }
    }

    /** Returns a stage that completes when the connection is unblocked, or null if it is not blocked. */
    public @Nullable CompletionStage<Void> whenUnblocked() {
        return unblocked;
    }

    /** Called when an alarm is cleared. Unblocks the connection unless another alarm or a switchover remains. */
    public void onAlarmCleared() {
        CompletableFuture<Void> future = unblocked;
        if (future != null && registry.blockedReason(vhost) == null) {
            unblocked = null;
            notifier.accept(null);
            gate.unblock();
            future.complete(null);
        }
    }
}
