package io.leveret.node.mqtt;

/**
 * A subscription that a batch of packets grants or removes.
 *
 * @param isFinal whether no later change of the batch has the same key
 */
record SubscriptionChange(TopicSubscription subscription, boolean isRemoval, boolean isRetainedDue, boolean isFinal) {}
