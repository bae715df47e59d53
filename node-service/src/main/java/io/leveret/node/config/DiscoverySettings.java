package io.leveret.node.config;

import io.leveret.model.MemberAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings that a new node uses to discover its cluster, in addition to the member list.
 *
 * @param dnsName a name that resolves to the addresses of all nodes, or null
 * @param minFounders the minimum number of nodes needed to form a new cluster
 * @param contacts the control host:port of nodes whose cluster to join; if empty, this node may form a new one
 * @param targetClusterSize the number of members at which the cluster counts as complete, for health checks
 * @param cleanup what to do about members that are down, and that discovery no longer lists
 */
public record DiscoverySettings(
        @Nullable String dnsName,
        int minFounders,
        List<String> contacts,
        int targetClusterSize,
        CleanupSettings cleanup) {
    private static final String DNS = "LEVERET_DISCOVERY_DNS";
    private static final String EXPECTED_NODES = "LEVERET_EXPECTED_NODES";
    private static final String TARGET_SIZE = "LEVERET_TARGET_CLUSTER_SIZE";
    private static final String JOIN = "LEVERET_JOIN";

    /** @throws ConfigException if a setting is invalid */
    static DiscoverySettings read(EnvironmentSettings env) {
        String dnsName = env.optional(DNS);
        String expected = env.string(EXPECTED_NODES, dnsName == null ? "1" : "");
        if (!expected.matches("[1-9][0-9]?")) {
            throw new ConfigException(
                    EXPECTED_NODES + ": set the number of nodes that form the cluster (1 to 99). With " + DNS
                            + " alone, nodes that cannot see each other yet would form separate clusters");
        }
        List<String> contacts = env.list(JOIN, "").stream()
                .map(host -> host.matches(".*:[0-9]+") ? host : host + ":" + MemberAddress.CONTROL_PORT)
                .toList();
        if (!contacts.isEmpty() && dnsName != null) {
            throw new ConfigException(JOIN + " and " + DNS + " are mutually exclusive. Set only one");
        }
        int minFounders = Integer.parseInt(expected);
        long targetSize = NodeLimits.number(env, TARGET_SIZE, minFounders, 0, Long.MAX_VALUE);
        return new DiscoverySettings(
                dnsName,
                minFounders,
                contacts,
                (int) Math.min(targetSize, Integer.MAX_VALUE),
                CleanupSettings.read(env));
    }

    /** Whether these settings imply that the cluster has other nodes. */
    public boolean impliesOtherNodes() {
        return dnsName != null || !contacts.isEmpty() || minFounders > 1;
    }
}
