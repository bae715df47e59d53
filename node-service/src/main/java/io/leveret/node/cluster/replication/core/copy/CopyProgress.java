package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.MessageId;
import org.jspecify.annotations.Nullable;

/**
 * How far the passive copy of a queue is.
 *
 * @param syncedUntilMillis it has what was confirmed before this time, and nothing that was settled before; 0: not complete
 * @param syncedUpToId at that time the active queue ended with this id
 * @param status null until the copy is compared
 * @param error why the last round has failed for this queue
 */
public record CopyProgress(
        String queue,
        long syncedUntilMillis,
        MessageId syncedUpToId,
        QueueCopyResponse.@Nullable QueueStatus status,
        @Nullable String error) {}
