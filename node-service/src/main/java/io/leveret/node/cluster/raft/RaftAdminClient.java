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

/** Blocking RPCs to other nodes' Raft servers, used to find, join and leave the group. */
final class RaftAdminClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftAdminClient.class);
    static final long STEP_DOWN_TIMEOUT_MILLIS = 1_000;
    private static final int MAX_CONCURRENT_CALLS = 4;
    private static final long CALL_TIMEOUT_SECONDS = 10;
    /** Maximum number of forced boots that can have happened while a node was away. */
    private static final int MAX_GENERATIONS_AHEAD = 256;

    private final RaftClientRpc rpc;
    private final ClientId clientId;
    private final AtomicLong callIds;
    private final Supplier<RaftGroupId> groupId;
    private final IntFunction<RaftGroupId> groupIdOf;
    private final WorkerPool pool = new WorkerPool("metadata-calls", MAX_CONCURRENT_CALLS, MAX_CONCURRENT_CALLS);

    /** @param callIds shared by all of this client's calls, because Ratis treats a repeated id as a retry */
    RaftAdminClient(
            RaftClientRpc rpc,
            ClientId clientId,
            AtomicLong callIds,
            Supplier<RaftGroupId> groupId,
            IntFunction<RaftGroupId> groupIdOf) {
        this.rpc = rpc;
        this.clientId = clientId;
        this.callIds = callIds;
        this.groupId = groupId;
        this.groupIdOf = groupIdOf;
    }

    /** Returns a peer's view of the group, or null if it is not in the group. Times out after a few seconds. */
    @Nullable
    GroupInfoReply getGroupInfo(RaftPeerId peer) throws IOException {
        if (!listGroups(peer).contains(groupId.get())) {
            return null;
        }
        RaftClientReply reply = call(new GroupInfoRequest(clientId, peer, groupId.get(), callIds.incrementAndGet()));
        if (reply instanceof GroupInfoReply groupInfo && reply.getException() == null) {
            return groupInfo;
        }
        throw new IOException("request to " + peer + " for the Raft group's state failed", reply.getException());
    }

    private List<RaftGroupId> listGroups(RaftPeerId peer) throws IOException {
        // The group id of generation 0 is derived from the secret, and authenticates the call. See RaftAuthInterceptor.
        RaftClientReply reply =
                call(new GroupListRequest(clientId, peer, groupIdOf.apply(0), callIds.incrementAndGet()));
        if (reply instanceof GroupListReply list && reply.getException() == null) {
            return list.getGroupIds();
        }
        throw new IOException("request to " + peer + " for its Raft groups failed", reply.getException());
    }

    /** Returns the higher of the peer's cluster generation and the given generation. */
    int newerGeneration(RaftPeerId peer, int generation) throws IOException {
        List<RaftGroupId> groups = listGroups(peer);
        for (int candidate = generation + 1;
                !groups.isEmpty() && candidate <= generation + MAX_GENERATIONS_AHEAD;
                candidate++) {
            if (groups.contains(groupIdOf.apply(candidate))) {
                return candidate;
            }
        }
        return generation;
    }

    /** Changes the list of voters. Blocks for a few seconds at most. */
    void changeVoters(RaftPeerId leader, List<RaftPeer> currentVoters, List<RaftPeer> newVoters) throws IOException {
        RaftClientReply reply;
        try {
            reply = call(newConfigRequest(leader, currentVoters, newVoters));
        } catch (IOException e) {
            if (isStuckLeader(e)) {
                LOG.warn("the Raft leader {} rejects membership changes, so it is asked to step down", leader);
                call(new TransferLeadershipRequest(
                        clientId, leader, groupId.get(), callIds.incrementAndGet(), null, STEP_DOWN_TIMEOUT_MILLIS));
            }
            throw e;
        }
        if (!reply.isSuccess()) {
            throw new IOException("the Raft membership change failed", reply.getException());
        }
    }

    /**
     * Detects a Ratis bug: a leader that still replicates to a former member fails halfway when that node rejoins. The
     * request stays pending, and every later one fails an assertion until the leader's term ends.
     */
    private static boolean isStuckLeader(IOException failure) {
        return String.valueOf(failure.getMessage()).endsWith(IllegalStateException.class.getName());
    }

    SetConfigurationRequest newConfigRequest(
            RaftPeerId leader, List<RaftPeer> currentVoters, List<RaftPeer> newVoters) {
        SetConfigurationRequest.Arguments args = SetConfigurationRequest.Arguments.newBuilder()
                .setServersInCurrentConf(currentVoters)
                .setServersInNewConf(newVoters)
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .build();
        return new SetConfigurationRequest(clientId, leader, groupId.get(), callIds.incrementAndGet(), args);
    }

    /** Sends a request and enforces a timeout, which some Ratis calls lack, so a frozen peer cannot block this node. */
    private RaftClientReply call(RaftClientRequest request) throws IOException {
        try {
            return CompletableFuture.supplyAsync(() -> send(request), pool).get(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            closeConnection(request.getServerId(), e);
            throw new IOException(
                    "Raft request to " + request.getServerId() + " failed: "
                            + (e instanceof TimeoutException
                                    ? "timed out after " + CALL_TIMEOUT_SECONDS + " s"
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

    /** Registers the peers' addresses with the RPC client. */
    void addPeers(Collection<RaftPeer> peers) {
        rpc.addRaftPeers(peers);
    }

    /** Closes the connection to a peer without waiting for pending calls. The next call opens a new connection. */
    void closeConnection(RaftPeerId peer, Throwable reason) {
        Interruption.runInterrupted(() -> rpc.handleException(peer, reason, true));
    }

    @Override
    public void close() {
        pool.close();
    }
}
