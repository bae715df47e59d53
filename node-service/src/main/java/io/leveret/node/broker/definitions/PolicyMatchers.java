package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Compiled policies. They are compiled again when a policy of their vhost changes. Any thread. Bound: one entry per
 * vhost.
 */
public final class PolicyMatchers {
    private final Map<VhostName, Compiled> byVhost = new ConcurrentHashMap<>();

    private record Compiled(
            SortedMap<String, PolicyDefinition> policies,
            SortedMap<String, PolicyDefinition> operatorPolicies,
            PolicyMatcher matcher) {}

    /** The policy for a queue of this image. */
    public EffectivePolicy forQueue(DefinitionsImage image, QueueDefinition queue) {
        return matcher(image, queue.name().vhost()).forQueue(queue);
    }

    /** The policy for an exchange of this image. */
    public EffectivePolicy forExchange(DefinitionsImage image, ExchangeName exchange) {
        return matcher(image, exchange.vhost()).forExchange(exchange.value());
    }

    private PolicyMatcher matcher(DefinitionsImage image, VhostName vhost) {
        SortedMap<String, PolicyDefinition> policies = image.policies(vhost);
        SortedMap<String, PolicyDefinition> operatorPolicies = image.operatorPolicies(vhost);
        Compiled compiled = byVhost.get(vhost);
        // Images share unchanged parts, so this nearly always compares a map with itself.
        if (compiled == null
                || !compiled.policies().equals(policies)
                || !compiled.operatorPolicies().equals(operatorPolicies)) {
            compiled = new Compiled(
                    policies, operatorPolicies, new PolicyMatcher(policies.values(), operatorPolicies.values()));
            byVhost.keySet().retainAll(image.vhosts().keySet());
            byVhost.put(vhost, compiled);
        }
        return compiled.matcher();
    }
}
