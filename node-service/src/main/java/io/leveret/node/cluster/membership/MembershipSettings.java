package io.leveret.node.cluster.membership;

import java.util.List;

/**
 * The settings of a membership.
 *
 * @param address the address of the cluster interface, not a name; no other address is bound
 * @param seeds the addresses of all members as host:port; this one may be included
 * @param clusterName derived from the secret, so nodes with different secrets never form a cluster
 */
public record MembershipSettings(Member self, String address, int port, List<String> seeds, String clusterName) {
    static final int HEARTBEATS_PER_TICK_TIME = 4;

    int heartbeatSeconds() {
        return Math.max(1, self.tickSeconds() / HEARTBEATS_PER_TICK_TIME);
    }
}
