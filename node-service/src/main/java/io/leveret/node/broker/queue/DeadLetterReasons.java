package io.leveret.node.broker.queue;

import io.leveret.model.definition.ResolvedSettings;
import java.util.List;

/** The reasons for which a queue dead-letters a message. For any other, it discards the message. */
public record DeadLetterReasons(boolean rejected, boolean expired, boolean maxlen, boolean deliveryLimit) {
    /** The reasons of a queue without a dead-letter exchange. */
    public static final DeadLetterReasons NONE = new DeadLetterReasons(false, false, false, false);

    public static final DeadLetterReasons ALL = new DeadLetterReasons(true, true, true, true);

    static DeadLetterReasons of(ResolvedSettings settings) {
        List<String> names = settings.deadLetterReasons();
        DeadLetterReasons reasons = new DeadLetterReasons(
                names.contains("rejected"),
                names.contains("expired"),
                names.contains("maxlen"),
                names.contains("delivery_limit"));
        // Most queues share these instances.
        return reasons.equals(NONE) ? NONE : reasons.equals(ALL) ? ALL : reasons;
    }

    boolean isEmpty() {
        return !(rejected || expired || maxlen || deliveryLimit);
    }
}
