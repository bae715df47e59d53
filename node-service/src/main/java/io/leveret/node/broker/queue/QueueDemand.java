package io.leveret.node.broker.queue;

/**
 * The demand from a queue's consumers; {@code hasCapacity} means that one could take a message now. Consumers with a
 * negative priority are excluded: they take only leftovers, and messages fetched for them would be fetched back.
 */
public record QueueDemand(long ready, int consumers, boolean hasCapacity) {}
