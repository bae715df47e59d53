package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's links.
 *
 * @param boot this process's boot number
 * @param listenAddress where to listen; port 0 lets the system choose
 * @param secret the cluster's shared secret; never sent
 * @param peerTimeoutMillis a peer that sends nothing for half of this time gets a new connection (net_ticktime)
 * @param tls null for links without TLS
 */
public record PeerConfig(
        NodeName self,
        long boot,
        InetSocketAddress listenAddress,
        byte[] secret,
        long peerTimeoutMillis,
        @Nullable PeerTls tls) {
    /** @throws IllegalArgumentException for an empty secret or a silence under 100 ms */
    public PeerConfig {
        if (secret.length == 0) {
            throw new IllegalArgumentException("the cluster secret must not be empty");
        }
        if (peerTimeoutMillis < 100) {
            throw new IllegalArgumentException("the peer timeout is too short: " + peerTimeoutMillis);
        }
    }

    /** The settings of links without TLS. */
    public PeerConfig(
            NodeName self, long boot, InetSocketAddress listenAddress, byte[] secret, long peerTimeoutMillis) {
        this(self, boot, listenAddress, secret, peerTimeoutMillis, null);
    }
}
