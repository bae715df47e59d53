package io.leveret.node.cluster.replication.core.copy;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the queues of a vhost in rounds. See docs/internals/replication.md, "Passive clusters". The removal of a
 * message or definition is deferred until every queue has received what was published before it. Otherwise a failover
 * could lose a message that has just moved between queues, such as a dead letter. Buffers the messages of at most one
 * round. Deterministic; not thread-safe.
 */
public final class VhostReplicator {
    /** Maximum number of queues compared in one round, which limits the size of a request. */
    private static final int MAX_COMPARISONS_PER_ROUND = 128;

    /** After failing this long, a queue only delays removals in dead-lettering queues, so that others do not grow. */
    private static final long MAX_FAILURE_MILLIS = 30_000;

    /** Access to the two clusters. The methods block, and return one response per request, in order. */
    public interface ClusterAccess {
        /** Sends requests to the active cluster. Also refreshes {@link DefinitionState} and copies definitions. */
        List<QueueCopyResponse> sendToActive(List<QueueCopyRequest.Addressed> requests) throws IOException;

        List<QueueCopyResponse> sendToPassive(List<QueueCopyRequest.Addressed> requests) throws IOException;

        /** Saves messages of a passive queue to the set-aside store, from which an operator can restore them. */
        void setAside(String queue, IdRangeSet ids) throws IOException;
    }

    /** The active vhost's definitions as of its last response, and the passive vhost's progress in applying them. */
    public interface DefinitionState {
        Set<String> queues();

        /** Returns whether the queue must wait for a pending deletion, e.g. of an older queue of the same name. */
        boolean isBlocked(String queue);

        boolean isDeadLettering(String queue);

        /** Returns the arrival time of the next pending definition deletions, or {@link Long#MAX_VALUE} if none. */
        long removalsReceivedAt(long roundStart);

        /** Returns whether any queue that is awaiting deletion dead-letters its messages. */
        boolean isDeletingDeadLetterSource();

        /** Deletes from the passive vhost the definitions that were deleted from the active one. */
        void applyRemovals() throws IOException;

        /** Returns the time up to which all changes have been applied, or 0 if unknown. */
        long syncedUntilMillis(long roundStart);
    }

    /** A queue deleted from the active vhost. It holds back the vhost's reported progress until its copy is deleted. */
    private record DeletedQueue(long receivedAt, long syncedUntilMillis) {}

    private final ClusterAccess clusters;
    private final DefinitionState definitions;
    private final LongSupplier sessionIds;
    private final Map<String, QueueReplicator> queues = new TreeMap<>();
    private final Map<String, DeletedQueue> deletedQueues = new HashMap<>();

    /** The time up to which the definitions are replicated. A new queue has no changes before that time. */
    private long definitionsSyncedUntil;

    /**
     * Start time of the last round that applied a removal before all queues had caught up, so that a moved message may
     * be in neither its old nor its new queue. Reset to 0 once they have caught up.
     */
    private long lastEarlyRemovalAt;

    private long roundStart;
    private long copiedCount;

    /**
     * @param previous the progress that the previous instance for this vhost reported
     * @param sessionIds supplies session ids that no other link uses
     */
    public VhostReplicator(
            ClusterAccess clusters,
            DefinitionState definitions,
            long syncedUntilMillis,
            List<CopyProgress> previous,
            LongSupplier sessionIds) {
        previous.forEach(progress -> queues.put(
                progress.queue(),
                new QueueReplicator(progress.queue(), syncedUntilMillis, progress.syncedUpToId(), sessionIds)));
        this.clusters = clusters;
        this.definitions = definitions;
        this.sessionIds = sessionIds;

        this.definitionsSyncedUntil = syncedUntilMillis;
    }

    /**
     * Runs one replication round. During a resource alarm no messages can be added, so removals are not deferred. This
     * object must not be used again after an exception.
     */
    public void runRound(long nowMillis, boolean isAlarmActive) throws IOException {
        long previousRoundStart = roundStart;
        roundStart = Math.max(roundStart + 1, nowMillis);
        List<QueueReplicator> due = selectDueQueues();
        sendToPassive(
                due,
                QueueReplicator::nextSurveyRequest,
                (queue, response) -> queue.onSurveyResponse(response, roundStart));

        Map<QueueReplicator, QueueCopyRequest> requests = buildRequests(due, QueueReplicator::nextActiveRequest);
        Iterator<QueueCopyResponse> responses =
                clusters.sendToActive(addressAll(requests)).iterator();
        refreshQueues(previousRoundStart);
        sendToPassive(requests.keySet(), queue -> toPutRequest(queue, responses.next()), this::onPutResponse);
        applyDueRemovals(isAlarmActive);
    }

