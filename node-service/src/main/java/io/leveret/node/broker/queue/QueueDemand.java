package io.leveret.node.broker.queue;

/**
 * The demand from a queue's consumers. {@code hasCapacity} is true if any consumer could take a message now. Consumers
 * with a negative priority, such as federation links, are excluded, so that messages do not bounce between brokers.
 */
public record QueueDemand(long ready, int consumers, boolean hasCapacity) {}
