package io.leveret.node.cluster.replication.core;

import java.util.List;

/**
 * Selects the next leader for a {@link PlannedMove}, and proposes the change once the move is ready. It uses the
 * requested replica or, at shutdown, any in-sync replica. Deterministic; owned by the queue's executor.
 */
public final class SuccessorSelector {
    private final MetadataProposals proposals;
    private int requestedNode = ReplicaSet.NO_NODE;
    private volatile boolean isStopping;

    public SuccessorSelector(MetadataProposals proposals) {
        this.proposals = proposals;
    }

    /** Starts a move because the node is stopping. Does nothing if no other replica can lead. */
    public void startShutdownMove(PlannedMove move, long nowNanos) {
        if (!candidates(move).isEmpty()) {
            isStopping = true;
            move.start(nowNanos, true);
        }
    }

    /** Starts a move to the given node. Does nothing if that node cannot lead. */
    public void startMoveTo(PlannedMove move, int node, long nowNanos) {
        if (candidates(move).contains(node)) {
            requestedNode = node;
            move.start(nowNanos, false);
        }
    }

    /** Returns whether the node is stopping and this queue can still be moved. May be called from any thread. */
    public boolean isStopping() {
        return isStopping;
    }

    /** Advances the leadership move, and proposes the new leader once it is ready. Call after each batch. */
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

    /** Called when the leadership ends. */
    public void reset() {
        isStopping = false;
        requestedNode = ReplicaSet.NO_NODE;
    }
}
