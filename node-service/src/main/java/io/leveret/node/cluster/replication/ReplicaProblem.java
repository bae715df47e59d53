package io.leveret.node.cluster.replication;

import io.leveret.model.QueueName;

/**
 * A problem with the local replica of a queue, with a reason for operators.
 *
 * @param isDown whether the queue is unavailable
 * @param isBroken whether the replica is out of service after a failure; if not, it has lost messages to corruption
 */
public record ReplicaProblem(QueueName queue, boolean isDown, boolean isBroken, String reason) {}
