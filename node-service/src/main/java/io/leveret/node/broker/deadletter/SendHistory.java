package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.message.MessageId;

/**
 * What earlier attempts have done with the dead letters that are still pending. An entry outlives a move that takes its
 * message, because the move may give it back. Owned by the source queue's executor. Holds only ids.
 */
final class SendHistory {
    /** Sent to some target. */
    private final IdBitmap sent = new IdBitmap();

    /** A target that is yet to get it may have delivered it before. */
    private final IdBitmap resent = new IdBitmap();

    /** A full target has refused it permanently. */
    private final IdBitmap discarded = new IdBitmap();

    void onSent(MessageId id) {
        sent.add(id);
    }

    /** Records that the next copy must be flagged. Even if the target is full, its former leader may have got the same publish, and delivered it. */
    void onUnconfirmed(MessageId id) {
        resent.add(id);
    }

    void onDiscarded(MessageId id) {
        discarded.add(id);
    }

    /** Called before a dead letter goes to all its targets, of which some may have delivered it and lost its id. */
    void onRoutedToAll(MessageId id) {
        discarded.remove(id);
        if (sent.contains(id)) {
            resent.add(id);
        }
    }

    /** Whether its next copies must be flagged as redelivered. */
    boolean isResent(MessageId id) {
        return resent.contains(id);
    }

    boolean isDiscarded(MessageId id) {
        return discarded.contains(id);
    }

    void remove(MessageId id) {
        sent.remove(id);
        resent.remove(id);
        discarded.remove(id);
    }

    /** Frees the entries of messages that have left in another way. All before {@code floor} have left the queue. */
    void trim(MessageId floor) {
        sent.trim(floor);
        resent.trim(floor);
        discarded.trim(floor);
    }
}
