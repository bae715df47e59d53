package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.Interruption;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.client.impl.RaftClientRpcWithProxy;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a member return with a different address. Ratis otherwise keeps the first address that it sees for a name for
 * the lifetime of the process. This class reaches into the RPC implementations, and is unnecessary once Ratis updates
 * addresses itself. Thread-safe.
 */
final class RaftAddressUpdater {
    private static final Logger LOG = LoggerFactory.getLogger(RaftAddressUpdater.class);

    private volatile List<PeerProxyMap<?>> proxyMaps = List.of();

    /** Attaches to this node's connection tables. Must be called before they are used. */
    void attach(RaftServer server, RaftClientRpc clientRpc) {
        proxyMaps = List.of(
                ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies(),
                ((RaftClientRpcWithProxy<?>) clientRpc).getProxies());
    }

    /** Updates the peers' addresses, and closes any connections to their old ones. */
    void update(Collection<RaftPeer> peers) {
        proxyMaps.forEach(proxyMap -> peers.forEach(peer -> RatisInternals.replaceAddress(proxyMap, peer)
                .ifPresent(oldConnection -> Interruption.runInterrupted(() -> close(oldConnection)))));
    }

    private static void close(Closeable connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("the connection to a former address did not close", e);
        }
    }
}
