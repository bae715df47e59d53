package io.leveret.node.control.problems;

import io.leveret.model.VhostName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Expectations;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.broker.discard.DiscardHistory;
import io.leveret.node.broker.discard.DiscardKey;
import io.leveret.node.broker.discard.DiscardTotal;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the cluster's recent discards and refused publishes. A queue or exchange has one finding, whose kind is that
 * of its worst reason. The rules are listed in docs/reference/problems.md.
 */
public record DiscardProblems(DiscardHistory history, Supplier<DefinitionsImage> definitions, NodeClock clock)
        implements ProblemSource {
    /** A large loss has this many discards within {@link DiscardTotal#BURST_MILLIS}. A million per hour have fewer. */
    static final long MIN_LARGE_BURST = 10_000;

    private static final Comparator<Rated> WORST_FIRST = Comparator.comparing(Rated::severity)
            .thenComparing(Rated::kind)
            .thenComparingLong(rated -> -rated.total().unacknowledged());

    private record Rated(DiscardTotal total, ProblemKind kind, ProblemSeverity severity) {}

    @Override
    public List<Finding> find() {
        long now = clock.currentTimeMillis();
        DiscardHistory.Snapshot recent = history.recent();
        return Stream.concat(
                        rateByObject(recent, now).map(reasons -> toFinding(reasons, now)),
                        recent.incompleteVhosts().stream().map(DiscardProblems::omission))
                .toList();
    }

    /** Returns the discards that the findings of one kind name, or all recent ones if {@code kind} is null. */
    public Set<DiscardKey> keys(@Nullable ProblemKind kind) {
        Stream<DiscardTotal> totals = kind == null
                ? history.recent().totals().stream()
                : rateByObject(history.recent(), clock.currentTimeMillis())
                        .filter(reasons -> reasons.get(0).kind() == kind)
                        .flatMap(reasons -> reasons.stream().map(Rated::total));
        return totals.map(DiscardTotal::key).collect(Collectors.toSet());
    }

    /** Returns the listed reasons of each object, worst first. */
    private Stream<List<Rated>> rateByObject(DiscardHistory.Snapshot recent, long now) {
        Expectations expectations = new Expectations(definitions.get(), now);
        Map<List<Object>, List<Rated>> byObject = new HashMap<>();
        for (DiscardTotal total : recent.totals()) {
            DiscardKey key = total.key();
            if (total.isListed(expectations) && !isIntended(total)) {
                byObject.computeIfAbsent(List.of(key.vhost(), key.type(), key.name()), object -> new ArrayList<>())
                        .add(rate(total, now));
            }
        }
        return byObject.values().stream()
                .map(reasons -> reasons.stream().sorted(WORST_FIRST).toList());
    }

    /**
     * Counts by reason the queues and exchanges whose last discard is at most {@code maxAge} old, and is not silenced,
     * acknowledged or intended. Unlike the list, this includes queues that are not diagnosed.
     */
    public Map<MessageOutcome, Long> countDiscarding(Duration maxAge) {
        long now = clock.currentTimeMillis();
        Expectations expectations = new Expectations(definitions.get(), now);
        return history.recent().totals().stream()
                .filter(total -> now - total.lastAtMillis() <= maxAge.toMillis())
                .filter(total -> total.isUnexpected(expectations) && !isIntended(total))
                .collect(Collectors.groupingBy(total -> total.key().reason(), Collectors.counting()));
    }

    private static Finding omission(VhostName vhost) {
        String evidence = "More queues and exchanges have discarded messages than can be listed. The smallest losses"
                + " of this vhost are omitted.";
        return Finding.of(ProblemKind.RECENT_DISCARDS, ObjectType.VHOST, vhost.value(), vhost.value(), evidence)
                .weight(Integer.MAX_VALUE)
                .nextStep(NextStep.of("Each queue's own page and metrics still count them."));
    }

    private static boolean isIntended(DiscardTotal total) {
        DiscardKey key = total.key();
        return Expectations.isIntended(key.name(), key.reason(), total.cause(), total.isTemporary());
    }

    private static Rated rate(DiscardTotal total, long now) {
        MessageOutcome reason = total.key().reason();
        boolean exists = total.key().type() != DiscardKey.Type.DELETED_QUEUE;
        ProblemKind kind = ProblemKind.RECENT_DISCARDS;
        if (total.hasUncountedLoss() && total.unacknowledged() == 0 && total.cause() != null) {
            // The queue was not durable, and may have been empty.
            return new Rated(total, ProblemKind.MESSAGES_LOST, ProblemSeverity.WARNING);
        } else if (reason == MessageOutcome.CORRUPT || reason == MessageOutcome.QUEUE_LOST) {
            kind = ProblemKind.MESSAGES_LOST;
        } else if (reason.category() == MessageOutcome.Category.DECLINED) {
            boolean isCurrent = exists && now - total.lastAtMillis() < QueueSettings.DEFAULT_DIAGNOSIS_PERIOD_MILLIS;
            kind = reason == MessageOutcome.REFUSED && isCurrent ? ProblemKind.QUEUE_FULL : kind;
        } else if (total.burst() >= MIN_LARGE_BURST) {
            kind = ProblemKind.LARGE_DISCARD;
        } else if (reason == MessageOutcome.TARGET_MISSING || reason == MessageOutcome.CYCLE) {
            // The user wanted to keep these messages, but their queue had already given up on them.
            return new Rated(total, ProblemKind.MESSAGES_LOST, ProblemSeverity.WARNING);
        } else if (total.isSustained() && exists) {
            kind = reason == MessageOutcome.UNROUTABLE ? ProblemKind.UNROUTABLE : ProblemKind.DISCARDING;
        }
        return new Rated(total, kind, kind.severity());
    }

    private static Finding toFinding(List<Rated> reasons, long now) {
        Rated worst = reasons.get(0);
        DiscardKey key = worst.total().key();
        ObjectType type = switch (key.type()) {
            case QUEUE -> ObjectType.QUEUE;
            case DELETED_QUEUE -> ObjectType.DELETED_QUEUE;
            case EXCHANGE -> ObjectType.EXCHANGE;
        };
        String evidence =
                reasons.stream().map(rated -> describe(rated.total(), now)).collect(Collectors.joining(" "));
        return Finding.of(worst.kind(), type, key.vhost().value(), key.name(), evidence)
                .severity(worst.severity())
                .reason(key.reason().word())
                .since(worst.total().firstAtMillis())
                .weight(worst.total().unacknowledged())
                .nextStep(nextStep(worst.kind(), worst.total()));
    }

    private static String describe(DiscardTotal total, long now) {
        MessageOutcome reason = total.key().reason();
        String count = DiagnosisFormat.count(total.unacknowledged(), "message");
        if (total.hasUncountedLoss()) {
            count = total.unacknowledged() == 0 ? "an unknown number of messages" : "at least " + count;
        }
        return (reason.category() == MessageOutcome.Category.DECLINED ? "Refused " : "Discarded ")
                + count
                + (total.unacknowledged() < total.count() ? " since the acknowledgement" : "")
                + ", most recently " + DiagnosisFormat.duration(Math.max(0, now - total.lastAtMillis())) + " ago: "
                + DiagnosisFormat.reason(reason, total.cause(), total.target()) + ".";
    }

    /** A past loss is acknowledged, for all reasons that the evidence names. An ongoing one ends with its cause. */
    private static NextStep nextStep(ProblemKind kind, DiscardTotal total) {
        DiscardKey key = total.key();
        String vhost = key.vhost().value();
        boolean isExchange = key.type() == DiscardKey.Type.EXCHANGE;
        String name = isExchange && key.name().isEmpty() ? "amq.default" : key.name();
        if (kind == ProblemKind.UNROUTABLE) {
            return NextStep.runOn(kind.nextStep(), vhost, name, "list_discards", "--exchange");
        } else if (kind == ProblemKind.QUEUE_FULL) {
            return NextStep.of(kind.nextStep());
        } else if (kind == ProblemKind.DISCARDING) {
            return NextStep.of(remedy(key.reason()));
        } else if (kind == ProblemKind.LARGE_DISCARD && total.isSustained()) {
            return NextStep.of(remedy(key.reason())
                    + " Acknowledge the loss when it has stopped. If it is intended, as in a ring buffer, silence it.");
        }
        String text = kind == ProblemKind.RECENT_DISCARDS
                ? kind.nextStep()
                : remedy(key.reason()) + " Then publish the messages again, and acknowledge the loss.";
        return isExchange
                ? NextStep.runOn(text, vhost, name, "acknowledge_discards", "--kind", kind.word(), "--exchange")
                : NextStep.runOn(text, vhost, name, "acknowledge_discards", "--kind", kind.word());
    }

    private static String remedy(MessageOutcome reason) {
        return switch (reason) {
            case EXPIRED -> "Add consumers, raise the TTL, or keep expired messages in a dead-letter queue.";
            case MAXLEN -> "Add consumers, raise the named limit, or set overflow to reject-publish.";
            case REJECTED, DELIVERY_LIMIT -> "Fix the consumer, or keep failed messages in a dead-letter queue.";
            case TARGET_MISSING -> "Declare the dead-letter exchange, and bind a queue to it.";
            case TARGET_FULL -> "Make room in the named queue, or set dead-letter-strategy to at-least-once.";
            case CYCLE -> "Bind a dead-letter queue that does not lead back to this queue.";
            case CORRUPT -> "Check the disks of the queue's nodes.";
            case QUEUE_EXPIRED -> "Raise or remove the queue's expires setting.";
            case QUEUE_LOST -> "Make the queue durable, or mirror it.";
            case UNROUTABLE -> "Add the missing binding, or correct the publisher.";
            default -> ProblemKind.DISCARDING.nextStep();
        };
    }
}
