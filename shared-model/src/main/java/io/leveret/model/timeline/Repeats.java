package io.leveret.model.timeline;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * The timeline entries that a listing has folded into their newest one.
 *
 * @param count the number of entries, including the newest
 * @param objects the number of different objects that they concern
 * @param since the time of the earliest, in ISO 8601
 * @param until the time of the latest, in ISO 8601
 */
public record Repeats(int count, int objects, String since, String until) {
    /** Returns a phrase such as "250 times between 2026-03-12 09:14:03 and 09:20:11", in UTC. */
    public String text() {
        String first = format(since);
        String last = format(until);
        String day = first.substring(0, first.indexOf(' ') + 1);
        return String.format(
                Locale.ROOT,
                "%,d times%s between %s and %s",
                count,
                objects > 1 ? String.format(Locale.ROOT, ", for %,d objects,", objects) : "",
                first,
                last.startsWith(day) ? last.substring(day.length()) : last);
    }

    private static String format(String time) {
        return DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT)
                .withZone(ZoneOffset.UTC)
                .format(Instant.parse(time));
    }
}
