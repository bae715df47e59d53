package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Caches a {@link PolicyMatcher} per vhost, so that each policy is compiled only once. Thread-safe. Holds at most twice
 * as many entries as there are vhosts, because deleted vhosts are evicted lazily.
 */
public final class PolicyMatcherCache {
    private final Map<VhostName, CacheEntry> byVhost = new ConcurrentHashMap<>();

    private final CacheEntry emptyEntry;

    public PolicyMatcherCache() {
        this(warning -> {});
    }

    /** @param warnings called once for each policy whose pattern is too expensive to evaluate for a name */
    public PolicyMatcherCache(Consumer<String> warnings) {
        this.emptyEntry = new CacheEntry(
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                new PolicyMatcher(List.of(), List.of(), warnings));
    }

    private record CacheEntry(
            SortedMap<String, PolicyDefinition> policies,
            SortedMap<String, PolicyDefinition> operatorPolicies,
            PolicyMatcher matcher) {}

    /** Returns the effective policy of a queue under the given definitions. */
    public EffectivePolicy forQueue(DefinitionsImage image, QueueDefinition queue) {
        return matcher(image, queue.name().vhost()).forQueue(image, queue);
    }

    /** Returns a queue's mirroring policy, or null if the queue is not mirrored or does not exist. */
    public @Nullable MirroringPolicy mirroring(DefinitionsImage image, QueueName name) {
        QueueDefinition queue = image.queue(name);
        return queue == null ? null : forQueue(image, queue).mirroring();
    }

    /** Returns the effective policy of an exchange under the given definitions. */
    public EffectivePolicy forExchange(DefinitionsImage image, ExchangeName exchange) {
        return matcher(image, exchange.vhost()).forExchange(exchange.value());
    }

    private PolicyMatcher matcher(DefinitionsImage image, VhostName vhost) {
        if (byVhost.size() > 2 * image.vhosts().size()) {
            byVhost.keySet().removeIf(name -> image.vhost(name) == null);
        }
        SortedMap<String, PolicyDefinition> policies = image.policies(vhost);
        SortedMap<String, PolicyDefinition> operatorPolicies = image.operatorPolicies(vhost);
        if (policies.isEmpty() && operatorPolicies.isEmpty()) {
            byVhost.remove(vhost);
            return emptyEntry.matcher();
        }
        CacheEntry cached = byVhost.getOrDefault(vhost, emptyEntry);
        if (isSame(cached.policies(), policies) && isSame(cached.operatorPolicies(), operatorPolicies)) {
            return cached.matcher();
        }
        PolicyMatcher matcher = cached.matcher()
                .withChanges(
                        PolicyDifference.between(cached.policies(), policies),
                        PolicyDifference.between(cached.operatorPolicies(), operatorPolicies));
        byVhost.put(vhost, new CacheEntry(policies, operatorPolicies, matcher));
        return matcher;
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged map is the same instance
    private static boolean isSame(SortedMap<String, PolicyDefinition> a, SortedMap<String, PolicyDefinition> b) {
        return a == b || (a.isEmpty() && b.isEmpty());
    }
}
