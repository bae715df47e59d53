package io.leveret.node.cluster.lease;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.metadata.TransientExchangeRestorer;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.placement.Liveness;
import io.leveret.node.cluster.raft.MetadataPropagation;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the routing lease protocol to this node's metadata store and peer transport. Thread-safe. */
public final class LeaseService implements MetadataPropagation {
    private static final Duration BARRIER_MARGIN = Duration.ofSeconds(10);

    private final RatisMetadataStore store;
    private final Liveness liveness;
    private final TransientExchangeRestorer restorer;
    private final Supplier<? extends CompletionStage<?>> durability;
    private final SerialExecutor executor;
    private final SerialExecutor renewalExecutor;
    private final LeaseGrantor grantor;
    private final PeerRequests leaseRequests;
    private final PeerRequests barrierRequests;
    private final RoutingLease lease;
    private final MetadataBarrier barrier;
    private volatile boolean wasEnabledAtStart;

    /** {@code durability} completes once this node's changes would survive a takeover by a standby process. */
    public record Dependencies(
            RatisMetadataStore store,
            PeerTransport transport,
            Liveness liveness,
            TransientExchangeRestorer restorer,
            Supplier<? extends CompletionStage<?>> durability,
            SerialExecutor executor,
            NodeClock clock) {}

    /**
     * Registers with the transport, which must not have started yet. A publish waits up to {@code maxWait} for the
     * lease. {@code tickTime} is the failure detection time, which a definition change may have to wait for if an
     * unresponsive node does not use leases. {@code renewalExecutor} must not be shared with clients or queues.
     */
    public LeaseService(Dependencies deps, SerialExecutor renewalExecutor, Duration maxWait, Duration tickTime) {
        store = deps.store();
        liveness = deps.liveness();
        restorer = deps.restorer();
        durability = deps.durability();
        executor = deps.executor();
        this.renewalExecutor = renewalExecutor;
        LeaseContext context = new StoreContext();
        grantor = new LeaseGrantor(context, deps.clock());
        lease = new RoutingLease(context, renewalExecutor, deps.clock(), maxWait.toNanos());
        barrier = new MetadataBarrier(
                context,
                grantor,
                executor,
                deps.clock(),
                tickTime.plus(BARRIER_MARGIN).toNanos());
        // Use the replication traffic class, so that a backlog of client traffic cannot make the lease expire.
        leaseRequests = PeerRequests.register(
                deps.transport(), PeerServiceId.ROUTING_LEASE, TrafficClass.LIVE, executor, grantor::onLeaseRequest);
        barrierRequests = PeerRequests.register(
                deps.transport(),
                PeerServiceId.METADATA_APPLIED,
                executor,
                (peer, request) -> grantor.onBarrierRequest(request));
    }

    /** Starts renewing the lease. The store must have caught up with a majority. */
    public void start() {
        wasEnabledAtStart = isEnabled();
        lease.start();
    }

    private boolean isEnabled() {
        return store.cluster().isEnabled(Feature.ROUTING_LEASE);
    }

    /** Permanently releases this node's routing lease, and notifies the other nodes. */
    public void release() {
        lease.release();
    }

    @Override
    public @Nullable ClusterImage currentImage() {
        if (!lease.isValid()) {
            return null;
        }
        ClusterImage image = store.cluster();
        return restorer.isComplete(image) ? image : null;
    }

    @Override
    public CompletionStage<?> whenCurrent() {
        // Leave the renewal thread, which thousands of waiting callers would hold up.
        return lease.whenValid()
                .whenCompleteAsync((valid, failure) -> {}, executor)
                .thenCompose(valid -> restorer.whenComplete());
    }

    @Override
    public CompletionStage<?> whenPropagated() {
        return barrier.whenPropagated()
                .thenCompose(propagated -> durability.get().thenApply(ignored -> null));
    }

    @Override
    public void announce(LogPosition entry) {
        barrier.announce(entry);
    }

    @Override
    public CompletionStage<ByteBuffer> onLeaseRenewal(ByteBuffer request) {
        return grantor.onRaftRenewal(request);
    }

    private final class StoreContext implements LeaseContext {
        @Override
        public NodeName localNode() {
            return store.localNode();
        }

        @Override
        public Set<NodeName> voters() {
            return store.voters();
        }

        @Override
        public Map<NodeName, PeerState> brokers() {
            Map<NodeName, PeerState> brokers = new HashMap<>();
            for (ClusterNode node : store.cluster().nodes().values()) {
                if (!node.isWitness() && !node.name().equals(localNode())) {
                    brokers.put(node.name(), state(node));
                }
            }
            return brokers;
        }

        private PeerState state(ClusterNode node) {
            if (liveness.hasExited(node.name(), node.boot())) {
                return PeerState.EXITED;
            }
            return node.isLive() ? PeerState.LIVE : PeerState.DOWN;
        }

        @Override
        public boolean isLeaseEnabled() {
            return isEnabled();
        }

        @Override
        public boolean wasLeaseEnabledAtStart() {
            return wasEnabledAtStart;
        }

        @Override
        public boolean hasCaughtUp() {
            return store.hasCaughtUp();
        }

        @Override
        public LogPosition definitionsVersion() {
            return store.definitionsVersion();
        }

        @Override
        public CompletionStage<?> whenApplied(LogPosition position) {
            return store.whenApplied(position);
        }

        @Override
        public CompletionStage<PeerResponse> send(
                NodeName peer, PeerServiceId service, ByteBuffer request, long timeoutNanos) {
            return service == PeerServiceId.ROUTING_LEASE
                    ? leaseRequests
                            .request(peer, request, timeoutNanos)
                            .thenApplyAsync(response -> response, renewalExecutor)
                    : barrierRequests.request(peer, request, timeoutNanos);
        }

        @Override
        public CompletionStage<PeerResponse> sendOverRaft(NodeName voter, ByteBuffer request) {
            if (!store.cluster().isEnabled(Feature.LEASE_OVER_RAFT)) {
                return CompletableFuture.completedFuture(new PeerResponse.NotSent());
            }
            return store.sendLeaseRenewal(voter, request)
                    .handleAsync(
                            (grant, failure) -> failure == null
                                    ? new PeerResponse.Success(grant)
                                    : new PeerResponse.Unknown(Causes.describe(failure)),
                            renewalExecutor);
        }
    }
}
