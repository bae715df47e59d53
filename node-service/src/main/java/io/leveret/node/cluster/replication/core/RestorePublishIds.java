package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import java.util.List;
import java.util.Objects;

/**
 * The origins of restored messages. A restore looks like a source of dead letters that no queue can be, and numbers its
 * messages from 1. So the dedupe tables hold its progress, which is replicated and fsynced together with the messages.
 * Pure. Bound: one entry for each restore into the queue since its last purge.
 */
public final class RestorePublishIds {
    /** Restores have ids from 0 to below this. Incarnations of queues never reach it. */
    public static final long RESTORE_ID_LIMIT = 1L << 62;

    private static final long CHANNEL = 1;

    private RestorePublishIds() {}

    /** The origin of the message with this number. */
    public static PublishId of(long restoreId, long number) {
        return new PublishId(PublishId.DEAD_LETTER_NODE, RESTORE_ID_LIMIT + restoreId, CHANNEL, number);
    }

    /** How many messages the restore has put into the queue, also if they have left it since. */
    public static long restoredCount(ReplicaState state, long restoreId) {
        DedupeChannel table =
                state.dedupeTables().channel(PublishId.DEAD_LETTER_NODE, RESTORE_ID_LIMIT + restoreId, CHANNEL);
        return table == null ? 0 : table.highestNumber;
    }

    /** Whether the queue has no message that came after the last one of a restore. */
    public static boolean endsWithRestore(ReplicaState state) {
        return sources(state).stream()
                .map(source -> state.dedupeTables()
                        .acceptedId(of(source - RESTORE_ID_LIMIT, restoredCount(state, source - RESTORE_ID_LIMIT))))
                .filter(Objects::nonNull)
                .anyMatch((MessageId last) -> state.queue().live().next(last) == null);
    }

    static List<Long> sources(ReplicaState state) {
        return state.dedupeTables().deadLetterSources().stream()
                .filter(source -> source >= RESTORE_ID_LIMIT)
                .toList();
    }
}
