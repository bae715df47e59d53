package io.leveret.node.cluster.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Something that works only when all members of a cluster know it: see docs/operating/upgrading.md. The names are
 * stored, so a constant is never renamed or removed.
 */
public enum Feature {
    /** An older leader does not give the messages of its queue. */
    QUEUE_BACKUP("Back up the messages of queues"),

    /** An older node cannot apply {@link ClusterCommand.RenameNode}. */
    NODE_RENAMING("Give a node another name"),

    /** An older node cannot apply {@link ClusterCommand.NodeBack}, and does not tell its peers how far it has come. */
    DISK_RECOVERY("Detect a data directory that was unmounted or restored, and merge its messages"),
    /** An older node counts internal queues when it applies a declaration under the limit max-queues. */
    INTERNAL_QUEUES("Do not count internal queues against max-queues"),

    /** An older node knows no passive vhost, and cannot read a copied message. */
    PASSIVE_CLUSTERS("Replicate the queues of a vhost to or from another cluster"),

    /** An older node would deliver the stored header BCC. */
    BCC_KEYS("Keep the BCC keys of a message for dead-lettering"),

    /** An older leader cannot read the calls for checksums and consumers, and an older node drops a federation name. */
    STANDBY_VERIFY("Verify a passive cluster, and carry federation links and auto-delete queues over to it"),

    /** An older node drops the history of a replicated vhost. */
    REPLICATION_HISTORY("Let each passive cluster mark the history that it copies"),

    /** An older node cannot apply {@link ClusterCommand.Evict} and {@link ClusterCommand.TakeOver}. */
    EARLY_FAILOVER("Stop waiting for a lagging mirror or a silent leader before its node is down"),

    /** An older node drops the zones of nodes, and takes a {@link ReplicaMove} for a bridge. */
    REPLICA_PLACEMENT("Spread replicas over zones, and move them in a rebalance"),
    /** An older node cannot read the grant of an author, or takes the author for an internal user. */
    EXTERNAL_AUTHORS("Let users of LDAP, OAuth 2 and HTTP backends create shovels, upstreams and migrations"),

    /** An older node ignores zones when it applies {@link ClusterCommand.Evict} and {@link ClusterCommand.TakeOver}. */
    ZONE_AWARE_EVICTION("Keep replicas in two zones in sync when a mirror lags or a leader is silent"),
    /** An older node closes the link at a request for a lease. */
    ROUTING_LEASE("Hold publishes on a node whose definitions may be stale"),
    /** An older node deletes a non-durable exchange once every node has restarted, even one at a time. */
    TRANSIENT_EXCHANGES("Keep non-durable exchanges until the whole cluster has been down"),

    /** An older node cannot report whether its clients use a queue. */
    QUEUE_USAGE("Ask all nodes before an expired or auto-delete queue is deleted"),

    /** An older node closes the link at a frame with a shared body. */
    SHARED_BODIES("Send a body that is routed to many queues once on each link");

    private final String description;

    Feature(String description) {
        this.description = description;
    }

    /** The name for operators and in the metadata. */
    public String flag() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String description() {
        return description;
    }

    /** All flags that this release knows. */
    static List<String> flags() {
        return Stream.of(values()).map(Feature::flag).toList();
    }

    /** Those of the flags that come from a later release. */
    public static List<String> unknownFlags(Collection<String> flags) {
        return flags.stream().filter(each -> !flags().contains(each)).toList();
    }

    /**
     * Tells an operator why this node keeps away from something.
     *
     * @param subject the cluster or the data that has the flags
     */
    public static String unsupportedMessage(String subject, List<String> unknownFlags) {
        return subject + " uses the feature flags " + unknownFlags + " of a later release of Leveret."
                + " Run this node with that release: see docs/operating/upgrading.md";
    }
}
