package io.leveret.node.control.spi;

import io.leveret.model.NodeName;
import java.util.Set;

/** The state of this node's links to the other nodes. Thread-safe. */
public interface PeerLinkStatus {
    boolean isConnected(NodeName peer);

    /** Returns the live nodes whose link is flapping, or has been disconnected for longer than a reconnect takes. */
    Set<NodeName> brokenPeers();

    /** Whether this node is connected to a majority of the voting nodes, ignoring brief interruptions. */
    boolean reachesMajority();

    /** Whether a local publisher or consumer uses a queue whose leader is one of the {@link #brokenPeers}. */
    boolean hasAffectedClients();
}
