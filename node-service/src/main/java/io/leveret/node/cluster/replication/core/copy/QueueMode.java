package io.leveret.node.cluster.replication.core.copy;

/** What a leader does for clients, by the role of its vhost. The order is the encoding. */
public enum QueueMode {
    SERVING,
    /** A switchover has begun: publishes in flight and acks are taken, but nothing is delivered or expires. */
    PAUSED,
    /** Publishes wait at their origins. Only the replication link changes the queue. */
    PASSIVE
}
