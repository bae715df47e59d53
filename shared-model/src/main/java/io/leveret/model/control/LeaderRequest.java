package io.leveret.model.control;

/** A request to move the leader of a queue to a node. */
public record LeaderRequest(String node) {}
