package io.leveret.node.cluster.replication.core;

/**
 * The replication settings of one queue, derived from its policy and the node's configuration.
 *
 * @param minInSync ha-min-in-sync: publishes are rejected while fewer replicas are in sync; 1 disables the check
 * @param isQuorum true for a quorum queue, which persists every message and uses its majority as {@code minInSync}
 * @param isSyncAutomatic whether ha-sync-mode is automatic
 * @param syncBatchMessages ha-sync-batch-size: the maximum number of messages per synchronisation batch
 * @param syncBatchBytes the maximum size of a synchronisation batch, which a single message may exceed
 * @param syncWindowBytes further batches are sent while a mirror has fewer unacknowledged bytes than this
 * @param mirrorDeadlineNanos how long an in-sync replica may take to acknowledge an event
 */
public record LeaderSettings(
        int minInSync,
        boolean isQuorum,
        boolean isSyncAutomatic,
        int syncBatchMessages,
        long syncBatchBytes,
        long syncWindowBytes,
        long mirrorDeadlineNanos) {
    /** The defaults, which match RabbitMQ's where it has an equivalent setting. */
    public static final LeaderSettings DEFAULT =
            new LeaderSettings(1, false, false, 4096, 1 << 20, 4 << 20, 5_000_000_000L);
}
