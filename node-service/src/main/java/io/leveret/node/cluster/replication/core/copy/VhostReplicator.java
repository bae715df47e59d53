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
 * Copies the queues of a vhost in rounds: see docs/internals/replication.md, "Passive clusters". The removal of a message or a
 * definition waits until every queue has what was published before it. Otherwise a failover could lose a message that has just
 * moved from one queue to another, such as a dead letter. Pure; one thread. Bound: one {@link QueueReplicator} for each queue, and
 * one round of messages.
 */
public final class VhostReplicator {
    /** Bounds the size of a request. */
    private static final int MAX_COMPARISONS_PER_ROUND = 128;

    /** A queue that fails for longer holds up only the removals that may be dead letters, so that the copy does not fill up. */
    private static final long MAX_FAILURE_DURATION_MILLIS = 30_000;

    /** The two clusters. The calls block, and return one answer for each call, in their order. */
    public interface ClusterAccess {
        /** Also brings the {@link DefinitionState} up to date, and adds the new ones here. */
        List<QueueCopyResponse> sendToActive(List<QueueCopyRequest.Addressed> requests) throws IOException;

        List<QueueCopyResponse> sendToPassive(List<QueueCopyRequest.Addressed> requests) throws IOException;

        /** Stores messages of the copy for an operator. */
        void setAside(String queue, IdRangeSet ids) throws IOException;
    }

    /** Those of the active vhost at its last answer, and how far the passive one has followed. */
    public interface DefinitionState {
        Set<String> queues();

        /** Whether the copy of this queue cannot begin before a removal, such as that of a former queue of this name. */
        boolean isBlocked(String queue);

        boolean isDeadLettering(String queue);

        /** The round that brought the next removals; {@link Long#MAX_VALUE} if none wait. */
        long removalsReceivedAt(long roundStartMillis);

        /** Whether a queue that waits for its deletion dead-letters. */
        boolean isDeletingDeadLetterSource();

        /** Makes those removals. */
        void applyRemovals() throws IOException;

        /** All changes before this time are made; 0 if unknown. */
        long syncedUntilMillis(long roundStartMillis);
    }

    /** The copy of a queue that the active vhost has lacked since this round is no further than this until it is deleted. */
    private record DeletedQueue(long receivedAt, long syncedUntilMillis) {}

    private final ClusterAccess clusters;
    private final DefinitionState definitions;
    private final LongSupplier sessionIds;
    private final Map<String, QueueReplicator> queues = new TreeMap<>();
    private final Map<String, DeletedQueue> deletedQueues = new HashMap<>();

    /** A queue that is new to this object has had no changes before this time that the copy lacks. */
    private long definitionsSyncedUntil;

    /** The last round in which a removal has not waited, so that a message may be in neither of its queues; 0 once that is over. */
    private long lastEarlyRemovalAt;

    private long roundStartMillis;
    private long copiedCount;

    /**
     * @param syncedUntilMillis see {@link CopyProgress#syncedUntilMillis}
     * @param previousProgress what the last object for this vhost has found
     * @param sessionIds gives numbers that no other link uses
     */
    public VhostReplicator(
            ClusterAccess clusters,
            DefinitionState definitions,
            long syncedUntilMillis,
            List<CopyProgress> previousProgress,
            LongSupplier sessionIds) {
        previousProgress.forEach(progress -> queues.put(
                progress.queue(),
                new QueueReplicator(progress.queue(), syncedUntilMillis, progress.syncedUpToId(), sessionIds)));
        this.clusters = clusters;
        this.definitions = definitions;
        this.sessionIds = sessionIds;

        this.definitionsSyncedUntil = syncedUntilMillis;
    }

