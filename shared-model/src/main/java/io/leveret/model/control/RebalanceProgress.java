package io.leveret.model.control;

/** The last rebalance that a node has begun. After its end, the planned leaders that have not moved stay where they are. */
public record RebalanceProgress(int planned, int moved, boolean ended) {}
