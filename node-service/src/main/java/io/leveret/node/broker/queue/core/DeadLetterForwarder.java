package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.diagnosis.DeadLetterBlockage;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends the messages of a {@link DeadLetterStore} to their targets. Called on the queue's executor. */
public interface DeadLetterForwarder {
    /** Adds a pending dead letter. It is not sent before the next {@link #sendWaiting}. */
    void add(MessageId id);

    /** Returns the number of added dead letters that have had no attempt. */
    long newCount();

    /** Sends a bounded number of dead letters. Called in each turn in which messages may leave the queue. */
    void sendWaiting();

    /** Returns a view of the dead letters that are being read, or wait for a target's response. */
    Set<MessageId> inFlight();

    /** Returns why dead letters are waiting, or null if nothing blocks them. */
    default @Nullable DeadLetterBlockage blockage() {
        return null;
    }

    /** Whether the dead letter is parked, and none of its remaining targets can take it. */
    default boolean isBlocked(MessageId id) {
        return false;
    }

    /**
     * Called when the removal of these dead letters, and of all messages before {@code floor}, is committed. The target
     * queues may then discard the ids that they keep for deduplication.
     */
    void onSettled(IdRangeSet deadLetters, MessageId floor);

    /** Called when this replica stops being the leader. No further dead letters are sent or completed. */
    void close();
}
