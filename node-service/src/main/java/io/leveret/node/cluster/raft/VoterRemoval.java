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
 * Takes nodes out of the voters, because they would still count for the majority. The Raft leader removes a node that
 * was forgotten, or that fell silent while it joined. A node that leaves removes itself, because the change may need its vote. Any thread, except for
 * {@link #step}.
 */
public final class VoterRemoval {
    private static final long RETRY_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    /** Ratis closes the group of a removed voter first, and says why afterwards. */
    static final long REMOVAL_NOTICE_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

    /** In election time-outs. A voter that the metadata does not name may be just about to enter itself there. */
    private static final int UNREGISTERED_GRACE_TIMEOUTS = 5;

    static final String REMOVED_MESSAGE =
            "the cluster has forgotten this node. It keeps its data: start it again, and use join_cluster or reset, which set its messages aside";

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
     * Says that this node starts only to leave, so that it is no fault if the cluster goes on without it.
     *
     * @return completes when this node is no voter, whoever has removed it; fails if a forced start has left it behind
     */
    public CompletionStage<@Nullable Void> expectRemoval() {
        isRemovalExpected = true;
        return selfRemoved;
    }

    /** Begins to remove this node from the voters. After {@link #expectRemoval}. */
    public void resign() {
        isResigning = true;
    }

    /** All nodes note this, so a change of the Raft leader does no harm. Without the note, the removal takes longer. */
    void onNodeRemoved(NodeName node) {
        removedNodes.add(node);
    }

    /** The running process of this node is no member any more. It still needs its vote if it is leaving. */
    void onSelfRemoved() {
        if (!isRemovalExpected) {
            onExcluded(REMOVED_MESSAGE);
        }
    }

    /** See {@code MetadataStore.whenVoterRemoved}. */
    CompletionStage<?> whenVoterRemoved(NodeName node) {
        Waiter waiter = new Waiter(node, new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.future();
    }

    /** Raft has stopped on this node. A node that leaves expects that. On each step of the worker of the store. */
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

    /** The cluster goes on without this node. It must not continue with old metadata. */
    void onExcluded(String reason) {
        isExcluded = true;
        if (isRemovalExpected) {
            selfRemoved.complete(null);
        } else {
            faultHandler.onFatalError(reason, new IllegalStateException("this node is not a member of the Raft group"));
        }
    }

    /** On the worker of the store. May take some seconds. */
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
        // A node that still serves must not wait here for calls to nodes that it cannot reach: it would pause too late.
        if (raft.leader() == null && (isRemovalExpected || !hasMajority)) {
            nextAttempt = now + RETRY_INTERVAL_NANOS;
            diagnoseMissingLeader(formation);
        } else if (raft.isReadyLeader() && pendingRemoval.isDone()) {
            removeSurplusVoter(raft, image, now);
        }
    }

    /** Asks the other nodes why there is no leader. One question at a time, because each may take seconds. */
    private void diagnoseMissingLeader(GroupFormation formation) {
        if (checkCount++ % 2 == 1) {
            if (formation.checkRemovedByLeader()) {
                onExcluded(REMOVED_MESSAGE);
            }
        } else if (isRemovalExpected && formation.isLeftBehind()) {
            selfRemoved.completeExceptionally(
                    new IllegalStateException("another node went on without this one after force_boot."
                            + " Start this node, so that its messages are merged"));
        }
    }

    /** A forgotten node that answers is leaving by itself, or has joined again and will soon say that it is up. */
    private void removeSurplusVoter(LocalRaftServer raft, ClusterImage image, long now) {
        for (RaftPeer each : raft.currentVoters()) {
            RaftPeerId voter = each.getId();
            NodeName node = new NodeName(voter.toString());
            boolean wasRemoved = removedNodes.contains(node);
            // A new cluster records the addresses of all its founders at once.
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
