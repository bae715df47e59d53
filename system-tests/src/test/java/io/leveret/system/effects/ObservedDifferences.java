package io.leveret.system.effects;

import static io.leveret.model.control.Behaviour.ACCEPTS_DUPLICATES;
import static io.leveret.model.control.Behaviour.ALLOWS_MORE_DELIVERIES;
import static io.leveret.model.control.Behaviour.ALTERNATE_GAINED;
import static io.leveret.model.control.Behaviour.ALTERNATE_LOST;
import static io.leveret.model.control.Behaviour.ALTERNATE_REDIRECTED;
import static io.leveret.model.control.Behaviour.ALTERNATE_REMOVED;
import static io.leveret.model.control.Behaviour.ALTERNATE_UNROUTABLE;
import static io.leveret.model.control.Behaviour.DEAD_LETTERING_STOPPED;
import static io.leveret.model.control.Behaviour.DEAD_LETTERS_AT_LEAST_ONCE;
import static io.leveret.model.control.Behaviour.DEAD_LETTERS_AT_MOST_ONCE;
import static io.leveret.model.control.Behaviour.DEAD_LETTERS_KEPT;
import static io.leveret.model.control.Behaviour.DEAD_LETTERS_LOST;
import static io.leveret.model.control.Behaviour.DEAD_LETTERS_REDIRECTED;
import static io.leveret.model.control.Behaviour.DEAD_LETTERS_UNROUTABLE;
import static io.leveret.model.control.Behaviour.DROPS_AFTER_RETRIES;
import static io.leveret.model.control.Behaviour.DROPS_DUPLICATES;
import static io.leveret.model.control.Behaviour.DROPS_OLDEST;
import static io.leveret.model.control.Behaviour.EXCHANGE_DELETED;
import static io.leveret.model.control.Behaviour.EXPIRES_MESSAGES;
import static io.leveret.model.control.Behaviour.FEWER_REPLICAS;
import static io.leveret.model.control.Behaviour.HOLDS_MORE;
import static io.leveret.model.control.Behaviour.KEEPS_MESSAGES_LONGER;
import static io.leveret.model.control.Behaviour.LIMITS_DELIVERIES;
import static io.leveret.model.control.Behaviour.MORE_REPLICAS;
import static io.leveret.model.control.Behaviour.ONLY_ROUTE_LOST;
import static io.leveret.model.control.Behaviour.REFUSES_PUBLISHES;
import static io.leveret.model.control.Behaviour.REFUSES_WHEN_FULL;
import static io.leveret.model.control.Behaviour.RETRY_DELAY_CHANGED;
import static io.leveret.model.control.Behaviour.ROUTE_ADDED;
import static io.leveret.model.control.Behaviour.ROUTE_LOST;
import static io.leveret.model.control.Behaviour.WAIT_QUEUE_STALLED;

import io.leveret.model.control.Behaviour;
import io.leveret.model.view.DeadLetterView;
import io.leveret.system.effects.Observation.Fate;
import io.leveret.system.effects.Observation.Overflow;
import io.leveret.system.effects.Observation.QueueBehaviour;
import io.leveret.system.effects.Observation.Retention;
import io.leveret.system.effects.Observation.Route;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates the differences between two observations into the behaviours of docs/reference/effects.md. */
final class ObservedDifferences {
    private final Expectation expectation;

    ObservedDifferences(Expectation expectation) {
        this.expectation = expectation;
    }

    void compare(Observation before, Observation after) {
        after.subjects()
                .forEach((queue, now) -> compareQueue(queue, before.subjects().get(queue), now));
        after.routes()
                .forEach((queue, now) -> compareRoutes(queue, before.routes().get(queue), now));
        for (String exchange : before.exchanges()) {
            expectation.requireIf(!after.exchanges().contains(exchange), exchange, EXCHANGE_DELETED);
            if (after.exchanges().contains(exchange) && TopologyGenerator.KEYED_EXCHANGES.contains(exchange)) {
                compareAlternates(exchange, receiversOfUnbound(before, exchange), receiversOfUnbound(after, exchange));
            }
        }
    }

    /** @param consumed the queues that had consumers when the change was made */
    void compareWaitQueues(Observation before, Observation after, List<String> consumed) {
        after.subjects().forEach((queue, now) -> {
            QueueBehaviour old = before.subjects().get(queue);
            boolean hasLostTtl = old.ttlHours() != Observation.UNLIMITED && now.ttlHours() == Observation.UNLIMITED;
            expectation.requireIf(
                    hasLostTtl && old.deadLetters().get("expired").arrives() && !consumed.contains(queue),
                    queue,
                    WAIT_QUEUE_STALLED);
        });
    }

