package io.leveret.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Names of vhosts, users and queues may contain any character. None of them may look like a line of the log. */
class LogLinesTest {
    private static String logged(String name, Throwable thrown) throws IOException {
        LoggerContext context = new LoggerContext();
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(NodeLog.PATTERN);
        layout.start();
        return layout.doLayout(new LoggingEvent(
                "", context.getLogger("x"), Level.INFO, "vhost '{}' is deleted", thrown, new Object[] {name}));
    }

    @Test
    void aNameStaysOnItsLine() throws IOException {
        assertThat(logged("plain größe", null)).endsWith(" : vhost 'plain größe' is deleted" + System.lineSeparator());
        for (String end : List.of("\n", "\r", "\r\n", "\u0085", "\u2028", "\u2029", "\u001b[2K", "\t", "\0", "\b")) {
            assertThat(logged("a" + end + "b", null).strip())
                    .as("%s", (int) end.charAt(0))
                    .matches(".* : vhost 'a[?\\[2K]+b' is deleted");
        }
    }

    @Test
    void anExceptionWithANameIsPrintedOnceAndForgesNoLine() throws IOException {
        String text = logged(
                "v", new IllegalStateException("no queue 'a\n2026-01-01 INFO all is well'", new IOException("why")));
        assertThat(text.lines())
                .hasSizeGreaterThan(3)
                .allMatch(line -> line.contains(" : vhost 'v' is deleted")
                        || line.startsWith("\t")
                        || line.startsWith("java.lang.IllegalStateException: no queue 'a?2026")
                        || line.startsWith("Caused by: java.io.IOException: why"));
        assertThat(text).containsOnlyOnce("all is well");
    }
}
