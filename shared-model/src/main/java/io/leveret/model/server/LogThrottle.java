package io.leveret.model.server;

import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides which reports of a lasting condition are logged: each distinct message once an hour, so that neither retries
 * nor alternating causes flood the log. A second limit spans the condition's occurrences, for one that flaps. Holds at
 * most {@value #MAX_MESSAGES_PER_HOUR} hash codes. Deterministic. Not thread-safe.
 */
public final class LogThrottle {
    static final int MAX_MESSAGES_PER_HOUR = 10;
    static final int MAX_LINES_PER_WINDOW = 20;
    static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Set<Integer> loggedMessages = new HashSet<>();
    private long hourStartNanos;
    private long windowStartNanos;
    private int linesInWindow;
    private long suppressedCount;

    /** Returns empty to suppress this report, and otherwise the number of those that were suppressed before it. */
    public OptionalLong admit(String message, long nowNanos) {
        if (loggedMessages.isEmpty() || nowNanos - hourStartNanos >= HOUR_NANOS) {
            loggedMessages.clear();
            hourStartNanos = nowNanos;
        }
        if (linesInWindow == 0 || nowNanos - windowStartNanos >= WINDOW_NANOS) {
            linesInWindow = 0;
            windowStartNanos = nowNanos;
        }
        if (linesInWindow == MAX_LINES_PER_WINDOW
                || loggedMessages.size() == MAX_MESSAGES_PER_HOUR
                || !loggedMessages.add(message.hashCode())) {
            suppressedCount++;
            return OptionalLong.empty();
        }
        linesInWindow++;
        long suppressed = suppressedCount;
        suppressedCount = 0;
        return OptionalLong.of(suppressed);
    }

    /** Ends the current occurrence, so that the next report is a new one. */
    public void reset() {
        if (!loggedMessages.isEmpty()) {
            loggedMessages.clear();
            suppressedCount = 0;
        }
    }
}