    void compareReplicas(Map<String, Integer> before, Map<String, Integer> after, int nodes) {
        after.forEach((queue, now) -> {
            expectation.requireIf(now < before.get(queue), queue, FEWER_REPLICAS);
            expectation.requireIf(now > before.get(queue), queue, MORE_REPLICAS);
            // "All nodes" and their present number differ only in a larger cluster.
            expectation.allowIf(now == nodes && before.get(queue) == nodes, queue, FEWER_REPLICAS, MORE_REPLICAS);
        });
    }

    private void compareQueue(String queue, QueueBehaviour before, QueueBehaviour after) {
        expectation.requireIf(after.ttlHours() < before.ttlHours(), queue, EXPIRES_MESSAGES);
        expectation.requireIf(after.ttlHours() > before.ttlHours(), queue, KEEPS_MESSAGES_LONGER);
        Retention old = before.retention();
        Retention now = after.retention();
        if (old != null && now != null) {
            compareLimits(queue, old, now);
            compareDeliveries(queue, old, now, after);
            DeadLetterView.REASONS.forEach(reason -> compareDeadLetters(queue, reason, before, after));
            compareRefusedLetters(queue, before, after);
            compareMissingTargets(queue, before, after);
        } else {
            compareDeadLetters(queue, "expired", before, after);
            allowWhatImmediateExpiryHides(queue);
        }
    }

    /** No subject receives dead letters, so a claim of {@link Behaviour#REFUSES_DEAD_LETTERS} is always an error. */
    private void compareLimits(String queue, Retention before, Retention after) {
        boolean isStricter = after.overflow() != before.overflow()
                || after.smallMessages() < before.smallMessages()
                || after.largeMessages() < before.largeMessages();
        expectation.requireIf(isStricter && after.overflow() == Overflow.DROPS_OLDEST, queue, DROPS_OLDEST);
        expectation.requireIf(
                isStricter && after.overflow() == Overflow.REFUSES,
                queue,
                before.overflow() == Overflow.DROPS_OLDEST ? REFUSES_PUBLISHES : REFUSES_WHEN_FULL);
        expectation.requireIf(
                after.smallMessages() > before.smallMessages() || after.largeMessages() > before.largeMessages(),
                queue,
                HOLDS_MORE);
        expectation.requireIf(!before.isDeduplicating() && after.isDeduplicating(), queue, DROPS_DUPLICATES);
        expectation.requireIf(before.isDeduplicating() && !after.isDeduplicating(), queue, ACCEPTS_DUPLICATES);
    }

    /** A message that has arrived may have been sent at most once or at least once. */
    private void compareDeliveries(String queue, Retention before, Retention after, QueueBehaviour behaviour) {
        if (after.deliveries() < before.deliveries()) {
            boolean isDropped = !behaviour.deadLetters().get("delivery_limit").arrives();
            expectation.requireIf(isDropped, queue, DROPS_AFTER_RETRIES);
            expectation.requireIf(!isDropped, queue, DROPS_AFTER_RETRIES, LIMITS_DELIVERIES);
        }
        expectation.requireIf(after.deliveries() > before.deliveries(), queue, ALLOWS_MORE_DELIVERIES);
        expectation.requireIf(after.isRetryDelayed() != before.isRetryDelayed(), queue, RETRY_DELAY_CHANGED);
    }

    private void compareDeadLetters(String queue, String reason, QueueBehaviour before, QueueBehaviour after) {
        Fate old = before.deadLetters().get(reason);
        Fate now = after.deadLetters().get(reason);
        if (now == null) {
            return;
        }
        if (old == null || !old.arrives()) {
            expectation.requireIf(now.arrives(), new Claim(queue, DEAD_LETTERS_KEPT, reason));
        } else if (!now.arrives()) {
            expectation.requireIf(true, new Claim(queue, DEAD_LETTERS_LOST, reason));
        } else {
            expectation.requireIf(
                    !now.queues().containsAll(old.queues())
                            || !exchangesOf(now.addresses()).equals(exchangesOf(old.addresses())),
                    new Claim(queue, DEAD_LETTERS_REDIRECTED, reason));
            expectation.allowIf(
                    !now.addresses().equals(old.addresses()), new Claim(queue, DEAD_LETTERS_REDIRECTED, reason));
        }
    }

    /** If a refused message arrives nowhere, the probe cannot see whether the queue has tried to dead-letter it. */
    private void compareRefusedLetters(String queue, QueueBehaviour before, QueueBehaviour after) {
        Fate old = before.deadLetters().get("maxlen");
        if (old != null
                && old.arrives()
                && after.refuses()
                && !after.deadLetters().containsKey("maxlen")) {
            Claim lost = new Claim(queue, DEAD_LETTERS_LOST, "maxlen");
            expectation.requireIf(before.refuses(), lost);
            expectation.allowIf(true, lost);
        }
    }

