package io.leveret.node.cluster.replication.core;

import java.util.List;

/**
 * Chooses the next leader of a planned move and proposes it when {@link PlannedMove} is ready. If placement asked for
 * the move, it named a member of the in-sync set. If the node stops, any member will do. Pure; owned by the queue's
 * executor.
 */
public final class SuccessorSelector {
    private final MetadataProposals metadata;
    private int wanted = ReplicaSet.NOBODY;
    private volatile boolean isStopping;

    public SuccessorSelector(MetadataProposals metadata) {
        this.metadata = metadata;
    }

    /** The node stops. Ignored if no other replica can lead. */
    public void stop(PlannedMove move, long nowNanos) {
        if (!candidates(move).isEmpty()) {
            isStopping = true;
            move.begin(nowNanos, true);
        }
    }

    /** Placement wants that node. Ignored if it cannot lead. */
    public void to(PlannedMove move, int node, long nowNanos) {
        if (candidates(move).contains(node)) {
            wanted = node;
            move.begin(nowNanos, false);
        }
    }

    /** Whether the node stops and this queue can still move to another node. Any thread. */
    public boolean isStopping() {
        return isStopping;
    }

    /** Called after each batch while a planned move is under way. */
    public void advance(PlannedMove move, long nowNanos) {
        int to = choose(candidates(move));
        if (to == ReplicaSet.NOBODY) {
            isStopping = false;
        }
        if (move.advance(nowNanos, to != ReplicaSet.NOBODY)) {
            metadata.proposeMove(to, move.placement().epoch(), move.placement().version());
        }
        if (!move.isUnderWay()) {
            wanted = ReplicaSet.NOBODY;
        }
    }

    private int choose(List<Integer> candidates) {
        if (candidates.contains(wanted)) {
            return wanted;
        }
        return isStopping && !candidates.isEmpty() ? candidates.get(0) : ReplicaSet.NOBODY;
    }

    private static List<Integer> candidates(PlannedMove move) {
        ReplicaSet placement = move.placement();
        return placement.replicas().stream()
                .filter(each -> each.node() != placement.leader() && each.isLive() && each.isInSync())
                .map(ReplicaSet.Replica::node)
                .toList();
    }

    /** The leadership ended. */
    public void ended() {
        isStopping = false;
        wanted = ReplicaSet.NOBODY;
    }
}
