package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The last rebalance that a node has begun. After its end, whatever has not moved stays where it is.
 *
 * @param planned leaders
 * @param moved leaders
 * @param notes those of its {@link RebalancePlan}
 */
public record RebalanceProgress(
        int planned,
        int moved,
        boolean ended,
        @JsonProperty("replicas_planned") int replicasPlanned,
        @JsonProperty("replicas_moved") int replicasMoved,
        List<String> notes) {}
