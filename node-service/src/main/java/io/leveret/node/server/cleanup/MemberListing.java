package io.leveret.node.server.cleanup;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.server.cleanup.KeepReason.Kind;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The result of one peer discovery lookup, as evidence that a member is no longer wanted. Deterministic. */
@FunctionalInterface
interface MemberListing {
    KeepReason IN_SETTINGS = new KeepReason(Kind.LISTED, "the discovery settings of this node list it");

    /** Returns null only if the lookup shows that discovery no longer lists this member, which is down. */
    @Nullable
    KeepReason reasonToKeep(NodeName member);

    static MemberListing failed(String cause) {
        return member -> new KeepReason(
                Kind.LOOKUP_FAILED,
                cause + ". If the member is permanently lost, run 'leveretctl forget_cluster_node " + member + "'");
    }

    /**
     * Interprets the static list in a node's settings. Such a list is usually written when its host is created, so it
     * is no evidence against a member that joined later: during a rolling replacement, the old hosts list none of the
     * new ones.
     */
    static MemberListing ofStaticList(ClusterImage image, NodeName self, Collection<NodeName> names) {
        ClusterNode localNode = image.node(self);
        if (localNode == null || names.stream().allMatch(self::equals)) {
            return failed("this node has neither a discovery DNS name nor a member list with itself and its peers");
        }
        return member -> {
            ClusterNode node = image.node(member);
            if (names.contains(member)) {
                return IN_SETTINGS;
            } else if (node != null && node.number() > localNode.number()) {
                return new KeepReason(Kind.JOINED_LATER, "it joined after this node, whose static list may predate it");
            }
            return image.otherLiveNodes(self).stream().anyMatch(names::contains)
                    ? null
                    : failed("the discovery settings of this node list no other running member")
                            .reasonToKeep(member);
        };
    }

    /**
     * Interprets the addresses of the discovery DNS name. The address of a running member is not evidence for another
     * member, because a replacement may have inherited it.
     *
     * @param memberAddresses the addresses of the members whose host names resolve
     */
    static MemberListing ofDns(
            ClusterImage image, String dnsName, Set<String> found, Map<NodeName, Set<String>> memberAddresses) {
        SortedSet<String> notRunning = new TreeSet<>(found);
        SortedSet<String> unknown = new TreeSet<>(found);
        memberAddresses.forEach((member, addresses) -> {
            unknown.removeAll(addresses);
            if (image.isLive(member)) {
                notRunning.removeAll(addresses);
            }
        });
        if (notRunning.equals(found)) {
            return failed(dnsName + " resolves to no running member");
        }
        return member -> {
            Set<String> addresses = memberAddresses.get(member);
            if (addresses == null) {
                return unknown.isEmpty()
                        ? null
                        : failed("its host name does not resolve, so the address " + unknown.first() + " of " + dnsName
                                        + " may be its own")
                                .reasonToKeep(member);
            }
            return Collections.disjoint(addresses, notRunning)
                    ? null
                    : new KeepReason(Kind.LISTED, dnsName + " resolves to its address");
        };
    }
}
