package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Finds the handle of a declared queue, wherever it is led. Any thread; does not wait. */
public interface QueueDirectory {
    /**
     * Every queue of this node's metadata has a handle, the same one for each incarnation. The handle comes a moment before
     * the definition, and goes a moment after it. Null for other names.
     */
    @Nullable
    QueueHandle find(QueueName name);

    /**
     * Completes when the leader of a new queue accepts publishes, or after some seconds; never fails. Earlier publishes
     * would wait for the leader and be sent twice.
     */
    default CompletionStage<?> whenReady(QueueName name) {
        return CompletableFuture.completedFuture(null);
    }
}
