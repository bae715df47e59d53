package io.leveret.node.broker.discard;

import io.leveret.model.QueueName;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.diagnosis.FlowDiagnoser;
import io.leveret.node.broker.diagnosis.RecentDiscards;
import io.leveret.node.broker.discard.DiscardRecord.Id;
import io.leveret.node.broker.discard.DiscardRecord.Reading;
import io.leveret.node.broker.queue.QueueSettings;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Interprets {@link DiscardRecord}s at one moment, and sums those of an object's successive leaders or of several
 * nodes. Deterministic.
 *
 * @param incarnations returns a queue's incarnation, or 0 if it does not exist
 * @param now the monotonic time in milliseconds
 */
record DiscardTotals(DefinitionsImage image, ToLongFunction<QueueName> incarnations, long now, long wallMillis) {
    /** Generated names mean nothing once their queues are gone, so each prefix has one total. */
    private static final List<String> GENERATED_PREFIXES =
            List.of("amq.gen-", "spring.gen-", "stomp-subscription-", MqttQueueNames.SUBSCRIPTION_PREFIX);

    static String nameAfterDeletion(String queue) {
        return GENERATED_PREFIXES.stream()
                .filter(queue::startsWith)
                .map(prefix -> prefix + "*")
                .findFirst()
                .orElse(queue);
    }

    /** Returns null if the record is not reported, because it has lapsed, is empty, or was silenced when its queue was deleted. */
    @Nullable
    DiscardKey keyOf(DiscardRecord record) {
        DiscardRecord.Subject subject = record.subject();
        MessageOutcome reason = MessageOutcome.of(subject.reason());
        if (reason == null
                || record.reading().count() == 0
                || record.hasLapsed(now)
                || image.vhost(subject.vhostName()) == null) {
            return null;
        } else if (record.isDeleted()) {
            String name = nameAfterDeletion(subject.name());
            return new DiscardKey(subject.vhostName(), DiscardKey.Type.DELETED_QUEUE, name, reason);
        } else if (record.id().incarnation() == Id.EXCHANGE) {
            return new DiscardKey(subject.vhostName(), DiscardKey.Type.EXCHANGE, subject.name(), reason);
        }
        return hasQueue(record)
                ? new DiscardKey(subject.vhostName(), DiscardKey.Type.QUEUE, subject.name(), reason)
                : null;
    }

    /** Whether the very queue that the record was counted for still exists. */
    boolean hasQueue(DiscardRecord record) {
        long incarnation = record.id().incarnation();
        DiscardRecord.Subject subject = record.subject();
        return incarnation > 0
                && incarnation == incarnations.applyAsLong(new QueueName(subject.vhostName(), subject.name()));
    }

    DiscardTotal sum(DiscardKey key, List<DiscardRecord> unsorted, PolicyMatcherCache policies) {
        List<DiscardRecord> records = unsorted.stream()
                .sorted(Comparator.comparingLong(record -> -record.reading().lastAt()))
                .toList();
        DiscardRecord.Subject subject = records.get(0).subject();
        Reading latest = records.get(0).reading();
        QueueDefinition queue =
                key.type() == DiscardKey.Type.QUEUE ? image.queue(new QueueName(key.vhost(), key.name())) : null;
        long period = queue == null ? subject.periodMillis() : periodMillis(image, queue, policies);
        long count = 0;
        long unacknowledged = 0;
        boolean hasUncountedLoss = false;
        long firstAt = latest.firstAt();
        long runStart = latest.runStart();
        for (DiscardRecord record : records) {
            Reading reading = record.reading();
            if (record.id().isUncountedLoss()) {
                hasUncountedLoss |= record.unacknowledged() > 0;
            } else {
                count += reading.count();
                unacknowledged += record.unacknowledged();
            }
            firstAt = Math.min(firstAt, reading.firstAt());
            if (runStart - reading.lastAt() <= period) {
                runStart = Math.min(runStart, reading.runStart());
            }
        }
        RecentDiscards run = new RecentDiscards(
                key.reason(), count, now - firstAt, latest.lastAt() - runStart, now - latest.lastAt(), null, null);
        return new DiscardTotal(
                key,
                count,
                unacknowledged,
                hasUncountedLoss,
                largestBurst(records),
                wallMillis - run.windowMillis(),
                wallMillis - run.idleMillis(),
                period > 0 && key.type() != DiscardKey.Type.DELETED_QUEUE && FlowDiagnoser.isSustained(run, period),
                period > 0,
                subject.isTemporary(),
                latest.cause(),
                latest.target());
    }

    static long periodMillis(DefinitionsImage image, QueueDefinition queue, PolicyMatcherCache policies) {
        return policies.forQueue(image, queue)
                .resolve(queue)
                .number(PolicyKey.DIAGNOSIS_PERIOD, QueueSettings.DEFAULT_DIAGNOSIS_PERIOD_MILLIS);
    }

    /** Adds to the largest burst those that other nodes or leaders had at about the same time. */
    private static long largestBurst(List<DiscardRecord> records) {
        long at = records.stream()
                .max(Comparator.comparingLong(DiscardTotals::burst))
                .orElseThrow()
                .reading()
                .burstAt();
        return records.stream()
                .filter(record -> Math.abs(record.reading().burstAt() - at) <= DiscardTotal.BURST_MILLIS / 2)
                .mapToLong(DiscardTotals::burst)
                .sum();
    }

    private static long burst(DiscardRecord record) {
        return Math.min(record.reading().burst(), record.unacknowledged());
    }
}
