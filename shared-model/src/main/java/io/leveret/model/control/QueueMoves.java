package io.leveret.model.control;

/** An entry of a {@link RebalancePlan}: how many leaders or replicas would move from one node to another. */
public record QueueMoves(String from, String to, int queues) {}
