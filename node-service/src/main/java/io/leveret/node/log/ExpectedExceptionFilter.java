package io.leveret.node.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.List;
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
                    "Resolving class java.lang.Illegal"),
            new ExpectedFailure(
                    "com.hazelcast.spi.impl.operationservice.impl.InboundResponseHandler",
                    "Resolving class com.hazelcast.transaction.TransactionException"));

    /** Failures that are logged without their exception. */
    private static final List<ExpectedFailure> EXPECTED_MESSAGES = List.of(
            // These read as if the broker were exiting. Only Hazelcast stops, and the node logs why if it restarts it.
            new ExpectedFailure("com.hazelcast.instance.impl.Node", "Could not join cluster. Shutting down now!"),
            new ExpectedFailure("com.hazelcast.instance.impl.Node", "Terminating forcefully..."),
            // A membership change aborted the merge after a network partition. Its initiator warns, and retries.
            new ExpectedFailure("com.hazelcast.internal.cluster.impl.operations", "lock cluster state!"),
            new ExpectedFailure("com.hazelcast.internal.cluster.impl.operations", "Locking failed for"),
            new ExpectedFailure("com.hazelcast.internal.cluster.impl.operations", "Cluster state change ["),
            // A removed leader sent its partition table, which is ignored.
            new ExpectedFailure("com.hazelcast.internal.partition", "from an unknown member!"));

    /** @param text a substring of the exception's class name or message, or of the log message */
    private record ExpectedFailure(String loggerPrefix, String text) {
        boolean matches(Logger logger, Object failure) {
            return logger.getName().startsWith(loggerPrefix)
                    && failure.toString().contains(text);
        }
    }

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
                ? EXPECTED_FAILURES.stream().anyMatch(expected -> expected.matches(logger, failure))
                : format != null
                        && level.isGreaterOrEqual(Level.WARN)
                        && EXPECTED_MESSAGES.stream().anyMatch(expected -> expected.matches(logger, format));
        boolean isHidden = isExpected
                && !logger.getLoggerContext().getLogger(Logger.ROOT_LOGGER_NAME).isDebugEnabled();
        return isHidden ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
