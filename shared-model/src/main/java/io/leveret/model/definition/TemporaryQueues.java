package io.leveret.model.definition;

import java.util.Map;

/** Identifies queues that do not outlive their clients, and therefore need no mirrors. Deterministic. */
public final class TemporaryQueues {
    private TemporaryQueues() {}

    /** Returns true for exclusive queues and typical reply queues, which are transient and deleted after use. */
    public static boolean includes(boolean isExclusive, boolean isDurable, boolean isAutoDelete, Map<String, ?> args) {
        return isExclusive || (!isDurable && (isAutoDelete || args.containsKey("x-expires")));
    }
}
