package io.leveret.node.cluster.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A feature that can be used only when all cluster members support it. See docs/operating/upgrading.md. The names are
 * persisted, so a constant must never be renamed or removed.
 */
public enum Feature {
    /** An older leader cannot export the messages of its queue. */
    QUEUE_BACKUP("Back up the messages of queues"),

    /** An older node cannot apply {@link ClusterCommand.RenameNode}. */
    NODE_RENAMING("Give a node another name"),

    /** An older node cannot apply {@link ClusterCommand.NodeBack}, and does not report its progress to its peers. */
    DISK_RECOVERY("Detect a data directory that was unmounted or restored, and merge its messages"),
    /** An older node counts internal queues against max-queues when it applies a declaration. */
    INTERNAL_QUEUES("Do not count internal queues against max-queues"),

    /** An older node does not support passive vhosts, and cannot read a replicated message. */
    PASSIVE_CLUSTERS("Replicate the queues of a vhost to or from another cluster"),

    /** An older node would deliver the stored BCC header. */
    BCC_KEYS("Keep the BCC keys of a message for dead-lettering"),

    /** An older leader cannot decode checksum and consumer requests, and an older node drops a federation name. */
    STANDBY_VERIFY("Verify a passive cluster, and carry federation links and auto-delete queues over to it"),

    /** An older node drops the lineage markers of a replicated vhost. */
    REPLICATION_HISTORY("Let each passive cluster mark the history that it copies"),

    /** An older node cannot apply {@link ClusterCommand.Evict} and {@link ClusterCommand.TakeOver}. */
    EARLY_FAILOVER("Stop waiting for a lagging mirror or a silent leader before its node is down"),

    /** An older node drops the zones of nodes, and mistakes a {@link ReplicaMove} for a bridge. */
    REPLICA_PLACEMENT("Spread replicas over zones, and move them in a rebalance"),
    /** An older node cannot read an author's grant, or mistakes the author for an internal user. */
    EXTERNAL_AUTHORS("Let users of LDAP, OAuth 2 and HTTP backends create shovels, upstreams and migrations"),

    /** An older node ignores zones when it applies {@link ClusterCommand.Evict} and {@link ClusterCommand.TakeOver}. */
    ZONE_AWARE_EVICTION("Keep replicas in two zones in sync when a mirror lags or a leader is silent"),
    /** An older node closes the link when it receives a lease request. */
    ROUTING_LEASE("Hold publishes on a node whose definitions may be stale"),
    /** An older node deletes a non-durable exchange once every node has restarted, even one at a time. */
    TRANSIENT_EXCHANGES("Keep non-durable exchanges until the whole cluster has been down"),

    /** An older node cannot report whether its clients use a queue. */
    QUEUE_USAGE("Ask all nodes before an expired or auto-delete queue is deleted"),

    /** An older node closes the link when it receives a frame with a shared body. */
    SHARED_BODIES("Send a body that is routed to many queues once on each link");

    private final String description;

    Feature(String description) {
        this.description = description;
    }

    /** Returns the flag name that is shown to operators and stored in the metadata. */
    public String flag() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String description() {
        return description;
    }

    static List<String> flags() {
        return Stream.of(values()).map(Feature::flag).toList();
    }

    /** Returns those of the given flags that come from a later release. */
    public static List<String> unknownFlags(Collection<String> flags) {
        return flags.stream().filter(flag -> !flags().contains(flag)).toList();
    }

    /** Returns the error message for a cluster or data directory (the subject) that uses unknown flags. */
    public static String unsupportedMessage(String subject, List<String> unknownFlags) {
        return subject + " uses the feature flags " + unknownFlags + " of a later release of Leveret."
                + " Run this node with that release: see docs/operating/upgrading.md";
    }
}
