package io.leveret.model.control;

/** A part of a {@link RebalancePlan}: one node would hand the leaders, or the replicas, of so many queues to another. */
public record QueueMoves(String from, String to, int queues) {}
