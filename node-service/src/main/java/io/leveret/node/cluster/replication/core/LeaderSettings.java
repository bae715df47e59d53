package io.leveret.node.cluster.replication.core;

/**
 * How one queue is replicated, as its policy and the configuration say.
 *
 * @param minInSync ha-min-in-sync: publishes are refused while fewer replicas are in sync; 1 turns this off
 * @param isQuorum whether it is a quorum queue: it stores every message, and {@code minInSync} is its majority
 * @param isSyncAutomatic whether ha-sync-mode is automatic
 * @param syncBatchMessages ha-sync-batch-size: the most messages in one backfill
 * @param syncBatchBytes the most bytes of messages in one backfill, except for a single larger message
 * @param mirrorDeadlineNanos how long a member of the in-sync set may leave an event unanswered
 */
public record LeaderSettings(
        int minInSync,
        boolean isQuorum,
        boolean isSyncAutomatic,
        int syncBatchMessages,
        long syncBatchBytes,
        long mirrorDeadlineNanos) {
    /** RabbitMQ's defaults where it has any. */
    public static final LeaderSettings DEFAULT = new LeaderSettings(1, false, false, 4096, 1 << 20, 5_000_000_000L);
}