    private void refreshQueues(long previousRoundStart) {
        for (QueueReplicator queue : queues.values()) {
            if (!definitions.queues().contains(queue.name)) {
                deletedQueues.put(
                        queue.name,
                        new DeletedQueue(roundStart, queue.progress().syncedUntilMillis()));
            }
        }
        queues.keySet().retainAll(definitions.queues());
        for (String name : definitions.queues()) {
            QueueReplicator existing = queues.get(name);
            if (existing == null || definitions.isBlocked(name)) {
                DeletedQueue deleted = deletedQueues.remove(name);
                long syncedUntil = existing != null
                        ? existing.progress().syncedUntilMillis()
                        : deleted != null ? deleted.syncedUntilMillis : definitionsSyncedUntil;
                QueueReplicator replicator = new QueueReplicator(name, syncedUntil, MessageId.ZERO, sessionIds);
                if (existing == null) {
                    // Pending removals hold syncedUntil back, so a stream of new queues would defer them forever.
                    replicator.markEmptyUntil(previousRoundStart);
                }
                queues.put(name, replicator);
            }
        }
    }

    private void applyDueRemovals(boolean isAlarmActive) throws IOException {
        long allAddedUntil = addedUntil(queue -> true);
        long healthyAddedUntil = addedUntil(this::isHealthy);
        lastEarlyRemovalAt = allAddedUntil > lastEarlyRemovalAt ? 0 : lastEarlyRemovalAt;
        sendToPassive(
                queues.values(),
                queue -> {
                    long cutoff = isAlarmActive ? Long.MAX_VALUE : healthyAddedUntil;
                    if (cutoff > allAddedUntil
                            && queue.hasRemovalsSince(allAddedUntil)
                            && definitions.isDeadLettering(queue.name)) {
                        lastEarlyRemovalAt = isAlarmActive ? roundStart : lastEarlyRemovalAt;
                        return queue.pollRemovalsBefore(isAlarmActive ? cutoff : allAddedUntil);
                    }
                    return queue.pollRemovalsBefore(cutoff);
                },
                this::onPutResponse);

        long receivedAt = definitions.removalsReceivedAt(roundStart);
        boolean isStrict = definitions.isDeletingDeadLetterSource();
        boolean isDue =
                receivedAt < addedUntil(queue -> !definitions.isBlocked(queue.name) && (isStrict || isHealthy(queue)));
        if (isDue || (isAlarmActive && receivedAt <= roundStart)) {
            // A queue that is not being replicated yet may have received messages from the deleted queues.
            boolean isEarly = (!isDue && isStrict) || queues.keySet().stream().anyMatch(definitions::isBlocked);
            lastEarlyRemovalAt = isEarly ? roundStart : lastEarlyRemovalAt;
            definitions.applyRemovals();
        }
        definitionsSyncedUntil = Math.max(definitionsSyncedUntil, definitions.syncedUntilMillis(roundStart));
        deletedQueues.values().removeIf(queue -> queue.receivedAt <= definitionsSyncedUntil);
    }

    private boolean isHealthy(QueueReplicator queue) {
        return !queue.isFailingSince(roundStart - MAX_FAILURE_MILLIS);
    }

