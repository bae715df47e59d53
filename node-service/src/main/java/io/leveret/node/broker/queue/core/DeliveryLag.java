package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.MessageId;
import java.util.concurrent.TimeUnit;

/**
 * Distinguishes a burst from a sustained overload, in which a link or disk never catches up with the publishers. Length
 * limits wait for the former, and must apply in the latter. Deterministic. Owned by the queue's executor.
 */
final class DeliveryLag {
    /** Longer than a commit may take with the default deadlines. */
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The newest message at {@link #markedAtNanos}. */
    private MessageId marked = MessageId.ZERO;

    private long markedAtNanos;
    private boolean isExcessive;

    /** Called in each turn that leaves a message for which a client is ready. */
    void onDelayed(MessageCursor head, MessageId newest, long nowNanos) {
        if (head.isAfter(marked)) {
            marked = newest;
            markedAtNanos = nowNanos;
        }
        isExcessive = nowNanos - markedAtNanos > MAX_LAG_NANOS;
    }

    void reset() {
        marked = MessageId.ZERO;
        isExcessive = false;
    }

    boolean isExcessive() {
        return isExcessive;
    }
}
