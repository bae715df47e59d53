package io.leveret.model.control;

import java.util.List;

/**
 * What a rebalance would do.
 *
 * @param notes why some replicas stay where they are, in a sentence each
 */
public record RebalancePlan(List<QueueMoves> replicas, List<QueueMoves> leaders, List<String> notes) {}
