package io.leveret.node.broker.queue;

/**
 * Whether the consumers of a queue wait for messages. Consumers with a negative priority do not count: they take only
 * what others leave, and messages that are fetched for them would be fetched back.
 *
 * @param ready messages that wait for a consumer
 * @param hasCapacity whether a consumer could take a message now
 */
public record QueueDemand(long ready, int consumers, boolean hasCapacity) {}
