package io.leveret.node.cluster.lease;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.cluster.lease.LeaseContext.PeerState;
import io.leveret.node.cluster.lease.LeaseGrantor.Ack;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Waits until no node can route messages with definitions older than this node's. Each other broker must have applied
 * them, have exited, or have lost its {@link RoutingLease}. Otherwise a publish through that node could miss a new
 * binding, and be confirmed although it was dropped.
 *
 * <p>Only one round of requests is in flight at a time, shared by all callers whose definitions version it covers.
 * Thread-safe. Holds one entry per waiting caller.
 */
final class MetadataBarrier {
    private final LeaseContext context;
    private final LeaseGrantor grantor;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final long timeoutNanos;

    /** The latest definitions version for which no node can still be routing with an older one. */
    private volatile @Nullable LogPosition propagatedVersion;

    private @Nullable Round currentRound;
    private List<CompletableFuture<@Nullable Void>> queuedCallers = new ArrayList<>();

    MetadataBarrier(
            LeaseContext context, LeaseGrantor grantor, SerialExecutor executor, NodeClock clock, long timeoutNanos) {
        this.context = context;
        this.grantor = grantor;
        this.executor = executor;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Completes when no node can route with definitions older than the current ones. Fails with
     * {@link DefinitionsUnavailableException} if that is still uncertain after the timeout.
     */
    CompletionStage<@Nullable Void> whenPropagated() {
        LogPosition version = context.definitionsVersion();
        if (version.equals(propagatedVersion)) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<@Nullable Void> caller = new CompletableFuture<>();
        executor.run(() -> {
            Round round = currentRound;
            if (round != null && round.version.equals(version)) {
                round.callers.add(caller);
            } else {
                queuedCallers.add(caller);
                startRound();
            }
        });
        return caller;
    }

    /** Notifies the live brokers that an entry is committed, ahead of Raft's next heartbeat. Does not wait. */
    void announce(LogPosition entry) {
        context.brokers().forEach((node, state) -> {
            if (state == PeerState.LIVE) {
                context.send(node, PeerServiceId.METADATA_APPLIED, entry.encode(), timeoutNanos);
            }
        });
    }

    private void startRound() {
        if (currentRound != null || queuedCallers.isEmpty()) {
            return;
        }
        Round round = new Round(context.definitionsVersion(), queuedCallers);
        currentRound = round;
        queuedCallers = new ArrayList<>();
        round.start(timeoutNanos).thenAccept(hasPassed -> {
            currentRound = null;
            if (hasPassed) {
                propagatedVersion = round.version;
                round.callers.forEach(caller -> caller.complete(null));
            } else {
                DefinitionsUnavailableException failure =
                        new DefinitionsUnavailableException("timed out waiting for " + round.unfencedBrokers()
                                + " to apply the definitions; check for a network partition, and try again");
                round.callers.forEach(caller -> caller.completeExceptionally(failure));
            }
            startRound();
        });
    }

    private record TimedAck(Ack ack, long receivedAt) {}

    private final class Round extends PeerPoll {
        final LogPosition version;
        final List<CompletableFuture<@Nullable Void>> callers;
        private final Map<NodeName, TimedAck> acks = new HashMap<>();

        Round(LogPosition version, List<CompletableFuture<@Nullable Void>> callers) {
            super(executor);
            this.version = version;
            this.callers = callers;
        }

        @Override
        Collection<NodeName> pendingNodes() {
            Set<NodeName> voters = context.voters();
            Set<NodeName> missing = new TreeSet<>(voters);
            missing.addAll(context.brokers().keySet());
            missing.removeAll(usableAcks(voters).keySet());
            return missing;
        }

        @Override
        CompletionStage<PeerResponse> send(NodeName node) {
            if (!node.equals(context.localNode())) {
                return context.send(node, PeerServiceId.METADATA_APPLIED, version.encode(), timeoutNanos);
            }
            CompletableFuture<PeerResponse> localResponse = new CompletableFuture<>();
            grantor.onBarrierRequest(version.encode())
                    .whenComplete((ack, failure) -> executor.run(() -> localResponse.complete(
                            failure == null ? new PeerResponse.Success(ack) : new PeerResponse.NotSent())));
            return localResponse;
        }

        @Override
        void onResponse(NodeName node, ByteBuffer response) {
            // Releases before 1.2.0 grant no leases, and respond without a payload.
            Ack ack = response.hasRemaining()
                    ? Ack.decode(response)
                    : new Ack(LeaseGrantor.hashVoters(context.voters()), 0, Map.of());
            acks.put(node, new TimedAck(ack, clock.nanoTime()));
        }

        @Override
        boolean isSatisfied() {
            return unfencedBrokers().isEmpty();
        }

        /** The brokers that may still route with older definitions. */
        List<NodeName> unfencedBrokers() {
            List<NodeName> unfenced = new ArrayList<>();
            context.brokers().forEach((node, state) -> {
                if (!acks.containsKey(node) && state != PeerState.EXITED && !hasLostLease(node, state)) {
                    unfenced.add(node);
                }
            });
            return unfenced;
        }

        /**
         * Whether the node's routing lease has certainly expired. The majority that applied the change includes a
         * grantor of every lease, and any lease that it grants later requires the change.
         */
        private boolean hasLostLease(NodeName node, PeerState state) {
            Set<NodeName> voters = context.voters();
            Map<NodeName, TimedAck> quorum = usableAcks(voters);
            quorum.keySet().retainAll(voters);
            if (quorum.size() < Majority.of(voters.size())) {
                return false;
            }
            long now = clock.nanoTime();
            boolean usesLeases = context.wasLeaseEnabledAtStart();
            for (TimedAck ack : quorum.values()) {
                Long remaining = ack.ack().remainingNanos().get(node);
                usesLeases |= remaining != null;
                if (now - ack.receivedAt() < (remaining == null ? ack.ack().inheritedNanos() : remaining)) {
                    return false;
                }
            }
            // Just after an upgrade, a node that never requested a lease may still be routing without one.
            return usesLeases || state == PeerState.DOWN;
        }

        private Map<NodeName, TimedAck> usableAcks(Set<NodeName> voters) {
            int votersHash = LeaseGrantor.hashVoters(voters);
            Map<NodeName, TimedAck> usable = new HashMap<>(acks);
            usable.values().removeIf(ack -> ack.ack().votersHash() != votersHash);
            return usable;
        }
    }
}
