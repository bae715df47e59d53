package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.FaultHandler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Takes nodes out of the voters, because they would still count for the majority. The Raft leader removes a node that
 * was forgotten. A node that leaves removes itself, because the change may need its vote. Any thread, except for
 * {@link #step}.
 */
public final class VoterRemoval {
    private static final long ATTEMPT_NANOS = Duration.ofSeconds(2).toNanos();

    private final MetadataSettings settings;
    private final FaultHandler faults;
    private final Queue<NodeName> forgotten = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<@Nullable Void> removed = new CompletableFuture<>();
    private volatile boolean isExpected;
    private volatile boolean isResigning;
    private CompletableFuture<Boolean> strikingOut = CompletableFuture.completedFuture(true);
    private long nextAttempt;

    VoterRemoval(MetadataSettings settings, FaultHandler faults, long now) {
        this.settings = settings;
        this.faults = faults;
        this.nextAttempt = now;
    }

    /**
     * Says that this node starts only to leave, so that it is no fault if the cluster goes on without it.
     *
     * @return completes when this node is no voter, whoever has removed it
     */
    public CompletionStage<@Nullable Void> expect() {
        isExpected = true;
        return removed;
    }

    /** Begins to remove this node from the voters. After {@link #expect}. */
    public void resign() {
        isResigning = true;
    }

    /** All nodes note this, so a change of the Raft leader does no harm. */
    void forgotten(NodeName node) {
        forgotten.add(node);
    }

    /** The cluster goes on without this node. It must not continue with old metadata. */
    void excluded(String why) {
        if (isExpected) {
            removed.complete(null);
        } else {
            faults.fatal(why, new IllegalStateException("not a member of the metadata group"));
        }
    }

    /** On the worker of the store. May take some seconds. */
    void step(RaftLink raft, GroupFormation formation, ClusterImage image, long now) {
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
        forgotten.removeIf(each -> image.node(each) != null
                || raft.members().stream()
                        .noneMatch(voter -> voter.getId().toString().equals(each.value())));
        if (now - nextAttempt < 0) {
            return;
        }
        if (raft.leader() == null) {
            nextAttempt = now + ATTEMPT_NANOS;
            if (formation.isLeftBehind()) {
                excluded(
                        "the cluster was forced to continue without this node; reset the data directory of this node to"
                                + " join again");
            } else if (isExpected && formation.isRemoved()) {
                removed.complete(null);
            }
        } else if (raft.isLeader() && strikingOut.isDone()) {
            strikeOutOne(raft, now);
        }
    }

    /** A forgotten node that answers is leaving by itself, or has joined again and will soon say that it is up. */
    private void strikeOutOne(RaftLink raft, long now) {
        for (NodeName each : forgotten) {
            RaftPeerId voter = RaftPeerId.valueOf(each.value());
            if (!voter.equals(raft.self()) && !raft.isAnsweredBy(voter, settings.electionMax())) {
                nextAttempt = now + ATTEMPT_NANOS;
                strikingOut = raft.strikeOut(voter);
                return;
            }
        }
    }
}
