package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.IdQueue;
import io.leveret.node.broker.message.MessageId;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Holds back dead letters until their publish and their death are on disk on all in-sync replicas. Otherwise the next
 * leader could accept the publish again under another id, which no target would recognise, or deliver the message.
 * Deterministic. Owned by the queue's executor. Holds only ids, and an entry per batch that is not on disk.
 */
final class DeadLetterGate {
    private final IdQueue ids = new IdQueue();
    private final ArrayDeque<Batch> batches = new ArrayDeque<>(0);

    /** The number of ids in {@link #batches}. */
    private long batchedCount;

    /** The number of ids behind those, whose events are in the log. */
    private long loggedCount;

    /** The next {@code count} ids may pass once the event is on disk. */
    private record Batch(MessageId event, long count) {}

    void add(MessageId id) {
        ids.add(id);
    }

    long size() {
        return ids.size();
    }

    /** Called when the events of all added ids are in the log. Returns whether new ids await a commit. */
    boolean onLogged() {
        loggedCount = ids.size() - batchedCount;
        return loggedCount > 0;
    }

    /** Passes the ids that no longer have to wait to the sink, in order. Returns whether there are any. */
    boolean onDurable(MessageId durable, MessageId logEnd, Consumer<MessageId> sink) {
        if (loggedCount > 0) {
            batches.add(new Batch(logEnd, loggedCount));
            batchedCount += loggedCount;
            loggedCount = 0;
        }
        long count = 0;
        while (!batches.isEmpty() && batches.element().event.compareTo(durable) <= 0) {
            count += batches.remove().count;
        }
        batchedCount -= count;
        for (long i = 0; i < count; i++) {
            sink.accept(Objects.requireNonNull(ids.poll()));
        }
        return count > 0;
    }
}
