package io.leveret.model.control;

/**
 * A request to move the leader of a queue to a node.
 *
 * @param node the node of the new leader
 */
public record LeaderRequest(String node) {}
