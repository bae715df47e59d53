package io.leveret.node.broker.queue;

/**
 * How often a message has been requeued, and when it may be delivered again.
 *
 * @param dueAtMillis the wall-clock time of the next retry, {@link #NOT_DELAYED}, or the reason of a
 *     {@linkplain #isDeadLetter dead letter}
 */
public record RequeueState(long count, long dueAtMillis) {
    public static final long NOT_DELAYED = 0;

    /** The due time of a message that has exceeded the delivery limit, and only waits to be dead-lettered. */
    public static final long EXHAUSTED = 1;

    /** The state of a message that was never requeued. */
    public static final RequeueState NONE = new RequeueState(0, NOT_DELAYED);

    /** The due times from {@link #EXHAUSTED} up to this one encode why a message is dead-lettered. */
    private static final long LAST_REASON = 5;

    /** Whether the message is never delivered again, and only waits to be dead-lettered. */
    public boolean isDeadLetter() {
        return dueAtMillis >= EXHAUSTED && dueAtMillis <= LAST_REASON;
    }
}
