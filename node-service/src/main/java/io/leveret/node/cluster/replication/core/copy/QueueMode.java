package io.leveret.node.cluster.replication.core.copy;

/** How a leader serves clients, depending on its vhost's role. The ordinals are part of the wire format. */
public enum QueueMode {
    SERVING,
    /** During a switchover: in-flight publishes and acks are accepted, but nothing is delivered or expires. */
    PAUSED,
    /** The queue is a passive copy. Only cross-cluster replication modifies it, and publishes are held back. */
    PASSIVE
}
