package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.message.CcHeaders;
import io.leveret.node.broker.message.DelayHeader;
import io.leveret.node.broker.message.EncodedValue;
import io.leveret.node.broker.message.FieldTableException;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.MessagePropertiesBuilder;
import io.leveret.node.broker.queue.core.QueueEvent.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a dead letter that describe its deaths. {@code x-death} has one entry per queue and reason, the latest
 * death first, each with a count; {@code x-first-death-*} and {@code x-last-death-*} describe the first and the last. Pure.
 */
final class DeathHeaders {
    static final String X_DEATH = "x-death";
    private static final String REJECTED = "rejected";
    private static final String COUNT = "count";

    private DeathHeaders() {}

    /** A message as it goes to the dead-letter exchange, and its deaths, the latest first. */
    record DeadLetter(Message message, List<Death> deaths) {}

    /**
     * One entry of {@code x-death}.
     *
     * @param fields the decoded entry
     * @param encodedValue the value to write: an older entry keeps its bytes
     */
    record Death(Map<String, @Nullable Object> fields, Object encodedValue) {
        List<@Nullable Object> queueAndReason() {
            return Arrays.asList(fields.get("queue"), fields.get("reason"));
        }

        /** An entry that came with the message and stands for this number of deaths, unless it has a count. */
        Death withCount(long count) {
            if (count == 1 || fields.containsKey(COUNT)) {
                return this;
            }
            Map<String, @Nullable Object> updatedFields = new LinkedHashMap<>(fields);
            updatedFields.put(COUNT, count);
            return new Death(updatedFields, ((EncodedValue) encodedValue).withFields(Map.of(COUNT, count)));
        }
    }

    /** The message as it goes to the dead-letter exchange. Other headers keep their bytes. */
    static DeadLetter toDeadLetter(
            Message message, QueueName queue, Reason deathReason, DeadLetterTarget target, long nowMillis) {
        if (target.isDelay()) {
            return new DeadLetter(DelayHeader.afterDelay(message, target.exchange()), List.of());
        }
        MessageProperties properties = MessageProperties.of(message);
        MessagePropertiesBuilder builder = properties.toBuilder().expiration(null);
        Map<String, @Nullable Object> headers = decodeOrDrop(properties, builder);
        Map<String, @Nullable Object> changes = new LinkedHashMap<>();
        String reason = reasonName(deathReason);
        List<String> keys = CcHeaders.visibleKeys(message.routingKey(), headers);
        List<Death> deaths = parseDeaths(properties, headers);
        recordDeath(deaths, newEntry(message, queue.value(), reason, keys, properties.expiration(), nowMillis));
        changes.put("x-last-death-reason", reason);
        changes.put("x-last-death-queue", queue.value());
        changes.put("x-last-death-exchange", message.exchange());
        changes.put(X_DEATH, deaths.stream().map(Death::encodedValue).toList());
        if (!headers.containsKey(X_DEATH)) {
            changes.put("x-first-death-reason", reason);
            changes.put("x-first-death-queue", queue.value());
            changes.put("x-first-death-exchange", message.exchange());
        }

        String key = target.routingKey();
        builder.changeHeaders(key == null ? Set.of() : Set.of(CcHeaders.CC, CcHeaders.BCC), changes);
        Message deadLetter = new Message(
                target.exchange(),
                key == null ? message.routingKey() : key,
                builder.toBytes(),
                message.body(),
                message.isPersistent());
        return new DeadLetter(deadLetter, deaths);
    }

    /**
     * The channel refuses headers that cannot be decoded. If a message has such headers all the same, they are dropped.
     */
    private static Map<String, @Nullable Object> decodeOrDrop(
            MessageProperties properties, MessagePropertiesBuilder builder) {
        try {
            return properties.headers();
        } catch (FieldTableException e) {
            builder.headers(null);
            return Map.of();
        }
    }

