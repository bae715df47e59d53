package io.leveret.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** The log of a node, on its standard output. It is set up in code, because a file of XML would slow each start down. */
final class NodeLog {
    /** Names of vhosts, users and queues may contain line breaks and other control characters. These become a question mark. */
    static final String PATTERN =
            "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %5p " + ProcessHandle.current().pid()
                    + " --- [%15.15t] %-40.40logger{39} : %replace(%m){'[\\p{Cc}\\p{Zl}\\p{Zp}]+','?'}%n"
                    + "%replace(%ex){'[\\p{Cc}\\p{Zl}\\p{Zp}&&[^\\n\\t]]|\\n(?!\\t|Caused by: |\\z)','?'}";

    private static final List<String> WARNINGS_ONLY = List.of("org.apache", "org.springframework", "com.hazelcast");

    private static final List<String> ERRORS_ONLY = List.of(
            // These repeat at length that another node is down, which the node tells in one line.
            "org.apache.ratis.grpc.server.GrpcLogAppender",
            "org.apache.ratis.grpc.server.GrpcClientProtocolService",
            "org.apache.ratis.grpc.server.GrpcServerProtocolService",
            "com.hazelcast.internal.server.tcp.TcpServerConnection",
            "com.hazelcast.internal.server.tcp.TcpServerConnectionErrorHandler",
            // It logs a stack trace when a node asks too early. That node logs the reason, and asks again.
            "org.apache.ratis.grpc.server.GrpcAdminProtocolService",
            // It warns at every start that it is switched off.
            "com.hazelcast.spi.impl.operationexecutor.slowoperationdetector");

    private NodeLog() {}

    /** @throws ConfigException when there is no such level */
    static void configure(String levelName) {
        Level level = Level.toLevel(levelName, null);
        if (level == null) {
            throw new ConfigException(
                    "LEVERET_LOG_LEVEL: '" + levelName + "' is none of debug, info, warn, error and off");
        }
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        // Tomcat logs with the classes of the JDK.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(level);
        root.addAppender(console(context));
        WARNINGS_ONLY.forEach(each -> context.getLogger(each).setLevel(Level.WARN));
        ERRORS_ONLY.forEach(each -> context.getLogger(each).setLevel(Level.ERROR));
    }

    /** Drops all but errors until the result is closed. */
    static AutoCloseable errorsOnly() {
        Appender<ILoggingEvent> console = ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME))
                .iteratorForAppenders()
                .next();
        ThresholdFilter errors = new ThresholdFilter();
        errors.setLevel("error");
        errors.start();
        console.addFilter(errors);
        return console::clearAllFilters;
    }

    private static ConsoleAppender<ILoggingEvent> console(LoggerContext context) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(PATTERN);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setEncoder(encoder);
        console.start();
        return console;
    }
}
