package io.leveret.node.broker.vhost;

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
import org.jspecify.annotations.Nullable;

/** Makes dead letters on an operator's request, and finds their way back. Pure. */
public final class DeadLetterConverter {
    private DeadLetterConverter() {}

    /** A dead letter with the exchange and routing key that it had in the queue where it died. */
    public record RequeueTarget(String queue, Message message) {}

    /** The message as a rejection sends it to the dead-letter exchange; null if the queue has none. */
    public static @Nullable Message asRejected(
            Message message, QueueDefinition queue, EffectivePolicy policy, long nowMillis) {
        DeadLetterTarget target = DeadLetterTarget.of(queue, policy);
        return target == null
                ? null
                : DeathHeaders.toDeadLetter(message, queue.name(), QueueEvent.Reason.REJECTED, target, nowMillis)
                        .message();
    }

    /** The message as if it was rejected in a queue whose dead letters go to the destination. */
    public static Message asRejectedTo(String destination, Message message, QueueName queue, long nowMillis) {
        DeadLetterTarget target = new DeadLetterTarget("", destination, true, false);
        return DeathHeaders.toDeadLetter(message, queue, QueueEvent.Reason.REJECTED, target, nowMillis)
                .message();
    }

    /**
     * Undoes the last death in another queue. The headers stay, so that consumers can count the attempts.
     *
     * @param currentQueue the queue that has the dead letter now
     * @return null if {@code x-death} names no other queue
     */
    public static @Nullable RequeueTarget findRequeueTarget(Message deadLetter, QueueName currentQueue) {
        for (Object each : deathEntries(deadLetter)) {
            if (each instanceof Map<?, ?> death) {
                String queue = nameOrDefault(death.get("queue"), currentQueue.value());
                if (!queue.isEmpty() && !queue.equals(currentQueue.value())) {
                    Object key =
                            death.get("routing-keys") instanceof List<?> keys && !keys.isEmpty() ? keys.get(0) : null;
                    return new RequeueTarget(
                            queue,
                            new Message(
                                    nameOrDefault(death.get("exchange"), ""),
                                    nameOrDefault(key, queue),
                                    deadLetter.header(),
                                    deadLetter.body(),
                                    deadLetter.isPersistent()));
                }
            }
        }
        return null;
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

    /** A publisher may write anything into the header. */
    private static String nameOrDefault(@Nullable Object value, String defaultName) {
        return value instanceof String text && ShortString.fits(text) ? text : defaultName;
    }
}
