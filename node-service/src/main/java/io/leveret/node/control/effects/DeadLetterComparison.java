package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.control.effects.Destinations.Reach;
import io.leveret.node.control.effects.VhostState.ResolvedQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compares where a queue's dead letters go, for each reason, and whether they arrive. Deterministic. */
final class DeadLetterComparison {
    private static final Set<PolicyKey> KEYS =
            Set.copyOf(PolicyKey.matching(key -> key.key().startsWith("dead-letter-")));
    private static final Set<PolicyKey> ROUTE_KEYS =
            Set.of(PolicyKey.DEAD_LETTER_EXCHANGE, PolicyKey.DEAD_LETTER_ROUTING_KEY, PolicyKey.DEAD_LETTER_REASONS);
    private static final Set<PolicyKey> STRATEGY_KEYS = Set.of(PolicyKey.DEAD_LETTER_STRATEGY);

    private final Route before;
    private final Route after;
    private final List<Finding> findings = new ArrayList<>();

    /**
     * The way of a queue's dead letters in one state.
     *
     * @param deadEnd why they reach no other queue; empty if they do, or if there is no target
     */
    private record Route(QueueProfile profile, @Nullable DeadLetterTarget target, Reach reach, String deadEnd) {
        static Route of(ResolvedQueue queue, @Nullable DeadLetterTarget target, Destinations destinations) {
            if (target == null) {
                return new Route(queue.profile(), null, Reach.NONE, "");
            }
            Reach reach = destinations.ofDeadLetters(queue.definition(), target);
            String deadEnd = reach.hasOtherThan(queue.name()) ? "" : destinations.describeDeadEnd(target, reach);
            return new Route(queue.profile(), target, reach, deadEnd);
        }

        boolean sends(String reason) {
            return target != null && profile.sentReasons.contains(reason);
        }

        boolean delivers(String reason) {
            return sends(reason) && deadEnd.isEmpty();
        }

        boolean isAtLeastOnce() {
            return target != null && target.isAtLeastOnce();
        }
    }

    private DeadLetterComparison(Route before, Route after) {
        this.before = before;
        this.after = after;
    }

    /** Compares an existing queue. The destinations are the same instance if no route has changed. */
    static List<Finding> compare(
            ResolvedQueue old, Destinations oldDestinations, ResolvedQueue queue, Destinations destinations) {
        DeadLetterTarget oldTarget = DeadLetterTarget.of(old.definition(), old.policy());
        DeadLetterTarget target = DeadLetterTarget.of(queue.definition(), queue.policy());
        boolean isUnchanged = oldDestinations.equals(destinations)
                && Objects.equals(oldTarget, target)
                && old.profile().sentReasons.equals(queue.profile().sentReasons)
                && old.profile().deliveryLimit() == queue.profile().deliveryLimit();
        if (isUnchanged) {
            return List.of();
        }
        DeadLetterComparison comparison = new DeadLetterComparison(
                Route.of(old, oldTarget, oldDestinations), Route.of(queue, target, destinations));
        comparison.compareLosses();
        comparison.compareArrivals();
        comparison.compareStrategies();
        if (queue.profile().deliveryLimit() < old.profile().deliveryLimit()) {
            comparison.findings.add(comparison.judgeDeliveryLimit());
        }
        return comparison.findings;
    }

    /** Checks only that a new queue's dead letters have somewhere to go. */
    static List<Finding> checkNew(ResolvedQueue queue, Destinations destinations) {
        Route route = Route.of(queue, DeadLetterTarget.of(queue.definition(), queue.policy()), destinations);
        DeadLetterComparison comparison = new DeadLetterComparison(Route.of(queue, null, destinations), route);
        comparison.compareLosses();
        if (route.target == null && queue.profile().deliveryLimit() != QueueSettings.UNLIMITED) {
            comparison.findings.add(comparison.judgeDeliveryLimit());
        }
        return comparison.findings;
    }

    /** Whether the queue's expired messages reach another queue. */
    static boolean forwardsExpired(ResolvedQueue queue, Destinations destinations) {
        return Route.of(queue, DeadLetterTarget.of(queue.definition(), queue.policy()), destinations)
                .delivers(QueueProfile.EXPIRED);
    }

    private List<String> reasons(Predicate<String> filter) {
        List<String> reasons = new ArrayList<>(after.profile.possibleReasons);
        reasons.removeIf(filter.negate());
        return reasons;
    }

    private void add(Behaviour behaviour, List<String> reasons, String prefix, String suffix, Set<PolicyKey> keys) {
        if (!reasons.isEmpty()) {
            findings.add(Finding.of(behaviour, prefix + describe(reasons) + suffix, keys)
                    .withReasons(reasons));
        }
    }

    private void addDeadEnd(Behaviour behaviour, List<String> reasons, String prefix) {
        if (!reasons.isEmpty()) {
            String fate = after.isAtLeastOnce() && after.reach.isEmpty() ? ", which will pile up as pending" : "";
            findings.add(Finding.ofDeadEnd(behaviour, Wording.of(prefix + describe(reasons) + fate), after.deadEnd)
                    .withReasons(reasons));
        }
    }

