package io.leveret.node.cluster.replication.context;

import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.SerialExecutor;

/** Sends the responses of local queue leaders to the publisher's node, which may be this node. */
@FunctionalInterface
public interface OriginSink {
    /** @param queueExecutor the queue's executor, on which this method is called */
    void sendToOrigin(long incarnation, SerialExecutor queueExecutor, OriginMessage.ToOrigin message);
}
