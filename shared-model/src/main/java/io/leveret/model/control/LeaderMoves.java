package io.leveret.model.control;

/** A part of the plan of a rebalance: one node would hand the leaders of so many queues to another. */
public record LeaderMoves(String from, String to, int queues) {}
