package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Progress of the last rebalance that a node started. Once {@code ended} is set, no further moves happen.
 * {@code planned} and {@code moved} count leader moves, and {@code notes} come from the {@link RebalancePlan}.
 */
public record RebalanceProgress(
        int planned,
        int moved,
        boolean ended,
        @JsonProperty("replicas_planned") int replicasPlanned,
        @JsonProperty("replicas_moved") int replicasMoved,
        List<String> notes,
        boolean cancelled) {

    public RebalanceProgress(
            int planned, int moved, boolean ended, int replicasPlanned, int replicasMoved, List<String> notes) {
        this(planned, moved, ended, replicasPlanned, replicasMoved, notes, false);
    }
}
