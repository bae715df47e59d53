package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.runtime.Cancellable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Counts the messages that one caller's purges and deletions drop, and reports them. Thread-safe. */
final class RemovalReporter {
    private static final long COUNTS_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final VhostServices services;
    private final @Nullable Consumer<Removal> listener;

    /** @param listener null if the caller's removals are not recorded */
    RemovalReporter(VhostServices services, @Nullable Consumer<Removal> listener) {
        this.services = services;
        this.listener = listener;
    }

    /** Whether the queue's removals are to be reported. Must be called while the queue exists. */
    boolean covers(QueueName name) {
        QueueDefinition queue =
                listener == null ? null : services.definitions().image().queue(name);
        return queue != null && Removal.isRecorded(queue);
    }

    /** Completes with null if no leader responds in time, because a deletion must not depend on one. */
    CompletionStage<@Nullable QueueCounts> fetchCounts(QueueHandle queue) {
        CompletableFuture<@Nullable QueueCounts> fetched = new CompletableFuture<>();
        Cancellable timeout = services.timers().schedule(() -> fetched.complete(null), COUNTS_TIMEOUT_NANOS);
        queue.counts().whenComplete((counts, error) -> fetched.complete(counts));
        return fetched.whenComplete((counts, error) -> timeout.cancel());
    }

    /** Reports a removal, unless it is known to have dropped nothing. */
    void report(Removal removal) {
        if (listener != null && !removal.dropped().equals(DroppedMessages.NONE)) {
            listener.accept(removal);
        }
    }
}
