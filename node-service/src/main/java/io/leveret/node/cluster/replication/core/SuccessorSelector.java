package io.leveret.node.cluster.replication.core;

import java.util.List;

/**
 * Chooses the next leader of a planned move and proposes it when {@link PlannedMove} is ready. If placement asked for
 * the move, it named a member of the in-sync set. If the node stops, any member will do. Pure; owned by the queue's
 * executor.
 */
public final class SuccessorSelector {
    private final MetadataProposals proposals;
    private int requestedNode = ReplicaSet.NO_NODE;
    private volatile boolean isStopping;

    public SuccessorSelector(MetadataProposals proposals) {
        this.proposals = proposals;
    }

    /** The node stops. Ignored if no other replica can lead. */
    public void startShutdownMove(PlannedMove move, long nowNanos) {
        if (!candidates(move).isEmpty()) {
            isStopping = true;
            move.start(nowNanos, true);
        }
    }

    /** Placement wants that node. Ignored if it cannot lead. */
    public void startMoveTo(PlannedMove move, int node, long nowNanos) {
        if (candidates(move).contains(node)) {
            requestedNode = node;
            move.start(nowNanos, false);
        }
    }

    /** Whether the node stops and this queue can still move to another node. Any thread. */
    public boolean isStopping() {
        return isStopping;
    }

    /** Called after each batch while a planned move is under way. */
    public void advance(PlannedMove move, long nowNanos) {
        int successor = select(candidates(move));
        if (successor == ReplicaSet.NO_NODE) {
            isStopping = false;
        }
        if (move.advance(nowNanos, successor != ReplicaSet.NO_NODE)) {
            proposals.proposeMove(
                    successor, move.placement().epoch(), move.placement().version());
        }
        if (!move.isInProgress()) {
            requestedNode = ReplicaSet.NO_NODE;
        }
    }

    private int select(List<Integer> candidates) {
        if (candidates.contains(requestedNode)) {
            return requestedNode;
        }
        return isStopping && !candidates.isEmpty() ? candidates.get(0) : ReplicaSet.NO_NODE;
    }

    private static List<Integer> candidates(PlannedMove move) {
        ReplicaSet placement = move.placement();
        return placement.replicas().stream()
                .filter(replica -> replica.node() != placement.leader() && replica.isLive() && replica.isInSync())
                .map(ReplicaSet.Replica::node)
                .toList();
    }

    /** The leadership ended. */
    public void reset() {
        isStopping = false;
        requestedNode = ReplicaSet.NO_NODE;
    }
}
