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
    private static final long APART_NANOS = Duration.ofMillis(300).toNanos();

    private @Nullable NodeName ended;
    private long endedAt;

    void ended(NodeName node, long now) {
        ended = node;
        endedAt = now;
    }

    boolean isPending() {
        return ended != null;
    }

    /** @param leader the Raft leader as this node knows it; null: there is an election already */
    boolean isDue(long now, NodeName self, @Nullable NodeName leader, Set<NodeName> voters) {
        NodeName last = ended;
        if (last == null) {
            return false;
        }
        if (!last.equals(leader)) {
            ended = null;
            return false;
        }
        long before = voters.stream()
                .filter(each -> each.compareTo(self) < 0 && !each.equals(last))
                .count();
        return now - endedAt >= before * APART_NANOS;
    }
}
