package io.leveret.node.cluster.raft;

import io.leveret.model.NodeName;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The links on which an {@link ElectionPoll} reaches the other nodes. Thread-safe and non-blocking. */
public interface ElectionPeers {
    /**
     * @param readCount changes whenever data arrives from the node
     * @param probeCount changes whenever the link's event loop has handled a probe
     */
    record Activity(long readCount, long probeCount, long roundTripNanos) {}

    /** Sends a liveness probe. Returns null if the link cannot tell whether the node is silent. */
    @Nullable
    Activity probe(NodeName node);

    /** Completes with whether the voter agrees to an election. Never fails. */
    CompletionStage<Boolean> poll(NodeName voter, Candidacy candidacy);
}
