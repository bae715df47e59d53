package io.leveret.node.broker.message;

/**
 * Identifies a queue event, and the message that a publish event added. Ids increase in log order.
 *
 * @param epoch the leader epoch in which the event was appended: cluster generation (high 16 bits) and counter
 * @param index 1, 2, 3 … within the epoch
 */
public record MessageId(long epoch, long index) implements Comparable<MessageId> {
    /** Lower than every message id. */
    public static final MessageId ZERO = new MessageId(0, 0);

    /** Higher than every message id. */
    public static final MessageId LAST = new MessageId(Long.MAX_VALUE, 0);

    /** Returns the next id in the same epoch. */
    public MessageId next() {
        return new MessageId(epoch, index + 1);
    }

    public MessageId min(MessageId other) {
        return compareTo(other) <= 0 ? this : other;
    }

    @Override
    public int compareTo(MessageId other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(index, other.index);
    }

    @Override
    public String toString() {
        return epoch + "/" + index;
    }
}
