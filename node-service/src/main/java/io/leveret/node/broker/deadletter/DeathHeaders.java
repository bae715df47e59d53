package io.leveret.node.broker.deadletter;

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
 * Builds the headers that record a message's dead-lettering history. {@code x-death} has one counted entry per queue
 * and reason, most recent first; {@code x-first-death-*} and {@code x-last-death-*} describe the first and last deaths.
 * Deterministic.
 */
final class DeathHeaders {
    static final String X_DEATH = "x-death";

    /** The number of entries at the end of {@code x-death} that precede the last move. Cycle detection ignores them. */
    private static final String BEFORE_MOVE = "x-deaths-before-move";

    private static final String REJECTED = "rejected";
    private static final String DELIVERY_LIMIT = "delivery_limit";
    private static final String COUNT = "count";
    private static final String ATTEMPTS = "attempts";

    private DeathHeaders() {}

    /** A message prepared for the dead-letter exchange, with its deaths since the last move, most recent first. */
    record DeadLetter(Message message, List<Death> deaths) {
        /**
         * Whether the message has left the queue since it was last rejected. With at-least-once, a delivery limit counts
         * as a rejection: it also takes a consumer, and the message would otherwise wait forever.
         */
        boolean isCycle(String queue, boolean isAtLeastOnce) {
            for (Death death : deaths) {
                Object reason = death.fields().get("reason");
                if (REJECTED.equals(reason) || (isAtLeastOnce && DELIVERY_LIMIT.equals(reason))) {
                    return false;
                } else if (queue.equals(death.fields().get("queue"))) {
                    return true;
                }
            }
            return false;
        }
    }

    /** One entry of {@code x-death}: its decoded fields, and the value to write back, in its original encoding. */
    record Death(Map<String, @Nullable Object> fields, Object encoded) {
        List<@Nullable Object> queueAndReason() {
            return Arrays.asList(fields.get("queue"), fields.get("reason"));
        }

        /** Returns this entry with a count field added. Unchanged if it already has one, or the count is 1. */
        Death withCount(long count) {
            if (count == 1 || fields.containsKey(COUNT)) {
                return this;
            }
            Map<String, @Nullable Object> updatedFields = new LinkedHashMap<>(fields);
            updatedFields.put(COUNT, count);
            return new Death(updatedFields, ((EncodedValue) encoded).withFields(Map.of(COUNT, count)));
        }
    }

    /** Converts a message to a dead letter. Unrelated headers keep their original encoding. */
    static DeadLetter toDeadLetter(
            Message message, QueueName queue, Reason cause, DeadLetterTarget target, long nowMillis) {
        return toDeadLetter(message, queue, cause, 0, target, nowMillis);
    }

    /** Also records in the entry how often the queue has delivered the message, unless {@code attempts} is 0. */
    static DeadLetter toDeadLetter(
            Message message, QueueName queue, Reason cause, long attempts, DeadLetterTarget target, long nowMillis) {
        if (target.isDelay()) {
            return new DeadLetter(DelayHeader.afterDelay(message, target.exchange()), List.of());
        }
        MessageProperties props = MessageProperties.of(message);
        MessagePropertiesBuilder builder = props.toBuilder().expiration(null);
        Map<String, @Nullable Object> headers = decodeOrDrop(props, builder);
        Map<String, @Nullable Object> changes = new LinkedHashMap<>();
        String reason = reasonName(cause);
        List<String> keys = headers.containsKey(CcHeaders.CC)
                ? CcHeaders.visibleKeys(message.routingKey(), props)
                : List.of(message.routingKey());
        List<Death> deaths = parseDeaths(props, headers);
        Map<String, @Nullable Object> entry =
                newEntry(message, queue.value(), reason, keys, props.expiration(), nowMillis);
        if (attempts > 0) {
            entry.put(ATTEMPTS, attempts);
        }
        int beforeMove = headers.get(BEFORE_MOVE) instanceof Number number
                ? Math.max(0, Math.min(deaths.size(), number.intValue()))
                : 0;
        int firstBeforeMove = deaths.size() - beforeMove;
        if (recordDeath(deaths, entry) >= firstBeforeMove) {
            beforeMove--;
        }
        if (headers.containsKey(BEFORE_MOVE)) {
            changes.put(BEFORE_MOVE, beforeMove);
        }
        changes.put("x-last-death-reason", reason);
        changes.put("x-last-death-queue", queue.value());
        changes.put("x-last-death-exchange", message.exchange());
        changes.put(X_DEATH, deaths.stream().map(Death::encoded).toList());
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
        return new DeadLetter(deadLetter, deaths.subList(0, deaths.size() - beforeMove));
    }

