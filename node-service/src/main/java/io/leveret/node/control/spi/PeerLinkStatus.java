package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import java.util.Set;

/** The state of this node's links to the other nodes. Thread-safe. */
public interface PeerLinkStatus {
    /** Whether the link is currently connected. */
    boolean isConnected(NodeName peer);

    /** Returns the live nodes whose link is flapping, or has been disconnected for longer than a reconnect takes. */
    Set<NodeName> brokenPeers();

    /** Whether this node has links to a majority of the voters, ignoring brief interruptions. */
    boolean reachesMajority();

    /** Whether a publisher or consumer on this node uses a queue whose leader is on a {@link #brokenPeers} link. */
    boolean hasAffectedClients();
}
