package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.replication.core.ReplicaDiff;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replicates one queue from the active to the passive cluster in polling rounds, and tracks the progress.
 *
 * <pre>
 * Survey ─► Compare ─► Put for each range of ids;  then Pull ─► Put in each round;  any failure ─► start over
 * </pre>
 *
 * All timestamps are the start times of rounds, on the passive cluster's clock. Memory use is dominated by the ids of
 * deferred removals. Deterministic; not thread-safe.
 */
final class QueueReplicator {
    private static final int MAX_DEFERRED_REMOVALS = 8;
    private static final long NOT_FAILING = Long.MAX_VALUE;

    /**
     * Ids of messages to remove from the passive queue once the other queues have caught up.
     *
     * @param receivedAt the start time of the round in which they were received
     * @param coversUntil the time up to which this and the earlier entries contain all removals; 0 during a comparison
     */
    private record DeferredRemoval(IdRangeSet ids, long receivedAt, long coversUntil) {}

    /** The last id that was committed at the given time. */
    private record SyncPoint(MessageId id, long millis) {}

    final String name;

    /** Start time of the last replication round that served this queue. Used to share bandwidth fairly. */
    long lastServedAt;

    private final LongSupplier sessionIds;
    private final ArrayDeque<DeferredRemoval> deferred = new ArrayDeque<>(0);
    private long session;

    /** The start of the next range to compare, or null once all ranges have been compared. */
    private @Nullable MessageId compareFrom = MessageId.ZERO;

    private QueueCopyResponse.@Nullable LiveIds surveyedRange;

    /** Ids that the active queue has seen. Sent with the next real change, to avoid a disk write just for them. */
    private IdRangeSet pendingKnownIds = new IdRangeSet();

    private QueueCopyResponse.@Nullable Batch currentBatch;
    private QueueCopyResponse.@Nullable QueueStatus activeStatus;
    private boolean hasPartialMessage;
    private @Nullable SyncPoint nextSyncPoint;
    private long addedUntil;
    private MessageId syncedUpToId;
    private long removedUntil;
    private long removalsSentUntil;

    /** The last refusal. Only a stored batch clears it, because a queue whose pulls fail can still be compared. */
    private @Nullable String error;

    /** The time of the first refusal since the copy last advanced or was up to date. */
    private long failingSince = NOT_FAILING;

    private boolean isLastRequestRefused;

    /** @param syncedUntil the time up to which the passive queue is known to be complete, or 0 if never */
    QueueReplicator(String name, long syncedUntil, MessageId syncedUpToId, LongSupplier sessionIds) {
        this.syncedUpToId = syncedUpToId;
        this.name = name;
        this.sessionIds = sessionIds;
        this.session = sessionIds.getAsLong();
        this.addedUntil = syncedUntil;
        this.removedUntil = syncedUntil;
    }

    /** Records that the active queue did not exist yet at the given time, so no earlier message can be missing. */
    void markEmptyUntil(long millis) {
        addedUntil = Math.max(addedUntil, millis);
    }

    boolean isComparing() {
        return compareFrom != null;
    }

    boolean hasPartialMessage() {
        return hasPartialMessage;
    }

    /** Returns the request for the next range to compare, or null if none is needed. */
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

    /** Returns the next request for the active cluster, or null if listing the passive queue's ids has failed. */
    @Nullable
    QueueCopyRequest nextActiveRequest() {
        if (compareFrom == null) {
            return new QueueCopyRequest.Pull(session);
        }
        return surveyedRange == null ? null : new QueueCopyRequest.Compare(session, surveyedRange);
    }

    /** Handles a comparison result and returns the update to apply. Save messages unknown to the active queue first. */
    QueueCopyRequest.Put onCompared(QueueCopyResponse.Compared compared, long now) {
        QueueCopyResponse.LiveIds range = Objects.requireNonNull(surveyedRange);
        compareFrom = range.isLast() && compared.to().equals(range.to())
                ? null
                : compared.to().next();
        surveyedRange = null;
        lastServedAt = now;
        pendingKnownIds.addAll(compared.known());
        deferRemovals(compared.settled(), !compared.settled().isEmpty(), now, 0);
        return createPut(List.of(), List.of(), compared.unknown());
    }

    QueueCopyRequest.Put onPulled(QueueCopyResponse.Batch batch, long now) {
        currentBatch = batch;
        lastServedAt = batch.fragments().isEmpty() ? lastServedAt : now;
        hasPartialMessage = batch.fragments().stream().anyMatch(fragment -> !fragment.isLast());
        pendingKnownIds.addAll(batch.known());
        // Messages consumed before they were replicated count as removals too, as they may have moved queues.
        deferRemovals(
                batch.removed(),
                !batch.removed().isEmpty()
                        || batch.known().size() > batch.fragments().size(),
                now,
                now);
        return createPut(batch.fragments(), batch.requeued(), new IdRangeSet());
    }

    private QueueCopyRequest.Put createPut(
            List<MessageFragment> fragments, List<QueueEvent.Requeued> requeued, IdRangeSet removed) {
        IdRangeSet knownIds = new IdRangeSet();
        if (!fragments.isEmpty() || !removed.isEmpty() || pendingKnownIds.rangeCount() > ReplicaDiff.MAX_ID_RANGES) {
            knownIds = pendingKnownIds;
            pendingKnownIds = new IdRangeSet();
        }
        return new QueueCopyRequest.Put(session, fragments, knownIds, removed, requeued);
    }

