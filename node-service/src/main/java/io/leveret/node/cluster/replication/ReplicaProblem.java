package io.leveret.node.cluster.replication;

import io.leveret.model.QueueName;

/**
 * What is wrong with this node's replica of a queue.
 *
 * @param isDown whether nobody can use the queue
 * @param isBroken whether the replica takes no part after a fault; otherwise it has lost messages by damage on disk
 * @param reason a sentence for operators
 */
public record ReplicaProblem(QueueName queue, boolean isDown, boolean isBroken, String reason) {}
