package io.leveret.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import io.leveret.model.Values;
import io.leveret.node.runtime.RecentItems;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Configures logging to standard output or a file. This is done in code, because parsing an XML configuration would
 * slow down startup. Recent lines are also kept in memory, because standard output cannot be read back. Thread-safe.
 */
public final class NodeLog {
    /** Replaces control characters with '?', because vhost, user and queue names may contain line breaks. */
    static final String PATTERN =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %5p " + ProcessHandle.current().pid()
                    + " --- [%15.15t] %-40.40logger{39} : %replace(%m){'[\\p{Cc}\\p{Zl}\\p{Zp}]+','?'}%n"
                    + "%replace(%ex){'[\\p{Cc}\\p{Zl}\\p{Zp}&&[^\\n\\t]]|\\n(?!\\t|Caused by: |\\z)','?'}";

    private static final List<String> WARN_LOGGERS = List.of("org.apache", "org.springframework", "com.hazelcast");

    private static final List<String> ERROR_LOGGERS = List.of(
            // These loggers repeat verbosely that a peer is down, which the node already reports in one line.
            "org.apache.ratis.grpc.server.GrpcLogAppender",
            "org.apache.ratis.grpc.server.GrpcClientProtocolService",
            "org.apache.ratis.grpc.server.GrpcServerProtocolService",
            "com.hazelcast.internal.server.tcp.TcpServerConnection",
            "com.hazelcast.internal.server.tcp.TcpServerConnectionErrorHandler",
            // Logs a stack trace when a peer's request arrives too early. The peer logs the reason, and retries.
            "org.apache.ratis.grpc.server.GrpcAdminProtocolService",
            // This Hazelcast component warns at every start that it is disabled.
            "com.hazelcast.spi.impl.operationexecutor.slowoperationdetector");

    /** Capacity of the in-memory buffer of recent log output: about 5,000 lines. */
    private static final int MAX_RETAINED_CHARS = 1 << 20;

    private static final RecentItems<String> RECENT_LINES = new RecentItems<>(MAX_RETAINED_CHARS, String::length);

    private NodeLog() {}

    /**
     * Replaces the logging configuration. An empty {@code file} selects standard output.
     *
     * @throws IllegalArgumentException if the level is unknown, or the file cannot be written
     */
    public static void configure(String level, String file) {
        LoggerContext context = root().getLoggerContext();
        context.reset();
        context.addTurboFilter(new LibraryLogFilter(new SystemClock()));
        // Tomcat uses java.util.logging.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        if (!setLevel(level)) {
            throw new IllegalArgumentException(
                    "LEVERET_LOG_LEVEL: " + Values.invalid("log level", level, "debug, info, warn, error or off"));
        }
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        root().addAppender(
                        file.isBlank()
                                ? consoleAppender(encoder)
                                : RotatedFile.open(Path.of(file).toAbsolutePath(), encoder));
        root().addAppender(memoryAppender(encoder));
    }

    /** Sets the log level, or returns false if it is unknown. Verbose libraries stay at WARN or stricter. */
    public static boolean setLevel(String name) {
        Level level = Level.toLevel(name, null);
        if (level == null) {
            return false;
        }
        root().setLevel(level);
        WARN_LOGGERS.forEach(loggerName -> logger(loggerName).setLevel(stricter(level, Level.WARN)));
        ERROR_LOGGERS.forEach(loggerName -> logger(loggerName).setLevel(stricter(level, Level.ERROR)));
        return true;
    }

    private static Level stricter(Level first, Level second) {
        return first.isGreaterOrEqual(second) ? first : second;
    }

    /** The most recent lines, without line terminators. */
    public static RecentItems<String> recentLines() {
        return RECENT_LINES;
    }

    /** The path of the file, or {@code <stdout>}. */
    public static String location() {
        return root().getAppender(RotatedFile.NAME) instanceof RotatedFile file ? file.getFile() : "<stdout>";
    }

    /** Switches to a new log file. Returns false if not logging to a file. */
    public static boolean rotate() throws IOException {
        if (root().getAppender(RotatedFile.NAME) instanceof RotatedFile file) {
            file.rotate();
            return true;
        }
        return false;
    }

    /** Suppresses everything below ERROR until the result is closed. */
    public static AutoCloseable suppressNonErrors() {
        ThresholdFilter errorFilter = new ThresholdFilter();
        errorFilter.setLevel("error");
        errorFilter.start();
        root().iteratorForAppenders().forEachRemaining(appender -> appender.addFilter(errorFilter));
        return () -> root().iteratorForAppenders().forEachRemaining(Appender::clearAllFilters);
    }

    private static Logger root() {
        return logger(Logger.ROOT_LOGGER_NAME);
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }

    private static Appender<ILoggingEvent> consoleAppender(PatternLayoutEncoder encoder) {
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(encoder.getContext());
        console.setEncoder(encoder);
        console.start();
        return console;
    }

    private static Appender<ILoggingEvent> memoryAppender(PatternLayoutEncoder encoder) {
        Appender<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                encoder.getLayout().doLayout(event).lines().forEach(RECENT_LINES::add);
            }
        };
        appender.setContext(encoder.getContext());
        appender.start();
        return appender;
    }
}
