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
    private static final int COMPARISONS_MAX = 128;

    /** A queue that fails for longer holds up only the removals that may be dead letters, so that the copy does not fill up. */
    private static final long FAILING_MILLIS_MAX = 30_000;

    /** The two clusters. The calls block, and return one answer for each call, in their order. */
    public interface ClusterAccess {
        /** Also brings the {@link DefinitionState} up to date, and adds the new ones here. */
        List<QueueCopyResponse> askActive(List<QueueCopyRequest.Addressed> calls) throws IOException;

        List<QueueCopyResponse> askPassive(List<QueueCopyRequest.Addressed> calls) throws IOException;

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
        long removalsHeardAt(long now);

        /** Whether a queue that waits for its deletion dead-letters. */
        boolean isDeletingDeadLetterSource();

        /** Makes those removals. */
        void remove() throws IOException;

        /** All changes before this time are made; 0 if unknown. */
        long untilMillis(long now);
    }

    /** The copy of a queue that the active vhost has lacked since this round is no further than this until it is deleted. */
    private record DeletedQueue(long heardAt, long untilMillis) {}

    private final ClusterAccess sites;
    private final DefinitionState definitions;
    private final LongSupplier sessions;
    private final Map<String, QueueReplicator> queues = new TreeMap<>();
    private final Map<String, DeletedQueue> gone = new HashMap<>();

    /** A queue that is new to this object has had no changes before this time that the copy lacks. */
    private long definedUntil;

    /** The last round in which a removal has not waited, so that a message may be in neither of its queues; 0 once that is over. */
    private long overtakenAt;

    private long now;
    private long copied;

    /**
     * @param untilMillis see {@link CopyProgress#untilMillis}
     * @param earlier what the last object for this vhost has found
     * @param sessions gives numbers that no other link uses
     */
    public VhostReplicator(
            ClusterAccess sites,
            DefinitionState definitions,
            long untilMillis,
            List<CopyProgress> earlier,
            LongSupplier sessions) {
        earlier.forEach(each ->
                queues.put(each.queue(), new QueueReplicator(each.queue(), untilMillis, each.completeTo(), sessions)));
        this.sites = sites;
        this.definitions = definitions;
        this.sessions = sessions;

        this.definedUntil = untilMillis;
    }

    /**
     * Runs one round. After an exception this object must not be used again.
     *
     * @param isShortOfRoom whether an alarm stops the additions; then removals do not wait for them
     */
    public void round(long nowMillis, boolean isShortOfRoom) throws IOException {
        now = Math.max(now + 1, nowMillis);
        List<QueueReplicator> due = due();
        askPassive(due, QueueReplicator::survey, (queue, answer) -> queue.surveyed(answer, now));

        Map<QueueReplicator, QueueCopyRequest> questions = calls(due, QueueReplicator::question);
        Iterator<QueueCopyResponse> answers =
                sites.askActive(addressed(questions)).iterator();
        list();
        askPassive(questions.keySet(), queue -> put(queue, answers.next()), this::stored);
        remove(isShortOfRoom);
    }

    private void list() {
        for (QueueReplicator each : queues.values()) {
            if (!definitions.queues().contains(each.name)) {
                gone.put(each.name, new DeletedQueue(now, each.progress().untilMillis()));
            }
        }
        queues.keySet().retainAll(definitions.queues());
        for (String name : definitions.queues()) {
            QueueReplicator known = queues.get(name);
            if (known == null || definitions.isBlocked(name)) {
                DeletedQueue former = gone.remove(name);
                long until = known != null
                        ? known.progress().untilMillis()
                        : former != null ? former.untilMillis : definedUntil;
                queues.put(name, new QueueReplicator(name, until, MessageId.ZERO, sessions));
            }
        }
    }

    private void remove(boolean isShortOfRoom) throws IOException {
        long added = addedUntil(each -> true);
        long addedByWorking = addedUntil(this::isWorking);
        overtakenAt = added > overtakenAt ? 0 : overtakenAt;
        askPassive(
                queues.values(),
                queue -> {
                    long before = isShortOfRoom ? Long.MAX_VALUE : addedByWorking;
                    if (before > added && queue.hasRemovalsSince(added) && definitions.isDeadLettering(queue.name)) {
                        overtakenAt = isShortOfRoom ? now : overtakenAt;
                        return queue.removalsBefore(isShortOfRoom ? before : added);
                    }
                    return queue.removalsBefore(before);
                },
                this::stored);

        long heardAt = definitions.removalsHeardAt(now);
        boolean isStrict = definitions.isDeletingDeadLetterSource();
        boolean isDue =
                heardAt < addedUntil(each -> !definitions.isBlocked(each.name) && (isStrict || isWorking(each)));
        if (isDue || (isShortOfRoom && heardAt <= now)) {
            // A client may have moved messages into a blocked queue.
            boolean isEarly = (!isDue && isStrict) || queues.keySet().stream().anyMatch(definitions::isBlocked);
            overtakenAt = isEarly ? now : overtakenAt;
            definitions.remove();
        }
        definedUntil = Math.max(definedUntil, definitions.untilMillis(now));
        gone.values().removeIf(each -> each.heardAt <= definedUntil);
    }

    private boolean isWorking(QueueReplicator queue) {
        return !queue.isFailingSince(now - FAILING_MILLIS_MAX);
    }

    private long addedUntil(Predicate<QueueReplicator> which) {
        return queues.values().stream()
                .filter(which)
                .mapToLong(QueueReplicator::addedUntil)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Those that have waited longest come first. A large message is finished before others begin, to bound the memory. */
    private List<QueueReplicator> due() {
        boolean isAnyLarge = queues.values().stream().anyMatch(QueueReplicator::isInLargeMessage);
        List<QueueReplicator> due = new ArrayList<>();
        int comparisons = 0;
        for (QueueReplicator each : queues.values().stream()
                .filter(queue -> !definitions.isBlocked(queue.name))
                .sorted(Comparator.comparingLong(queue -> queue.servedAt))
                .toList()) {
            if (isAnyLarge ? each.isInLargeMessage() : !each.isComparing() || comparisons++ < COMPARISONS_MAX) {
                due.add(each);
            }
        }
        return due;
    }

    private @Nullable QueueCopyRequest put(QueueReplicator queue, QueueCopyResponse answer) {
        if (queues.get(queue.name) != queue) {
            return null;
        } else if (answer instanceof QueueCopyResponse.Batch batch && !queue.isComparing()) {
            return queue.pulled(batch, now);
        } else if (answer instanceof QueueCopyResponse.Compared compared && queue.isComparing()) {
            return isSetAside(queue, compared) ? queue.compared(compared, now) : null;
        }
        queue.refused(answer, now);
        return null;
    }

    /** An unknown message may be the only one left. */
    private boolean isSetAside(QueueReplicator queue, QueueCopyResponse.Compared compared) {
        try {
            if (!compared.unknown().isEmpty()) {
                sites.setAside(queue.name, compared.unknown());
            }
            return true;
        } catch (IOException e) {
            queue.fail(new QueueCopyResponse.Refused(String.valueOf(e.getMessage())), "here", now);
            return false;
        }
    }

    private void stored(QueueReplicator queue, QueueCopyResponse answer) {
        copied += queue.stored(answer, now);
    }

    private void askPassive(
            Collection<QueueReplicator> which,
            Function<QueueReplicator, @Nullable QueueCopyRequest> call,
            BiConsumer<QueueReplicator, QueueCopyResponse> then)
            throws IOException {
        Map<QueueReplicator, QueueCopyRequest> calls = calls(which, call);
        if (!calls.isEmpty()) {
            Iterator<QueueCopyResponse> answers =
                    sites.askPassive(addressed(calls)).iterator();
            calls.keySet().forEach(queue -> then.accept(queue, answers.next()));
        }
    }

    private static Map<QueueReplicator, QueueCopyRequest> calls(
            Collection<QueueReplicator> which, Function<QueueReplicator, @Nullable QueueCopyRequest> call) {
        Map<QueueReplicator, QueueCopyRequest> calls = new LinkedHashMap<>();
        for (QueueReplicator each : which) {
            QueueCopyRequest next = call.apply(each);
            if (next != null) {
                calls.put(each, next);
            }
        }
        return calls;
    }

    private static List<QueueCopyRequest.Addressed> addressed(Map<QueueReplicator, QueueCopyRequest> calls) {
        return calls.entrySet().stream()
                .map(each -> new QueueCopyRequest.Addressed(each.getKey().name, each.getValue()))
                .toList();
    }

    /** {@link CopyProgress#untilMillis} of the whole vhost. */
    public long untilMillis() {
        return LongStream.concat(
                        queues.values().stream()
                                .mapToLong(each -> each.progress().untilMillis()),
                        gone.values().stream().mapToLong(DeletedQueue::untilMillis))
                .reduce(overtakenAt == 0 ? definedUntil : 0, Math::min);
    }

    /** When the last round began. */
    public long roundMillis() {
        return now;
    }

    /** Whether the last round has left the definitions equal. */
    public boolean isDefined() {
        return definedUntil == now;
    }

    public List<CopyProgress> progress() {
        return queues.values().stream().map(QueueReplicator::progress).toList();
    }

    /** How many messages this object has copied. */
    public long copied() {
        return copied;
    }

    /** Whether the next round should begin at once. */
    public boolean isBehind() {
        return queues.values().stream().anyMatch(each -> each.isBehind() && !definitions.isBlocked(each.name));
    }

    /** The queues whose copy is not exact, or that are not at rest in this mode or a stricter one. */
    public List<String> notStill(QueueMode mode) {
        return queues.values().stream()
                .filter(each -> !each.isStill(mode))
                .map(each -> each.name)
                .toList();
    }
}
