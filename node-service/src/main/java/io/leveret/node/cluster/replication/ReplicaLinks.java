package io.leveret.node.cluster.replication;

import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.TrafficClass;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaMessageCodec;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The links that one replica uses for its sessions, at most one for each other replica, and the sending over them.
 * Links begin and end on executors of their own, so this replica may hear of a new link before it hears that the former
 * one ended. The session on the older link ends before one on the newer link begins. Owned by the queue's executor.
 */
final class ReplicaLinks {
    private final SerialExecutor executor;
    /** Each frame begins with the incarnation of the queue. */
    private final ByteBuffer framePrefix;

    private final Map<Integer, PeerLink> links = new HashMap<>();

    ReplicaLinks(long incarnation, SerialExecutor executor) {
        this.executor = executor;
        this.framePrefix = ByteBuffer.allocate(8).putLong(incarnation).flip();
    }

    /** Whether a session with the node uses a link. */
    boolean isBound(int node) {
        return links.containsKey(node);
    }

    /** Takes a link whose sessions are about to begin. */
    void bind(PeerLink link, int node) {
        links.put(node, link);
    }

    /**
     * A link has come up, or has brought a message.
     *
     * @param onDisconnected told of the node when the session on its older link ends
     * @param onConnected told of the node when a session on the new link may begin
     * @return false when a newer link is in use already: what the older one brings is out of date
     */
    boolean bindIfNewer(PeerLink link, int node, IntConsumer onDisconnected, IntConsumer onConnected) {
        PeerLink current = links.get(node);
        if (current != null && current.number() == link.number()) {
            return true;
        }
        if (current != null && current.number() > link.number()) {
            return false;
        }
        if (current != null) {
            onDisconnected.accept(node);
        }
        links.put(node, link);
        onConnected.accept(node);
        return true;
    }

    /** The link ended. @return whether sessions used it */
    boolean unbind(PeerLink link, int node) {
        return links.remove(node, link);
    }

    /** The link that sessions with the node use, or null. */
    @Nullable
    PeerLink link(int node) {
        return links.get(node);
    }

    /** Sends a message to the replica on that node. Without a link the message is dropped. */
    void send(int node, ReplicaMessage message) {
        TrafficClass trafficClass =
                message instanceof ReplicaMessage.Backfill ? TrafficClass.BACKFILL : TrafficClass.LIVE;
        if (isBound(node)) {
            send(
                    node,
                    trafficClass,
                    null,
                    ReplicaMessageCodec.encodeToBuffers(message).toArray(ByteBuffer[]::new));
        }
    }

    /**
     * Sends one message in encoded parts. Without a link it is dropped.
     *
     * @param sharedBody the end of the message, if other queues send the same array
     */
    void send(int node, TrafficClass trafficClass, byte @Nullable [] sharedBody, ByteBuffer... parts) {
        @Nullable PeerLink link = links.get(node);
        if (link != null) {
            ByteBuffer[] frame = new ByteBuffer[parts.length + 1];
            frame[0] = framePrefix;
            System.arraycopy(parts, 0, frame, 1, parts.length);
            if (sharedBody == null) {
                link.outbox(executor).send(trafficClass, PeerServiceId.REPLICAS, frame);
            } else {
                link.outbox(executor).sendShared(trafficClass, PeerServiceId.REPLICAS, sharedBody, frame);
            }
        }
    }
}
