package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.ReplicaDiff;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a replication link for one queue, and how far its copy is.
 *
 * <pre>
 * Survey ─► Compare ─► Put, for each range of ids;  then Pull ─► Put in each round;  any failure ─► from the start
 * </pre>
 *
 * Times are those at which a round began, by the passive side's clock. Pure; one thread. Bound: the ids of the removals that
 * wait.
 */
final class QueueReplicator {
    private static final int MAX_DEFERRED_REMOVALS = 8;

    /**
     * Removals that wait until the other queues have caught up.
     *
     * @param receivedAt the round that brought them
     * @param coversUntil all removals until this time are among these or the earlier ones; 0 during a comparison
     */
    private record DeferredRemoval(IdRangeSet ids, long receivedAt, long coversUntil) {}

    /** All that was committed at this time ends at this id. */
    private record SyncPoint(MessageId id, long millis) {}

    final String name;

    /** The last round in which this queue took from the budget. */
    long lastServedAt;

    private final LongSupplier sessionIds;
    private final ArrayDeque<DeferredRemoval> deferredRemovals = new ArrayDeque<>(0);
    private long session;

    /** Null when all ranges are compared. */
    private @Nullable MessageId compareFrom = MessageId.ZERO;

    private QueueCopyResponse.@Nullable LiveIds surveyedRange;

    /** Sent along with the next change, so that a queue whose consumers keep up costs no writes. */
    private IdRangeSet pendingKnownIds = new IdRangeSet();

    private QueueCopyResponse.@Nullable Batch currentBatch;
    private QueueCopyResponse.@Nullable QueueStatus activeStatus;
    private boolean hasPartialMessage;
    private @Nullable SyncPoint nextSyncPoint;
    private long additionsSyncedUntil;
    private MessageId syncedUpToId;
    private long removalsSyncedUntil;
    private long removalsSentUntil;
    private @Nullable String error;
    private long failingSince;

    /** @param syncedUntil the copy is known to be complete until then; 0: not at all */
    QueueReplicator(String name, long syncedUntil, MessageId syncedUpToId, LongSupplier sessionIds) {
        this.syncedUpToId = syncedUpToId;
        this.name = name;
        this.sessionIds = sessionIds;
        this.session = sessionIds.getAsLong();
        this.additionsSyncedUntil = syncedUntil;
        this.removalsSyncedUntil = syncedUntil;
    }

    boolean isComparing() {
        return compareFrom != null;
    }

    boolean hasPartialMessage() {
        return hasPartialMessage;
    }

    /** Null unless a comparison needs the next range. */
    @Nullable
    QueueCopyRequest nextSurveyRequest() {
        return compareFrom == null || surveyedRange != null ? null : new QueueCopyRequest.Survey(session, compareFrom);
    }

    void onSurveyResponse(QueueCopyResponse response, long now) {
        if (response instanceof QueueCopyResponse.LiveIds range && range.mode() == QueueMode.PASSIVE) {
            surveyedRange = range;
        } else {
            fail(response, "here", now);
        }
    }

    /** The call for the active leader; null if the survey has failed. */
    @Nullable
    QueueCopyRequest nextActiveRequest() {
        if (compareFrom == null) {
            return new QueueCopyRequest.Pull(session);
        }
        return surveyedRange == null ? null : new QueueCopyRequest.Compare(session, surveyedRange);
    }

    /** @return the put; the caller must first set the unknown messages aside if they are needed */
    QueueCopyRequest.Put onCompared(QueueCopyResponse.Compared compared, long now) {
        QueueCopyResponse.LiveIds range = Objects.requireNonNull(surveyedRange);
        compareFrom = range.isLast() && compared.to().equals(range.to())
                ? null
                : compared.to().next();
        surveyedRange = null;
        lastServedAt = now;
        pendingKnownIds.addAll(compared.known());
        deferRemovals(compared.settled(), !compared.settled().isEmpty(), now, 0);
        return createPut(List.of(), compared.unknown());
    }

    QueueCopyRequest.Put onPulled(QueueCopyResponse.Batch newBatch, long now) {
        currentBatch = newBatch;
        lastServedAt = newBatch.fragments().isEmpty() ? lastServedAt : now;
        hasPartialMessage = newBatch.fragments().stream().anyMatch(fragment -> !fragment.isLast());
        pendingKnownIds.addAll(newBatch.known());
        // A message that left before it was sent may be in another queue, too.
        deferRemovals(
                newBatch.removed(),
                !newBatch.removed().isEmpty()
                        || newBatch.known().size() > newBatch.fragments().size(),
                now,
                now);
        return createPut(newBatch.fragments(), new IdRangeSet());
    }

    private QueueCopyRequest.Put createPut(List<MessageFragment> fragments, IdRangeSet removed) {
        IdRangeSet knownIds = new IdRangeSet();
        if (!fragments.isEmpty() || !removed.isEmpty() || pendingKnownIds.rangeCount() > ReplicaDiff.MAX_ID_RANGES) {
            knownIds = pendingKnownIds;
            pendingKnownIds = new IdRangeSet();
        }
        return new QueueCopyRequest.Put(session, fragments, knownIds, removed);
    }