    private void compareLosses() {
        add(
                Behaviour.DEAD_LETTERS_LOST,
                reasons(reason -> before.delivers(reason) && !after.sends(reason)),
                "will discard ",
                " instead of dead-lettering them",
                after.target == null ? KEYS : Set.of(PolicyKey.DEAD_LETTER_REASONS));
        if (before.profile.settings.mayRefusePublishes()
                && before.delivers(QueueProfile.MAXLEN)
                && after.profile.isLimited()
                && !after.profile.possibleReasons.contains(QueueProfile.MAXLEN)) {
            findings.add(Finding.of(
                            Behaviour.DEAD_LETTERS_LOST,
                            "will no longer dead-letter refused publishes",
                            Set.of(PolicyKey.OVERFLOW))
                    .withReasons(List.of(QueueProfile.MAXLEN)));
        }
        if (!after.deadEnd.isEmpty()) {
            addDeadEnd(
                    Behaviour.DEAD_LETTERS_LOST,
                    reasons(reason -> before.delivers(reason) && after.sends(reason)),
                    "will lose the dead-letter queue for ");
            addDeadEnd(
                    Behaviour.DEAD_LETTERS_UNROUTABLE,
                    reasons(reason -> after.sends(reason)
                            && !before.delivers(reason)
                            && !(before.sends(reason) && hasSameAddress())),
                    "will have no dead-letter queue for ");
        } else if (after.target == null && !before.deadEnd.isEmpty()) {
            findings.add(Finding.of(
                    Behaviour.DEAD_LETTERING_STOPPED,
                    "will lose a dead-letter exchange that leads to no other queue",
                    KEYS));
        }
    }

    private boolean hasSameAddress() {
        return before.target != null
                && after.target != null
                && before.target.exchange().equals(after.target.exchange())
                && Objects.equals(before.target.routingKey(), after.target.routingKey());
    }

    private void compareArrivals() {
        List<String> continued = reasons(reason -> before.delivers(reason) && after.delivers(reason));
        if (!hasSameAddress()) {
            add(Behaviour.DEAD_LETTERS_REDIRECTED, continued, "will send ", " elsewhere", ROUTE_KEYS);
        } else {
            String missing = before.reach.findMissingIn(after.reach);
            if (missing != null) {
                add(
                        Behaviour.DEAD_LETTERS_REDIRECTED,
                        continued,
                        "will no longer send ",
                        " to queue " + Wording.quote(missing),
                        Set.of());
            }
        }
        List<String> kept = reasons(reason -> !before.delivers(reason) && after.delivers(reason));
        boolean isLimitNew = !before.profile.possibleReasons.containsAll(kept);
        if (hasSameAddress() && isLimitNew) {
            add(Behaviour.DEAD_LETTERS_KEPT, kept, "will also dead-letter ", "", Set.of(PolicyKey.OVERFLOW));
        } else if (hasSameAddress() && !before.deadEnd.isEmpty()) {
            add(Behaviour.DEAD_LETTERS_KEPT, kept, "will get a dead-letter queue for ", "", ROUTE_KEYS);
        } else {
            add(Behaviour.DEAD_LETTERS_KEPT, kept, "will dead-letter ", "", ROUTE_KEYS);
        }
    }

    private void compareStrategies() {
        if (after.isAtLeastOnce() && !before.isAtLeastOnce()) {
            findings.add(Finding.of(
                    Behaviour.DEAD_LETTERS_AT_LEAST_ONCE,
                    "will keep each dead letter until its targets have it",
                    STRATEGY_KEYS));
        } else if (after.target != null && before.isAtLeastOnce() && !after.isAtLeastOnce()) {
            findings.add(Finding.of(
                    Behaviour.DEAD_LETTERS_AT_MOST_ONCE,
                    "will drop a dead letter if its target is missing or full",
                    STRATEGY_KEYS));
        }
    }

    private Finding judgeDeliveryLimit() {
        String limit = "will redeliver a message at most " + Wording.count(after.profile.deliveryLimit(), "time");
        Set<PolicyKey> keys = Set.of(PolicyKey.DELIVERY_LIMIT);
        if (after.target == null) {
            return Finding.ofDeadEnd(
                            Behaviour.DROPS_AFTER_RETRIES,
                            Wording.of(limit + " and then discard it"),
                            "there is no dead-letter-exchange")
                    .withKeys(keys);
        } else if (!after.sends(QueueProfile.DELIVERY_LIMIT)) {
            return Finding.ofDeadEnd(
                            Behaviour.DROPS_AFTER_RETRIES,
                            Wording.of(limit + " and then discard it"),
                            PolicyKey.DEAD_LETTER_REASONS.key() + " lacks " + QueueProfile.DELIVERY_LIMIT)
                    .withKeys(keys);
        } else if (!after.deadEnd.isEmpty()) {
            return Finding.ofDeadEnd(
                            Behaviour.DROPS_AFTER_RETRIES,
                            Wording.of(limit + " and then have no queue for it"),
                            after.deadEnd)
                    // With at-least-once, the message waits for a target, so the limit itself loses nothing.
                    .withKeys(after.isAtLeastOnce() ? Set.of() : keys);
        }
        return after.isAtLeastOnce()
                ? Finding.of(Behaviour.LIMITS_DELIVERIES, limit + " and then dead-letter it", keys)
                : Finding.of(
                        Behaviour.DROPS_AFTER_RETRIES,
                        limit + " and then dead-letter it without a guarantee that it arrives",
                        keys);
    }

    private static String describe(List<String> reasons) {
        List<String> adjectives = new ArrayList<>();
        for (String reason : reasons) {
            adjectives.add(
                    switch (reason) {
                        case QueueProfile.MAXLEN -> "overflowing";
                        case QueueProfile.DELIVERY_LIMIT -> "repeatedly failing";
                        default -> reason;
                    });
        }
        return Wording.list(adjectives) + " messages";
    }
}
