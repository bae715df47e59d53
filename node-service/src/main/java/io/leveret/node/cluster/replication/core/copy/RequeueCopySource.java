package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.broker.queue.core.QueueState;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the delivery counts and due times that a passive cluster's copy of a queue lacks. Holds the ids of their
 * messages. Deterministic; owned by the queue's executor.
 */
final class RequeueCopySource {
    private static final int MAX_MESSAGES_PER_BATCH = 4096;

    /** An upper bound for the size of one message's id, count and due time. */
    private static final int BYTES_PER_MESSAGE = 64;

    private final QueueState state;
    private IdRangeSet unsentIds;
    private long allowance;

    RequeueCopySource(QueueState state) {
        this.state = state;
        this.unsentIds = state.requeuedIds();
    }

    void onRequeued(IdRangeSet ids) {
        unsentIds.addAll(ids);
    }

    boolean hasUnsent() {
        return !unsentIds.isEmpty();
    }

    /** Deducts the size of the next batch from the byte budget that all queues share. */
    void reserve(AtomicLong budget) {
        unsentIds = state.live().filterPresent(unsentIds);
        long remaining;
        do {
            remaining = budget.get();
            long affordable = Math.max(0, remaining) / BYTES_PER_MESSAGE;
            allowance = Math.min(unsentIds.size(), Math.min(MAX_MESSAGES_PER_BATCH, affordable));
        } while (!budget.compareAndSet(remaining, remaining - allowance * BYTES_PER_MESSAGE));
    }

    /** Returns the next batch. It covers only messages up to the given id, which the copy has received. */
    List<QueueEvent.Requeued> poll(MessageId sentUpTo) {
        IdRangeSet candidates = unsentIds.within(MessageId.ZERO, sentUpTo);
        IdRangeSetBuilder builder = new IdRangeSetBuilder();
        for (int range = 0; range < candidates.rangeCount() && allowance > 0; range++) {
            long first = candidates.firstIndex(range);
            long count = Math.min(allowance, candidates.lastIndex(range) - first + 1);
            builder.add(candidates.epoch(range), first, first + count - 1);
            allowance -= count;
        }
        IdRangeSet ids = builder.build();
        unsentIds.removeAll(ids);
        return state.toRequeuedEvents(ids);
    }
}
