package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Settings for a node's links to other nodes.
 *
 * @param boot the node's boot number, which increases with each restart
 * @param listenAddress the address to listen on; port 0 lets the system choose
 * @param secret the cluster's shared secret; never sent
 * @param peerTimeoutMillis net_ticktime; a connection is replaced once the peer has been silent for half of this time
 * @param tls null for links without TLS
 */
public record PeerConfig(
        NodeName self,
        long boot,
        InetSocketAddress listenAddress,
        byte[] secret,
        long peerTimeoutMillis,
        @Nullable PeerTls tls) {
    /** @throws IllegalArgumentException if the secret is empty, or the peer timeout is below 100 ms */
    public PeerConfig {
        if (secret.length == 0) {
            throw new IllegalArgumentException("the cluster secret must not be empty");
        }
        if (peerTimeoutMillis < 100) {
            throw new IllegalArgumentException("the peer timeout is too short: " + peerTimeoutMillis);
        }
    }
}
