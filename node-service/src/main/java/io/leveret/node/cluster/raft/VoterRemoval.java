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
    private static final long ATTEMPT_NANOS = Duration.ofSeconds(2).toNanos();

    /** Ratis closes the group of a removed voter first, and says why afterwards. */
    static final long REASON_NANOS = Duration.ofSeconds(2).toNanos();

    /** In election time-outs. A voter that the metadata does not name may be just about to enter itself there. */
    private static final int UNRECORDED_SILENCE = 5;

    static final String FORGOTTEN =
            "the cluster has forgotten this node. It keeps its data: start it again, and use join_cluster or reset, which set its messages aside";

    private record Waiter(NodeName node, CompletableFuture<@Nullable Void> answer) {}

    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();
    private final MetadataSettings settings;
    private final FaultHandler faults;
    private final Queue<NodeName> forgotten = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<@Nullable Void> removed = new CompletableFuture<>();
    private volatile boolean isExpected;
    private volatile boolean isResigning;
    private volatile boolean isExcluded;
    private @Nullable Long endedAt;
    private CompletableFuture<Boolean> strikingOut = CompletableFuture.completedFuture(true);
    private long nextAttempt;
    private int inquiries;

    VoterRemoval(MetadataSettings settings, FaultHandler faults, long now) {
        this.settings = settings;
        this.faults = faults;
        this.nextAttempt = now;
    }

    /**
     * Says that this node starts only to leave, so that it is no fault if the cluster goes on without it.
     *
     * @return completes when this node is no voter, whoever has removed it; fails if a forced start has left it behind
     */
    public CompletionStage<@Nullable Void> expect() {
        isExpected = true;
        return removed;
    }

    /** Begins to remove this node from the voters. After {@link #expect}. */
    public void resign() {
        isResigning = true;
    }

    /** All nodes note this, so a change of the Raft leader does no harm. Without the note, the removal takes longer. */
    void forgotten(NodeName node) {
        forgotten.add(node);
    }

    /** The running process of this node is no member any more. It still needs its vote if it is leaving. */
    void forgottenItself() {
        if (!isExpected) {
            excluded(FORGOTTEN);
        }
    }

    /** See {@code MetadataStore.voteEnded}. */
    CompletionStage<?> voteEnded(NodeName node) {
        Waiter waiter = new Waiter(node, new CompletableFuture<>());
        waiting.add(waiter);
        return waiter.answer();
    }

    /** Raft has stopped on this node. A node that leaves expects that. On each step of the worker of the store. */
    void raftEnded(long now) {
        if (endedAt == null) {
            endedAt = now;
        }
        if (!isExpected && !isExcluded && now - endedAt >= REASON_NANOS) {
            faults.fatal(
                    "Raft has stopped after the error above, so this node gets no metadata updates. Restart the node",
                    new IllegalStateException("Ratis has closed the metadata group"));
        }
    }

    /** The cluster goes on without this node. It must not continue with old metadata. */
    void excluded(String why) {
        isExcluded = true;
        if (isExpected) {
            removed.complete(null);
        } else {
            faults.fatal(why, new IllegalStateException("this node is not a member of the Raft group"));
        }
    }

    /** On the worker of the store. May take some seconds. */
    void step(LocalRaftServer raft, GroupFormation formation, ClusterImage image, boolean hasMajority, long now) {
        if (removed.isDone()) {
            return;
        }
        if (isResigning) {
            raft.stepDown(now);
            if (formation.resign()) {
                removed.complete(null);
            }
            return;
        }
        Predicate<NodeName> isSettled = each -> image.isMember(each)
                || raft.members().stream()
                        .noneMatch(voter -> voter.getId().toString().equals(each.value()));
        forgotten.removeIf(isSettled);
        waiting.removeIf(each -> isSettled.test(each.node()) && each.answer().complete(null));
        if (now - nextAttempt < 0) {
            return;
        }
        // A node that still serves must not wait here for calls to nodes that it cannot reach: it would pause too late.
        if (raft.leader() == null && (isExpected || !hasMajority)) {
            nextAttempt = now + ATTEMPT_NANOS;
            inquire(formation);
        } else if (raft.isReadyLeader() && strikingOut.isDone()) {
            strikeOutOne(raft, image, now);
        }
    }

    /** Asks the other nodes why there is no leader. One question at a time, because each may take seconds. */
    private void inquire(GroupFormation formation) {
        if (inquiries++ % 2 == 1) {
            if (formation.askLeader()) {
                excluded(FORGOTTEN);
            }
        } else if (isExpected && formation.isLeftBehind()) {
            removed.completeExceptionally(
                    new IllegalStateException("another node went on without this one after force_boot."
                            + " Start this node, so that its messages are merged"));
        }
    }

    /** A forgotten node that answers is leaving by itself, or has joined again and will soon say that it is up. */
    private void strikeOutOne(LocalRaftServer raft, ClusterImage image, long now) {
        for (RaftPeer each : raft.members()) {
            RaftPeerId voter = each.getId();
            NodeName node = new NodeName(voter.toString());
            boolean isNoted = forgotten.contains(node);
            // A new cluster records the addresses of all its founders at once.
            boolean isSurplus = isNoted || !(image.addresses().isEmpty() || image.isMember(node));
            Duration silence = settings.electionMax().multipliedBy(isNoted ? 1 : UNRECORDED_SILENCE);
            if (isSurplus && !voter.equals(raft.self()) && !raft.isAnsweredBy(voter, silence)) {
                nextAttempt = now + ATTEMPT_NANOS;
                strikingOut = raft.strikeOut(voter);
                return;
            }
        }
    }
}
