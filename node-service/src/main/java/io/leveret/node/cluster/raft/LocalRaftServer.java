package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.raft.MemberState.Stage;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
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
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps this node's Raft server, and sends requests to it and to the Raft leader, without retries. RaftClient is not
 * used, because its ordered calls all fail together, and its other calls each block a thread.
 */
final class LocalRaftServer implements RaftOperations, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalRaftServer.class);
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 30_000;

    private static final long STEP_DOWN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final byte[] EMPTY_ENTRY = {};

    private final String clusterName;
    /** The Raft group id. Changes only if this node has no data yet, and finds a cluster of a later generation. */
    private volatile RaftGroupId groupId;

    private final RaftPeerId self;
    private final RaftServer server;
    private final InetSocketAddress listenAddress;
    private final RaftClientRpc rpc;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final List<RaftPeer> initialVoters;
    private final ElectionPolicy electionPolicy = new ElectionPolicy();
    private final RaftAddressUpdater addressUpdater = new RaftAddressUpdater();
    private final RaftShutdownFilter shutdownFilter = new RaftShutdownFilter();
    private long lastStepDownNanos;
    private int stepDownCount;
    private final RaftAdminClient adminClient;
    private final TermCheck termCheck = new TermCheck(voter -> sendRemote(newStaleRead(voter, Message.EMPTY)));

    /** @param onResponse runs before each response that this Raft server sends; see {@link RaftAuthInterceptor} */
    LocalRaftServer(
            MetadataSettings settings, MemberState state, StateMachine.Registry stateMachines, Runnable onResponse)
            throws IOException {
        RaftNameResolverProvider.register();
        RaftProperties properties = RaftTuning.of(settings);
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        clusterName = settings.clusterName();
        groupId = MetadataSettings.groupId(clusterName, state.generation());
        self = RaftPeerId.valueOf(settings.node().value());
        listenAddress = new InetSocketAddress(
                settings.listenAddress(), settings.localVoter().port());
        initialVoters =
                settings.voters().stream().map(LocalRaftServer::toRaftPeer).toList();
        Parameters params = buildParameters(settings, onResponse);
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(self)
                .setProperties(properties)
                .setParameters(params)
                .setStateMachineRegistry(stateMachines);
        if (state.stage() == Stage.VOTER || state.stage() == Stage.LEARNER) {
            // Only the initial configuration: the one in the Raft log takes precedence as soon as there is one.
            builder.setGroup(buildGroup(state.stage() == Stage.VOTER)).setOption(RaftStorage.StartupOption.RECOVER);
        }
        server = builder.build();
        rpc = new GrpcFactory(params).newRaftClientRpc(clientId, properties);
        rpc.addRaftPeers(initialVoters);
        addressUpdater.attach(server, rpc);
        adminClient = new RaftAdminClient(
                rpc,
                clientId,
                callIds,
                () -> groupId,
                generation -> MetadataSettings.groupId(settings.clusterName(), generation));
    }

    private Parameters buildParameters(MetadataSettings settings, Runnable onResponse) {
        Parameters params = new Parameters();
        RaftAuthInterceptor interceptor = new RaftAuthInterceptor(
                MetadataSettings.groupId(settings.clusterName(), 0),
                () -> {
                    electionPolicy.updateEligibility();
                    onResponse.run();
                },
                () -> RaftFsyncs.fsyncAfterRename(server, groupId),
                this::onRequest);
        TlsMaterial tls = settings.tls();
        GrpcConfigKeys.Server.setServicesCustomizer(
                params,
                (server, services) -> (tls == null ? server : server.sslContext(RaftTls.serverContext(tls)))
                        .intercept(new VoteResponseInterceptor())
                        .intercept(interceptor)
                        .addTransportFilter(shutdownFilter));
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(params, RaftTls.clientConfig(tls));
        }
        return params;
    }

    private boolean onRequest(Object request, Consumer<Object> ratis) {
        if (request instanceof SetConfigurationRequestProto change && isOwnGroup(change.getRpcRequest())) {
            // The Raft leader contacts a joining node before the log contains its address.
            addressUpdater.update(ProtoUtils.toRaftPeers(change.getPeersList()));
        } else if (request instanceof InstallSnapshotRequestProto snapshot && isOwnGroup(snapshot.getServerRequest())) {
            RaftServer.Division division = division();
            if (division == null) {
                return false;
            } else if (division.getStateMachine() instanceof MetadataStateMachine stateMachine) {
                return stateMachine.receiveSnapshotChunk(division, snapshot, ratis);
            }
        }
        ratis.accept(request);
        return true;
    }

    private boolean isOwnGroup(RaftRpcRequestProto request) {
        return request.getRaftGroupId().getId().equals(groupId.toByteString());
    }

    static RaftPeer toRaftPeer(Voter voter) {
        return RaftPeer.newBuilder()
                .setId(voter.node().value())
                .setAddress(voter.host() + ":" + voter.port())
                .build();
    }

    void start() throws IOException {
        requirePortFree(listenAddress);
        server.start();
        electionPolicy.start(division());
    }

    /** Fails if the port is in use. Ratis would call {@code System.exit}, whose hook waits for this thread. */
    private static void requirePortFree(InetSocketAddress address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
        } catch (IOException e) {
            throw new ListenException("Raft", address, e);
        }
    }

    private RaftGroup buildGroup(boolean isMember) {
        return isMember ? RaftGroup.valueOf(groupId, initialVoters) : RaftGroup.valueOf(groupId);
    }

    RaftPeerId self() {
        return self;
    }

    RaftServer.@Nullable Division division() {
        try {
            return server.getDivision(groupId);
        } catch (IOException e) {
            // The node has no group yet, or was removed from it.
            return null;
        }
    }

    /** Whether Ratis has closed the group, which it does silently after an exception in one of its threads. */
    boolean isGroupClosed() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().getLifeCycleState().isClosingOrClosed();
    }

    @Override
    public boolean isLeader() {
        RaftServer.Division division = division();
        return division != null && division.getInfo().isLeader();
    }

    /** Whether this node is the leader, and has applied all entries from earlier terms. */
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
        DivisionInfo info = division.getInfo();
        return info.isLeader() ? self : info.getLeaderId();
    }

    /** Returns the voters in this node's latest configuration. */
    Collection<RaftPeer> currentVoters() {
        RaftServer.Division division = division();
        return division == null ? List.of() : division.getGroup().getPeers();
    }

    @Override
    public CompletableFuture<RaftClientReply> write(byte[] command, RaftPeerId leader) {
        RaftClientRequest request = newRequest(leader, RaftClientRequest.writeRequestType())
                .setMessage(Message.valueOf(ByteString.copyFrom(command)))
                .build();
        return leader.equals(self) ? sendLocal(request) : sendRemote(request);
    }

    private CompletableFuture<RaftClientReply> sendRemote(RaftClientRequest request) {
        rpc.addRaftPeers(currentVoters());
        return rpc.sendRequestAsyncUnordered(request).whenComplete((reply, failure) -> {
            if (failure != null) {
                adminClient.closeConnection(request.getServerId(), failure);
            }
        });
    }

    /** Whether the peer has responded within the given time. Always false unless this node is the Raft leader. */
    boolean hasRecentResponseFrom(RaftPeerId peer, Duration maxAge) {
        RaftServer.Division division = division();
        return division != null
                && division.getInfo().isLeader()
                && division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                        .anyMatch(follower -> follower.getLastRpcElapsedTimeMs() < maxAge.toMillis()
                                && peer.equals(
                                        RaftPeerId.valueOf(follower.getId().getId())));
    }

    /** Replaces the connections to a peer. In-flight requests fail, and are resent on the new connections. */
    void reconnect(RaftPeerId peer) {
        IOException reason = new IOException("the connection to " + peer + " was replaced by a new one");
        Interruption.runInterrupted(() -> server.getServerRpc().handleException(peer, reason, true));
        adminClient.closeConnection(peer, reason);
    }

    /** Completes when this node has applied everything that was committed before the call. Not thread-safe. */
    CompletableFuture<RaftClientReply> barrier(long now) {
        RaftServer.Division division = division();
        long term = division == null ? 0 : division.getInfo().getCurrentTerm();
        RaftPeerId leader = leader();
        // A sole voter would respond immediately, while it is still applying the log that it found at startup.
        if (division == null || leader == null || (isLeader() && !isReadyLeader())) {
            return CompletableFuture.failedFuture(new IOException("no Raft leader has applied its log yet"));
        }
        CompletableFuture<RaftClientReply> read = sendLocal(newRequest(self, RaftClientRequest.readRequestType())
                .setMessage(Message.EMPTY)
                .build());
        List<RaftPeerId> voterIds =
                currentVoters().stream().map(RaftPeer::getId).toList();
        return termCheck
                .verify(term, voterIds, List.of(self, leader), now)
                .thenCompose(verified -> read)
                .thenCompose(reply -> division.getInfo().getCurrentTerm() == term
                        ? read
                        : CompletableFuture.failedFuture(new IOException("the Raft term changed during a read")));
    }

    /** Queries a voter's state machine directly. Fails if the response is empty, and never throws. */
    CompletableFuture<ByteBuffer> query(RaftPeerId voter, ByteBuffer request) {
        return CompletableFuture.completedFuture(Message.valueOf(ByteString.copyFrom(request)))
                .thenCompose(message -> {
                    // A failure leaves the connection open: overlapping queries would each abort the proposals on its
                    // successor.
                    rpc.addRaftPeers(currentVoters());
                    return rpc.sendRequestAsyncUnordered(newStaleRead(voter, message));
                })
                .thenApply(reply -> {
                    if (!reply.isSuccess() || reply.getMessage().getContent().isEmpty()) {
                        throw new IllegalStateException(voter + " refused the query", reply.getException());
                    }
                    return reply.getMessage().getContent().asReadOnlyByteBuffer();
                });
    }

    private RaftClientRequest newStaleRead(RaftPeerId voter, Message message) {
        return newRequest(voter, RaftClientRequest.staleReadRequestType(0))
                .setMessage(message)
                .build();
    }

    /**
     * Appends an empty entry, so that the leader contacts its followers immediately. A follower that is notified of a
     * commit before it has written the entry would otherwise wait for the next heartbeat, and so would a barrier.
     */
    void nudge() {
        RaftPeerId leader = leader();
        if (leader != null) {
            write(EMPTY_ENTRY, leader);
        }
    }

    private RaftClientRequest.Builder newRequest(RaftPeerId target, RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(target)
                .setGroupId(groupId)
                .setCallId(callIds.incrementAndGet())
                .setType(type);
    }

    private CompletableFuture<RaftClientReply> sendLocal(RaftClientRequest request) {
        try {
            return server.submitClientRequestAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Adds this node to the group, with an empty log. */
    void addGroup(boolean isMember) throws IOException {
        server.groupManagement(
                GroupManagementRequest.newAdd(clientId, self, callIds.incrementAndGet(), buildGroup(isMember)));
        electionPolicy.start(division());
    }

    void setGeneration(int generation) {
        groupId = MetadataSettings.groupId(clusterName, generation);
    }

    /** Removes a voter. Must be called on the Raft leader. */
    CompletableFuture<Boolean> removeVoter(RaftPeerId voter) {
        List<RaftPeer> current = List.copyOf(currentVoters());
        List<RaftPeer> remaining =
                current.stream().filter(peer -> !peer.getId().equals(voter)).toList();
        if (remaining.size() == current.size()) {
            return CompletableFuture.completedFuture(true);
        }
        try {
            return server.setConfigurationAsync(adminClient.newConfigRequest(self, current, remaining))
                    .handle((reply, failure) -> failure == null && reply.isSuccess());
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    RaftPeer selfPeer() {
        return initialVoters.stream()
                .filter(peer -> peer.getId().equals(self))
                .findFirst()
                .orElseThrow();
    }

    List<RaftPeer> otherInitialVoters() {
        List<RaftPeer> others = new ArrayList<>(initialVoters);
        others.removeIf(peer -> peer.getId().equals(self));
        return others;
    }

    /**
     * Transfers the Raft leadership to another voter. If that voter is down or lagging, this node stays the leader, and
     * the next call picks another voter. Returns false without an attempt if this node is not the leader, or if the
     * previous attempt was too recent.
     */
    boolean stepDown(long nowNanos) {
        List<RaftPeerId> others = currentVoters().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(self))
                .toList();
        int successorIndex = stepDownCount % (others.size() + 1);
        // Without a successor this node becomes a follower, and may be elected again.
        return transferLeadership(successorIndex < others.size() ? others.get(successorIndex) : null, nowNanos);
    }

    /** Like {@link #stepDown}, with the given successor. */
    boolean transferLeadership(@Nullable RaftPeerId successor, long nowNanos) {
        if (!isLeader() || (stepDownCount > 0 && nowNanos - lastStepDownNanos < STEP_DOWN_INTERVAL_NANOS)) {
            return false;
        }
        lastStepDownNanos = nowNanos;
        stepDownCount++;
        try {
            server.transferLeadershipAsync(new TransferLeadershipRequest(
                    clientId,
                    self,
                    groupId,
                    callIds.incrementAndGet(),
                    successor,
                    RaftAdminClient.STEP_DOWN_TIMEOUT_MILLIS));
        } catch (IOException e) {
            LOG.warn("cannot transfer the Raft leadership yet", e);
        }
        return true;
    }

    RaftAdminClient adminClient() {
        return adminClient;
    }

    RaftAddressUpdater addressUpdater() {
        return addressUpdater;
    }

    ElectionPolicy electionPolicy() {
        return electionPolicy;
    }

    CompletableFuture<RaftClientReply> takeSnapshot() {
        return server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                clientId, self, groupId, callIds.incrementAndGet(), SNAPSHOT_TIMEOUT_MILLIS));
    }

    @Override
    public void close() throws IOException {
        try {
            adminClient.close();
            rpc.close();
        } finally {
            shutdownFilter.rejectNewConnections();
            RaftServer.Division division = division();
            if (division != null) {
                RatisInternals.stopCacheEviction(division);
            }
            server.close();
        }
    }
}
