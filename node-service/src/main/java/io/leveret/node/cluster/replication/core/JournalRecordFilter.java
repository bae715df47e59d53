package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which records of a durable queue are journalled. The others are not needed after a restart. */
final class JournalRecordFilter {
    private JournalRecordFilter() {}

    static boolean shouldJournal(ReplicaRecord record) {
        if (record instanceof ReplicaRecord.Queued queued && queued.event() instanceof QueueEvent.Published published) {
            return published.message().isPersistent();
        }
        if (record instanceof ReplicaRecord.Merged merged) {
            return merged.copy().message().isPersistent();
        }
        if (record instanceof ReplicaRecord.Backfilled backfilled) {
            return backfilled.copy().message().isPersistent();
        }
        return !(record instanceof ReplicaRecord.TransientDuplicates || record instanceof ReplicaRecord.MoveAnnounced);
    }

    /**
     * Returns a record with the publish ids of the transient messages that the event settled, or null if there are
     * none. No other journal record has these ids. They must survive a restart while the publishes may be resent, or a
     * resend would be treated as a new message and delivered again after it was acked.
     */
    static ReplicaRecord.@Nullable SettledTransients collectSettledTransients(TailEvent event, DedupeTables dedupe) {
        List<ReplicaRecord.SettledTransients.Publish> publishes = new ArrayList<>();
        IdRangeSet pagedOutIds = new IdRangeSet();
        event.removed().forEach(entry -> {
            Message message = entry.message();
            PublishId publishId = message == null || entry.isPersistent() ? null : message.publishId();
            if (message == null && !entry.isPersistent() && entry.hasOrigin()) {
                pagedOutIds.add(entry.id());
            } else if (publishId != null) {
                boolean isResent = entry.id().equals(dedupe.resentId(publishId));
                if (isResent || entry.id().equals(dedupe.acceptedId(publishId))) {
                    publishes.add(new ReplicaRecord.SettledTransients.Publish(publishId, entry.id(), isResent));
                }
            }
        });
        if (!pagedOutIds.isEmpty()) {
            // Paged-out messages have no publish id in memory, so look it up in the dedupe tables.
            dedupe.forEachPublish(
                    pagedOutIds,
                    (publishId, id) -> publishes.add(new ReplicaRecord.SettledTransients.Publish(
                            publishId, id, id.equals(dedupe.resentId(publishId)))));
        }
        return publishes.isEmpty() ? null : new ReplicaRecord.SettledTransients(publishes);
    }
}
