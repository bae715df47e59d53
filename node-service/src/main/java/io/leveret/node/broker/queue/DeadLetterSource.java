package io.leveret.node.broker.queue;

/**
 * Identifies the source queue of dead letters, and the epoch of the leader that sends them. If two leaders of the same
 * queue publish, a target accepts only the higher epoch.
 */
public record DeadLetterSource(long incarnation, long epoch) {}
