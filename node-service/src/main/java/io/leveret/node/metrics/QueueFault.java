package io.leveret.node.metrics;

/**
 * What is wrong with the copy of a queue on the reporting node.
 *
 * @param isDown whether nobody can use the queue
 * @param isBroken whether the copy takes no part after a fault; otherwise it has lost messages by damage on disk
 * @param reason a sentence for operators
 * @param isOfPlacement whether the reporting node cannot plan the queue's mirrors; it may have no copy then
 */
public record QueueFault(
        String vhost, String name, boolean isDown, boolean isBroken, String reason, boolean isOfPlacement) {}
