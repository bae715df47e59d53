package io.leveret.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.cluster.impl.operations.CommitClusterStateOp;
import com.hazelcast.internal.cluster.impl.operations.LockClusterStateOp;
import com.hazelcast.internal.partition.InternalPartitionService;
import com.hazelcast.internal.partition.operation.FetchPartitionStateOperation;
import com.hazelcast.spi.exception.CallerNotMemberException;
import com.hazelcast.spi.impl.operationservice.impl.InboundResponseHandler;
import com.hazelcast.transaction.TransactionException;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.grpc.client.GrpcClientRpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.PeerProxyMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExpectedExceptionFilterTest {
    private final LoggerContext context = new LoggerContext();
    private final Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void configure() {
        context.addTurboFilter(new ExpectedExceptionFilter());
        lines.start();
        root.addAppender(lines);
        root.setLevel(Level.INFO);
    }

    @Test
    void aRejectedPartitionTableRequestIsHiddenOnBothMembers() {
        Logger leader = context.getLogger(InternalPartitionService.class);
        Logger member = context.getLogger(FetchPartitionStateOperation.class);
        Exception notMember = new CallerNotMemberException(null, null, -1, "fetch", "partitions");
        Exception notLeader = new IllegalStateException("[10.0.0.1]:5701 requested our partition table");

        leader.error("not a member", new ExecutionException(notMember));
        leader.error("not the leader", new ExecutionException(notLeader));
        member.error("rejected", notLeader);
        leader.error("heap", new ExecutionException(new OutOfMemoryError()));

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly("heap");
    }

    @Test
    void hidesRequestOnClosedRaftConnection() {
        RaftPeer peer = RaftPeer.newBuilder().setId("b").build();
        PeerProxyMap<Closeable> connections = new PeerProxyMap<>("client", ignored -> () -> {});
        connections.addRaftPeers(peer);
        connections.close();
        Throwable closed = catchThrowable(() -> connections.getProxy(peer.getId()));

        context.getLogger(GrpcClientRpc.class).error("client", closed);
        context.getLogger(RaftServer.Division.class).error("server", closed);

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly("server");
    }

    @Test
    void abortedMergeLogsOnlyTheInitiatorsWarning() {
        String cause = "Can not lock cluster state! Member list versions are not matching!";
        String warning = "While changing cluster state to FROZEN! java.lang.IllegalStateException: " + cause;
        Logger lock = context.getLogger(LockClusterStateOp.class);

        lock.error(cause);
        lock.error("Still have pending migration tasks, cannot lock cluster state!");
        lock.error("Locking failed for [10.0.0.1]:5701");
        context.getLogger(CommitClusterStateOp.class).error("Cluster state change [ACTIVE -> FROZEN] failed");
        Exception rejection = new SecurityException("Resolving class " + TransactionException.class.getName());
        context.getLogger(InboundResponseHandler.class).error("response", rejection);
        context.getLogger(TcpIpJoiner.class).warn(warning);
        lock.error("heap", new OutOfMemoryError());

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly(warning, "heap");
    }

    @Test
    void hidesPartitionTableFromRemovedLeader() {
        Logger partitions = context.getLogger(InternalPartitionService.class);
        partitions.error("Received partition table update from an unknown member! => Sender: [10.0.0.1]:5701! ");
        partitions.error("Failed to finalize migration");

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly("Failed to finalize migration");
    }

    @Test
    void hidesHazelcastShutdown() {
        Logger node = context.getLogger("com.hazelcast.instance.impl.Node");
        node.error("Could not join cluster. Shutting down now!");
        node.warn("Terminating forcefully...");
        node.error("Node creation failed");

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly("Node creation failed");
    }

    @Test
    void onlyRoutineFailuresAreHiddenAndDebugShowsThem() {
        Logger ratis = context.getLogger(RaftServer.Division.class);
        Exception starting = new ServerNotReadyException("current state is NEW");

        ratis.error("{}: Failed appendEntries* {}", "a", "heartbeat", starting);
        ratis.error("without arguments", starting);
        ratis.error(
                "resent", new IllegalStateException("a@group-SegmentedRaftLog: Already running a method by Thread"));
        context.getLogger(GrpcClientRpc.class).error("closed", new IllegalStateException("call was cancelled"));
        ratis.error("disk", new IOException("No space left on device"));
        context.getLogger("io.leveret.node").error("ours", starting);
        root.setLevel(Level.DEBUG);
        ratis.error("debugged", starting);

        assertThat(lines.list).map(ILoggingEvent::getMessage).containsExactly("disk", "ours", "debugged");
    }
}
