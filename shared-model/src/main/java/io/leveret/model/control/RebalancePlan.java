package io.leveret.model.control;

import java.util.List;

/** The moves that a rebalance would perform. Each note explains why some replicas would not move. */
public record RebalancePlan(List<QueueMoves> replicas, List<QueueMoves> leaders, List<String> notes) {}