    /**
     * The queues that must not get the dead letter, because it would go in a circle: it was there before, and no
     * consumer has rejected it since.
     *
     * @param queues the queues to which it was routed
     */
    static List<String> findCycles(DeadLetter deadLetter, Reason deathReason, List<String> queues) {
        return reasonName(deathReason).equals(REJECTED)
                ? List.of()
                : queues.stream()
                        .filter(queue -> isCycle(deadLetter.deaths(), queue))
                        .toList();
    }

    private static boolean isCycle(List<Death> deaths, String queue) {
        for (Death death : deaths) {
            if (REJECTED.equals(death.fields().get("reason"))) {
                return false;
            } else if (queue.equals(death.fields().get("queue"))) {
                return true;
            }
        }
        return false;
    }

    private static String reasonName(Reason deathReason) {
        return switch (deathReason) {
            case EXPIRED -> "expired";
            case OVERFLOW -> "maxlen";
            case DELIVERY_LIMIT -> "delivery_limit";
            default -> REJECTED;
        };
    }

    /** The entries that the message already has. Elements that are no tables are skipped. */
    @SuppressWarnings("unchecked") // the keys of decoded tables are strings
    private static List<Death> parseDeaths(MessageProperties properties, Map<String, @Nullable Object> headers) {
        List<Death> deaths = new ArrayList<>();
        if (headers.get(X_DEATH) instanceof List<?> list) {
            List<EncodedValue> encoded = properties.headerElements(X_DEATH);
            for (int i = 0; i < list.size(); i++) {
                if (list.get(i) instanceof Map<?, ?> table) {
                    deaths.add(new Death((Map<String, @Nullable Object>) table, encoded.get(i)));
                }
            }
        }
        return deaths.size() < 2 ? deaths : mergeDuplicates(deaths);
    }

    /** Brokers before RabbitMQ 3.6 wrote an entry for each death. Those of the same queue and reason become one. */
    private static List<Death> mergeDuplicates(List<Death> deaths) {
        Map<List<@Nullable Object>, Long> counts = new HashMap<>();
        deaths.forEach(death -> counts.merge(death.queueAndReason(), 1L, Long::sum));
        List<Death> merged = new ArrayList<>();
        for (Death death : deaths) {
            Long count = counts.remove(death.queueAndReason());
            if (count != null) {
                merged.add(death.withCount(count));
            }
        }
        return merged;
    }

    private static Map<String, @Nullable Object> newEntry(
            Message message,
            String queue,
            String reason,
            List<String> keys,
            @Nullable String expiration,
            long nowMillis) {
        Map<String, @Nullable Object> entry = new LinkedHashMap<>();
        entry.put(COUNT, 1L);
        entry.put("reason", reason);
        entry.put("queue", queue);
        entry.put("time", new Date(nowMillis / 1000 * 1000));
        entry.put("exchange", message.exchange());
        entry.put("routing-keys", keys);
        if (expiration != null) {
            entry.put("original-expiration", expiration);
        }
        return entry;
    }

    /** A further death with the same queue and reason increases the count of its entry, which moves to the front. */
    private static void recordDeath(List<Death> deaths, Map<String, @Nullable Object> entry) {
        for (int i = 0; i < deaths.size(); i++) {
            Map<String, @Nullable Object> existing = deaths.get(i).fields();
            if (Objects.equals(entry.get("queue"), existing.get("queue"))
                    && Objects.equals(entry.get("reason"), existing.get("reason"))) {
                long count = existing.get(COUNT) instanceof Number number ? number.longValue() : 1;
                // An entry of the same queue and reason came with the message, so it is encoded.
                EncodedValue incremented =
                        ((EncodedValue) deaths.remove(i).encodedValue()).withFields(Map.of(COUNT, count + 1));
                deaths.add(0, new Death(existing, incremented));
                return;
            }
        }
        deaths.add(0, new Death(entry, entry));
    }
}
