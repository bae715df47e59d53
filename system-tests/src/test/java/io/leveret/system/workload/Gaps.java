package io.leveret.system.workload;

import java.time.Duration;
import java.util.stream.LongStream;

/** Measures pauses between events. Times are values of {@link System#nanoTime}. */
public final class Gaps {
    private Gaps() {}

    /** The longest part of the period without an event. */
    public static Duration longest(LongStream events, long from, long to) {
        long last = from;
        long longest = 0;
        for (long each :
                events.filter(time -> time > from && time < to).sorted().toArray()) {
            longest = Math.max(longest, each - last);
            last = each;
        }
        return Duration.ofNanos(Math.max(longest, to - last));
    }
}
