package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * The replication progress of one queue in a passive (standby) cluster.
 *
 * @param syncedUntilMillis the time up to which all confirms and settlements are replicated, or 0 if incomplete
 * @param syncedUpToId the active queue's last id at that time
 * @param status null until the queues have been compared
 * @param error the reason why the last round failed for this queue, or null
 */
public record CopyProgress(
        String queue,
        long syncedUntilMillis,
        MessageId syncedUpToId,
        QueueCopyResponse.@Nullable QueueStatus status,
        @Nullable String error) {}
