package io.leveret.node.cluster.placement;

import io.leveret.model.Majority;
import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides on the Raft leader when a node has been silent for so long that synchronised mirrors take over its queues. For the
 * first half of that time it has not answered Raft, and for the second half neither Raft nor a probe on its link. Either alone
 * would mistake a slow disk or a busy event loop for silence. The second half is counted in checks, because a clock would also
 * count the pauses of this process. Pure; one thread.
 */
public final class UnresponsiveNodeDetector {

    private static final int REQUIRED_CHECKS = 4;

    private final Duration timeout;
    private final Map<NodeName, Suspect> suspects = new HashMap<>();

    private record Suspect(long readCount, int silentChecks) {}

    public UnresponsiveNodeDetector(Duration timeout) {
        this.timeout = timeout;
    }

    /** After this time without an answer to Raft, a node is probed. */
    public Duration suspicionTimeout() {
        return timeout.dividedBy(2);
    }

    public Duration checkInterval() {
        return suspicionTimeout().dividedBy(REQUIRED_CHECKS);
    }

    /**
     * Returns the nodes whose queues are due to be taken over. One that stays silent is due again and again.
     *
     * @param readCounts the nodes under suspicion, each with a number that changes whenever anything arrives on its link
     * @param unresponsiveVoters how many of the {@code voterCount} do not answer Raft, including those that are down
     */
    public List<NodeName> check(Map<NodeName, Long> readCounts, int unresponsiveVoters, int voterCount) {
        if (voterCount - unresponsiveVoters < Majority.of(voterCount)) {
            // This node may be the one that hears nothing. If it can still send, the others would commit what it
            // proposes.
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
