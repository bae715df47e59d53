package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.QueueEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which records of a durable queue are journalled. A restart has no use for the others. */
final class JournalRecordFilter {
    private JournalRecordFilter() {}

    /** Whether a record is journalled. */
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
     * Names the publishes of transient messages that an event has settled. They are in no other record. If their
     * origins may send them again, a restart must remember them. Otherwise the copy would be taken for a new message,
     * and delivered after its ack.
     *
     * @return the record to journal before the event; null if there is no such publish
     */
    static ReplicaRecord.@Nullable SettledTransients collectSettledTransients(TailEvent event, DedupeTables dedupe) {
        List<ReplicaRecord.SettledTransients.Publish> publishes = new ArrayList<>();
        IdRangeSet pagedOutIds = new IdRangeSet();
        for (LiveMessage each : event.removed) {
            Message message = each.message();
            PublishId publishId = message == null || each.isPersistent() ? null : message.origin();
            if (message == null && !each.isPersistent() && each.hasOrigin()) {
                pagedOutIds.add(each.id());
            } else if (publishId != null) {
                boolean isResent = each.id().equals(dedupe.resentId(publishId));
                if (isResent || each.id().equals(dedupe.acceptedId(publishId))) {
                    publishes.add(new ReplicaRecord.SettledTransients.Publish(publishId, each.id(), isResent));
                }
            }
        }
        if (!pagedOutIds.isEmpty()) {
            // Memory was short, and the message left it with its origin. The dedupe tables still have the origin.
            dedupe.forEachPublish(
                    pagedOutIds,
                    (publishId, id) -> publishes.add(new ReplicaRecord.SettledTransients.Publish(
                            publishId, id, id.equals(dedupe.resentId(publishId)))));
        }
        return publishes.isEmpty() ? null : new ReplicaRecord.SettledTransients(publishes);
    }
}