    /**
     * Runs one round. After an exception this object must not be used again.
     *
     * @param isAlarmActive whether an alarm stops the additions; then removals do not wait for them
     */
    public void runRound(long nowMillis, boolean isAlarmActive) throws IOException {
        roundStartMillis = Math.max(roundStartMillis + 1, nowMillis);
        List<QueueReplicator> dueQueues = selectDueQueues();
        sendToPassive(
                dueQueues,
                QueueReplicator::nextSurveyRequest,
                (queue, response) -> queue.onSurveyResponse(response, roundStartMillis));

        Map<QueueReplicator, QueueCopyRequest> activeRequests =
                buildRequests(dueQueues, QueueReplicator::nextActiveRequest);
        Iterator<QueueCopyResponse> responses =
                clusters.sendToActive(toAddressedRequests(activeRequests)).iterator();
        refreshQueues();
        sendToPassive(activeRequests.keySet(), queue -> toPutRequest(queue, responses.next()), this::onPutResponse);
        applyDueRemovals(isAlarmActive);
    }

    private void refreshQueues() {
        for (QueueReplicator replicator : queues.values()) {
            if (!definitions.queues().contains(replicator.name)) {
                deletedQueues.put(
                        replicator.name,
                        new DeletedQueue(roundStartMillis, replicator.progress().syncedUntilMillis()));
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
                queues.put(name, new QueueReplicator(name, syncedUntil, MessageId.ZERO, sessionIds));
            }
        }
    }

    private void applyDueRemovals(boolean isAlarmActive) throws IOException {
        long allAddedUntil = additionsSyncedUntil(replicator -> true);
        long healthyAddedUntil = additionsSyncedUntil(this::isHealthy);
        lastEarlyRemovalAt = allAddedUntil > lastEarlyRemovalAt ? 0 : lastEarlyRemovalAt;
        sendToPassive(
                queues.values(),
                queue -> {
                    long cutoff = isAlarmActive ? Long.MAX_VALUE : healthyAddedUntil;
                    if (cutoff > allAddedUntil
                            && queue.hasRemovalsSince(allAddedUntil)
                            && definitions.isDeadLettering(queue.name)) {
                        lastEarlyRemovalAt = isAlarmActive ? roundStartMillis : lastEarlyRemovalAt;
                        return queue.pollRemovalsBefore(isAlarmActive ? cutoff : allAddedUntil);
                    }
                    return queue.pollRemovalsBefore(cutoff);
                },
                this::onPutResponse);

        long receivedAt = definitions.removalsReceivedAt(roundStartMillis);
        boolean isStrict = definitions.isDeletingDeadLetterSource();
        boolean isDue = receivedAt
                < additionsSyncedUntil(
                        replicator -> !definitions.isBlocked(replicator.name) && (isStrict || isHealthy(replicator)));
        if (isDue || (isAlarmActive && receivedAt <= roundStartMillis)) {
            // A client may have moved messages into a blocked queue.
            boolean isEarly = (!isDue && isStrict) || queues.keySet().stream().anyMatch(definitions::isBlocked);
            lastEarlyRemovalAt = isEarly ? roundStartMillis : lastEarlyRemovalAt;
            definitions.applyRemovals();
        }
        definitionsSyncedUntil = Math.max(definitionsSyncedUntil, definitions.syncedUntilMillis(roundStartMillis));
        deletedQueues.values().removeIf(queue -> queue.receivedAt <= definitionsSyncedUntil);
    }

    private boolean isHealthy(QueueReplicator queue) {
        return !queue.isFailingSince(roundStartMillis - MAX_FAILURE_DURATION_MILLIS);
    }

