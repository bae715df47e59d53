package io.leveret.node.log;

import static ch.qos.logback.classic.Level.ERROR;
import static ch.qos.logback.classic.Level.WARN;

import ch.qos.logback.classic.Level;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/**
 * The lines that libraries log for failures on which an operator cannot act, or that the node reports itself. A line
 * must match in its logger, its level, its whole message, and its exception's class and whole message. Thread-safe.
 */
final class ExpectedFailures {
    private static final String RAFT_SERVER = "org.apache.ratis.server.RaftServer$Division";
    private static final String RAFT_CLIENT = "org.apache.ratis.grpc.client.GrpcClientRpc";
    private static final String GRPC = "org.apache.ratis.thirdparty.io.grpc.";
    private static final String CLUSTER_OPERATIONS = "com.hazelcast.internal.cluster.impl.operations.";
    private static final String PARTITION_SERVICE = "com.hazelcast.internal.partition.InternalPartitionService";
    private static final String HAZELCAST_NODE = "com.hazelcast.instance.impl.Node";

    private static final String FAILED_APPEND = "\\S+: Failed appendEntries\\* .*";
    private static final String FAILED_REQUEST = "client-\\w+: Failed .*";
    private static final String FAILED_FETCH = "Failed to fetch partition table from .*";
    private static final String NOT_READY = "org.apache.ratis.protocol.exceptions.ServerNotReadyException";
    private static final String CALLER_NOT_MEMBER = "com.hazelcast.spi.exception.CallerNotMemberException";
    private static final String ILLEGAL_STATE = IllegalStateException.class.getName();
    private static final String ILLEGAL_ARGUMENT = IllegalArgumentException.class.getName();
    private static final String UNKNOWN_LEADER = "\\S+ requested our partition table but it's not our known \\w+\\. .*";
    private static final String NOT_MEMBER = "Not applying member update because"
            + " (target uuid: \\S+ is different|member list doesn't contain us)! -> .*";
    private static final String REJECTED_CLAIM =
            "\\S+ claims mastership but (this node is not joined|this node is \\w+|it is not a member)!";
    private static final String MERGE_CONFLICT = "Can not lock cluster state! .*"
            + "|Still have pending migration tasks, cannot lock cluster state! .*"
            + "|Locking failed for \\S+, tx: .*";

