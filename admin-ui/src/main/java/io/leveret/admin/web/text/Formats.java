package io.leveret.admin.web.text;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Formats numbers, sizes and times for the management UI. An unknown value is a dash, never 0. */
public final class Formats {
    public static final String UNKNOWN = "–";
    /** The name of the default exchange in paths, because its real name is empty. */
    public static final String DEFAULT_EXCHANGE = "amq.default";

    private static final long KILO = 1000;
    private static final String[] SIZE_UNITS = {"B", "kB", "MB", "GB", "TB", "PB"};
    private static final DateTimeFormatter TIMESTAMP_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Formats() {}

    /** Formats an integer, such as {@code 1,204}. */
    public static String number(@Nullable Number value) {
        if (value == null) {
            return UNKNOWN;
        }
        // Fast path: a long list has thousands of small numbers, and the formatter is slow.
        long n = value.longValue();
        return n >= 0 && n < 1_000 ? Long.toString(n) : String.format(Locale.ROOT, "%,d", n);
    }

    /** Formats a size, such as {@code 2.1 GB}. */
    public static String bytes(@Nullable Number value) {
        if (value == null) {
            return UNKNOWN;
        }
        double size = value.doubleValue();
        int unit = 0;
        while (size >= KILO && unit < SIZE_UNITS.length - 1) {
            size /= KILO;
            unit++;
        }
        return unit == 0
                ? number(value) + " B"
                : String.format(Locale.ROOT, size < 10 ? "%.1f %s" : "%.0f %s", size, SIZE_UNITS[unit]);
    }

    /** Formats a rate per second, such as {@code 3.2} or {@code 842}. */
    public static String rate(double perSecond) {
        if (perSecond == 0) {
            return "0";
        }
        return perSecond < 10 ? String.format(Locale.ROOT, "%.1f", perSecond) : number(Math.round(perSecond));
    }

    /** Formats a percentage such as {@code 42 %}, rounded down so that 100 % means complete. */
    public static String percent(long part, long total) {
        return total <= 0 ? UNKNOWN : (part * 100 / total) + " %";
    }

    /** Formats a duration, such as {@code 41 d 3 h}, {@code 16 min} or {@code 12 s}. */
    public static String duration(Duration duration) {
        long seconds = Math.max(0, duration.toSeconds());
        if (seconds < 60) {
            return seconds + " s";
        }
        if (seconds < 3600) {
            return seconds / 60 + " min";
        }
        if (seconds < 86_400) {
            return seconds / 3600 + " h " + seconds % 3600 / 60 + " min";
        }
        return seconds / 86_400 + " d " + seconds % 86_400 / 3600 + " h";
    }

    /** Formats the time until an event, such as {@code in 16 min}, or {@code now} if it is due. */
    public static String timeUntil(Instant event, Instant now) {
        Duration remaining = Duration.between(now, event);
        return remaining.toSeconds() < 1 ? "now" : "in " + duration(remaining);
    }

    /** Formats a time in UTC, such as {@code 2026-03-12 09:14:03}. */
    public static String time(Instant instant) {
        return TIMESTAMP_FORMAT.format(instant);
    }

    /** Formats a count with its noun, such as {@code 1 queue} or {@code 3 queues}. */
    public static String count(long number, String noun) {
        String plural = noun.endsWith("cy") ? noun.substring(0, noun.length() - 1) + "ies" : noun + "s";
        return number(number) + " " + (number == 1 ? noun : plural);
    }

    /** Names an object in a sentence, such as {@code ha in virtual host shop}. The default vhost is omitted. */
    public static String qualified(String name, String vhost) {
        return vhost.equals("/") ? name : name + " in virtual host " + vhost;
    }

    /** Returns an exchange's display name, which is a placeholder for the nameless default exchange. */
    public static String exchange(String name) {
        return name.isEmpty() ? "(AMQP default)" : name;
    }
}
