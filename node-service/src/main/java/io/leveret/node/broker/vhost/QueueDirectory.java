package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Looks up the handle of a declared queue, regardless of which node leads it. Thread-safe and non-blocking. */
public interface QueueDirectory {
    /**
     * Returns the handle of a queue in this node's metadata, or null. A redeclared queue has a new handle. A handle is
     * registered just before the queue's definition becomes visible, and removed just after the definition.
     */
    @Nullable
    QueueHandle find(QueueName name);

    /**
     * Completes when the leader of a new queue accepts publishes, or after a timeout of a few seconds; never fails. A
     * message published before that would have to wait for the leader and be resent.
     */
    default CompletionStage<?> whenReady(QueueName name) {
        return CompletableFuture.completedFuture(null);
    }
}
