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
    public static final long IDS = 1L << 62;

    private static final long CHANNEL = 1;

    private RestorePublishIds() {}

    /** The origin of the message with this number. */
    public static PublishId of(long restore, long number) {
        return new PublishId(PublishId.LETTER, IDS + restore, CHANNEL, number);
    }

    /** How many messages the restore has put into the queue, also if they have left it since. */
    public static long count(ReplicaState state, long restore) {
        DedupeChannel table = state.dedupe().channel(PublishId.LETTER, IDS + restore, CHANNEL);
        return table == null ? 0 : table.highest;
    }

    /** Whether the queue has no message that came after the last one of a restore. */
    public static boolean isLast(ReplicaState state) {
        return sources(state).stream()
                .map(source -> state.dedupe().held(of(source - IDS, count(state, source - IDS))))
                .filter(Objects::nonNull)
                .anyMatch((MessageId last) -> state.queue().live().next(last) == null);
    }

    static List<Long> sources(ReplicaState state) {
        return state.dedupe().deadLetterSources().stream()
                .filter(source -> source >= IDS)
                .toList();
    }
}
