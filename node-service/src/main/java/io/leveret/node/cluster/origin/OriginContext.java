package io.leveret.node.cluster.origin;

import io.leveret.model.NodeName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.context.NodeNumbers;
import io.leveret.node.cluster.replication.core.OriginMessage;
import io.leveret.node.runtime.NodeClock;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** State and services shared by the publishers and subscriptions on this node, for all queues. Thread-safe. */
final class OriginContext {
    final MetadataStore store;
    final LocalReplicas replicas;
    final PeerTransport transport;
    final NodeClock clock;
    /** How long a publish may wait for a leader and its response. */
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

    /** Starts to bring the local metadata up to date, asynchronously. Has no effect without a Raft majority. */
    void catchUp() {
        store.clusterUpToDate();
    }

    void setNodeNumbers(NodeNumbers updated) {
        nodeNumbers = updated;
    }

    boolean isLingerEnabled() {
        return store.cluster().isEnabled(Feature.PUBLISH_LINGER);
    }

    /** Clears the message's retry flag while a member may be unable to decode it. */
    Message toCompatible(Message message) {
        return message.isPossibleRetry() && !store.cluster().isEnabled(Feature.TRANSACTIONAL_RETRY)
                ? message.withPossibleRetry(false)
                : message;
    }

    /** Removes the reason from a refusal while a member may be unable to decode it. */
    OriginMessage.ToOrigin toCompatible(OriginMessage.ToOrigin message) {
        return message instanceof OriginMessage.PublishResult result
                        && !result.outcome().isConfirmed()
                        && !store.cluster().isEnabled(Feature.REFUSAL_REASONS)
                ? new OriginMessage.PublishResult(result.channel(), result.from(), result.to(), PublishOutcome.UNKNOWN)
                : message;
    }

    NodeName self() {
        return store.localNode();
    }

    int localNodeNumber() {
        return nodeNumber(self());
    }

    /** Returns a node's number, or {@link NodeNumbers#UNKNOWN}. */
    int nodeNumber(NodeName node) {
        return nodeNumbers.number(node);
    }

    /** Returns the name of the node with this number, or null if the number is not in the metadata. */
    @Nullable
    NodeName nodeName(int number) {
        return nodeNumbers.name(number);
    }

    /** Allocates the number that identifies a publisher's channel to one queue. Unique within this process. */
    long nextChannelNumber() {
        return channelCounter.incrementAndGet();
    }

    long boot() {
        return store.boot();
    }
}
