package io.leveret.model.server;

import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs one lasting condition, such as a failure that is being retried: when it begins, as {@link LogThrottle} allows
 * while it lasts, and when it ends. The debug level shows every report. Thread-safe.
 */
public final class ConditionLog {
    private final Logger log;
    private final Level level;
    private final LongSupplier nanoTime;
    private final LogThrottle throttle = new LogThrottle();
    private boolean isLogged;

    /** Logs the condition as a warning. */
    public ConditionLog(Logger log) {
        this(log, Level.WARN);
    }

    public ConditionLog(Logger log, Level level) {
        this(log, level, System::nanoTime);
    }

    ConditionLog(Logger log, Level level, LongSupplier nanoTime) {
        this.log = log;
        this.level = level;
        this.nanoTime = nanoTime;
    }

    /**
     * Reports that the condition holds, with the arguments of a {@link Logger}. The message should contain no counter
     * or duration, because each different one is logged.
     */
    public synchronized void report(String format, @Nullable Object... args) {
        FormattingTuple line = MessageFormatter.arrayFormat(format, args);
        OptionalLong suppressed = throttle.admit(line.getMessage(), nanoTime.getAsLong());
        isLogged |= suppressed.isPresent();
        long count = suppressed.orElse(0);
        log.atLevel(suppressed.isPresent() ? level : Level.DEBUG)
                .setCause(line.getThrowable())
                .log(line.getMessage() + (count == 0 ? "" : " (suppressed lines: " + count + ")"));
    }

    /** Reports that the condition does not hold. Logs the message at the info level if the condition was logged. */
    public synchronized void resolve(String format, @Nullable Object... args) {
        if (isLogged) {
            log.info(format, args);
        }
        reset();
    }

    /** Like {@link #resolve}, for a condition whose end another line announces. */
    public synchronized void reset() {
        isLogged = false;
        throttle.reset();
    }
}
