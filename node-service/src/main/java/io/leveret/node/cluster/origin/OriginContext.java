package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.NodeNumbers;
import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the origins of all queues on this node share. Any thread. */
final class OriginContext {
    final MetadataStore store;
    final LocalReplicas replicas;
    final PeerTransport transport;
    final NodeClock clock;
    /** How long a publish may wait for a leader and its answer. */
    final long publishDeadlineNanos;

    final OriginCache originCache = new OriginCache();

    private final AtomicLong channelCounter = new AtomicLong();
    private volatile NodeNumbers nodeNumbers;

    OriginContext(
            MetadataStore store,
            LocalReplicas replicas,
            PeerTransport transport,
            NodeClock clock,
            long publishDeadlineNanos) {
        this.store = store;
        this.replicas = replicas;
        this.transport = transport;
        this.clock = clock;
        this.publishDeadlineNanos = publishDeadlineNanos;
        this.nodeNumbers = NodeNumbers.of(store.cluster());
    }

    /** Makes this node apply soon what the cluster has agreed on. Without a majority that has no effect. */
    void catchUp() {
        store.clusterUpToDate();
    }

    void setNodeNumbers(NodeNumbers updated) {
        nodeNumbers = updated;
    }

    NodeName self() {
        return store.localNode();
    }

    int localNodeNumber() {
        return nodeNumber(self());
    }

    /** The number of a node, or {@link NodeNumbers#UNKNOWN}. */
    int nodeNumber(NodeName node) {
        return nodeNumbers.number(node);
    }

    /** The name of a node, or null for a number that the metadata does not know. */
    @Nullable
    NodeName nodeName(int number) {
        return nodeNumbers.name(number);
    }

    /** A channel number for a new origin, unique within this boot. */
    long nextChannelNumber() {
        return channelCounter.incrementAndGet();
    }

    /** The boot of this node's process. */
    long boot() {
        return store.boot();
    }
}