    private long additionsSyncedUntil(Predicate<QueueReplicator> filter) {
        return queues.values().stream()
                .filter(filter)
                .mapToLong(QueueReplicator::additionsSyncedUntil)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Those that have waited longest come first. A large message is finished before others begin, to bound the memory. */
    private List<QueueReplicator> selectDueQueues() {
        boolean hasPartialMessage = queues.values().stream().anyMatch(QueueReplicator::hasPartialMessage);
        List<QueueReplicator> dueQueues = new ArrayList<>();
        int comparisons = 0;
        for (QueueReplicator replicator : queues.values().stream()
                .filter(queue -> !definitions.isBlocked(queue.name))
                .sorted(Comparator.comparingLong(queue -> queue.lastServedAt))
                .toList()) {
            if (hasPartialMessage
                    ? replicator.hasPartialMessage()
                    : !replicator.isComparing() || comparisons++ < MAX_COMPARISONS_PER_ROUND) {
                dueQueues.add(replicator);
            }
        }
        return dueQueues;
    }

    private @Nullable QueueCopyRequest toPutRequest(QueueReplicator queue, QueueCopyResponse response) {
        if (queues.get(queue.name) != queue) {
            return null;
        } else if (response instanceof QueueCopyResponse.Batch batch && !queue.isComparing()) {
            return queue.onPulled(batch, roundStartMillis);
        } else if (response instanceof QueueCopyResponse.Compared compared && queue.isComparing()) {
            return trySetAsideUnknown(queue, compared) ? queue.onCompared(compared, roundStartMillis) : null;
        }
        queue.onRefused(response, roundStartMillis);
        return null;
    }

    /** An unknown message may be the only one left. */
    private boolean trySetAsideUnknown(QueueReplicator queue, QueueCopyResponse.Compared compared) {
        try {
            if (!compared.unknown().isEmpty()) {
                clusters.setAside(queue.name, compared.unknown());
            }
            return true;
        } catch (IOException e) {
            queue.fail(new QueueCopyResponse.Refused(String.valueOf(e.getMessage())), "here", roundStartMillis);
            return false;
        }
    }

    private void onPutResponse(QueueReplicator queue, QueueCopyResponse response) {
        copiedCount += queue.onPutResponse(response, roundStartMillis);
    }

    private void sendToPassive(
            Collection<QueueReplicator> targets,
            Function<QueueReplicator, @Nullable QueueCopyRequest> requestFactory,
            BiConsumer<QueueReplicator, QueueCopyResponse> callback)
            throws IOException {
        Map<QueueReplicator, QueueCopyRequest> requests = buildRequests(targets, requestFactory);
        if (!requests.isEmpty()) {
            Iterator<QueueCopyResponse> responses =
                    clusters.sendToPassive(toAddressedRequests(requests)).iterator();
            requests.keySet().forEach(queue -> callback.accept(queue, responses.next()));
        }
    }

    private static Map<QueueReplicator, QueueCopyRequest> buildRequests(
            Collection<QueueReplicator> targets, Function<QueueReplicator, @Nullable QueueCopyRequest> requestFactory) {
        Map<QueueReplicator, QueueCopyRequest> requests = new LinkedHashMap<>();
        for (QueueReplicator replicator : targets) {
            QueueCopyRequest request = requestFactory.apply(replicator);
            if (request != null) {
                requests.put(replicator, request);
            }
        }
        return requests;
    }

    private static List<QueueCopyRequest.Addressed> toAddressedRequests(
            Map<QueueReplicator, QueueCopyRequest> requests) {
        return requests.entrySet().stream()
                .map(entry -> new QueueCopyRequest.Addressed(entry.getKey().name, entry.getValue()))
                .toList();
    }

    /** {@link CopyProgress#syncedUntilMillis} of the whole vhost. */
    public long syncedUntilMillis() {
        return LongStream.concat(
                        queues.values().stream()
                                .mapToLong(replicator -> replicator.progress().syncedUntilMillis()),
                        deletedQueues.values().stream().mapToLong(DeletedQueue::syncedUntilMillis))
                .reduce(lastEarlyRemovalAt == 0 ? definitionsSyncedUntil : 0, Math::min);
    }

    /** When the last round began. */
    public long lastRoundMillis() {
        return roundStartMillis;
    }

    /** Whether the last round has left the definitions equal. */
    public boolean hasSyncedDefinitions() {
        return definitionsSyncedUntil == roundStartMillis;
    }

    public List<CopyProgress> progress() {
        return queues.values().stream().map(QueueReplicator::progress).toList();
    }

    /** How many messages this object has copied. */
    public long copiedCount() {
        return copiedCount;
    }

    /** Whether the next round should begin at once. */
    public boolean isBehind() {
        return queues.values().stream()
                .anyMatch(replicator -> replicator.isBehind() && !definitions.isBlocked(replicator.name));
    }

    /** The queues whose copy is not exact, or that are not at rest in this mode or a stricter one. */
    public List<String> nonQuiescentQueues(QueueMode mode) {
        return queues.values().stream()
                .filter(replicator -> !replicator.isQuiescent(mode))
                .map(replicator -> replicator.name)
                .toList();
    }
}
