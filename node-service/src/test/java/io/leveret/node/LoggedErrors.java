package io.leveret.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.leveret.testing.ErrorLines;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The ERROR lines of the nodes in this process, for {@link ErrorLines}. Those of libraries are left to the system
 * tests, because a node that is "killed" here leaves their threads running. Thread-safe.
 */
public final class LoggedErrors extends AppenderBase<ILoggingEvent> implements ErrorLines.Log {
    private static final LoggedErrors ALL = new LoggedErrors();

    private final List<String> lines = new ArrayList<>();

    private LoggedErrors() {}

    /** For each fixture that starts nodes. */
    public static void watch() {
        if (ErrorLines.watch(ALL)) {
            ALL.readNewErrors(); // those of earlier classes without a cluster
        }
        ALL.start();
        ((Logger) LoggerFactory.getLogger("io.leveret")).addAppender(ALL);
    }

    @Override
    protected synchronized void append(ILoggingEvent event) {
        if (event.getLevel() == Level.ERROR) {
            lines.add(event.getLoggerName() + ": " + event.getFormattedMessage());
        }
    }

    @Override
    public synchronized List<String> readNewErrors() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }
}
