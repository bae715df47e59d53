package io.leveret.model.control;

/**
 * The leaders or replicas that a rebalance would move from one node to another.
 *
 * @param from the node that has them
 * @param to the node that would get them
 * @param queues the number of queues
 */
public record QueueMoves(String from, String to, int queues) {}
