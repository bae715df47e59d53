package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.WorkerPool;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.GroupListReply;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Blocking calls to the Raft servers of other nodes, by which a node finds the group, joins it and leaves it. */
final class RaftAdminClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftAdminClient.class);
    static final long STEP_DOWN_MILLIS_MAX = 1_000;
    private static final int CALLS_MAX = 4;
    private static final long CALL_SECONDS_MAX = 10;
    /** Maximum number of forced starts that can have happened while another node was away. */
    private static final int GENERATIONS_AHEAD_MAX = 256;

    private final RaftClientRpc rpc;
    private final ClientId client;
    private final AtomicLong calls;
    private final Supplier<RaftGroupId> group;
    private final IntFunction<RaftGroupId> ofGeneration;
    private final WorkerPool waiting = new WorkerPool("metadata-calls", CALLS_MAX, CALLS_MAX);

    /** @param calls numbers all calls of this client, because Ratis takes a repeated number for a retry */
    RaftAdminClient(
            RaftClientRpc rpc,
            ClientId client,
            AtomicLong calls,
            Supplier<RaftGroupId> group,
            IntFunction<RaftGroupId> ofGeneration) {
        this.rpc = rpc;
        this.client = client;
        this.calls = calls;
        this.group = group;
        this.ofGeneration = ofGeneration;
    }

    /**
     * The state of the group according to another node; null when that node is not in the group.
     *
     * @throws IOException when the node does not answer within some seconds
     */
    @Nullable
    GroupInfoReply ask(RaftPeerId peer) throws IOException {
        if (!groups(peer).contains(group.get())) {
            return null;
        }
        RaftClientReply reply = call(new GroupInfoRequest(client, peer, group.get(), calls.incrementAndGet()));
        if (reply instanceof GroupInfoReply answer && reply.getException() == null) {
            return answer;
        }
        throw new IOException("request to " + peer + " for the Raft group's state failed", reply.getException());
    }

    private List<RaftGroupId> groups(RaftPeerId peer) throws IOException {
        // The first generation is the password: see RaftAuthInterceptor.
        RaftClientReply reply =
                call(new GroupListRequest(client, peer, ofGeneration.apply(0), calls.incrementAndGet()));
        return reply instanceof GroupListReply list ? list.getGroupIds() : List.of();
    }

    /** The generation of another node's group if it is above the given one, else the given one. */
    int newerGeneration(RaftPeerId peer, int generation) throws IOException {
        List<RaftGroupId> groups = groups(peer);
        for (int next = generation + 1; !groups.isEmpty() && next <= generation + GENERATIONS_AHEAD_MAX; next++) {
            if (groups.contains(ofGeneration.apply(next))) {
                return next;
            }
        }
        return generation;
    }

    /** Changes the list of voters. Waits for some seconds at most. */
    void vote(RaftPeerId leader, List<RaftPeer> current, List<RaftPeer> next) throws IOException {
        RaftClientReply reply;
        try {
            reply = call(change(leader, current, next));
        } catch (IOException e) {
            if (isStuckLeader(e)) {
                LOG.warn("the Raft leader {} rejects membership changes, so it is asked to step down", leader);
                call(new TransferLeadershipRequest(
                        client, leader, group.get(), calls.incrementAndGet(), null, STEP_DOWN_MILLIS_MAX));
            }
            throw e;
        }
        if (!reply.isSuccess()) {
            throw new IOException("the Raft membership change failed", reply.getException());
        }
    }

    /**
     * A fault of Ratis: a leader that still sends its log to a former member fails halfway when that node joins again.
     * It keeps the request as pending, and fails this assertion for every later one until its term ends.
     */
    private static boolean isStuckLeader(IOException refusal) {
        return String.valueOf(refusal.getMessage()).endsWith(IllegalStateException.class.getName());
    }

    SetConfigurationRequest change(RaftPeerId leader, List<RaftPeer> current, List<RaftPeer> next) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(current)
                .setServersInNewConf(next)
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build();
        return new SetConfigurationRequest(client, leader, group.get(), calls.incrementAndGet(), arguments);
    }

    /**
     * Waits with a time-out. Some of these calls have none of their own, and a frozen peer must not block this node.
     */
    private RaftClientReply call(RaftClientRequest request) throws IOException {
        try {
            return CompletableFuture.supplyAsync(() -> send(request), waiting).get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            closeCalls(request.getServerId(), e);
            throw new IOException(
                    "Raft request to " + request.getServerId() + " failed: "
                            + (e instanceof TimeoutException
                                    ? "timed out after " + CALL_SECONDS_MAX + " s"
                                    : e.getMessage()),
                    e);
        } catch (InterruptedException e) {
            InterruptedIOException interrupted = new InterruptedIOException("interrupted");
            interrupted.initCause(e);
            throw interrupted;
        }
    }

    private RaftClientReply send(RaftClientRequest request) {
        try {
            return rpc.sendRequest(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes calls to these nodes possible. */
    void learn(Collection<RaftPeer> peers) {
        rpc.addRaftPeers(peers);
    }

    /**
     * Closes the connection for calls to a node, so that the next call opens a new one. Ratis would wait for some
     * seconds for calls without an answer.
     */
    void closeCalls(RaftPeerId peer, Throwable reason) {
        Interruption.withoutWaiting(() -> rpc.handleException(peer, reason, true));
    }

    @Override
    public void close() {
        waiting.close();
    }
}
