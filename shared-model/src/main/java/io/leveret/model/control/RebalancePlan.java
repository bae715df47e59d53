package io.leveret.model.control;

import java.util.List;

/**
 * The moves that a rebalance would perform.
 *
 * @param replicas the moves of replicas
 * @param leaders the moves of leaders
 * @param notes why some replicas would not move
 */
public record RebalancePlan(List<QueueMoves> replicas, List<QueueMoves> leaders, List<String> notes) {}
