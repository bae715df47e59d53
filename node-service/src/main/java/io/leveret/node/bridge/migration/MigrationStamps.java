package io.leveret.node.bridge.migration;

import io.leveret.node.bridge.SourceMessage;
import io.leveret.node.bridge.Stamp;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.Property;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How a migration changes messages. Pure. */
final class MigrationStamps {
    private static final int MILLIS = 1_000;
    private static final Set<String> COPIES = Set.of("CC");

    private MigrationStamps() {}

    /**
     * A message for a queue of this cluster keeps everything but the part of its TTL that has passed. AMQP does not tell
     * when a message came into its queue. The timestamp stands for it, if there is one.
     */
    static Message here(SourceMessage taken, long nowMillis) {
        Message message = taken.message();
        MessageProperties known = MessageProperties.of(message);
        String expiration = known.expiration();
        Long timestamp = known.timestamp();
        String rest = expiration == null || timestamp == null ? null : rest(expiration, timestamp, nowMillis);
        if (rest == null) {
            return message;
        }
        byte[] header = known.toBuilder().expiration(rest).toBytes();
        return new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }

    /** Null when the timestamp does not mean the time of the publish: the message would have expired, or is not born. */
    private static @Nullable String rest(String expiration, long timestampSeconds, long nowMillis) {
        try {
            long ttl = Long.parseLong(expiration);
            long passed = nowMillis - timestampSeconds * MILLIS;
            return passed > 0 && passed < ttl ? String.valueOf(ttl - passed) : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /**
     * A message for a queue of the other cluster is published through its default exchange, the only way into one queue.
     * Headers keep the exchange and the routing key.
     */
    static Stamp back(String queue) {
        return (taken, nowMillis) -> {
            Message message = here(taken, nowMillis);
            Map<String, Object> origin = new HashMap<>();
            origin.put("x-original-exchange", message.exchange());
            origin.put("x-original-routing-key", message.routingKey());
            // CC would route copies to other queues again, and the user id means a user of this cluster.
            byte[] header = MessageProperties.of(message).toBuilder()
                    .changeHeaders(COPIES, origin)
                    .text(Property.USER_ID, null)
                    .toBytes();
            return new Message("", queue, header, message.body(), message.isPersistent());
        };
    }
}
