package io.leveret.node.broker.discard;

import io.leveret.model.QueueName;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.view.DiscardSummary;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Keeps the recent discards of queues that expired or were auto-deleted while this node led them. Thread-safe. Must be
 * registered as a listener of the definitions.
 */
public final class DeletedQueueLog implements DefinitionsListener {
    /** The limit is per reason, so that a stream of temporary queues does not evict an expired one. */
    static final int MAX_QUEUES_PER_REASON = 100;

    /** Generated names mean nothing once their queues are gone, so each prefix has one entry. */
    private static final List<String> GENERATED_PREFIXES =
            List.of("amq.gen-", "spring.gen-", "stomp-subscription-", MqttQueueNames.SUBSCRIPTION_PREFIX);

    private final NodeClock clock;
    private final Map<MessageOutcome, Map<QueueName, Total>> totals = new EnumMap<>(MessageOutcome.class);

    private record Total(long count, long firstAt, long lastAt, RecentDiscards latest) {
        boolean hasLapsed(long now) {
            return now - lastAt > DiscardMeter.RETENTION_MILLIS;
        }
    }

    DeletedQueueLog(NodeClock clock) {
        this.clock = clock;
    }

    synchronized void add(QueueName queue, RecentDiscards discards) {
        QueueName key = GENERATED_PREFIXES.stream()
                .filter(queue.value()::startsWith)
                .map(prefix -> new QueueName(queue.vhost(), prefix + "*"))
                .findFirst()
                .orElse(queue);
        Map<QueueName, Total> byQueue = totals.computeIfAbsent(discards.reason(), reason -> new LinkedHashMap<>());
        long now = now();
        long count = discards.count();
        long firstAt = now - discards.windowMillis();
        long lastAt = now - discards.idleMillis();
        Total previous = byQueue.remove(key);
        if (previous != null && !previous.hasLapsed(now)) {
            count += previous.count();
            firstAt = Math.min(firstAt, previous.firstAt());
            lastAt = Math.max(lastAt, previous.lastAt());
        }
        byQueue.put(key, new Total(count, firstAt, lastAt, discards));
        if (byQueue.size() > MAX_QUEUES_PER_REASON) {
            byQueue.remove(byQueue.keySet().iterator().next());
        }
    }

    /** Returns the discards of the last hour, in any order. */
    public synchronized List<DiscardSummary> recent() {
        long now = now();
        List<DiscardSummary> summaries = new ArrayList<>();
        totals.forEach((reason, byQueue) -> {
            byQueue.values().removeIf(total -> total.hasLapsed(now));
            byQueue.forEach((queue, total) -> summaries.add(new DiscardSummary(
                    queue.vhost().value(),
                    DiscardSummary.DELETED_QUEUE,
                    queue.value(),
                    reason.word(),
                    total.count(),
                    TimeUnit.MILLISECONDS.toSeconds(now - total.firstAt()),
                    TimeUnit.MILLISECONDS.toSeconds(now - total.lastAt()),
                    false,
                    total.latest().cause(),
                    total.latest().target())));
        });
        return summaries;
    }

    @Override
    public void onChanged(DefinitionsDelta delta, DefinitionsImage image) {
        if (delta.isReload() || !delta.vhostsDeleted().isEmpty()) {
            removeIf(queue ->
                    image.vhost(queue.vhost()) == null || delta.vhostsDeleted().contains(queue.vhost()));
        }
    }

    private synchronized void removeIf(Predicate<QueueName> filter) {
        totals.values().forEach(byQueue -> byQueue.keySet().removeIf(filter));
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
