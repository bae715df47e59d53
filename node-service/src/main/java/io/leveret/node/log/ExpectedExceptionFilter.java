package io.leveret.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Unless the level is debug, suppresses what libraries log for expected failures. Thread-safe. */
final class ExpectedExceptionFilter extends TurboFilter {
    private static final List<ExpectedFailure> EXPECTED_FAILURES = List.of(
            // The Raft leader contacted a node that is starting or stopping, and will retry.
            new ExpectedFailure("org.apache.ratis.server", "ServerNotReadyException"),
            // The Raft leader resent entries that are still being appended. The duplicate request is retried later.
            new ExpectedFailure("org.apache.ratis.server", "SegmentedRaftLog: Already running a method"),
            // The gRPC caller has timed out, or its node is down.
            new ExpectedFailure("org.apache.ratis.thirdparty", "Stream closed before write could take place"),
            // A request was sent just as this node closed or replaced its Raft connection. The caller gets an error.
            new ExpectedFailure("org.apache.ratis.grpc.client", "call was cancelled"),
            new ExpectedFailure("org.apache.ratis.grpc.client", "is already CLOSED"),
            // During a partition, Hazelcast rejects requests from members that it has removed. They rejoin later.
            new ExpectedFailure("com.hazelcast.internal.cluster.impl.operations", "java.lang.Illegal"),
            // Members reject partition requests from a leader that they do not know yet. The partitions hold no data.
            new ExpectedFailure("com.hazelcast.internal.partition", "CallerNotMemberException"),
            new ExpectedFailure("com.hazelcast.internal.partition", "requested our partition table"),
            // Hazelcast's rejection arrives as an exception, which is never deserialised. The request times out.
            new ExpectedFailure(
                    "com.hazelcast.spi.impl.operationservice.impl.InboundResponseHandler",
                    "Resolving class java.lang.Illegal"));

    /** These read as if the broker were exiting. Only Hazelcast stops, and the node logs why if it restarts it. */
    private static final Set<String> HAZELCAST_SHUTDOWN_MESSAGES =
            Set.of("Could not join cluster. Shutting down now!", "Terminating forcefully...");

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
        boolean isExpected = lastArg instanceof Throwable failure
                ? EXPECTED_FAILURES.stream()
                        .anyMatch(expected -> logger.getName().startsWith(expected.loggerPrefix)
                                && failure.toString().contains(expected.exception))
                : format != null
                        && logger.getName().equals("com.hazelcast.instance.impl.Node")
                        && HAZELCAST_SHUTDOWN_MESSAGES.contains(format);
        boolean isHidden = isExpected
                && !logger.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).isDebugEnabled();
        return isHidden ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
