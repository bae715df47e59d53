package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Links to the other nodes. The transport knows nothing of queues: each service registers itself under its
 * {@link PeerServiceId}. There is one link for each pair of nodes, over one connection at a time. The node whose name
 * sorts first makes the connection, and makes it again with back-off while the other is a member.
 */
public interface PeerTransport {
    /** A body of 128 MiB, the largest a client may publish, and room for its record. */
    int MAX_PAYLOAD_BYTES = 132 << 20;

    /** Before {@link #setMembers} is first called. */
    void register(PeerServiceId id, PeerService service);

    /** Before {@link #setMembers} is first called. */
    void addListener(PeerListener listener);

    /** The open link to a peer, or null. Any thread. */
    @Nullable
    PeerLink link(NodeName peer);

    /**
     * Sets the other members and their link addresses. An open link to a node that is missing here stays open, but is
     * not made again when it ends. Any thread.
     */
    void setMembers(Map<NodeName, InetSocketAddress> members);
}
