package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.runtime.FaultHandler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Removes departed nodes from the Raft voters, so that they no longer count towards the majority. The Raft leader
 * removes nodes that were removed from the cluster or stopped responding while joining. A leaving node removes itself,
 * because the change may need its vote. Thread-safe, except for {@link #step}.
 */
public final class VoterRemoval {
    private static final long RETRY_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    /** Wait after Ratis closes the group before that is fatal, because it reports a removal only afterwards. */
    static final long REMOVAL_NOTICE_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    /** Grace period, in election timeouts, for a voter that is not in the metadata but may be about to register. */
    private static final int UNREGISTERED_GRACE_TIMEOUTS = 5;

    private record Waiter(NodeName node, CompletableFuture<@Nullable Void> future) {}

    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
    private final MetadataSettings settings;
    private final FaultHandler faultHandler;
    private final Queue<NodeName> removedNodes = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<@Nullable Void> selfRemoved = new CompletableFuture<>();
    private volatile boolean isRemovalExpected;
    private volatile boolean isResigning;
    private volatile boolean isExcluded;
    private @Nullable Long raftStoppedAt;
    private CompletableFuture<Boolean> pendingRemoval = CompletableFuture.completedFuture(true);
    private long nextAttempt;
    private int checkCount;

    VoterRemoval(MetadataSettings settings, FaultHandler faultHandler, long now) {
        this.settings = settings;
        this.faultHandler = faultHandler;
        this.nextAttempt = now;
    }

    /**
     * Declares that this node has started only to leave the cluster, so being removed is not an error. Completes when
     * this node is no longer a voter, and fails if another node was force-booted without it.
     */
    public CompletionStage<@Nullable Void> expectRemoval() {
        isRemovalExpected = true;
        return selfRemoved;
    }

    /** Starts removing this node from the voters. Must be called after {@link #expectRemoval}. */
    public void resign() {
        isResigning = true;
    }

    /** Called on every node when a member is removed, so any future Raft leader can drop that voter without delay. */
    void onNodeRemoved(NodeName node) {
        removedNodes.add(node);
    }

    /** Called when this node is removed from the metadata. Stops the node, unless it is leaving and must still vote. */
    void onSelfRemoved() {
        if (!isRemovalExpected) {
            onExcluded(ExitReasons.REMOVED);
        }
    }

    /** See {@code MetadataStore.whenVoterRemoved}. */
    CompletionStage<?> whenVoterRemoved(NodeName node) {
        Waiter waiter = new Waiter(node, new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.future();
    }

    /** Called periodically once Ratis has closed the group. Stops the node, unless it is leaving or was removed. */
    void onRaftStopped(long now) {
        if (raftStoppedAt == null) {
            raftStoppedAt = now;
        }
        if (!isRemovalExpected && !isExcluded && now - raftStoppedAt >= REMOVAL_NOTICE_TIMEOUT_NANOS) {
            faultHandler.onFatalError(
                    "Raft has stopped after the error above, so this node gets no metadata updates. Restart the node",
                    new IllegalStateException("Ratis has closed the metadata group"));
        }
    }

    /** Called when this node is excluded from the Raft group. It must not continue with stale metadata. */
    void onExcluded(String reason) {
        isExcluded = true;
        if (isRemovalExpected) {
            selfRemoved.complete(null);
        } else {
            faultHandler.onFatalError(reason, new IllegalStateException("this node is not a member of the Raft group"));
        }
    }

    /** Advances pending removals. Runs on the store's worker thread, and may block for several seconds. */
    void step(LocalRaftServer raft, GroupFormation formation, ClusterImage image, boolean hasMajority, long now) {
        if (selfRemoved.isDone()) {
            return;
        }
        if (isResigning) {
            raft.stepDown(now);
            if (formation.resign()) {
                selfRemoved.complete(null);
            }
            return;
        }
        Predicate<NodeName> isResolved = node -> image.isMember(node)
                || raft.currentVoters().stream()
                        .noneMatch(voter -> voter.getId().toString().equals(node.value()));
        removedNodes.removeIf(isResolved);
        waiters.removeIf(
                waiter -> isResolved.test(waiter.node()) && waiter.future().complete(null));
        if (now - nextAttempt < 0) {
            return;
        }
        // Query peers only if not serving clients: blocking here would delay noticing the loss of the majority.
        if (raft.leader() == null && (isRemovalExpected || !hasMajority)) {
            nextAttempt = now + RETRY_INTERVAL_NANOS;
            diagnoseMissingLeader(formation);
        } else if (raft.isReadyLeader() && pendingRemoval.isDone()) {
            removeSurplusVoter(raft, image, now);
        }
    }

    /** Queries the peers to find out why there is no leader. Runs one check per call, as each may take seconds. */
    private void diagnoseMissingLeader(GroupFormation formation) {
        if (checkCount++ % 2 == 1) {
            formation.checkExcludedByLeader().ifPresent(this::onExcluded);
        } else if (isRemovalExpected && formation.isLeftBehind()) {
            selfRemoved.completeExceptionally(
                    new IllegalStateException("another node went on without this one after force_boot."
                            + " Start this node, so that its messages are merged"));
        }
    }

    /**
     * Removes at most one voter that is not a cluster member. Voters that still respond are skipped: they are either
     * leaving on their own, or have rejoined and will soon register.
     */
    private void removeSurplusVoter(LocalRaftServer raft, ClusterImage image, long now) {
        for (RaftPeer peer : raft.currentVoters()) {
            RaftPeerId voter = peer.getId();
            NodeName node = new NodeName(voter.toString());
            boolean wasRemoved = removedNodes.contains(node);
            // If no addresses are recorded yet, the cluster is still forming, and its voters are not yet members.
            boolean isSurplus = wasRemoved || !(image.addresses().isEmpty() || image.isMember(node));
            Duration timeout = settings.maxElectionTimeout().multipliedBy(wasRemoved ? 1 : UNREGISTERED_GRACE_TIMEOUTS);
            if (isSurplus && !voter.equals(raft.self()) && !raft.hasRecentResponseFrom(voter, timeout)) {
                nextAttempt = now + RETRY_INTERVAL_NANOS;
                pendingRemoval = raft.removeVoter(voter);
                return;
            }
        }
    }
}
