package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.SerialExecutor;

/** Sends the answers of leaders on this node to the origin of a channel, on this node or another. */
@FunctionalInterface
public interface OriginSink {
    /** @param queueExecutor the queue's executor, which is calling */
    void sendToOrigin(long incarnation, SerialExecutor queueExecutor, OriginMessage.ToOrigin message);
}
