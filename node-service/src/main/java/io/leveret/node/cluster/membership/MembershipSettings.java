package io.leveret.node.cluster.membership;

import java.util.List;

/**
 * Settings for Hazelcast membership.
 *
 * @param address the IP address (not a host name) of the cluster interface; no other address is bound
 * @param seeds the addresses of all members as host:port; may include this node
 * @param clusterName derived from the cluster secret, so nodes with different secrets never form a cluster
 */
public record MembershipSettings(Member self, String address, int port, List<String> seeds, String clusterName) {
    static final int HEARTBEATS_PER_TICK_TIME = 4;

    int heartbeatSeconds() {
        return Math.max(1, self.tickSeconds() / HEARTBEATS_PER_TICK_TIME);
    }
}
