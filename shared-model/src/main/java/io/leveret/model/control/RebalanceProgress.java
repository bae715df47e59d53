package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * Progress of the last rebalance that a node started. Once it has ended, the remaining moves are abandoned.
 * {@code planned} and {@code moved} count leaders, and {@code notes} are those of its {@link RebalancePlan}.
 */
public record RebalanceProgress(
        int planned,
        int moved,
        boolean ended,
        @JsonProperty("replicas_planned") int replicasPlanned,
        @JsonProperty("replicas_moved") int replicasMoved,
        List<String> notes) {}
