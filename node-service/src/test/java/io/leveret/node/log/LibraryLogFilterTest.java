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
import com.hazelcast.internal.cluster.impl.operations.FetchMembersViewOp;
import com.hazelcast.internal.cluster.impl.operations.LockClusterStateOp;
import com.hazelcast.internal.cluster.impl.operations.MembersUpdateOp;
import com.hazelcast.internal.partition.InternalPartitionService;
import com.hazelcast.internal.partition.operation.FetchPartitionStateOperation;
import com.hazelcast.spi.exception.CallerNotMemberException;
import io.leveret.node.runtime.NodeClock;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.client.GrpcClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Error;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.util.PeerProxyMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LibraryLogFilterTest {
    private static final String FAILED_APPEND = "{}: Failed appendEntries* {}";
    private static final String MEMBER = "a@host@group-1";

    private final LoggerContext context = new LoggerContext();
    private final Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger ratis = context.getLogger(RaftServer.Division.class);
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private long now;

    @BeforeEach
    void configure() {
        context.addTurboFilter(new LibraryLogFilter(new NodeClock() {
            @Override
            public long nanoTime() {
                return now;
            }

            @Override
            public long currentTimeMillis() {
                return 0;
            }
        }));
        events.start();
        root.addAppender(events);
        root.setLevel(Level.INFO);
    }

    @Test
    void aRejectedPartitionTableRequestIsHiddenOnBothMembers() {
        Logger leader = context.getLogger(InternalPartitionService.class);
        String failed = "Failed to fetch partition table from Member [10.0.0.2]:5701";
        Exception notMember = new CallerNotMemberException(null, null, -1, "fetch", "partitions");
        Exception notLeader = new IllegalStateException(
                "[10.0.0.1]:5701 requested our partition table but it's not our known leader. Leader: null");

        leader.error(failed, new ExecutionException(notMember));
        leader.error(failed, new ExecutionException(notLeader));
        context.getLogger(FetchPartitionStateOperation.class).warn(notLeader.getMessage(), notLeader);
        assertThat(lines()).isEmpty();

        leader.error(failed, new ExecutionException(new OutOfMemoryError()));
        assertThat(lines()).containsExactly(failed);
    }

    @Test
    void hidesOnlyTheRejectionsOfRemovedMembers() {
        Exception update = new IllegalArgumentException(
                "Not applying member update because member list doesn't contain us! -> MembersView{version=3}");
        Exception claim = new IllegalArgumentException("[10.0.0.1]:5701 claims mastership but this node is leader!");
        Exception other = new IllegalArgumentException("Replacing existing member with address");

        context.getLogger(MembersUpdateOp.class).error(update.getMessage(), update);
        context.getLogger(FetchMembersViewOp.class).error(claim.getMessage(), claim);
        context.getLogger(MembersUpdateOp.class).error(other.getMessage(), other);

        assertThat(lines()).containsExactly(other.getMessage());
    }

    @Test
    void hidesRequestOnClosedRaftConnection() {
        RaftPeer peer = RaftPeer.newBuilder().setId("b").build();
        PeerProxyMap<Closeable> connections = new PeerProxyMap<>("client", ignored -> () -> {});
        connections.addRaftPeers(peer);
        connections.close();
        Throwable closed = catchThrowable(() -> connections.getProxy(peer.getId()));
        String failed = ClientId.randomId() + ": Failed RaftClientRequest";

        context.getLogger(GrpcClientRpc.class).error(failed, closed);
        context.getLogger(GrpcClientRpc.class).error(failed, new IllegalStateException("call was cancelled"));
        context.getLogger("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler")
                .warn(
                        "Stream Error",
                        Http2Exception.streamError(
                                3, Http2Error.STREAM_CLOSED, "Stream closed before write could take place"));
        ratis.error("server", closed);

        assertThat(lines()).containsExactly("server");
    }

    @Test
    void abortedMergeLogsOnlyTheInitiatorsWarning() {
        String cause = "Can not lock cluster state! Member list versions are not matching!";
        String warning = "While changing cluster state to FROZEN! java.lang.IllegalStateException: " + cause;
        Logger lock = context.getLogger(LockClusterStateOp.class);

        lock.error(cause);
        lock.error("Still have pending migration tasks, cannot lock cluster state! New state: FROZEN");
        lock.error("Locking failed for [10.0.0.1]:5701, tx: 1, current state: ACTIVE");
        context.getLogger(CommitClusterStateOp.class)
                .error("Cluster state change [ACTIVE -> FROZEN] failed for [10.0.0.1]:5701, current state: ACTIVE");
        context.getLogger(TcpIpJoiner.class).warn(warning);
        lock.error("heap", new OutOfMemoryError());

        assertThat(lines()).containsExactly(warning, "heap");
    }

    @Test
    void hidesPartitionTableFromRemovedLeader() {
        Logger partitions = context.getLogger(InternalPartitionService.class);
        partitions.error("Received partition table update from an unknown member! => Sender: [10.0.0.1]:5701! ");
        partitions.error("Failed to finalize migration");

        assertThat(lines()).containsExactly("Failed to finalize migration");
    }

    @Test
    void hidesHazelcastShutdown() {
        Logger node = context.getLogger("com.hazelcast.instance.impl.Node");
        node.error("Could not join cluster. Shutting down now!");
        node.warn("Terminating forcefully...");
        node.error("Node creation failed");

        assertThat(lines()).containsExactly("Node creation failed");
    }

    @Test
    void anExpectedFailureMustMatchInEveryRespectAndDebugShowsIt() {
        Exception starting = new ServerNotReadyException("current state is NEW");
        Exception resent = new IllegalStateException(MEMBER + "-SegmentedRaftLog: Already running a method by Thread");
        ratis.error(FAILED_APPEND, MEMBER, "heartbeat", starting);
        ratis.error(FAILED_APPEND, MEMBER, "entries", resent);
        assertThat(lines()).isEmpty();

        context.getLogger(ratis.getName() + "2").error(FAILED_APPEND, MEMBER, "logger", starting);
        ratis.warn(FAILED_APPEND, MEMBER, "level", starting);
        ratis.error("{}: Failed to close {}", MEMBER, "message", starting);
        ratis.error(FAILED_APPEND, MEMBER, "class", new IOException(starting.toString()));
        ratis.error(FAILED_APPEND, MEMBER, "reason", new IllegalStateException("a gap in the log"));
        ratis.error(FAILED_APPEND, MEMBER, "nothing");
        root.setLevel(Level.DEBUG);
        ratis.error(FAILED_APPEND, MEMBER, "debug", starting);

        assertThat(lines())
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .containsExactly("logger", "level", "message", "class", "reason", "nothing", "debug");
    }

    @Test
    void throttlesARepeatedLineUntilTheLibraryHasBeenQuiet() {
        for (int second = 0; second <= 3_600; second++) {
            ratis.warn("cannot reach {}", "b");
            now += TimeUnit.SECONDS.toNanos(1);
        }
        ratis.warn("cannot reach {}", "c");
        now += LibraryLogFilter.QUIET_NANOS;
        ratis.warn("cannot reach {}", "b");

        assertThat(lines())
                .containsExactly(
                        "cannot reach b",
                        "suppressed lines like the next one of " + ratis.getName() + ": 3599",
                        "cannot reach b",
                        "cannot reach c",
                        "cannot reach b");
    }

    @Test
    void throttlesLinesThatDifferInTheirIdsButNoOthers() {
        for (int id = 0; id < 1_000; id++) {
            ratis.error("request " + Integer.toHexString(id) + " failed", new IOException("refused"));
        }
        assertThat(lines()).hasSize(10);

        ratis.error("request 1 failed", new OutOfMemoryError());
        context.getLogger("io.leveret.node").warn("ours");
        context.getLogger("io.leveret.node").warn("ours");
        assertThat(lines()).hasSize(13);
    }

    private List<String> lines() {
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
