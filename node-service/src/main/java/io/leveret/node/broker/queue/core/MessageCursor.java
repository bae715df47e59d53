package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;

/**
 * A position in a queue that stays valid while messages are added and removed. It is an id, together with the chunk and
 * slot of that id. These are looked up again when chunks have moved.
 */
final class MessageCursor {
    /** The cursor visits messages of all priorities. */
    static final int ANY_PRIORITY = -1;

    /** The priority whose first message {@link LiveMessages#findReady} finds. */
    int priority = ANY_PRIORITY;

    long epoch;
    long index;
    int chunk;
    int slot;
    /** The {@link ChunkList} structure for which chunk and slot are valid. */
    int expectedModCount = -1;

    /** Moves to an id, which need not have a message. */
    void moveTo(long newEpoch, long newIndex) {
        epoch = newEpoch;
        index = newIndex;
        expectedModCount = -1;
    }

    /** Moves back to the id if the cursor is after it. */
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

    MessageId id() {
        return new MessageId(epoch, index);
    }
}
