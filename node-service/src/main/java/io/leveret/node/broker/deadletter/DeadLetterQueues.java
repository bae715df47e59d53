package io.leveret.node.broker.deadletter;

import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.runtime.NodeClock;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the queues to which dead letters can be routed. A search visits all queues of a vhost, so it must not run on an
 * event loop. Its result is cached until the definitions change, or for a large vhost a little longer. Thread-safe.
 */
public final class DeadLetterQueues {
    /** Stands for the messages' own routing keys. No real key or queue name is this long. */
    private static final String ANY_KEY = "*".repeat(ShortString.BYTES_MAX + 1);

    /** A vhost with more queues takes too long to search after each change. */
    private static final int MAX_QUEUES_FOR_EXACT_RESULTS = 1_000;

    /** Less than the default diagnosis period, so that a new dead-letter queue is known before it is diagnosed. */
    private static final long LARGE_VHOST_MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Supplier<DefinitionsImage> definitions;
    private final NodeClock clock;
    private final Map<VhostName, Result> cache = new HashMap<>();

    private record Result(Set<String> queues, WeakReference<DefinitionsImage> image, long expiresAtNanos) {}

    public DeadLetterQueues(Supplier<DefinitionsImage> definitions, NodeClock clock) {
        this.definitions = definitions;
        this.clock = clock;
    }

    /** Returns a quick and thread-safe test for whether one of these queues is a dead-letter queue. */
    public synchronized Predicate<QueueName> among(Collection<QueueName> queues) {
        DefinitionsImage image = definitions.get();
        long now = clock.nanoTime();
        cache.values().removeIf(result -> result.image.get() != image && now - result.expiresAtNanos >= 0);
        Map<VhostName, Set<String>> targets = new HashMap<>();
        for (QueueName queue : queues) {
            targets.computeIfAbsent(
                    queue.vhost(), vhost -> cache.computeIfAbsent(vhost, key -> search(image, key, now)).queues);
        }
        return queue -> targets.getOrDefault(queue.vhost(), Set.of()).contains(queue.value());
    }

    private static Result search(DefinitionsImage image, VhostName vhost, long now) {
        boolean isLarge = image.queues(vhost).size() > MAX_QUEUES_FOR_EXACT_RESULTS;
        return new Result(
                targets(image, vhost), new WeakReference<>(image), now + (isLarge ? LARGE_VHOST_MAX_AGE_NANOS : 0));
    }

    private static Set<String> targets(DefinitionsImage image, VhostName vhost) {
        Map<String, Set<String>> keysByExchange = routingKeys(image, vhost);
        Set<String> queues = new HashSet<>(keysByExchange.getOrDefault("", Set.of()));
        keysByExchange.forEach((exchange, keys) -> addBoundQueues(image, vhost, exchange, keys, queues));
        return queues;
    }

    /** Returns the vhost's dead-letter exchanges with their routing keys, from arguments and policies. */
    private static Map<String, Set<String>> routingKeys(DefinitionsImage image, VhostName vhost) {
        Collection<PolicyDefinition> policies = image.policies(vhost).values();
        boolean needsPolicies = policies.stream()
                .map(PolicyDefinition::definition)
                .anyMatch(keys -> keys.containsKey(PolicyKey.DEAD_LETTER_EXCHANGE.key())
                        || keys.containsKey(PolicyKey.DEAD_LETTER_ROUTING_KEY.key()));
        PolicyMatcher matcher = needsPolicies ? new PolicyMatcher(policies, List.of()) : null;
        Map<String, Set<String>> keysByExchange = new HashMap<>();
        for (QueueDefinition queue : image.queues(vhost).values()) {
            DeadLetterTarget target =
                    DeadLetterTarget.of(queue, matcher == null ? EffectivePolicy.NONE : matcher.forQueue(queue));
            if (target != null) {
                keysByExchange
                        .computeIfAbsent(target.exchange(), exchange -> new HashSet<>())
                        .add(Objects.requireNonNullElse(target.routingKey(), ANY_KEY));
            }
        }
        return keysByExchange;
    }

    /** Adds the queues behind an exchange. The routing keys only narrow down the bindings of direct exchanges. */
    private static void addBoundQueues(
            DefinitionsImage image, VhostName vhost, String first, Set<String> keys, Set<String> queues) {
        Set<String> visited = new HashSet<>(Set.of(first));
        Deque<String> pending = new ArrayDeque<>(visited);
        for (String name = pending.poll(); name != null; name = pending.poll()) {
            ExchangeDefinition exchange = image.exchanges(vhost).get(name);
            if (exchange == null) {
                continue;
            }
            boolean matchesAll = keys.contains(ANY_KEY) || !exchange.type().equals("direct");
            for (BindingDefinition binding : image.bindingsFrom(exchange.name())) {
                String destination = binding.destination().name();
                if (!matchesAll && !keys.contains(binding.bindingKey())) {
                    continue;
                }
                if (binding.destination().kind() == BindingDefinition.Kind.QUEUE) {
                    queues.add(destination);
                } else if (visited.add(destination)) {
                    pending.add(destination);
                }
            }
        }
    }
}
