package io.leveret.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Unless the level is debug, suppresses the stack traces that libraries log for expected failures. Thread-safe. */
final class ExpectedExceptionFilter extends TurboFilter {
    private static final List<ExpectedFailure> EXPECTED_FAILURES = List.of(
            // The Raft leader has reached a node that is starting or stopping, and retries.
            new ExpectedFailure("org.apache.ratis.server", "ServerNotReadyException"),
            // The Raft leader resent entries during the first attempt. The resend is refused and retried.
            new ExpectedFailure("org.apache.ratis.server", "SegmentedRaftLog: Already running a method"),
            // The caller has timed out, or its node is down.
            new ExpectedFailure("org.apache.ratis.thirdparty", "Stream closed before write could take place"),
            // The connection to a lost Raft leader closed as a request started. It fails like any in-flight request.
            new ExpectedFailure("org.apache.ratis.grpc.client", "call was cancelled"),
            // During a partition, Hazelcast refuses requests from members that it has removed. They merge again later.
            new ExpectedFailure("com.hazelcast.internal.cluster.impl.operations", "java.lang.Illegal"),
            // The caller's side of that refusal. Exceptions are never deserialised, so the request times out instead.
            new ExpectedFailure(
                    "com.hazelcast.spi.impl.operationservice.impl.InboundResponseHandler",
                    "Resolving class java.lang.Illegal"));

    /** @param exception a substring of the exception's class name or message */
    private record ExpectedFailure(String loggerPrefix, String exception) {}

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] args,
            @Nullable Throwable thrown) {
        Object lastArg = args == null || args.length == 0 ? thrown : args[args.length - 1];
        boolean isHidden = lastArg instanceof Throwable failure
                && EXPECTED_FAILURES.stream()
                        .anyMatch(expected -> logger.getName().startsWith(expected.loggerPrefix)
                                && failure.toString().contains(expected.exception))
                && !logger.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).isDebugEnabled();
        return isHidden ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