    private static final List<Entry> ENTRIES = List.of(
            // PortMonitor reports a peer whose name does not resolve. These libraries do so at every attempt.
            line(
                    GRPC + "internal.ManagedChannelImpl",
                    WARN,
                    "\\[Channel<\\d+>: \\S+] Failed to resolve name\\. status=.*"),
            line("com.hazelcast.internal.cluster.impl.TcpIpJoiner", WARN, "Cannot resolve hostname '\\S+'\\. .*"),
            // The Raft leader contacted a node that is starting or stopping, and will retry.
            line(RAFT_SERVER, ERROR, FAILED_APPEND).with(NOT_READY, ".*"),
            line("org.apache.ratis.server.impl.SnapshotInstallationHandler", ERROR, "\\S+: installSnapshot failed")
                    .with(NOT_READY, ".*"),
            // The Raft leader resent entries that are still being appended. The duplicate request is retried later.
            line(RAFT_SERVER, ERROR, FAILED_APPEND)
                    .with(ILLEGAL_STATE, "\\S+-SegmentedRaftLog: Already running a method .*"),
            // The gRPC caller has timed out, or its node is down.
            line(GRPC + "netty.NettyServerHandler", WARN, "Stream Error")
                    .with(
                            "org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception$StreamException",
                            "Stream closed before write could take place"),
            // A request was sent just as this node closed or replaced its Raft connection. The caller gets an error.
            line(RAFT_CLIENT, ERROR, FAILED_REQUEST).with(ILLEGAL_STATE, "call was cancelled"),
            line(RAFT_CLIENT, ERROR, FAILED_REQUEST)
                    .with("org.apache.ratis.protocol.exceptions.AlreadyClosedException", ".* is already CLOS(ED|ING)"),
            // During a partition, Hazelcast rejects requests from members that it has removed. They rejoin later.
            line(CLUSTER_OPERATIONS + "MembersUpdateOp", ERROR, NOT_MEMBER).with(ILLEGAL_ARGUMENT, NOT_MEMBER),
            line(CLUSTER_OPERATIONS + "FinalizeJoinOp", ERROR, NOT_MEMBER).with(ILLEGAL_ARGUMENT, NOT_MEMBER),
            line(CLUSTER_OPERATIONS + "FetchMembersViewOp", ERROR, REJECTED_CLAIM)
                    .with(ILLEGAL_ARGUMENT, REJECTED_CLAIM),
            line(CLUSTER_OPERATIONS + "FetchMembersViewOp", WARN, "(Rejecting|Cannot accept) mastership claim.*")
                    .with(ILLEGAL_STATE, ".*"),
            // Members reject partition requests from a leader that they do not know yet. The partitions hold no data.
            line(PARTITION_SERVICE, ERROR, FAILED_FETCH).with(CALLER_NOT_MEMBER, "Not Member! .*"),
            line(
                            "com.hazelcast.internal.partition.impl.MigrationManagerImpl",
                            ERROR,
                            "(Migration|Promotion) commit to .*")
                    .with(CALLER_NOT_MEMBER, "Not Member! .*"),
            line(PARTITION_SERVICE, ERROR, FAILED_FETCH).with(ILLEGAL_STATE, UNKNOWN_LEADER),
            line(PARTITION_SERVICE, ERROR, FAILED_FETCH)
                    .with(
                            "com.hazelcast.spi.exception.RetryableHazelcastException",
                            "\\S+ requested our partition table but it's not the \\w+ known by migration system\\."),
            line("com.hazelcast.internal.partition.operation.FetchPartitionStateOperation", WARN, UNKNOWN_LEADER)
                    .with(ILLEGAL_STATE, UNKNOWN_LEADER),
            // A removed leader sent its partition table, which is ignored.
            line(PARTITION_SERVICE, ERROR, "Received [a-z ]+ from an unknown member! => Sender: .*"),
            // These read as if the broker were exiting. Only Hazelcast stops, and the node logs why if it restarts it.
            line(HAZELCAST_NODE, ERROR, "Could not join cluster\\. Shutting down now!"),
            line(HAZELCAST_NODE, WARN, "Terminating forcefully\\.\\.\\."),
            // A membership change aborted the merge after a network partition. Its initiator warns, and retries.
            line(CLUSTER_OPERATIONS + "LockClusterStateOp", ERROR, MERGE_CONFLICT),
            line(CLUSTER_OPERATIONS + "CommitClusterStateOp", ERROR, "Cluster state change \\[.*] failed for .*"));

    /** @param exceptionClass empty for a line without an exception */
    private record Entry(String logger, Level level, Pattern message, String exceptionClass, Pattern exceptionMessage) {
        Entry with(String className, String regex) {
            return new Entry(logger, level, message, className, compile(regex));
        }

        boolean matches(LibraryLine line) {
            if (!logger.equals(line.logger())
                    || !level.equals(line.level())
                    || !message.matcher(line.message()).matches()) {
                return false;
            }
            Throwable thrown = line.thrown();
            Throwable cause = thrown instanceof ExecutionException || thrown instanceof CompletionException
                    ? thrown.getCause()
                    : thrown;
            return cause == null
                    ? exceptionClass.isEmpty()
                    : cause.getClass().getName().equals(exceptionClass)
                            && exceptionMessage
                                    .matcher(String.valueOf(cause.getMessage()))
                                    .matches();
        }
    }

    private ExpectedFailures() {}

    static boolean contains(LibraryLine line) {
        return ENTRIES.stream().anyMatch(entry -> entry.matches(line));
    }

    private static Entry line(String logger, Level level, String regex) {
        return new Entry(logger, level, compile(regex), "", compile(""));
    }

    private static Pattern compile(String regex) {
        return Pattern.compile(regex, Pattern.DOTALL);
    }
}
