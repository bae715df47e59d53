package io.leveret.node.broker.browse;

import io.leveret.model.LosslessUtf8;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.view.DeadLetterView;
import io.leveret.node.broker.deadletter.DeadLetterConverter;
import io.leveret.node.broker.message.Message;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a message is a dead letter, for the API, the CLI and the UI. It describes the {@code x-death} entry
 * whose queue a requeue would send the message to. Deterministic.
 */
public final class DeadLetterExplainer {
    private DeadLetterExplainer() {}

    /** Returns the explanation, or null if the message is not a dead letter. */
    public static @Nullable DeadLetterView explain(Message message, QueueName queue, long nowMillis) {
        DeadLetterView death = parse(message, queue);
        return death == null
                ? null
                : new DeadLetterView(
                        death.reason(),
                        death.sourceQueue(),
                        death.exchange(),
                        death.routingKeys(),
                        death.timeMillis(),
                        death.count(),
                        death.attempts(),
                        summarize(death, nowMillis));
    }

    /** Like {@link #explain}, but with an empty summary. Fields of the wrong type count as missing. */
    public static @Nullable DeadLetterView parse(Message message, QueueName queue) {
        Map<?, ?> entry = DeadLetterConverter.findLastDeath(message, queue);
        if (entry == null) {
            return null;
        }
        String reason = Objects.requireNonNullElse(name(entry.get("reason")), "unknown");
        long count = entry.get("count") instanceof Number number ? Math.max(1, number.longValue()) : 1;
        Long attempts = null;
        if (entry.get("attempts") instanceof Number number && number.longValue() > 0) {
            attempts = Math.max(count, number.longValue());
        } else if (reason.equals("rejected") && count > 1) {
            attempts = count;
        }
        List<String> keys = DeadLetterConverter.routingKeysOf(entry).stream()
                .map(LosslessUtf8::toDisplayString)
                .toList();
        return new DeadLetterView(
                reason,
                String.valueOf(entry.get("queue")),
                name(entry.get("exchange")),
                keys,
                entry.get("time") instanceof Date date
                        ? Long.valueOf(date.toInstant().toEpochMilli())
                        : null,
                count,
                attempts,
                "");
    }

    private static @Nullable String name(@Nullable Object value) {
        return value instanceof String text && ShortString.fits(text) ? text : null;
    }

    private static String summarize(DeadLetterView death, long nowMillis) {
        String event = switch (death.reason()) {
            case "rejected" -> "rejected in ";
            case "expired" -> "expired in ";
            case "maxlen" -> "dropped by the length limit of ";
            case "delivery_limit" -> "reached the delivery limit in ";
            default -> "dead-lettered (" + death.reason() + ") in ";
        };
        Long time = death.timeMillis();
        Long attempts = death.attempts();
        // A repeated death only raises the count of its entry, which keeps the first time.
        boolean isRepeated = death.count() > 1;
        String tally = attempts != null ? ", " + plural(attempts, "attempt") : "";
        return (isRepeated && time != null ? "first " : "")
                + event
                + death.sourceQueue()
                + (time == null ? "" : " " + ago(Duration.ofMillis(nowMillis).minusMillis(time)))
                + (attempts == null && isRepeated ? ", " + plural(death.count(), "time") : tally);
    }

    private static String ago(Duration age) {
        if (age.toDays() >= 2) {
            return plural(age.toDays(), "day") + " ago";
        } else if (age.toHours() >= 1) {
            return plural(age.toHours(), "hour") + " ago";
        } else if (age.toMinutes() >= 1) {
            return plural(age.toMinutes(), "minute") + " ago";
        }
        return age.toSeconds() >= 1 ? plural(age.toSeconds(), "second") + " ago" : "just now";
    }

    private static String plural(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
