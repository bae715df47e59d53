package io.leveret.node.broker.queue;

import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.view.MessageOutcome;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of a consumer, from basic.consume.
 *
 * @param consumerId identifies the connection, channel and tag in listings
 * @param isNoAck whether deliveries count as settled when sent
 * @param prefetch maximum number of unsettled deliveries, or 0 for no limit
 * @param isPassive whether messages are delivered only on request, as for basic.get
 * @param clientName the sanitized name that the client gave its connection, or null
 */
public record SubscriptionOptions(
        String consumerId,
        String consumerTag,
        boolean isNoAck,
        boolean isExclusive,
        int prefetch,
        boolean isPassive,
        Map<String, Object> arguments,
        Purpose purpose,
        @Nullable String clientName) {

    /** Distinguishes a deletion from other moves. Older leaders could not decode a further {@link Purpose}. */
    private static final String DELETION_TAG = "delete";

    /** Who receives the messages. Only clients are affected by a pause and by delayed retry. */
    public enum Purpose {
        CLIENT,
        /** An operator's get over HTTP, whose requeues are counted. */
        INSPECTION,
        /** An operator's move, whose requeues are not counted. */
        MOVE
    }

    /** Creates the options of a client. */
    public SubscriptionOptions(
            String consumerId,
            String consumerTag,
            boolean isNoAck,
            boolean isExclusive,
            int prefetch,
            boolean isPassive,
            Map<String, Object> arguments) {
        this(consumerId, consumerTag, isNoAck, isExclusive, prefetch, isPassive, arguments, Purpose.CLIENT, null);
    }

    public SubscriptionOptions withClientName(@Nullable String name) {
        return new SubscriptionOptions(
                consumerId, consumerTag, isNoAck, isExclusive, prefetch, isPassive, arguments, purpose, name);
    }

    /** Whether this consumes the QoS 1 messages of an MQTT session. Its tag is then the queue's name. */
    public boolean isMqttSession() {
        return consumerTag.startsWith(MqttQueueNames.SUBSCRIPTION_PREFIX) && consumerTag.endsWith("qos1");
    }

    public static SubscriptionOptions forInspection() {
        return new SubscriptionOptions("control", "control", false, false, 0, true, Map.of(), Purpose.INSPECTION, null);
    }

    /** Returns the options of a move, whose subscription ends when the leader changes. */
    public static SubscriptionOptions forMove() {
        return forMove(MessageOutcome.MOVED);
    }

    /** @param outcome {@code MOVED} or {@code DELETED} */
    public static SubscriptionOptions forMove(MessageOutcome outcome) {
        String tag = outcome == MessageOutcome.DELETED ? DELETION_TAG : "move";
        return new SubscriptionOptions(
                "move", tag, false, false, 0, true, Map.of("x-cancel-on-ha-failover", true), Purpose.MOVE, null);
    }

    /** Returns how the queue counts the messages that this subscriber acks. */
    public MessageOutcome ackOutcome() {
        if (purpose != Purpose.MOVE) {
            return MessageOutcome.ACKED;
        }
        return consumerTag.equals(DELETION_TAG) ? MessageOutcome.DELETED : MessageOutcome.MOVED;
    }
}
