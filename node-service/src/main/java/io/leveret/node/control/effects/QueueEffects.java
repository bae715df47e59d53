package io.leveret.node.control.effects;

import io.leveret.model.VhostName;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.control.effects.VhostState.ResolvedQueue;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Finds the effects on the settings of a vhost's queues. Equal queues are compared once. Not thread-safe. */
final class QueueEffects {
    private final EffectList effects;
    private final LiveFacts facts;
    private final Map<List<QueueProfile>, ProfileComparison> comparisons = new HashMap<>();
    private final Map<Inputs, Verdict> verdicts = new HashMap<>();

    /** The queues with a new limit at which they refuse publishes. */
    private final List<ResolvedQueue> newlyLimited = new ArrayList<>();

    /** The queues that lose the TTL after which their messages moved to another queue. */
    private final List<String> possibleWaitQueues = new ArrayList<>();

    private record Inputs(ProfileComparison comparison, List<Finding> deadLetters) {}

    /** What happens to the queues with equal inputs. */
    private static final class Verdict {
        final List<EffectList.Group> groups = new ArrayList<>();
        final Set<Behaviour> behaviours = EnumSet.noneOf(Behaviour.class);
        int count;
    }

    QueueEffects(EffectList effects, LiveFacts facts) {
        this.effects = effects;
        this.facts = facts;
    }

    /** The destinations are the same instance if no route has changed. */
    void compare(VhostChange change, Destinations oldDestinations, Destinations destinations) {
        Map<String, ResolvedQueue> oldQueues = change.before.queues();
        change.after.queues().forEach((name, queue) -> {
            ResolvedQueue old = oldQueues.get(name);
            boolean isInternal = queue.definition().kind().isInternal();
            if (old != null) {
                add(
                        old,
                        queue,
                        isInternal
                                ? List.of()
                                : DeadLetterComparison.compare(old, oldDestinations, queue, destinations));
                if (!isInternal && losesTtl(old, queue) && DeadLetterComparison.forwardsExpired(old, oldDestinations)) {
                    possibleWaitQueues.add(name);
                }
            } else if (!isInternal) {
                add(queue, queue, DeadLetterComparison.checkNew(queue, destinations));
            }
        });
        checkSizes(change.vhost);
        checkDeadLetterQueues(destinations);
        checkWaitQueues(change.vhost);
    }

    private static boolean losesTtl(ResolvedQueue old, ResolvedQueue queue) {
        return old.profile().settings.messageTtlMillis() != QueueSettings.UNLIMITED
                && queue.profile().settings.messageTtlMillis() == QueueSettings.UNLIMITED;
    }

    private void add(ResolvedQueue old, ResolvedQueue queue, List<Finding> deadLetters) {
        ProfileComparison comparison = comparisons.computeIfAbsent(
                List.of(old.profile(), queue.profile()),
                key -> new ProfileComparison(old.profile(), queue.profile(), facts.consumerTimeoutMillis()));
        Verdict verdict = verdicts.computeIfAbsent(new Inputs(comparison, deadLetters), this::judge);
        verdict.count++;
        verdict.groups.forEach(group -> group.add(queue.name()));
        if (verdict.behaviours.contains(Behaviour.REFUSES_WHEN_FULL)) {
            newlyLimited.add(queue);
        }
    }

    private Verdict judge(Inputs inputs) {
        List<Finding> findings = new ArrayList<>(inputs.comparison.findings);
        findings.addAll(inputs.deadLetters);
        Verdict verdict = new Verdict();
        for (Effect effect : inputs.comparison.keys.attribute(SettingsChange.QUEUE, findings)) {
            verdict.groups.add(effects.group(effect));
            verdict.behaviours.add(effect.behaviour());
        }
        return verdict;
    }

    private void checkWaitQueues(VhostName vhost) {
        if (possibleWaitQueues.isEmpty()) {
            return;
        }
        LiveFacts.Statistics statistics = facts.statistics(vhost, possibleWaitQueues);
        String consequence = " will hold messages indefinitely instead of dead-lettering them after a TTL";
        EffectList.Group stalled = effects.group(Effect.of(
                Behaviour.WAIT_QUEUE_STALLED, SettingsChange.QUEUE, Wording.of("without consumers" + consequence)));
        EffectList.Group unknown = effects.group(Effect.of(
                Behaviour.WAIT_QUEUE_STALLED,
                SettingsChange.QUEUE,
                Wording.of("that may have no consumers" + consequence)));
        for (String queue : possibleWaitQueues) {
            Long consumers = statistics.get(queue, QueueMeasure.CONSUMERS);
            if (consumers == null) {
                unknown.add(queue);
            } else if (consumers == 0) {
                stalled.add(queue);
            }
        }
    }

