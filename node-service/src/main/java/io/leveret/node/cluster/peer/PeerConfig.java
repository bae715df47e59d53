package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's links.
 *
 * @param boot this process's boot number
 * @param listen where to listen; port 0 lets the system choose
 * @param secret the cluster's shared secret; never sent
 * @param silenceMillisMax a peer that sends nothing for half of this time gets a new connection (net_ticktime)
 * @param tls null for links without TLS
 */
public record PeerConfig(
        NodeName self,
        long boot,
        InetSocketAddress listen,
        byte[] secret,
        long silenceMillisMax,
        @Nullable PeerTls tls) {
    /** @throws IllegalArgumentException for an empty secret or a silence under 100 ms */
    public PeerConfig {
        if (secret.length == 0) {
            throw new IllegalArgumentException("the cluster secret must not be empty");
        }
        if (silenceMillisMax < 100) {
            throw new IllegalArgumentException("the peer timeout is too short: " + silenceMillisMax);
        }
    }

    /** The settings of links without TLS. */
    public PeerConfig(NodeName self, long boot, InetSocketAddress listen, byte[] secret, long silenceMillisMax) {
        this(self, boot, listen, secret, silenceMillisMax, null);
    }
}
