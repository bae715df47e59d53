package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RunSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the queues of a vhost in rounds: see docs/internals/replication.md, "Passive clusters". A removal waits until every
 * queue has what was published before it. Otherwise a failover could lose a message that has just moved from one queue to
 * another, such as a dead letter. Pure; one thread. Bound: one {@link QueueCopy} for each queue, and one round of messages.
 */
public final class VhostCopy {
    /** Bounds the size of a request. */
    private static final int COMPARISONS_MAX = 128;

    /** A queue that fails for longer no longer holds up the removals of the others. */
    private static final long FAILING_MILLIS_MAX = 30_000;

    /** The two clusters. The calls block, and return one answer for each call, in their order. */
    public interface Sites {
        /** Also makes the definitions here equal to those there. */
        Polled askActive(List<CopyCall.To> calls) throws IOException;

        List<CopyAnswer> askPassive(List<CopyCall.To> calls) throws IOException;

        /** Stores messages of the copy for an operator. @param isLastingOnly as in {@link CopyCall.Read} */
        void setAside(String queue, RunSet ids, boolean isLastingOnly) throws IOException;
    }

    /** @param queues all that the active vhost has now */
    public record Polled(Set<String> queues, List<CopyAnswer> answers) {}

    private final Sites sites;
    private final LongSupplier sessions;
    private final Map<String, QueueCopy> queues = new TreeMap<>();

    /** When the list of queues was asked for. */
    private long listedAt;

    private boolean isComplete;
    private long now;
    private long copied;

    /**
     * @param untilMillis see {@link CopyProgress#untilMillis}
     * @param earlier what the last object for this vhost has found
     * @param sessions gives numbers that no other link uses
     */
    public VhostCopy(Sites sites, long untilMillis, List<CopyProgress> earlier, LongSupplier sessions) {
        earlier.forEach(each ->
                queues.put(each.queue(), new QueueCopy(each.queue(), untilMillis, each.completeTo(), sessions)));
        this.sites = sites;
        this.sessions = sessions;
        this.listedAt = untilMillis;
        this.isComplete = untilMillis != 0;
    }

    /**
     * Runs one round. After an exception this object must not be used again.
     *
     * @param isShortOfRoom whether an alarm stops the additions; then removals do not wait for them
     */
    public void round(long nowMillis, boolean isShortOfRoom) throws IOException {
        now = Math.max(now + 1, nowMillis);
        List<QueueCopy> due = due();
        askPassive(due, QueueCopy::survey, (queue, answer) -> queue.surveyed(answer, now));

        Map<QueueCopy, CopyCall> questions = calls(due, QueueCopy::question);
        Polled polled = sites.askActive(addressed(questions));
        queues.keySet().retainAll(polled.queues);
        polled.queues.forEach(
                each -> queues.computeIfAbsent(each, name -> new QueueCopy(name, listedAt, MessageId.ZERO, sessions)));
        listedAt = now;

        Iterator<CopyAnswer> answers = polled.answers.iterator();
        askPassive(questions.keySet(), queue -> put(queue, answers.next()), this::stored);

        long addedUntil = queues.values().stream()
                .filter(each -> !isShortOfRoom && !each.isFailingSince(now - FAILING_MILLIS_MAX))
                .mapToLong(QueueCopy::addedUntil)
                .min()
                .orElse(Long.MAX_VALUE);
        askPassive(queues.values(), queue -> queue.removalsBefore(addedUntil), this::stored);
        isComplete |= untilMillis() != 0;
    }

    /** Those that have waited longest come first. A large message is finished before others begin, to bound the memory. */
    private List<QueueCopy> due() {
        boolean isAnyLarge = queues.values().stream().anyMatch(QueueCopy::isInLargeMessage);
        List<QueueCopy> due = new ArrayList<>();
        int comparisons = 0;
        for (QueueCopy each : queues.values().stream()
                .sorted(Comparator.comparingLong(queue -> queue.servedAt))
                .toList()) {
            if (isAnyLarge ? each.isInLargeMessage() : !each.isComparing() || comparisons++ < COMPARISONS_MAX) {
                due.add(each);
            }
        }
        return due;
    }

    private @Nullable CopyCall put(QueueCopy queue, CopyAnswer answer) {
        if (!queues.containsKey(queue.name)) {
            return null;
        } else if (answer instanceof CopyAnswer.Batch batch && !queue.isComparing()) {
            return queue.pulled(batch, now);
        } else if (answer instanceof CopyAnswer.Compared compared && queue.isComparing()) {
            return isSetAside(queue, compared) ? queue.compared(compared, now) : null;
        }
        queue.refused(answer, now);
        return null;
    }

    /** An unknown message may be the only one left, unless it was deleted with its queue while this side was following. */
    private boolean isSetAside(QueueCopy queue, CopyAnswer.Compared compared) {
        try {
            if (!compared.unknown().isEmpty() && !(isComplete && compared.isOfFormerQueue())) {
                sites.setAside(queue.name, compared.unknown(), isComplete);
            }
            return true;
        } catch (IOException e) {
            queue.fail(new CopyAnswer.Refused(String.valueOf(e.getMessage())), "here", now);
            return false;
        }
    }

    private void stored(QueueCopy queue, CopyAnswer answer) {
        copied += queue.stored(answer, now);
    }

    private void askPassive(
            Collection<QueueCopy> which,
            Function<QueueCopy, @Nullable CopyCall> call,
            BiConsumer<QueueCopy, CopyAnswer> then)
            throws IOException {
        Map<QueueCopy, CopyCall> calls = calls(which, call);
        if (!calls.isEmpty()) {
            Iterator<CopyAnswer> answers = sites.askPassive(addressed(calls)).iterator();
            calls.keySet().forEach(queue -> then.accept(queue, answers.next()));
        }
    }

    private static Map<QueueCopy, CopyCall> calls(
            Collection<QueueCopy> which, Function<QueueCopy, @Nullable CopyCall> call) {
        Map<QueueCopy, CopyCall> calls = new LinkedHashMap<>();
        for (QueueCopy each : which) {
            CopyCall next = call.apply(each);
            if (next != null) {
                calls.put(each, next);
            }
        }
        return calls;
    }

    private static List<CopyCall.To> addressed(Map<QueueCopy, CopyCall> calls) {
        return calls.entrySet().stream()
                .map(each -> new CopyCall.To(each.getKey().name, each.getValue()))
                .toList();
    }

    /** {@link CopyProgress#untilMillis} of the whole vhost. */
    public long untilMillis() {
        return queues.values().stream()
                .mapToLong(each -> each.progress().untilMillis())
                .reduce(listedAt, Math::min);
    }

    public List<CopyProgress> progress() {
        return queues.values().stream().map(QueueCopy::progress).toList();
    }

    /** How many messages this object has copied. */
    public long copied() {
        return copied;
    }

    /** Whether the next round should begin at once. */
    public boolean isBehind() {
        return queues.values().stream().anyMatch(QueueCopy::isBehind);
    }

    /** The queues whose copy is not exact, or that are not at rest in this mode or a stricter one. */
    public List<String> notStill(QueueMode mode) {
        return queues.values().stream()
                .filter(each -> !each.isStill(mode))
                .map(each -> each.name)
                .toList();
    }
}