    private void checkDeadLetterQueues(Destinations destinations) {
        if (newlyLimited.isEmpty()) {
            return;
        }
        Set<String> receivers = destinations.findAtMostOnceReceivers();
        EffectList.Group refusing = effects.group(Effect.of(
                Behaviour.REFUSES_DEAD_LETTERS,
                SettingsChange.QUEUE,
                Wording.of("will refuse dead letters when full, and their sources will discard them")
                        .because("their dead-letter-strategy is at-most-once")));
        newlyLimited.stream()
                .map(ResolvedQueue::name)
                .filter(receivers::contains)
                .forEach(refusing::add);
    }

    private void checkSizes(VhostName vhost) {
        if (newlyLimited.isEmpty()) {
            return;
        }
        LiveFacts.Statistics statistics = facts.statistics(
                vhost, newlyLimited.stream().map(ResolvedQueue::name).toList());
        EffectList.Group full = effects.group(Effect.of(
                Behaviour.ALREADY_FULL,
                SettingsChange.QUEUE,
                Wording.of("has", "have").plus(" reached the new limit, and will refuse publishes immediately")));
        EffectList.Group unknown = effects.group(Effect.of(
                Behaviour.ALREADY_FULL,
                SettingsChange.QUEUE,
                Wording.of("may refuse publishes immediately").because("no leader reported the size")));
        EffectList.Group uncertain = effects.group(Effect.of(
                Behaviour.ALREADY_FULL,
                SettingsChange.QUEUE,
                Wording.of("may refuse publishes immediately")
                        .because("the size without unacked messages is unknown")));
        for (ResolvedQueue queue : newlyLimited) {
            QueueSettings limits = queue.profile().settings;
            Long length = measure(statistics, queue, QueueMeasure.MESSAGES, limits.maxLength());
            Long bytes = measure(statistics, queue, QueueMeasure.BYTES, limits.maxLengthBytes());
            if (length != null && bytes != null && length < limits.maxLength() && bytes < limits.maxLengthBytes()) {
                continue;
            }
            // Both statistics include the unacked messages, which count towards neither limit.
            Long unacked = statistics.get(queue.name(), QueueMeasure.UNACKED);
            if (length == null || bytes == null || unacked == null) {
                unknown.add(queue.name());
            } else if (length - unacked >= limits.maxLength() || unacked == 0) {
                full.add(queue.name());
            } else if (bytes >= limits.maxLengthBytes()) {
                uncertain.add(queue.name());
            }
        }
    }

    /** Requests no statistic for which there is no limit. */
    private static @Nullable Long measure(
            LiveFacts.Statistics statistics, ResolvedQueue queue, QueueMeasure measure, long limit) {
        return limit == QueueSettings.UNLIMITED ? Long.valueOf(0) : statistics.get(queue.name(), measure);
    }

    /** Counts the queues that would lose messages to a limit. */
    int countLimited() {
        return count((comparison, behaviours) -> behaviours.contains(Behaviour.DROPS_OLDEST)
                || behaviours.contains(Behaviour.EXPIRES_MESSAGES)
                || (behaviours.contains(Behaviour.DROPS_AFTER_RETRIES) && !comparison.after.keepsFailedMessages()));
    }

    int countExpiring() {
        return count((comparison, behaviours) -> behaviours.contains(Behaviour.EXPIRES_QUEUE));
    }

    int countWeakened() {
        return count((comparison, behaviours) -> comparison.weakensGuarantees());
    }

    /** Counts the queues that lose their dead-letter exchange, or its strategy at-least-once. */
    int countLosingDeadLetters() {
        return count((comparison, behaviours) -> comparison.keys.isLost(PolicyKey.DEAD_LETTER_EXCHANGE)
                || behaviours.contains(Behaviour.DEAD_LETTERS_AT_MOST_ONCE));
    }

    private int count(BiPredicate<ProfileComparison, Set<Behaviour>> filter) {
        return verdicts.entrySet().stream()
                .filter(entry -> filter.test(entry.getKey().comparison, entry.getValue().behaviours))
                .mapToInt(entry -> entry.getValue().count)
                .sum();
    }
}
