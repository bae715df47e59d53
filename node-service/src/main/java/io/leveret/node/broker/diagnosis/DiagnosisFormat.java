package io.leveret.node.broker.diagnosis;

/** Formats the numbers in a diagnosis. Avoids {@link String#format}, because 50,000 queues may have one. */
final class DiagnosisFormat {
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private DiagnosisFormat() {}

    /** Returns a number with its noun, such as "1 message" or "14,000 messages". */
    static String count(long number, String noun) {
        return number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Returns a duration in one unit, rounded down. */
    static String duration(long millis) {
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

    private static String number(long number) {
        StringBuilder digits = new StringBuilder(Long.toString(number));
        for (int position = digits.length() - 3; position > 0; position -= 3) {
            digits.insert(position, ',');
        }
        return digits.toString();
    }
}
