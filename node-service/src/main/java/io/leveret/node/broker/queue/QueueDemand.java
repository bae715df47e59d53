package io.leveret.node.broker.queue;

/**
 * Describes the demand for messages from a queue's consumers. Consumers with a negative priority are excluded: they
 * take only what others leave, and messages fetched for them would be fetched back again.
 *
 * @param ready the number of ready messages
 * @param hasCapacity whether a consumer could take a message now
 */
public record QueueDemand(long ready, int consumers, boolean hasCapacity) {}
