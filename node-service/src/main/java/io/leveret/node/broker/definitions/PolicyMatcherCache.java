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
 * Compiled policies. Each is compiled once, until it changes. Any thread. Bound: one entry for each vhost with policies,
 * and as many again for deleted ones.
 */
public final class PolicyMatcherCache {
    private final Map<VhostName, CacheEntry> byVhost = new ConcurrentHashMap<>();

    private final CacheEntry emptyEntry;

    public PolicyMatcherCache() {
        this(warning -> {});
    }

    /** @param warnings hears of policies whose pattern is too costly for a name, once for each of them */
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

    /** The policy for a queue of this image. */
    public EffectivePolicy forQueue(DefinitionsImage image, QueueDefinition queue) {
        return matcher(image, queue.name().vhost()).forQueue(queue);
    }

    /** Null if the queue is not mirrored, or is not in this image. */
    public @Nullable MirroringPolicy mirroring(DefinitionsImage image, QueueName name) {
        QueueDefinition queue = image.queue(name);
        return queue == null ? null : forQueue(image, queue).mirroring();
    }

    /** The policy for an exchange of this image. */
    public EffectivePolicy forExchange(DefinitionsImage image, ExchangeName exchange) {
        return matcher(image, exchange.vhost()).forExchange(exchange.value());
    }

    private PolicyMatcher matcher(DefinitionsImage image, VhostName vhost) {
        if (byVhost.size() > 2 * image.vhosts().size()) {
            byVhost.keySet().removeIf(each -> image.vhost(each) == null);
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

    @SuppressWarnings("ReferenceEquality") // images share unchanged parts
    private static boolean isSame(SortedMap<String, PolicyDefinition> a, SortedMap<String, PolicyDefinition> b) {
        return a == b || (a.isEmpty() && b.isEmpty());
    }
}
