package io.leveret.node.control.effects;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.ResolvedSettings;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.control.view.PolicyUsages;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One vhost in one version of the definitions. It resolves its queues once, on demand. Not thread-safe. */
final class VhostState {
    final DefinitionsImage image;
    final VhostName vhost;

    private @Nullable PolicyMatcher matcher;
    private @Nullable Map<String, ResolvedQueue> queues;
    private final Map<Boolean, PolicyUsages> usages = new HashMap<>();
    private final Map<Boolean, PolicyUsages> exchangeUsages = new HashMap<>();

    /** Compares by identity, because the matcher shares each merged definition, which is expensive to hash. */
    private final IdentityHashMap<Map<String, Object>, Map<Shape, QueueProfile>> profiles = new IdentityHashMap<>();

    record ResolvedQueue(QueueDefinition definition, EffectivePolicy policy, QueueProfile profile) {
        String name() {
            return definition.name().value();
        }
    }

    private record Shape(QueueType type, boolean isExclusive, Map<String, Object> arguments, @Nullable String policy) {}

    VhostState(DefinitionsImage image, VhostName vhost) {
        this.image = image;
        this.vhost = vhost;
    }

    PolicyMatcher matcher() {
        if (matcher == null) {
            matcher = new PolicyMatcher(policies(false).values(), policies(true).values());
        }
        return matcher;
    }

    Map<String, PolicyDefinition> policies(boolean isOperator) {
        return isOperator ? image.operatorPolicies(vhost) : image.policies(vhost);
    }

    Map<String, ExchangeDefinition> exchanges() {
        return image.exchanges(vhost);
    }

    /** Returns how the policies, or the operator policies, compete for the queues. */
    PolicyUsages usages(boolean isOperator) {
        return usages.computeIfAbsent(
                isOperator,
                key -> new PolicyUsages(
                        policies(isOperator), image.allQueues(vhost).values()));
    }

    PolicyUsages exchangeUsages(boolean isOperator) {
        return exchangeUsages.computeIfAbsent(
                isOperator,
                key -> PolicyUsages.ofExchanges(policies(isOperator), exchanges().keySet()));
    }

    /** Returns all queues, including internal ones, ordered by name. */
    Map<String, ResolvedQueue> queues() {
        if (queues == null) {
            Map<String, ResolvedQueue> resolved = new LinkedHashMap<>();
            image.allQueues(vhost).forEach((name, queue) -> resolved.put(name, resolve(queue)));
            queues = resolved;
        }
        return queues;
    }

    private ResolvedQueue resolve(QueueDefinition queue) {
        EffectivePolicy policy = matcher().forQueue(queue);
        Map<String, Object> arguments = QueueProfile.sharedArguments(queue);
        QueueProfile profile = profiles.computeIfAbsent(policy.definition(), key -> new HashMap<>())
                .computeIfAbsent(
                        new Shape(queue.type(), queue.isExclusive(), arguments, policy.policy()),
                        shape -> new QueueProfile(
                                new QueueDefinition(
                                        queue.name(),
                                        queue.isDurable(),
                                        queue.isExclusive(),
                                        queue.isAutoDelete(),
                                        arguments),
                                policy));
        return new ResolvedQueue(queue, policy, profile);
    }

    EffectivePolicy policyOf(ExchangeDefinition exchange) {
        return matcher().forExchange(exchange.name().value());
    }

    @Nullable
    String alternateOf(ExchangeDefinition exchange) {
        return exchange.name().value().isEmpty()
                ? null
                : ResolvedSettings.of(exchange, policyOf(exchange).definition()).string(PolicyKey.ALTERNATE_EXCHANGE);
    }
}
