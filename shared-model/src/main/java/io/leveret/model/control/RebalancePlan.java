package io.leveret.model.control;

import java.util.List;

/**
 * The moves that a rebalance would perform.
 *
 * @param notes one sentence for each reason why some replicas would not move
 */
public record RebalancePlan(List<QueueMoves> replicas, List<QueueMoves> leaders, List<String> notes) {}
