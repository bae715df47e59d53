package io.leveret.node.broker.queue;

import io.leveret.model.definition.PolicyPrecedence;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DelayQueue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a queue from its arguments and policies, as its leader needs them.
 *
 * @param maxLength ready messages, or {@link #UNLIMITED}
 * @param maxLengthBytes bytes of their bodies, or {@link #UNLIMITED}
 * @param isSingleActive one consumer at a time gets deliveries: the one that came first
 * @param maxPriority priorities above count as this; 0: messages have none
 * @param messageTtlMillis how long a message may wait, or {@link #UNLIMITED}
 * @param expiresMillis how long the queue may be unused, or {@link #UNLIMITED}
 * @param hasDeadLetterExchange whether there is a dead-letter exchange
 * @param isAtLeastOnce whether a message stays in the queue until all dead-letter targets have it
 * @param deliveryLimit how often a message may come back from consumers, or {@link #UNLIMITED}; {@link #NOT_COUNTED} for
 *     classic queues
 * @param isDelayQueue whether each message leaves when its delay is over, also from the middle of the queue
 */
public record QueueSettings(
        long maxLength,
        long maxLengthBytes,
        Overflow overflow,
        boolean isSingleActive,
        int maxPriority,
        long messageTtlMillis,
        long expiresMillis,
        boolean hasDeadLetterExchange,
        boolean isAtLeastOnce,
        long deliveryLimit,
        boolean isDelayQueue) {
    /** There is no limit. */
    public static final long UNLIMITED = Long.MAX_VALUE;
    /** Nobody asks how often messages come back. */
    public static final long NOT_COUNTED = -1;
    /** A queue without arguments and policy. */
    public static final QueueSettings NONE = of(Map.of(), Map.of());

    /** The highest valid priority. */
    public static final int MAX_PRIORITY = 255;

    /** What happens to publishes when the queue is full. */
    public enum Overflow {
        DROP_HEAD,
        REJECT_PUBLISH,
        /** Refuses the publish, and dead-letters its message. */
        REJECT_PUBLISH_DLX
    }

    /**
     * The settings from a queue's arguments (x-…) and the merged definition of its policies. {@link PolicyPrecedence} decides between them. All values were validated when they were declared.
     */
    public static QueueSettings of(QueueDefinition queue, Map<String, Object> policy) {
        return of(queue.arguments(), policy, DelayQueue.isDelayQueue(queue));
    }

    /** The same for an ordinary queue with these arguments. */
    public static QueueSettings of(Map<String, Object> arguments, Map<String, Object> policy) {
        return of(arguments, policy, false);
    }

    private static QueueSettings of(Map<String, Object> arguments, Map<String, Object> policy, boolean isDelayQueue) {
        boolean hasDeadLetterExchange =
                arguments.containsKey("x-dead-letter-exchange") || policy.containsKey("dead-letter-exchange");
        Object strategy = PolicyPrecedence.value("dead-letter-strategy", arguments, policy);
        Object overflow = PolicyPrecedence.value("overflow", arguments, policy);
        return new QueueSettings(
                limit("max-length", arguments, policy),
                limit("max-length-bytes", arguments, policy),
                overflowOf(overflow),
                Boolean.TRUE.equals(arguments.get("x-single-active-consumer")),
                (int) Math.min(MAX_PRIORITY, longOrDefault(arguments.get("x-max-priority"), 0)),
                limit("message-ttl", arguments, policy),
                limit("expires", arguments, policy),
                hasDeadLetterExchange,
                hasDeadLetterExchange && "at-least-once".equals(strategy),
                "quorum".equals(arguments.get("x-queue-type"))
                        ? limit("delivery-limit", arguments, policy)
                        : NOT_COUNTED,
                isDelayQueue);
    }

    private static Overflow overflowOf(@Nullable Object value) {
        if ("reject-publish".equals(value)) {
            return Overflow.REJECT_PUBLISH;
        }
        return "reject-publish-dlx".equals(value) ? Overflow.REJECT_PUBLISH_DLX : Overflow.DROP_HEAD;
    }

    private static long limit(String key, Map<String, Object> arguments, Map<String, Object> policy) {
        return longOrDefault(PolicyPrecedence.value(key, arguments, policy), UNLIMITED);
    }

    private static long longOrDefault(@Nullable Object value, long defaultValue) {
        return value instanceof Number ? ((Number) value).longValue() : defaultValue;
    }

    /** The same settings for a queue of any length. */
    public QueueSettings withoutLengthLimits() {
        return new QueueSettings(
                UNLIMITED,
                UNLIMITED,
                overflow,
                isSingleActive,
                maxPriority,
                messageTtlMillis,
                expiresMillis,
                hasDeadLetterExchange,
                isAtLeastOnce,
                deliveryLimit,
                isDelayQueue);
    }

    /** Whether so many ready messages, with bodies of so many bytes, are within the limits. */
    public boolean allows(long messages, long bytes) {
        return messages <= maxLength && bytes <= maxLengthBytes;
    }
}
