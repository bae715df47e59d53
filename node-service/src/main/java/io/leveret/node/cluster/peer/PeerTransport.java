package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Provides the links to other nodes. The transport is independent of queues: each service registers under its
 * {@link PeerServiceId}. Each pair of nodes has one link, which uses one connection at a time. The node whose name
 * sorts first connects, and reconnects with backoff as long as the other is a member.
 */
public interface PeerTransport {
    /** Maximum frame payload. Fits a 128 MiB body, the largest that a client may publish, plus its overhead. */
    int MAX_PAYLOAD_BYTES = 132 << 20;

    /** Registers a service. Must be called before the first call to {@link #setMembers}. */
    void register(PeerServiceId id, PeerService service);

    /** Adds a listener. Must be called before the first call to {@link #setMembers}. */
    void addListener(PeerListener listener);

    /** Returns the open link to a peer, or null if there is none. May be called from any thread. */
    @Nullable
    PeerLink link(NodeName peer);

    /** Returns whether the link to a peer has a connection. May be called from any thread. */
    default boolean isConnected(NodeName peer) {
        PeerLink link = link(peer);
        return link != null && link.isConnected();
    }

    /**
     * Sets the other members and their link addresses. An open link to an unlisted node stays open, but is not
     * re-established once it closes. May be called from any thread.
     */
    void setMembers(Map<NodeName, InetSocketAddress> members);
}
