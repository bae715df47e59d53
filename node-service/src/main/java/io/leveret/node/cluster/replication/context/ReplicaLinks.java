package io.leveret.node.cluster.replication.context;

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
 * Tracks the link that a replica uses for each peer, and sends messages over it. Links open and close on their own
 * executors, so a new link may be reported before the old one's close. This class ends the old link's session before
 * the new one starts. Owned by the queue's executor.
 */
public final class ReplicaLinks {
    private final long incarnation;
    private final SerialExecutor executor;
    /** Prefix of every frame, containing the queue's incarnation. */
    private final ByteBuffer framePrefix;

    private final Map<Integer, PeerLink> links = new HashMap<>(4);

    public ReplicaLinks(long incarnation, SerialExecutor executor) {
        this.incarnation = incarnation;
        this.executor = executor;
        this.framePrefix = ByteBuffer.allocate(8).putLong(incarnation).flip();
    }

    /** Returns whether this replica has a link for its replication sessions with the node. */
    public boolean isBound(int node) {
        return links.containsKey(node);
    }

    /** Sets the link to use for the node. Must be called before a replication session starts on that link. */
    public void bind(PeerLink link, int node) {
        links.put(node, link);
    }

    /**
     * Called when a link opens or delivers a message. Binds the link if it is newer than the current one.
     *
     * @param onDisconnected called with the node when the session on its old link ends
     * @param onConnected called with the node when a session may start on the new link
     * @return false if a newer link is already bound, which makes this link's messages stale
     */
    public boolean bindIfNewer(PeerLink link, int node, IntConsumer onDisconnected, IntConsumer onConnected) {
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

    /** Unbinds a closed link. Returns whether it was bound. */
    public boolean unbind(PeerLink link, int node) {
        return links.remove(node, link);
    }

    /** Returns the link that is bound for the node, or null. */
    public @Nullable PeerLink link(int node) {
        return links.get(node);
    }

    /** Sends a message to the replica on the given node, or drops it if there is no link. */
    public void send(int node, ReplicaMessage message) {
        TrafficClass traffic = message instanceof ReplicaMessage.Backfill ? TrafficClass.BACKFILL : TrafficClass.LIVE;
        if (isBound(node)) {
            send(
                    node,
                    traffic,
                    null,
                    ReplicaMessageCodec.encodeToBuffers(message).toArray(ByteBuffer[]::new));
        }
    }

    /** Sends an encoded message, if the node has a link. {@code sharedBody} is a body shared with other queues. */
    public void send(int node, TrafficClass traffic, byte @Nullable [] sharedBody, ByteBuffer... parts) {
        @Nullable PeerLink link = links.get(node);
        if (link != null) {
            ByteBuffer[] frame = new ByteBuffer[parts.length + 1];
            frame[0] = framePrefix;
            System.arraycopy(parts, 0, frame, 1, parts.length);
            if (sharedBody == null) {
                link.outbox(executor).forStream(incarnation).send(traffic, PeerServiceId.REPLICAS, frame);
            } else {
                link.outbox(executor)
                        .forStream(incarnation)
                        .sendShared(traffic, PeerServiceId.REPLICAS, sharedBody, frame);
            }
        }
    }
}
