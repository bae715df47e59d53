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

    private static final int CHECKS = 4;

    private final Duration silence;
    private final Map<NodeName, Suspect> suspects = new HashMap<>();

    private record Suspect(long reads, int checks) {}

    public UnresponsiveNodeDetector(Duration silence) {
        this.silence = silence;
    }

    /** After this time without an answer to Raft, a node is probed. */
    public Duration suspicion() {
        return silence.dividedBy(2);
    }

    public Duration interval() {
        return suspicion().dividedBy(CHECKS);
    }

    /**
     * Returns the nodes whose queues are due to be taken over. One that stays silent is due again and again.
     *
     * @param probed the nodes under suspicion, each with a number that changes whenever anything arrives on its link
     * @param silent how many of the {@code voters} do not answer Raft, including those that are down
     */
    public List<NodeName> check(Map<NodeName, Long> probed, int silent, int voters) {
        if (voters - silent < Majority.of(voters)) {
            // This node may be the one that hears nothing. If it can still send, the others would commit what it
            // proposes.
            suspects.clear();
            return List.of();
        }
        suspects.keySet().retainAll(probed.keySet());
        List<NodeName> due = new ArrayList<>();
        probed.forEach((node, reads) -> {
            Suspect last = suspects.get(node);
            int checks = last != null && last.reads == reads ? last.checks + 1 : 0;
            if (checks == CHECKS) {
                due.add(node);
                suspects.remove(node);
            } else {
                suspects.put(node, new Suspect(reads, checks));
            }
        });
        return due;
    }
}
