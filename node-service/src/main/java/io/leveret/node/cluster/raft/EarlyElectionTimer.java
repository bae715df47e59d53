package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node stands for election because the process of the Raft leader has ended. The voters stand one after
 * another, in the order of their names, because they would split the votes otherwise. Owned by one thread.
 */
final class EarlyElectionTimer {
    /** An election takes less on a quiet machine. */
    private static final long STAGGER_NANOS = Duration.ofMillis(300).toNanos();

    private @Nullable NodeName exitedNode;
    private long exitedAt;

    void onProcessExited(NodeName node, long now) {
        exitedNode = node;
        exitedAt = now;
    }

    boolean isPending() {
        return exitedNode != null;
    }

    /** @param leader the Raft leader as this node knows it; null: there is an election already */
    boolean checkDue(long now, NodeName self, @Nullable NodeName leader, Set<NodeName> voters) {
        NodeName exited = exitedNode;
        if (exited == null) {
            return false;
        }
        if (!exited.equals(leader)) {
            exitedNode = null;
            return false;
        }
        long votersAhead = voters.stream()
                .filter(node -> node.compareTo(self) < 0 && !node.equals(exited))
                .count();
        return now - exitedAt >= votersAhead * STAGGER_NANOS;
    }
}
