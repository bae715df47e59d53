package io.leveret.node.cluster.placement;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides, on the Raft leader, when a node has been unresponsive for long enough that in-sync mirrors take over its
 * queues. The node must not have responded to Raft for the first half of the timeout, nor to Raft or link probes for
 * the second half. Either signal alone would mistake a slow disk or a busy event loop for a failure. The second half is
 * counted in checks, because a clock would include this process's own pauses. Deterministic. Not thread-safe.
 */
public final class UnresponsiveNodeDetector {

    private static final int REQUIRED_CHECKS = 4;

    private final Duration timeout;
    private final Map<NodeName, Suspect> suspects = new HashMap<>();

    private record Suspect(long readCount, int silentChecks) {}

    public UnresponsiveNodeDetector(Duration timeout) {
        this.timeout = timeout;
    }

    /** Returns how long a node may leave Raft requests without a response before its link is probed too. */
    public Duration suspicionTimeout() {
        return timeout.dividedBy(2);
    }

    public Duration checkInterval() {
        return suspicionTimeout().dividedBy(REQUIRED_CHECKS);
    }

    /**
     * Returns the nodes whose queues should be taken over. A node that stays unresponsive is returned periodically.
     *
     * @param readCounts the suspected nodes, each with a counter that changes whenever data arrives on its link
     * @param unresponsiveVoters the number of voters that do not respond to Raft, including those that are down
     */
    public List<NodeName> check(Map<NodeName, Long> readCounts, int unresponsiveVoters, int voterCount) {
        if (voterCount - unresponsiveVoters < Majority.of(voterCount)) {
            // This node may be the one that cannot receive. If it can still send, a false failover would commit.
            suspects.clear();
            return List.of();
        }
        suspects.keySet().retainAll(readCounts.keySet());
        List<NodeName> unresponsiveNodes = new ArrayList<>();
        readCounts.forEach((node, readCount) -> {
            Suspect previous = suspects.get(node);
            int silentChecks = previous != null && previous.readCount == readCount ? previous.silentChecks + 1 : 0;
            if (silentChecks == REQUIRED_CHECKS) {
                unresponsiveNodes.add(node);
                suspects.remove(node);
            } else {
                suspects.put(node, new Suspect(readCount, silentChecks));
            }
        });
        return unresponsiveNodes;
    }
}
