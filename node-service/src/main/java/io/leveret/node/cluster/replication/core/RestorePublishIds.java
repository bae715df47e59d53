package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Assigns publish ids to messages restored from a backup. Each restore poses as a dead-letter source queue with a
 * reserved id, and numbers its messages from 1. Its progress is thus kept in the replicated, durable
 * {@link DedupeTables}, as one entry that remains until the queue is purged. Deterministic.
 */
public final class RestorePublishIds {
    /** Exclusive upper bound of restore ids. Queue incarnations never reach it. */
    public static final long RESTORE_ID_LIMIT = 1L << 62;

    private static final long CHANNEL = 1;

    private RestorePublishIds() {}

    /** Returns the publish id of a restore's message with the given number. */
    public static PublishId of(long restoreId, long number) {
        return new PublishId(PublishId.DEAD_LETTER_NODE, RESTORE_ID_LIMIT + restoreId, CHANNEL, number);
    }

    public static boolean isRestore(@Nullable PublishId id) {
        return id != null && id.isDeadLetter() && id.boot() >= RESTORE_ID_LIMIT;
    }

    /** Returns how many messages the backup restore has enqueued, including those that were consumed since. */
    public static long restoredCount(ReplicaState state, long restoreId) {
        DedupeChannel table = state.dedupe().channel(PublishId.DEAD_LETTER_NODE, RESTORE_ID_LIMIT + restoreId, CHANNEL);
        return table == null ? 0 : table.highestNumber;
    }

    /** Returns whether a backup was restored into the queue, and no newer message is queued behind it. */
    public static boolean endsWithRestore(ReplicaState state) {
        return sources(state).stream()
                .map(source -> state.dedupe()
                        .acceptedId(of(source - RESTORE_ID_LIMIT, restoredCount(state, source - RESTORE_ID_LIMIT))))
                .filter(Objects::nonNull)
                .anyMatch((MessageId last) -> state.queue().live().next(last) == null);
    }

    static List<Long> sources(ReplicaState state) {
        return state.dedupe().deadLetterSources().stream()
                .filter(source -> source >= RESTORE_ID_LIMIT)
                .toList();
    }
}
