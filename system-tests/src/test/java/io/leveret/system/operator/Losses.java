package io.leveret.system.operator;

import io.leveret.system.operator.RoundQueues.Kind;
import io.leveret.system.workload.History;
import io.leveret.system.workload.History.Publish;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Tells the messages that the operator has destroyed from those that the cluster has lost. Not thread-safe. */
final class Losses {
    private final History history;
    private final IntPredicate wasApart;
    private final Set<String> destroyed = new HashSet<>();
    private final Set<String> replicated = new HashSet<>();
    private final Set<String> rescued = new HashSet<>();
    private final Set<String> deletedQueues = new HashSet<>();

    /** @param wasApart whether a node may have served a cluster of its own */
    Losses(History history, IntPredicate wasApart) {
        this.history = history;
        this.wasApart = wasApart;
    }

    static String body(Publish publish) {
        return new String(publish.body(), StandardCharsets.UTF_8);
    }

    /** The operator has destroyed the last copy of the messages with these bodies. */
    void destroyed(Set<String> bodies) {
        destroyed.addAll(bodies);
    }

    /** Mirrors are in sync now, so what their queues have confirmed must outlive one disk, whatever the disks say. */
    void mirrorsAreInSync() {
        history.answered(History.Answer.ACK).stream()
                .filter(each -> Kind.of(each.queue).mirrorsInSync() > 0)
                .forEach(this::replicated);
    }

    /** The message has a copy that no single disk takes with it. */
    void replicated(Publish publish) {
        replicated.add(publish.value);
    }

    /** The messages with these bodies have come from the second site. */
    void rescued(Set<String> bodies) {
        rescued.addAll(bodies);
    }

    /** The queue may be missing from now on. That excuses none of its messages. */
    void mayBeMissing(String queue) {
        deletedQueues.add(queue);
    }

    boolean mustExist(String queue) {
        return Kind.of(queue) != Kind.LATE && !deletedQueues.contains(queue);
    }

    private boolean isExcused(Publish publish) {
        boolean hadQuorum = Kind.of(publish.queue) == Kind.QUORUM && !wasApart.test(publish.node);
        return destroyed.contains(body(publish)) && !hadQuorum && !replicated.contains(publish.value);
    }

    /** The confirmed messages that have not come yet, and must. */
    List<Publish> owed() {
        return history.undelivered().stream()
                .filter(each -> !isExcused(each) && !rescued.contains(body(each)))
                .toList();
    }

    long excused() {
        return history.undelivered().stream().filter(this::isExcused).count();
    }

    List<String> problems() {
        List<String> found = new ArrayList<>(history.unexpected());
        found.addAll(byQueue("lost", owed()));
        found.addAll(byQueue(
                "returned",
                history.answered(History.Answer.RETURNED).stream()
                        .filter(each -> mustExist(each.queue) && !wasApart.test(each.node))
                        .toList()));
        return found;
    }

    private static List<String> byQueue(String kind, List<Publish> publishes) {
        Map<String, List<Publish>> queues = publishes.stream()
                .sorted((one, other) -> Long.compare(one.sent, other.sent))
                .collect(Collectors.groupingBy(each -> each.queue, TreeMap::new, Collectors.toList()));
        long now = System.nanoTime();
        return queues.values().stream()
                .map(all -> "%s: %d messages of %s, from %s to %s"
                        .formatted(
                                kind,
                                all.size(),
                                all.get(0).queue,
                                describe(all.get(0), now),
                                describe(all.get(all.size() - 1), now)))
                .toList();
    }

    private static String describe(Publish publish, long now) {
        long millis = System.currentTimeMillis() - (now - publish.sent) / 1_000_000;
        return "%1$s (sent %2$tT.%2$tL)".formatted(publish.value, millis);
    }
}
