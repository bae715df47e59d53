package io.leveret.node.control.effects;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MirroringPolicy;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One vhost in one version of the definitions. It resolves its queues once, on demand. Not thread-safe. */
final class VhostState {
    final DefinitionsImage image;
    final VhostName vhost;

    private final Map<String, ExchangeDefinition> exchanges;
    private final boolean hasExchangeKeys;
    private final @Nullable VhostState withSamePolicies;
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

    private record Shape(
            QueueType type,
            boolean isExclusive,
            Map<String, Object> arguments,
            @Nullable String policy,
            @Nullable MirroringPolicy mirroring) {}

    VhostState(DefinitionsImage image, VhostName vhost) {
        this(image, vhost, null);
    }

    /** @param previous an earlier state, whose resolved queues are reused if the policies are the same */
    VhostState(DefinitionsImage image, VhostName vhost, @Nullable VhostState previous) {
        this.image = image;
        this.vhost = vhost;
        this.exchanges = image.exchanges(vhost);
        this.hasExchangeKeys = Stream.of(image.policies(vhost), image.operatorPolicies(vhost))
                .flatMap(policies -> policies.values().stream())
                .anyMatch(policy -> PolicyScope.hasKeyForExchanges(policy.definition()));
        this.withSamePolicies = previous != null && previous.hasPoliciesOf(image) ? previous : null;
    }

    boolean hasPoliciesOf(DefinitionsImage other) {
        return policies(false).equals(other.policies(vhost)) && policies(true).equals(other.operatorPolicies(vhost));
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
        return exchanges;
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
                key -> PolicyUsages.ofExchanges(
                        policies(isOperator), exchanges().keySet()));
    }

    /** Returns all queues, including internal ones, ordered by name. */
    Map<String, ResolvedQueue> queues() {
        if (queues == null) {
            Map<String, ResolvedQueue> resolved = new LinkedHashMap<>();
            Map<String, ResolvedQueue> known = withSamePolicies == null ? Map.of() : withSamePolicies.queues();
            image.allQueues(vhost).forEach((name, queue) -> {
                ResolvedQueue old = known.get(name);
                resolved.put(name, old != null && old.definition.equals(queue) ? old : resolve(queue));
            });
            queues = resolved;
        }
        return queues;
    }

    private ResolvedQueue resolve(QueueDefinition queue) {
        EffectivePolicy policy = matcher().forQueue(image, queue);
        Map<String, Object> arguments = QueueProfile.sharedArguments(queue);
        QueueProfile profile = profiles.computeIfAbsent(policy.definition(), key -> new HashMap<>())
                .computeIfAbsent(
                        new Shape(queue.type(), queue.isExclusive(), arguments, policy.policy(), policy.mirroring()),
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
        return hasExchangeKeys ? matcher().forExchange(exchange.name().value()) : EffectivePolicy.NONE;
    }

    @Nullable
    String alternateOf(ExchangeDefinition exchange) {
        return exchange.name().value().isEmpty()
                        || (!hasExchangeKeys && exchange.arguments().isEmpty())
                ? null
                : ResolvedSettings.of(exchange, policyOf(exchange).definition()).string(PolicyKey.ALTERNATE_EXCHANGE);
    }
}
