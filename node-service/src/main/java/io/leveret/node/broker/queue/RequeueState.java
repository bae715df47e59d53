package io.leveret.node.broker.queue;

import org.jspecify.annotations.Nullable;

/**
 * How often a message has been requeued, and whether and when it may be delivered again.
 *
 * @param dueAtMillis the wall-clock time of the next retry, or {@link #NOT_DELAYED}
 * @param death why the message is never delivered again and only waits to be dead-lettered, or null
 */
public record RequeueState(
        long count, long dueAtMillis, @Nullable Death death) {
    public static final long NOT_DELAYED = 0;

    /** The state of a message that was never requeued. */
    public static final RequeueState NONE = new RequeueState(0, NOT_DELAYED);

    /** The order of the constants is persisted by {@link RequeueStateCodec}. */
    public enum Death {
        /** Has exceeded the delivery limit. Unlike the others, does not imply that the queue had a dead-letter exchange. */
        EXHAUSTED,
        REJECTED,
        EXPIRED,
        OVERFLOW,
        DELIVERY_LIMIT
    }

    public RequeueState(long count, long dueAtMillis) {
        this(count, dueAtMillis, null);
    }

    public RequeueState(long count, Death death) {
        this(count, NOT_DELAYED, death);
    }

    public boolean isDeadLetter() {
        return death != null;
    }
}
