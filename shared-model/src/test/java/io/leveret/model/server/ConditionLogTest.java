package io.leveret.model.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class ConditionLogTest {
    private static final int HOUR_SECONDS = 3_600;

    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    /** Starts just before the overflow, as the origin of a monotonic clock is arbitrary. */
    private long now = Long.MAX_VALUE - 1;

    private final ConditionLog condition = new ConditionLog(
            new EventRecordingLogger(new SubstituteLogger("test", events, false), events), Level.WARN, () -> now);

    @Test
    void logsTheBeginningAnHourlyReminderAndTheEnd() {
        condition.resolve("up");
        everySecond(HOUR_SECONDS + 10, second -> condition.report("down: {}", "refused"));
        condition.resolve("up");
        condition.resolve("up");
        condition.report("down: {}", "refused");

        assertThat(lines())
                .containsExactly(
                        "WARN down: refused",
                        "WARN down: refused (suppressed lines: 3599)",
                        "INFO up",
                        "WARN down: refused");
    }

    @Test
    void logsEachOfAlternatingCausesOnce() {
        everySecond(HOUR_SECONDS, second -> condition.report("down: {}", second % 2 == 0 ? "refused" : "timed out"));

        assertThat(lines()).containsExactly("WARN down: refused", "WARN down: timed out");
    }

    @Test
    void limitsMessagesThatAlwaysDiffer() {
        everySecond(HOUR_SECONDS, second -> condition.report("request {} failed", second));

        assertThat(lines()).hasSize(LogThrottle.MAX_MESSAGES_PER_HOUR);
    }

    @Test
    void limitsFlappingAndStillLogsTheOccurrenceThatLasts() {
        int windowSeconds = (int) TimeUnit.NANOSECONDS.toSeconds(LogThrottle.WINDOW_NANOS);
        everySecond(windowSeconds - 1, second -> {
            condition.report("down");
            condition.resolve("up");
        });
        assertThat(lines()).hasSize(2 * LogThrottle.MAX_LINES_PER_WINDOW).endsWith("INFO up");

        everySecond(2, second -> condition.report("down"));

        assertThat(lines()).endsWith("INFO up", "WARN down (suppressed lines: 580)");
    }

    @Test
    void keepsTheExceptionAndShowsRepeatsAtDebugLevel() {
        IOException cause = new IOException("full");
        everySecond(2, second -> condition.report("cannot write {}", "file", cause));

        assertThat(events).map(SubstituteLoggingEvent::getLevel).containsExactly(Level.WARN, Level.DEBUG);
        assertThat(events).map(SubstituteLoggingEvent::getThrowable).containsOnly(cause);
    }

    private void everySecond(int seconds, IntConsumer action) {
        for (int second = 0; second < seconds; second++) {
            action.accept(second);
            now += TimeUnit.SECONDS.toNanos(1);
        }
    }

    private List<String> lines() {
        return events.stream()
                .filter(event -> event.getLevel() != Level.DEBUG)
                .map(event -> event.getLevel() + " " + event.getMessage())
                .toList();
    }
}
