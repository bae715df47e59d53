package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/**
 * A position in a queue that stays valid while messages are added and removed. It consists of an id and that id's
 * cached chunk and slot, which are looked up again after chunks have moved.
 */
final class MessageCursor {
    /** Priority value that matches all messages. */
    static final int ANY_PRIORITY = -1;

    /** The priority that {@link LiveMessages#findReady} searches for. */
    int priority = ANY_PRIORITY;

    long epoch;
    long index;
    int chunk;
    int slot;
    /** The modification count of the {@link ChunkList} for which the cached chunk and slot are valid. */
    int expectedModCount = -1;

    /** Moves to an id, which need not be in the queue. */
    void moveTo(long newEpoch, long newIndex) {
        epoch = newEpoch;
        index = newIndex;
        expectedModCount = -1;
    }

    /** Moves the cursor back to the given id, unless it is already at or before that id. */
    void rewindTo(long newEpoch, long newIndex) {
        if (newEpoch < epoch || (newEpoch == epoch && newIndex < index)) {
            moveTo(newEpoch, newIndex);
        }
    }

    void moveTo(MessageCursor other) {
        priority = other.priority;
        epoch = other.epoch;
        index = other.index;
        chunk = other.chunk;
        slot = other.slot;
        expectedModCount = other.expectedModCount;
    }

    boolean isBefore(MessageCursor other) {
        return epoch < other.epoch || (epoch == other.epoch && index < other.index);
    }

    boolean isAfter(MessageId id) {
        return isAfter(id.epoch(), id.index());
    }

    boolean isAfter(long otherEpoch, long otherIndex) {
        return epoch > otherEpoch || (epoch == otherEpoch && index > otherIndex);
    }

    MessageId id() {
        return new MessageId(epoch, index);
    }
}
