package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.raft.MemberState.Stage;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.SetConfigurationRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft server of this node, and the requests to it and to the Raft leader. It does not retry. It does
 * not use RaftClient, because ordered calls of a RaftClient fail all together, and its other calls block one thread
 * each.
 */
final class LocalRaftServer implements RaftOperations, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalRaftServer.class);
    private static final long SNAPSHOT_MILLIS_MAX = 30_000;

    private static final long STEP_DOWN_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final byte[] NOTHING = {};

    private final String clusterName;
    /**
     * The generation changes only while this node has no data. Then the node takes the generation of the cluster that
     * it finds.
     */
    private volatile RaftGroupId groupId;

    private final RaftPeerId self;
    private final RaftServer server;
    private final InetSocketAddress listenAddress;
    private final RaftClientRpc rpc;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final List<RaftPeer> voters;
    private final ElectionPolicy candidacy = new ElectionPolicy();
    private final RaftAddressUpdater addresses = new RaftAddressUpdater();
    private long lastStepDown;
    private int stepDowns;
    private final RaftAdminClient peers;
    private final TermCheck termCheck = new TermCheck(this::requestTerm);

    /** @param answering see {@link RaftAuthInterceptor} */
    LocalRaftServer(MetadataSettings settings, MemberState state, StateMachine.Registry machines, Runnable answering)
            throws IOException {
        RaftNameResolverProvider.register();
        RaftProperties properties = RaftTuning.of(settings);
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        clusterName = settings.clusterName();
        groupId = MetadataSettings.groupId(clusterName, state.generation());
        self = RaftPeerId.valueOf(settings.node().value());
        listenAddress =
                new InetSocketAddress(settings.listenAddress(), settings.self().port());
        voters = settings.voters().stream().map(LocalRaftServer::peer).toList();
        Parameters parameters = parameters(settings, answering);
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(self)
                .setProperties(properties)
                .setParameters(parameters)
                .setStateMachineRegistry(machines);
        if (state.stage() == Stage.VOTER || state.stage() == Stage.LEARNER) {
            // The stored configuration replaces this one as soon as the group has agreed on one.
            builder.setGroup(group(state.stage() == Stage.VOTER)).setOption(RaftStorage.StartupOption.RECOVER);
        }
        server = builder.build();
        rpc = new GrpcFactory(parameters).newRaftClientRpc(client, properties);
        rpc.addRaftPeers(voters);
        addresses.of(server, rpc);
        peers = new RaftAdminClient(
                rpc, client, calls, () -> groupId, each -> MetadataSettings.groupId(settings.clusterName(), each));
    }

    private Parameters parameters(MetadataSettings settings, Runnable answering) {
        Parameters parameters = new Parameters();
        RaftAuthInterceptor guard = new RaftAuthInterceptor(
                MetadataSettings.groupId(settings.clusterName(), 0),
                () -> {
                    candidacy.review();
                    answering.run();
                },
                () -> RaftFsyncs.renamed(server, groupId),
                this::receiving);
        TlsMaterial tls = settings.tls();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (server, services) -> (tls == null ? server : server.sslContext(RaftTls.server(tls))).intercept(guard));
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(parameters, RaftTls.clients(tls));
        }
        return parameters;
    }

    private void receiving(Object request) {
        if (request instanceof SetConfigurationRequestProto change && isOwnGroup(change.getRpcRequest())) {
            // The Raft leader calls a node that joins before the log has its address.
            addresses.update(ProtoUtils.toRaftPeers(change.getPeersList()));
        } else if (request instanceof InstallSnapshotRequestProto snapshot && isOwnGroup(snapshot.getServerRequest())) {
            // Ratis would install a snapshot that ends within this node's log, and then fail at the next entry. It
            // declines one that ends at a commit, and all that is in a snapshot is committed.
            RaftServer.Division division = division();
            if (division != null) {
                FollowerCommitAdvancer.commit(
                        division, TermIndex.valueOf(snapshot.getSnapshotChunk().getTermIndex()));
            }
        }
    }

    private boolean isOwnGroup(RaftRpcRequestProto request) {
        return request.getRaftGroupId().getId().equals(groupId.toByteString());
    }

    static RaftPeer peer(Voter voter) {
        return RaftPeer.newBuilder()
                .setId(voter.node().value())
                .setAddress(voter.host() + ":" + voter.port())
                .build();
    }

    void start() throws IOException {
        requireFree(listenAddress);
        server.start();
        candidacy.begin(division());
    }

    /** Ratis would call {@code System.exit}, whose hook waits for this thread to finish the start. */
    private static void requireFree(InetSocketAddress address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
        } catch (IOException e) {
            throw new ListenException("Raft", address, e);
        }
    }

    private RaftGroup group(boolean isMember) {
        return isMember ? RaftGroup.valueOf(groupId, voters) : RaftGroup.valueOf(groupId);
    }

    RaftPeerId self() {
        return self;
    }

    List<RaftPeer> voters() {
        return voters;
    }

    RaftServer.@Nullable Division division() {
        try {
            return server.getDivision(groupId);
        } catch (IOException e) {
            // The node has no group yet, or was removed from it.
            return null;
        }
    }

    /** Ratis closes its group after an exception in one of its threads, and tells nobody. */
    boolean hasEnded() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    @Override
    public boolean isLeader() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().isLeader();
    }

    /** Whether this node leads, and has applied all entries of earlier leaders. */
    boolean isReadyLeader() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().isLeaderReady();
    }

    @Override
    public @Nullable RaftPeerId leader() {
        RaftServer.Division division = division();
        if (division == null || division.getInfo().isCandidate()) {
            return null;
        }
        DivisionInfo information = division.getInfo();
        return information.isLeader() ? self : information.getLeaderId();
    }

    /** The voters as far as this node knows. */
    Collection<RaftPeer> members() {
        RaftServer.Division division = division();
        return division == null ? List.of() : division.getGroup().getPeers();
    }

    @Override
    public CompletableFuture<RaftClientReply> write(byte[] command, RaftPeerId leader) {
        RaftClientRequest request = request(leader, RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(ByteString.copyFrom(command)))
                .build();
        return leader.equals(self) ? local(request) : remote(request);
    }

    private CompletableFuture<RaftClientReply> remote(RaftClientRequest request) {
        rpc.addRaftPeers(members());
        return rpc.sendRequestAsyncUnordered(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                peers.closeCalls(request.getServerId(), failure);
            }
        });
    }

    /** Whether the node has answered this Raft leader within this time. False on other nodes. */
    boolean isAnsweredBy(RaftPeerId peer, Duration within) {
        RaftServer.Division division = division();
        return division != null
                && division.getInfo().isLeader()
                && division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                        .anyMatch(each -> each.getLastRpcElapsedTimeMs() < within.toMillis()
                                && peer.equals(RaftPeerId.valueOf(each.getId().getId())));
    }

    /** Replaces the connections to a node. What is under way on them fails, and is sent again on the new ones. */
    void reconnect(RaftPeerId peer) {
        IOException reason = new IOException("the connection to " + peer + " was replaced by a new one");
        Interruption.withoutWaiting(() -> server.getServerRpc().handleException(peer, reason, true));
        peers.closeCalls(peer, reason);
    }

    /** Completes when this node has applied everything that was agreed before the call. One thread. */
    CompletableFuture<RaftClientReply> barrier(long now) {
        RaftServer.Division division = division();
        long term = division == null ? 0 : division.getInfo().getCurrentTerm();
        RaftPeerId leader = leader();
        // The only voter would answer at once, while it still applies the log that it has found at its start.
        if (division == null || leader == null || (isLeader() && !isReadyLeader())) {
            return CompletableFuture.failedFuture(new IOException("no Raft leader has applied its log yet"));
        }
        CompletableFuture<RaftClientReply> read = local(request(self, RaftClientRequest.readRequestType())
                .setMessage(Message.EMPTY)
                .build());
        List<RaftPeerId> voterIds = members().stream().map(RaftPeer::getId).toList();
        return termCheck
                .verify(term, voterIds, List.of(self, leader), now)
                .thenCompose(verified -> read)
                .thenCompose(reply -> division.getInfo().getCurrentTerm() == term
                        ? read
                        : CompletableFuture.failedFuture(new IOException("the Raft term changed during a read")));
    }

    private CompletableFuture<RaftClientReply> requestTerm(RaftPeerId voter) {
        return remote(request(voter, RaftClientRequest.staleReadRequestType(0))
                .setMessage(Message.EMPTY)
                .build());
    }

    /**
     * Appends an empty entry, so that the leader contacts its followers at once. A follower may hear of a commit before
     * it has written the entry. Without the empty entry it would hear of the commit again only with the next heartbeat.
     * A barrier would wait for that heartbeat, too.
     */
    void nudge() {
        RaftPeerId leader = leader();
        if (leader != null) {
            write(NOTHING, leader);
        }
    }

    private RaftClientRequest.Builder request(RaftPeerId to, RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(to)
                .setGroupId(groupId)
                .setCallId(calls.incrementAndGet())
                .setType(type);
    }

    private CompletableFuture<RaftClientReply> local(RaftClientRequest request) {
        try {
            return server.submitClientRequestAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Adds this node to the group, with an empty log. */
    void addGroup(boolean isMember) throws IOException {
        server.groupManagement(GroupManagementRequest.newAdd(client, self, calls.incrementAndGet(), group(isMember)));
        candidacy.begin(division());
    }

    void generation(int generation) {
        groupId = MetadataSettings.groupId(clusterName, generation);
    }

    /** Removes one of the voters. Only for the Raft leader. */
    CompletableFuture<Boolean> strikeOut(RaftPeerId voter) {
        List<RaftPeer> current = List.copyOf(members());
        List<RaftPeer> next =
                current.stream().filter(each -> !each.getId().equals(voter)).toList();
        if (next.size() == current.size()) {
            return CompletableFuture.completedFuture(true);
        }
        try {
            return server.setConfigurationAsync(peers.change(self, current, next))
                    .handle((reply, failure) -> failure == null && reply.isSuccess());
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    RaftPeer selfPeer() {
        return voters.stream()
                .filter(each -> each.getId().equals(self))
                .findFirst()
                .orElseThrow();
    }

    List<RaftPeer> others() {
        List<RaftPeer> others = new ArrayList<>(voters);
        others.removeIf(each -> each.getId().equals(self));
        return others;
    }

    /**
     * Gives up the leadership to another voter. The voter may be down, or may lack entries. Then this node still leads
     * after a second, and the next attempt asks another voter. Does nothing if this node does not lead, or has just tried.
     *
     * @return whether it tries
     */
    boolean stepDown(long nowNanos) {
        List<RaftPeerId> others = members().stream()
                .map(RaftPeer::getId)
                .filter(each -> !each.equals(self))
                .toList();
        int next = stepDowns % (others.size() + 1);
        // Without a successor this node becomes a follower, and may be elected again.
        return handOver(next < others.size() ? others.get(next) : null, nowNanos);
    }

    /** As {@link #stepDown}, to this voter. */
    boolean handOver(@Nullable RaftPeerId successor, long nowNanos) {
        if (!isLeader() || (stepDowns > 0 && nowNanos - lastStepDown < STEP_DOWN_NANOS)) {
            return false;
        }
        lastStepDown = nowNanos;
        stepDowns++;
        try {
            server.transferLeadershipAsync(new TransferLeadershipRequest(
                    client, self, groupId, calls.incrementAndGet(), successor, RaftAdminClient.STEP_DOWN_MILLIS_MAX));
        } catch (IOException e) {
            LOG.warn("cannot transfer the Raft leadership yet", e);
        }
        return true;
    }

    RaftAdminClient peers() {
        return peers;
    }

    RaftAddressUpdater addresses() {
        return addresses;
    }

    ElectionPolicy candidacy() {
        return candidacy;
    }

    /** Writes a snapshot at once. */
    CompletableFuture<RaftClientReply> takeSnapshot() {
        return server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                client, self, groupId, calls.incrementAndGet(), SNAPSHOT_MILLIS_MAX));
    }

    @Override
    public void close() throws IOException {
        try {
            peers.close();
            rpc.close();
        } finally {
            server.close();
        }
    }
}
