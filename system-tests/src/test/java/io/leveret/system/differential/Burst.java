package io.leveret.system.differential;

import java.util.List;
import java.util.Map;

/** A scenario that exceeds the brokers' batch sizes and windows, and whose result does not depend on timing. */
record Burst(String name, Map<String, Object> arguments, Consumers consumers) {
    static final List<Burst> ALL = List.of(
            new Burst("max-length-with-consumers", Map.of("x-max-length", 100), Consumers.HOLDING),
            new Burst("zero-ttl-with-consumers", Map.of("x-message-ttl", 0), Consumers.HOLDING),
            new Burst("zero-ttl", Map.of("x-message-ttl", 0), Consumers.NONE),
            new Burst("drop-head", Map.of("x-max-length", 10), Consumers.NONE),
            new Burst(
                    "reject-publish-dlx",
                    Map.of("x-max-length", 10, "x-overflow", "reject-publish-dlx"),
                    Consumers.NONE),
            new Burst("competing-consumers", Map.of(), Consumers.SETTLING));

    enum Consumers {
        NONE,
        /** They have prefetch for the whole burst, and settle nothing. */
        HOLDING,
        /** They reject every other message of each publisher, and ack the rest. */
        SETTLING
    }
}
