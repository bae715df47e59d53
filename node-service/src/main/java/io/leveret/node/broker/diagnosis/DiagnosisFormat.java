package io.leveret.node.broker.diagnosis;

import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.MessageOutcome;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats the numbers and clauses of a diagnosis. Avoids {@link String#format}, because 50,000 queues may have one. */
public final class DiagnosisFormat {
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private DiagnosisFormat() {}

    /** Returns a number with its noun, such as "1 message" or "14,000 messages". */
    public static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Returns a duration in one unit, rounded down. */
    public static String duration(long millis) {
        long seconds = millis / 1_000;
        if (seconds < MINUTE) {
            return count(seconds, "second");
        } else if (seconds < 2 * HOUR) {
            return count(seconds / MINUTE, "minute");
        }
        return seconds < 2 * DAY ? count(seconds / HOUR, "hour") : count(seconds / DAY, "day");
    }

    /** Returns a rate in the smallest unit of time in which it is at least 1. */
    static String rate(double perSecond) {
        if (perSecond >= 1) {
            return number(Math.round(perSecond)) + "/s";
        } else if (perSecond * MINUTE >= 1) {
            return Math.round(perSecond * MINUTE) + "/min";
        }
        return Math.max(1, Math.round(perSecond * HOUR)) + "/h";
    }

    static String obstacle(DeadLetterBlockage blockage) {
        String exchange =
                "".equals(blockage.exchange()) ? "the default exchange" : "exchange '" + blockage.exchange() + "'";
        return switch (blockage.kind()) {
            case NO_ROUTE ->
                blockage.exchange() == null
                        ? "the queue no longer has a dead-letter exchange"
                        : "they reach no queue through " + exchange;
            case CYCLE -> exchange + " routes them in a cycle";
            case TARGET_FULL -> "queue '" + blockage.queue() + "' is full";
            case TARGET_UNAVAILABLE -> "queue '" + blockage.queue() + "' is unavailable";
        };
    }

    static String discards(RecentDiscards discards) {
        return "discarded " + count(discards.count(), "message") + " in " + duration(discards.windowMillis()) + ": "
                + reason(discards.reason(), discards.cause(), discards.target());
    }

    /** Returns the reason for discards, with the responsible setting. */
    public static String reason(MessageOutcome reason, @Nullable DiscardCause cause, @Nullable String target) {
        String text = target == null ? reason.label().toLowerCase(Locale.ROOT) : "queue '" + target + "' is full";
        return cause == null ? text : text + " (" + cause.describe() + ")";
    }

    private static String number(long number) {
        StringBuilder digits = new StringBuilder(Long.toString(number));
        for (int position = digits.length() - 3; position > 0; position -= 3) {
            digits.insert(position, ',');
        }
        return digits.toString();
    }
}