    /** Implements {@link DeadLetterConverter#asMoved}. */
    static Message startNewHistory(Message message) {
        MessageProperties props = MessageProperties.of(message);
        MessagePropertiesBuilder builder = props.toBuilder();
        List<Death> deaths = parseDeaths(props, decodeOrDrop(props, builder));
        if (deaths.isEmpty() || REJECTED.equals(deaths.get(0).fields().get("reason"))) {
            return message; // cycle detection already stops at a rejection
        }
        byte[] header = builder.changeHeaders(Set.of(), Map.of(BEFORE_MOVE, deaths.size()))
                .toBytes();
        return new Message(message.exchange(), message.routingKey(), header, message.body(), message.isPersistent());
    }

    /** Returns the decoded headers. Channels reject malformed headers; any that still occur are dropped. */
    private static Map<String, @Nullable Object> decodeOrDrop(
            MessageProperties props, MessagePropertiesBuilder builder) {
        try {
            return props.headers();
        } catch (FieldTableException e) {
            builder.headers(null);
            return Map.of();
        }
    }

    static String reasonName(Reason cause) {
        return switch (cause) {
            case EXPIRED -> "expired";
            case OVERFLOW -> "maxlen";
            case DELIVERY_LIMIT -> DELIVERY_LIMIT;
            default -> REJECTED;
        };
    }

    /** Returns the message's existing {@code x-death} entries, skipping elements that are not tables. */
    @SuppressWarnings("unchecked") // the keys of decoded tables are strings
    private static List<Death> parseDeaths(MessageProperties props, Map<String, @Nullable Object> headers) {
        List<Death> deaths = new ArrayList<>();
        if (headers.get(X_DEATH) instanceof List<?> list) {
            List<EncodedValue> elements = props.headerElements(X_DEATH);
            for (int i = 0; i < list.size(); i++) {
                if (list.get(i) instanceof Map<?, ?> table) {
                    deaths.add(new Death((Map<String, @Nullable Object>) table, elements.get(i)));
                }
            }
        }
        return deaths.size() < 2 ? deaths : mergeDuplicates(deaths);
    }

    /** Merges entries with the same queue and reason. RabbitMQ before 3.6 wrote one entry per death. */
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

    /**
     * Adds the entry at the front, or increments and moves an existing one with the same queue and reason. Returns the
     * former index of that one, or -1.
     */
    private static int recordDeath(List<Death> deaths, Map<String, @Nullable Object> entry) {
        for (int i = 0; i < deaths.size(); i++) {
            Map<String, @Nullable Object> existing = deaths.get(i).fields();
            if (Objects.equals(entry.get("queue"), existing.get("queue"))
                    && Objects.equals(entry.get("reason"), existing.get("reason"))) {
                long count = existing.get(COUNT) instanceof Number number ? number.longValue() : 1;
                Map<String, @Nullable Object> changes = new LinkedHashMap<>();
                changes.put(COUNT, count + 1);
                if (entry.containsKey(ATTEMPTS)) {
                    changes.put(ATTEMPTS, entry.get(ATTEMPTS));
                }
                // An existing entry was parsed from the message's headers, so the cast is safe.
                EncodedValue updated = ((EncodedValue) deaths.remove(i).encoded()).withFields(changes);
                deaths.add(0, new Death(existing, updated));
                return i;
            }
        }
        deaths.add(0, new Death(entry, entry));
        return -1;
    }
}
