package io.leveret.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.leveret.model.server.LogThrottle;
import io.leveret.node.runtime.NodeClock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Unless the level is debug, suppresses the {@link ExpectedFailures} of libraries, and applies a {@link LogThrottle} to
 * their other warnings and errors. Tracks the {@value #MAX_CONDITIONS} most recent kinds of lines. Thread-safe.
 */
final class LibraryLogFilter extends TurboFilter {
    private static final int MAX_CONDITIONS = 256;
    /** A library does not announce that a condition has ended, so this much silence counts as its end. */
    static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final String OWN_PACKAGE = "io.leveret.";
    private static final int MAX_KIND_CHARS = 200;
    /** Numbers, addresses and ids, in which the lines of one condition differ. */
    private static final Pattern VARIABLE_WORD = Pattern.compile("\\b[0-9a-fA-F]+\\b|[0-9]+");

    private final NodeClock clock;
    /** In access order. */
    private final Map<Kind, Condition> conditions = new LinkedHashMap<>(16, 0.75f, true);

    private record Kind(String logger, Level level, String template) {}

    private static final class Condition {
        final LogThrottle throttle = new LogThrottle();
        long lastSeenNanos;
    }

    LibraryLogFilter(NodeClock clock) {
        this.clock = clock;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] args,
            @Nullable Throwable thrown) {
        // Without a format or an exception, the caller only asks whether the level is enabled.
        if (!level.isGreaterOrEqual(Level.WARN)
                || (format == null && thrown == null)
                || logger.getName().startsWith(OWN_PACKAGE)
                || !level.isGreaterOrEqual(logger.getEffectiveLevel())
                || logger.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).isDebugEnabled()) {
            return FilterReply.NEUTRAL;
        }
        FormattingTuple formatted = MessageFormatter.arrayFormat(String.valueOf(format), args);
        LibraryLine line = new LibraryLine(
                logger.getName(),
                level,
                String.valueOf(format),
                formatted.getMessage(),
                thrown == null ? formatted.getThrowable() : thrown);
        OptionalLong suppressed = ExpectedFailures.contains(line) ? OptionalLong.empty() : admit(line);
        if (suppressed.orElse(0) > 0) {
            logger.getLoggerContext()
                    .getLogger(LibraryLogFilter.class)
                    .warn("suppressed lines like the next one of {}: {}", line.logger(), suppressed.getAsLong());
        }
        return suppressed.isPresent() ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private synchronized OptionalLong admit(LibraryLine line) {
        long now = clock.nanoTime();
        Condition condition = conditions.computeIfAbsent(toKind(line), kind -> new Condition());
        if (conditions.size() > MAX_CONDITIONS) {
            conditions.remove(conditions.keySet().iterator().next());
        }
        if (now - condition.lastSeenNanos >= QUIET_NANOS) {
            condition.throttle.reset();
        }
        condition.lastSeenNanos = now;
        return condition.throttle.admit(line.message() + line.thrown(), now);
    }

    /** Includes the exception's class, so that a new failure is logged even where another one is being throttled. */
    private static Kind toKind(LibraryLine line) {
        Throwable thrown = line.thrown();
        String text = (thrown == null ? "" : thrown.getClass().getName()) + line.format();
        String template = VARIABLE_WORD.matcher(text).replaceAll("");
        return new Kind(
                line.logger(), line.level(), template.substring(0, Math.min(template.length(), MAX_KIND_CHARS)));
    }
}