    private void deferRemovals(IdRangeSet ids, boolean hasRemovals, long now, long coversUntil) {
        DeferredRemoval last = deferred.peekLast();
        if (last != null && (!hasRemovals || deferred.size() == MAX_DEFERRED_REMOVALS)) {
            deferred.removeLast().ids.addAll(ids);
            deferred.add(new DeferredRemoval(last.ids, hasRemovals ? now : last.receivedAt, coversUntil));
        } else if (hasRemovals) {
            deferred.add(new DeferredRemoval(ids.copy(), now, coversUntil));
        } else {
            removalsSentUntil = coversUntil;
        }
    }

    /** Returns whether a deferred removal was received at or after the given time. */
    boolean hasRemovalsSince(long millis) {
        return deferred.stream().anyMatch(removal -> removal.receivedAt >= millis);
    }

    /** Returns a request that applies the removals received before the given time, or null if there are none. */
    QueueCopyRequest.@Nullable Put pollRemovalsBefore(long millis) {
        IdRangeSet ids = new IdRangeSet();
        while (!deferred.isEmpty() && deferred.element().receivedAt < millis) {
            DeferredRemoval removal = deferred.remove();
            ids.addAll(removal.ids);
            removalsSentUntil = removal.coversUntil;
        }
        if (ids.isEmpty()) {
            removedUntil = Math.max(removedUntil, removalsSentUntil);
            return null;
        }
        return createPut(List.of(), List.of(), ids);
    }

    /** Handles the passive queue's response to the last update. Returns the number of messages that were added. */
    long onPutResponse(QueueCopyResponse response, long now) {
        QueueCopyResponse.Batch batch = currentBatch;
        currentBatch = null;
        if (!(response instanceof QueueCopyResponse.Stored)) {
            fail(response, "here", now);
            return 0;
        }
        isLastRequestRefused = false;
        removedUntil = Math.max(removedUntil, removalsSentUntil);
        if (batch == null) {
            return 0;
        }
        error = null;
        // A batch may be empty only because other queues have used the round's budget.
        if (!batch.fragments().isEmpty() || batch.sentUpTo().equals(batch.committed())) {
            failingSince = NOT_FAILING;
        }
        activeStatus = batch.status();
        if (batch.sentUpTo().equals(batch.committed())) {
            markSynced(new SyncPoint(batch.committed(), now));
            nextSyncPoint = null;
        } else if (nextSyncPoint == null || batch.sentUpTo().compareTo(nextSyncPoint.id) >= 0) {
            if (nextSyncPoint != null) {
                markSynced(nextSyncPoint);
            }
            nextSyncPoint = new SyncPoint(batch.committed(), now);
        }
        if (batch.sentUpTo().compareTo(syncedUpToId) < 0) {
            // Progress went backwards: the passive queue lost messages, or the active one recovered older ones.
            markSynced(new SyncPoint(MessageId.ZERO, 0));
        }
        return batch.fragments().stream().filter(MessageFragment::isLast).count();
    }

    private void markSynced(SyncPoint syncPoint) {
        addedUntil = syncPoint.millis;
        syncedUpToId = syncPoint.id;
    }

    /** Handles a refusal by the active cluster. Reuses the first page of ids, as listing them scans the whole queue. */
    void onRefused(QueueCopyResponse response, long now) {
        if (response instanceof QueueCopyResponse.Refused && MessageId.ZERO.equals(compareFrom)) {
            recordError(response, "in the active cluster", now);
        } else {
            fail(response, "in the active cluster", now);
        }
    }

    /** Records the failure and starts over with a new session. */
    void fail(QueueCopyResponse response, String location, long now) {
        recordError(response, location, now);
        session = sessionIds.getAsLong();
        compareFrom = MessageId.ZERO;
        surveyedRange = null;
        activeStatus = null;
        nextSyncPoint = null;
        hasPartialMessage = false;
        pendingKnownIds = new IdRangeSet();
        deferred.clear();
        removalsSentUntil = 0;
    }

    private void recordError(QueueCopyResponse response, String location, long now) {
        lastServedAt = now;
        if (response instanceof QueueCopyResponse.Refused refused) {
            isLastRequestRefused = true;
            failingSince = Math.min(failingSince, now);
            error = location + " " + refused.reason();
        }
    }

    /** Returns whether this queue is failing, and has made no progress since it failed at or before the given time. */
    boolean isFailingSince(long millis) {
        return error != null && failingSince <= millis;
    }

    long addedUntil() {
        return addedUntil;
    }

    /** Returns whether both queues are identical, and the active one is idle in {@code mode} or a stricter mode. */
    boolean isQuiescent(QueueMode mode) {
        return activeStatus != null
                && activeStatus.unsent() == 0
                && deferred.stream().allMatch(removal -> removal.ids.isEmpty())
                && activeStatus.quiescentMode().compareTo(mode) >= 0;
    }

    /** Returns whether there is work for the next round even without new events. */
    boolean isBehind() {
        return !isLastRequestRefused && (activeStatus == null || nextSyncPoint != null);
    }

    CopyProgress progress() {
        return new CopyProgress(name, Math.min(addedUntil, removedUntil), syncedUpToId, activeStatus, error);
    }
}
