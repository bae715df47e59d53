package io.leveret.node.control.effects;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The sentence of an effect without its subject, which depends on the size of the group. Immutable.
 *
 * @param singular what one object does, such as "will lose its only route"
 * @param plural what several objects do
 * @param unit what the subject counts besides the objects, such as "consumer"; empty for nothing
 */
record Wording(String singular, String plural, String unit) {
    static Wording of(String predicate) {
        return of(predicate, predicate);
    }

    static Wording of(String singular, String plural) {
        return new Wording(singular, plural, "");
    }

    Wording counting(String newUnit) {
        return new Wording(singular, plural, newUnit);
    }

    Wording plus(String suffix) {
        return suffix.isEmpty() ? this : new Wording(singular + suffix, plural + suffix, unit);
    }

    Wording because(String cause) {
        return cause.isEmpty() ? this : plus(", because " + cause);
    }

    /** Formats a number with its noun, such as "1,200 messages". */
    static String count(long number, String noun) {
        if (number == 1) {
            return "1 " + noun;
        }
        return number(number) + " " + (noun.endsWith("cy") ? noun.substring(0, noun.length() - 1) + "ies" : noun + "s");
    }

    static String number(long number) {
        return Math.abs(number) < 1_000 ? Long.toString(number) : String.format(Locale.ROOT, "%,d", number);
    }

    /** Formats a time in the largest unit that divides it. */
    static String duration(long millis) {
        if (millis == 0 || millis % 1_000 != 0) {
            return number(millis) + " ms";
        }
        Duration time = Duration.ofMillis(millis);
        if (time.toSecondsPart() != 0) {
            return count(time.toSeconds(), "second");
        } else if (time.toMinutesPart() != 0) {
            return count(time.toMinutes(), "minute");
        }
        return time.toHoursPart() != 0 ? count(time.toHours(), "hour") : count(time.toDays(), "day");
    }

    /** Joins items as in "a, b and c". */
    static String list(List<String> items) {
        int last = items.size() - 1;
        return last < 1
                ? String.join("", items)
                : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }

    static String quote(Object name) {
        return "'" + name + "'";
    }
}
