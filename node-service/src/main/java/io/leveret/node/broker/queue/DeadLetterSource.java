package io.leveret.node.broker.queue;

/**
 * Identifies the queue that dead letters come from. If two leaders of the same queue publish, a target accepts only the
 * higher epoch.
 *
 * @param incarnation the incarnation of the source queue
 * @param epoch the epoch of the leader that sends the dead letters
 */
public record DeadLetterSource(long incarnation, long epoch) {}
