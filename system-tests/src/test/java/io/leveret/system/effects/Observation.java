package io.leveret.system.effects;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the probe messages have shown about a vhost.
 *
 * @param subjects the behaviour of each queue that has settings
 * @param routes for each queue, the messages that it has received from exchanges
 * @param exchanges the exchanges that have accepted a publish
 */
record Observation(Map<String, QueueBehaviour> subjects, Map<String, Set<Route>> routes, Set<String> exchanges) {
    static final int UNLIMITED = Integer.MAX_VALUE;

    String describeDifferencesFrom(Observation before) {
        return describeDifferences(before.subjects, subjects) + describeDifferences(before.routes, routes);
    }

    private static String describeDifferences(Map<String, ?> before, Map<String, ?> after) {
        return after.keySet().stream()
                .filter(queue -> !after.get(queue).equals(before.get(queue)))
                .map(queue -> "\n  " + queue + " before: " + before.get(queue) + "\n  " + queue + " after:  "
                        + after.get(queue))
                .collect(Collectors.joining());
    }

    enum Overflow {
        NEVER,
        DROPS_OLDEST,
        REFUSES
    }

    /** The address to which a message was published. */
    record Route(String exchange, String key) {
        @Override
        public String toString() {
            return exchange + "/" + key;
        }
    }

    /**
     * @param ttlHours the lifetime of a message
     * @param retention null if messages expire immediately, which hides the limits
     * @param deadLetters the fate of the messages that the queue gave up, for each reason that a probe could cause
     * @param isDiscardingForMissingTarget whether the queue has discarded a dead letter because it had no target
     * @param isHolding whether it has kept one to wait for a target
     */
    record QueueBehaviour(
            int ttlHours,
            @Nullable Retention retention,
            Map<String, Fate> deadLetters,
            boolean isDiscardingForMissingTarget,
            boolean isHolding) {
        boolean refuses() {
            return retention != null && retention.overflow == Overflow.REFUSES;
        }

        boolean isTargetMissing() {
            return isDiscardingForMissingTarget || isHolding;
        }

        boolean hasArrivals() {
            return deadLetters.values().stream().anyMatch(Fate::arrives);
        }

        boolean isDeadLettering() {
            return isTargetMissing() || hasArrivals();
        }

        /** Whether the queue dead-letters, and no routing key leads to a queue. */
        boolean isDeadEnd() {
            return isTargetMissing() && !hasArrivals();
        }
    }

    /**
     * @param smallMessages how many messages without a body the queue holds
     * @param largeMessages how many large messages it holds
     * @param deliveries how often it delivers a message that is always returned
     */
    record Retention(
            Overflow overflow,
            int smallMessages,
            int largeMessages,
            int deliveries,
            boolean isRetryDelayed,
            boolean isDeduplicating) {}

    /**
     * @param queues the queues in which dead letters have arrived
     * @param addresses their exchanges and routing keys
     */
    record Fate(Set<String> queues, Set<Route> addresses) {
        boolean arrives() {
            return !queues.isEmpty();
        }
    }
}
