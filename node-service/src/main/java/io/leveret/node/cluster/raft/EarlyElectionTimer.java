package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this node stands for election after the Raft leader's process has exited. Voters stand one after another
 * in name order, to avoid split votes. Not thread-safe.
 */
final class EarlyElectionTimer {
    /** Delay between successive candidates. Longer than an election takes on an idle machine. */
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

    /** Returns whether it is this node's turn to start an election. {@code leader} is null during an election. */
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
