package io.leveret.model.definition;

import java.util.Map;

/** Queues that end with their clients anyway, and so need no mirror. Pure. */
public final class TemporaryQueues {
    private TemporaryQueues() {}

    /** Exclusive queues, and those declared as clients declare reply queues: transient, and deleted after use. */
    public static boolean includes(
            boolean isExclusive, boolean isDurable, boolean isAutoDelete, Map<String, ?> arguments) {
        return isExclusive || (!isDurable && (isAutoDelete || arguments.containsKey("x-expires")));
    }
}
