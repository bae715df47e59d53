package io.leveret.node.metrics;

/**
 * A problem with a queue's replica on the reporting node, with a reason for operators.
 *
 * @param isDown whether the queue is unavailable
 * @param isBroken true if the replica has stopped after an error; false if it has lost messages to disk corruption
 * @param isOfPlacement whether the node failed to plan the queue's mirrors, in which case it may have no replica
 */
public record QueueFault(
        String vhost, String name, boolean isDown, boolean isBroken, String reason, boolean isOfPlacement) {}