    /** The strategy shows only while a target is missing: at-least-once then holds the dead letters. */
    private void compareMissingTargets(String queue, QueueBehaviour before, QueueBehaviour after) {
        expectation.requireIf(!before.isDeadLettering() && after.isDeadEnd(), queue, DEAD_LETTERS_UNROUTABLE);
        expectation.allowIf(after.isDeadEnd(), queue, DEAD_LETTERS_UNROUTABLE);
        expectation.requireIf(before.isDeadEnd() && !after.isDeadLettering(), queue, DEAD_LETTERING_STOPPED);

        boolean isVisible = before.isTargetMissing() && after.isTargetMissing();
        expectation.requireIf(isVisible && !before.isHolding() && after.isHolding(), queue, DEAD_LETTERS_AT_LEAST_ONCE);
        expectation.requireIf(isVisible && before.isHolding() && !after.isHolding(), queue, DEAD_LETTERS_AT_MOST_ONCE);
        expectation.allowIf(
                !before.isHolding() && !after.isDiscardingForMissingTarget(), queue, DEAD_LETTERS_AT_LEAST_ONCE);
        expectation.allowIf(
                !before.isDiscardingForMissingTarget() && !after.isHolding(), queue, DEAD_LETTERS_AT_MOST_ONCE);
    }

    private void allowWhatImmediateExpiryHides(String queue) {
        expectation.allowIf(
                true,
                queue,
                DROPS_OLDEST,
                REFUSES_PUBLISHES,
                REFUSES_WHEN_FULL,
                HOLDS_MORE,
                DROPS_DUPLICATES,
                ACCEPTS_DUPLICATES);
        expectation.allowIf(
                true, queue, DROPS_AFTER_RETRIES, LIMITS_DELIVERIES, ALLOWS_MORE_DELIVERIES, RETRY_DELAY_CHANGED);
        expectation.allowIf(
                true,
                queue,
                DEAD_LETTERS_UNROUTABLE,
                DEAD_LETTERING_STOPPED,
                DEAD_LETTERS_AT_LEAST_ONCE,
                DEAD_LETTERS_AT_MOST_ONCE);
        for (String reason : DeadLetterView.REASONS) {
            for (Behaviour behaviour : Claim.BY_REASON) {
                expectation.allowIf(!reason.equals("expired"), new Claim(queue, behaviour, reason));
            }
        }
    }

    /**
     * A binding also decides which keys are left for the alternate exchange. That alone need not be reported, as long as
     * the same exchanges feed the queue.
     */
    private void compareRoutes(String queue, Set<Route> before, Set<Route> after) {
        if (!before.isEmpty() && after.isEmpty()) {
            expectation.requireIf(true, queue, ONLY_ROUTE_LOST);
            return;
        }
        boolean isBehindAlternate = TopologyGenerator.isBehindAlternateExchange(queue);
        boolean hasLost = !after.containsAll(before);
        boolean hasGained = !before.containsAll(after);
        expectation.requireIf(
                isBehindAlternate ? !exchangesOf(after).containsAll(exchangesOf(before)) : hasLost, queue, ROUTE_LOST);
        expectation.requireIf(
                isBehindAlternate ? !exchangesOf(before).containsAll(exchangesOf(after)) : hasGained,
                queue,
                ROUTE_ADDED);
    }

    private void compareAlternates(String exchange, Set<String> before, Set<String> after) {
        expectation.requireIf(!before.isEmpty() && after.isEmpty(), exchange, ALTERNATE_LOST);
        expectation.requireIf(before.isEmpty() && !after.isEmpty(), exchange, ALTERNATE_GAINED);
        expectation.requireIf(
                !before.isEmpty() && !after.isEmpty() && !before.equals(after), exchange, ALTERNATE_REDIRECTED);
        expectation.allowIf(after.isEmpty(), exchange, ALTERNATE_UNROUTABLE);
        expectation.allowIf(before.isEmpty() && after.isEmpty(), exchange, ALTERNATE_REMOVED);
    }

    private static Set<String> receiversOfUnbound(Observation observation, String exchange) {
        Route unbound = new Route(exchange, VhostProbe.UNBOUND_KEY);
        return observation.routes().entrySet().stream()
                .filter(queue -> queue.getValue().contains(unbound))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static Set<String> exchangesOf(Set<Route> routes) {
        return routes.stream().map(Route::exchange).collect(Collectors.toSet());
    }
}