    private void deferRemovals(IdRangeSet ids, boolean hasRemovals, long now, long coversUntil) {
        DeferredRemoval last = deferredRemovals.peekLast();
        if (last != null && (!hasRemovals || deferredRemovals.size() == MAX_DEFERRED_REMOVALS)) {
            deferredRemovals.removeLast().ids.addAll(ids);
            deferredRemovals.add(new DeferredRemoval(last.ids, hasRemovals ? now : last.receivedAt, coversUntil));
        } else if (hasRemovals) {
            deferredRemovals.add(new DeferredRemoval(ids.copy(), now, coversUntil));
        } else {
            removalsSentUntil = coversUntil;
        }
    }

    /** Whether a removal waits that was heard of at this time or later. */
    boolean hasRemovalsSince(long millis) {
        return deferredRemovals.stream().anyMatch(removal -> removal.receivedAt >= millis);
    }

    /** The put with the removals that were heard of before this time; null if there are none. */
    QueueCopyRequest.@Nullable Put pollRemovalsBefore(long millis) {
        IdRangeSet ids = new IdRangeSet();
        while (!deferredRemovals.isEmpty() && deferredRemovals.element().receivedAt < millis) {
            DeferredRemoval removal = deferredRemovals.remove();
            ids.addAll(removal.ids);
            removalsSentUntil = removal.coversUntil;
        }
        if (ids.isEmpty()) {
            removalsSyncedUntil = Math.max(removalsSyncedUntil, removalsSentUntil);
            return null;
        }
        return createPut(List.of(), ids);
    }

    /** The answer to the last put. @return how many messages it has added */
    long onPutResponse(QueueCopyResponse response, long now) {
        QueueCopyResponse.Batch storedBatch = currentBatch;
        currentBatch = null;
        if (!(response instanceof QueueCopyResponse.Stored)) {
            fail(response, "here", now);
            return 0;
        }
        error = null;
        removalsSyncedUntil = Math.max(removalsSyncedUntil, removalsSentUntil);
        if (storedBatch == null) {
            return 0;
        }
        activeStatus = storedBatch.status();
        if (storedBatch.sentUpTo().equals(storedBatch.committed())) {
            markSynced(new SyncPoint(storedBatch.committed(), now));
            nextSyncPoint = null;
        } else if (nextSyncPoint == null || storedBatch.sentUpTo().compareTo(nextSyncPoint.id) >= 0) {
            if (nextSyncPoint != null) {
                markSynced(nextSyncPoint);
            }
            nextSyncPoint = new SyncPoint(storedBatch.committed(), now);
        }
        if (storedBatch.sentUpTo().compareTo(syncedUpToId) < 0) {
            // This side has lost messages, or the active one has merged old ones back.
            markSynced(new SyncPoint(MessageId.ZERO, 0));
        }
        return storedBatch.fragments().stream().filter(MessageFragment::isLast).count();
    }

    private void markSynced(SyncPoint syncPoint) {
        additionsSyncedUntil = syncPoint.millis;
        syncedUpToId = syncPoint.id;
    }

    /** The active leader has refused. The first range is kept, because a survey visits every message. */
    void onRefused(QueueCopyResponse response, long now) {
        if (response instanceof QueueCopyResponse.Refused && MessageId.ZERO.equals(compareFrom)) {
            recordError(response, "in the active cluster", now);
        } else {
            fail(response, "in the active cluster", now);
        }
    }

    /** Begins new sessions. */
    void fail(QueueCopyResponse response, String location, long now) {
        recordError(response, location, now);
        session = sessionIds.getAsLong();
        compareFrom = MessageId.ZERO;
        surveyedRange = null;
        activeStatus = null;
        nextSyncPoint = null;
        hasPartialMessage = false;
        pendingKnownIds = new IdRangeSet();
        deferredRemovals.clear();
        removalsSentUntil = 0;
    }

    private void recordError(QueueCopyResponse response, String location, long now) {
        lastServedAt = now;
        if (response instanceof QueueCopyResponse.Refused refused) {
            failingSince = error == null ? now : failingSince;
            error = location + " " + refused.reason();
        }
    }

    /** Whether it has failed in every round since this time. */
    boolean isFailingSince(long millis) {
        return error != null && failingSince <= millis;
    }

    long additionsSyncedUntil() {
        return additionsSyncedUntil;
    }

    /** Whether the copy is exact, and the active queue is at rest in this mode or a stricter one. */
    boolean isQuiescent(QueueMode mode) {
        return activeStatus != null
                && activeStatus.unsent() == 0
                && deferredRemovals.stream().allMatch(removal -> removal.ids.isEmpty())
                && activeStatus.quiescentMode().compareTo(mode) >= 0;
    }

    /** Whether the next round has work that need not wait for new events. */
    boolean isBehind() {
        return error == null && (activeStatus == null || nextSyncPoint != null);
    }

    CopyProgress progress() {
        return new CopyProgress(
                name, Math.min(additionsSyncedUntil, removalsSyncedUntil), syncedUpToId, activeStatus, error);
    }
}