    private long addedUntil(Predicate<QueueReplicator> filter) {
        return queues.values().stream()
                .filter(filter)
                .mapToLong(QueueReplicator::addedUntil)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Selects the queues for this round, least recently served first. To bound memory, a partially transferred message
     * is finished before any other is started.
     */
    private List<QueueReplicator> selectDueQueues() {
        boolean hasPartial = queues.values().stream().anyMatch(QueueReplicator::hasPartialMessage);
        List<QueueReplicator> due = new ArrayList<>();
        int comparisons = 0;
        for (QueueReplicator replicator : queues.values().stream()
                .filter(queue -> !definitions.isBlocked(queue.name))
                .sorted(Comparator.comparingLong(queue -> queue.lastServedAt))
                .toList()) {
            if (hasPartial
                    ? replicator.hasPartialMessage()
                    : !replicator.isComparing() || comparisons++ < MAX_COMPARISONS_PER_ROUND) {
                due.add(replicator);
            }
        }
        return due;
    }

    private @Nullable QueueCopyRequest toPutRequest(QueueReplicator queue, QueueCopyResponse response) {
        if (queues.get(queue.name) != queue) {
            return null;
        } else if (response instanceof QueueCopyResponse.Batch batch && !queue.isComparing()) {
            return queue.onPulled(batch, roundStart);
        } else if (response instanceof QueueCopyResponse.Compared compared && queue.isComparing()) {
            return trySetAsideUnknown(queue, compared) ? queue.onCompared(compared, roundStart) : null;
        }
        queue.onRefused(response, roundStart);
        return null;
    }

    /** Saves messages that only the passive queue has, as they may be the only copies. Returns false on error. */
    private boolean trySetAsideUnknown(QueueReplicator queue, QueueCopyResponse.Compared compared) {
        try {
            if (!compared.unknown().isEmpty()) {
                clusters.setAside(queue.name, compared.unknown());
            }
            return true;
        } catch (IOException e) {
            queue.fail(new QueueCopyResponse.Refused(String.valueOf(e.getMessage())), "here", roundStart);
            return false;
        }
    }

    private void onPutResponse(QueueReplicator queue, QueueCopyResponse response) {
        copiedCount += queue.onPutResponse(response, roundStart);
    }

    private void sendToPassive(
            Collection<QueueReplicator> targets,
            Function<QueueReplicator, @Nullable QueueCopyRequest> factory,
            BiConsumer<QueueReplicator, QueueCopyResponse> callback)
            throws IOException {
        Map<QueueReplicator, QueueCopyRequest> requests = buildRequests(targets, factory);
        if (!requests.isEmpty()) {
            Iterator<QueueCopyResponse> responses =
                    clusters.sendToPassive(addressAll(requests)).iterator();
            requests.keySet().forEach(queue -> callback.accept(queue, responses.next()));
        }
    }

    private static Map<QueueReplicator, QueueCopyRequest> buildRequests(
            Collection<QueueReplicator> targets, Function<QueueReplicator, @Nullable QueueCopyRequest> factory) {
        Map<QueueReplicator, QueueCopyRequest> requests = new LinkedHashMap<>();
        for (QueueReplicator queue : targets) {
            QueueCopyRequest request = factory.apply(queue);
            if (request != null) {
                requests.put(queue, request);
            }
        }
        return requests;
    }

    private static List<QueueCopyRequest.Addressed> addressAll(Map<QueueReplicator, QueueCopyRequest> requests) {
        return requests.entrySet().stream()
                .map(entry -> new QueueCopyRequest.Addressed(entry.getKey().name, entry.getValue()))
                .toList();
    }

    /** Returns the {@link CopyProgress#syncedUntilMillis} of the whole vhost. */
    public long syncedUntilMillis() {
        return LongStream.concat(
                        queues.values().stream()
                                .mapToLong(queue -> queue.progress().syncedUntilMillis()),
                        deletedQueues.values().stream().mapToLong(DeletedQueue::syncedUntilMillis))
                .reduce(lastEarlyRemovalAt == 0 ? definitionsSyncedUntil : 0, Math::min);
    }

    /** Returns the start time of the last round. */
    public long lastRoundMillis() {
        return roundStart;
    }

    /** Returns whether the definitions of both clusters were identical after the last round. */
    public boolean hasSyncedDefinitions() {
        return definitionsSyncedUntil == roundStart;
    }

    public List<CopyProgress> progress() {
        return queues.values().stream().map(QueueReplicator::progress).toList();
    }

    /** Returns the number of messages that this instance has replicated. */
    public long copiedCount() {
        return copiedCount;
    }

    /** Returns whether the next round should start immediately. */
    public boolean isBehind() {
        return queues.values().stream().anyMatch(queue -> queue.isBehind() && !definitions.isBlocked(queue.name));
    }

    /** Returns the queues that differ between the clusters, or are not idle in {@code mode} or a stricter mode. */
    public List<String> nonQuiescentQueues(QueueMode mode) {
        return queues.values().stream()
                .filter(queue -> !queue.isQuiescent(mode))
                .map(queue -> queue.name)
                .toList();
    }
}
