package io.leveret.node.server.cleanup;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.runtime.PeerHosts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Looks up the members that this node's discovery method lists now. Blocks on DNS. Thread-safe. */
record PeerLookup(NodeConfig config) {
    MemberListing list(ClusterImage image) {
        List<NodeName> configured =
                config.members().stream().map(MemberAddress::name).toList();
        String dnsName = config.discovery().dnsName();
        if (dnsName == null) {
            return MemberListing.ofStaticList(image, config.nodeName(), configured);
        }
        Set<String> found = resolve(dnsName);
        if (found.isEmpty()) {
            return MemberListing.failed("the discovery name " + dnsName + " does not resolve");
        }
        Map<NodeName, Set<String>> memberAddresses = new HashMap<>();
        for (MemberAddress member : image.addresses().values()) {
            Set<String> addresses = new HashSet<>(resolve(member.host()));
            if (member.name().equals(config.nodeName())) {
                // A host may resolve its own name to a loopback address.
                addresses.addAll(resolve(config.clusterInterface()));
            }
            if (!addresses.isEmpty()) {
                memberAddresses.put(member.name(), addresses);
            }
        }
        MemberListing dns = MemberListing.ofDns(image, dnsName, found, memberAddresses);
        return member -> configured.contains(member) ? MemberListing.IN_SETTINGS : dns.reasonToKeep(member);
    }

    /** Returns the host's addresses in the family that the cluster uses, or none if it does not resolve. */
    private Set<String> resolve(String host) {
        boolean isIpv6 = config.clusterInterface().contains(":");
        try {
            return PeerHosts.resolveAll(host).stream()
                    .map(InetAddress::getHostAddress)
                    .filter(address -> address.contains(":") == isIpv6)
                    .collect(Collectors.toSet());
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }
}
