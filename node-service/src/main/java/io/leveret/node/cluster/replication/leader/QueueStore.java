package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.core.QueueLeader;
import org.jspecify.annotations.Nullable;

/** Stores a leader's publishes as they come. {@link CompactedQueue} stores them by key. Owned by the queue's executor. */
public class QueueStore {
    final QueueLeader queue;

    QueueStore(QueueLeader queue) {
        this.queue = queue;
    }

    /** Whether the store meets its own conditions for writes other than publishes. */
    public boolean isServing() {
        return true;
    }

    /** Whether a publish must be retried, because it cannot be checked yet. */
    boolean mustDefer(Message message) {
        return false;
    }

    /** Whether a message is within the limits that a restore cannot suspend. */
    public boolean checkCapacity(String key, int bodyBytes) {
        return true;
    }

    @Nullable
    MessageId publish(Message message, @Nullable PublishId publishId, long floor, boolean isResent) {
        return queue.publish(message, publishId, floor, isResent);
    }

    /** Returns why {@link #publish} has just refused this message. */
    PublishOutcome explainRefusal(Message message) {
        return PublishOutcome.FULL;
    }

    /** Keeps the messages up to an id for a backup. Returns false if the store may already have removed some. */
    public boolean pin(MessageId snapshotEnd) {
        return true;
    }

    void onAppended(MessageId id, Message message) {}

    void load() {}

    void compact() {}

    void endOfBatch() {}
}
