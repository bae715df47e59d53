package io.leveret.admin.web.page;

import io.leveret.admin.web.text.Formats;
import java.util.List;

/**
 * A limit such as {@code max-connections}, and its current usage. A negative value means no limit.
 *
 * @param kind the type of the owner: {@code vhost} or {@code user}
 */
public record LimitRow(String kind, String owner, String limit, int value, long used) {
    /** The limits that a vhost can have. */
    public static final List<String> VHOST_LIMITS = List.of("max-connections", "max-queues");

    /** Fraction of a limit above which the page shows a warning. */
    private static final double WARNING_THRESHOLD = 0.8;

    public boolean isLimited() {
        return value >= 0;
    }

    /** Formats the usage, such as {@code 3 of 5}. */
    public String usage() {
        return isLimited()
                ? Formats.number(used) + " of " + Formats.number(value)
                : Formats.number(used) + ", no limit";
    }

    public Pill state() {
        if (!isLimited()) {
            return Pill.of("", "no limit");
        }
        if (used >= value) {
            return Pill.of("bad", value == 0 ? "nothing allowed" : "reached");
        }
        return used >= value * WARNING_THRESHOLD
                ? Pill.of("warn", "near")
                : Pill.of("ok", Formats.number(value - used) + " left");
    }
}
