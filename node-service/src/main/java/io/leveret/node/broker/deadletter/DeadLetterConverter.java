package io.leveret.node.broker.deadletter;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Converts messages to dead letters and back, for moves and route explanations. Deterministic. */
public final class DeadLetterConverter {
    private DeadLetterConverter() {}

    /** The queue that a dead letter came from, and the message with its original exchange and routing key. */
    public record RequeueTarget(String queue, Message message) {}

    /** A dead letter, and the test for queues in which it would close a cycle. */
    public record Preview(Message message, Predicate<String> closesCycle) {}

    /** Converts a message as its queue would for the given reason, except that the time of death is 0. */
    public static Preview preview(Message message, QueueName queue, QueueEvent.Reason reason, DeadLetterTarget target) {
        DeathHeaders.DeadLetter converted = DeathHeaders.toDeadLetter(message, queue, reason, target, 0);
        return new Preview(converted.message(), name -> converted.isCycle(name, target.isAtLeastOnce()));
    }

    /** Returns the name of a reason in {@code x-death}. */
    public static String reasonName(QueueEvent.Reason reason) {
        return DeathHeaders.reasonName(reason);
    }

    /** Returns a moved message, which may pass through the queues in its {@code x-death} again without being a cycle. */
    public static Message asMoved(Message message) {
        return DeathHeaders.startNewHistory(message);
    }

    /** Converts a message as if it had been rejected. Returns null if the queue has no dead-letter exchange. */
    public static @Nullable Message asRejected(
            Message message, QueueDefinition queue, EffectivePolicy policy, long nowMillis) {
        DeadLetterTarget target = DeadLetterTarget.of(queue, policy);
        return target == null
                ? null
                : DeathHeaders.toDeadLetter(message, queue.name(), QueueEvent.Reason.REJECTED, target, nowMillis)
                        .message();
    }

    /** Converts a message as if it had been rejected in a queue that dead-letters to {@code destination}. */
    public static Message asRejectedTo(String destination, Message message, QueueName queue, long nowMillis) {
        DeadLetterTarget target = new DeadLetterTarget("", destination, true, false);
        return DeathHeaders.toDeadLetter(message, queue, QueueEvent.Reason.REJECTED, target, nowMillis)
                .message();
    }

    /**
     * Finds the last queue, other than the current one, that dead-lettered the message, or returns null if
     * {@code x-death} names none. The headers are kept, so that consumers can count the attempts.
     */
    public static @Nullable RequeueTarget findRequeueTarget(Message deadLetter, QueueName currentQueue) {
        Map<?, ?> death = findLastDeath(deadLetter, currentQueue);
        if (death == null || !(death.get("queue") instanceof String queue) || queue.equals(currentQueue.value())) {
            return null;
        }
        List<String> keys = routingKeysOf(death);
        return new RequeueTarget(
                queue,
                new Message(
                        nameOrDefault(death.get("exchange"), ""),
                        keys.isEmpty() ? queue : nameOrDefault(keys.get(0), queue),
                        deadLetter.header(),
                        deadLetter.body(),
                        deadLetter.isPersistent()));
    }

    /**
     * Returns the newest {@code x-death} entry of another queue, or else the newest of the current one, or else null.
     * Its field {@code queue} is a valid name.
     */
    public static @Nullable Map<?, ?> findLastDeath(Message deadLetter, QueueName currentQueue) {
        Map<?, ?> own = null;
        for (Object entry : deathEntries(deadLetter)) {
            if (entry instanceof Map<?, ?> death) {
                String queue = nameOrDefault(death.get("queue"), "");
                if (queue.equals(currentQueue.value())) {
                    own = own == null ? death : own;
                } else if (!queue.isEmpty()) {
                    return death;
                }
            }
        }
        return own;
    }

    /** Returns the routing keys of an {@code x-death} entry, including those that are not UTF-8. */
    public static List<String> routingKeysOf(Map<?, ?> death) {
        List<?> keys = death.get("routing-keys") instanceof List<?> list ? list : List.of();
        return keys.stream()
                .map(key -> key instanceof byte[] bytes ? LosslessUtf8.decode(bytes) : key)
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
    }

    private static List<?> deathEntries(Message deadLetter) {
        try {
            return MessageProperties.of(deadLetter).headers().get(DeathHeaders.X_DEATH) instanceof List<?> list
                    ? list
                    : List.of();
        } catch (FieldTableException e) {
            return List.of();
        }
    }

    /** Returns a header value if it is a valid name, or else the default. Publishers can set arbitrary values. */
    private static String nameOrDefault(@Nullable Object value, String defaultName) {
        return value instanceof String text && ShortString.fits(text) ? text : defaultName;
    }
}
