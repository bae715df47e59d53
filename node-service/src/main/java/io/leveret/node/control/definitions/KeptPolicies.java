package io.leveret.node.control.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.control.view.RoutingGraph;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies that pruning keeps for the sake of a queue or exchange that it keeps. A policy qualifies only if
 * keeping it cannot change anything that the file describes: it matches no object of the file, and no policy of the file
 * has its pattern and thus replaces it. Deterministic, and not thread-safe.
 */
final class KeptPolicies {
    private final DefinitionsImage image;
    private final VhostName vhost;
    private final Set<Key> remaining = new HashSet<>();

    /** The policies that may be kept, each with the objects outside the file to which it gives a key. */
    private final Map<Key, List<Destination>> candidates = new HashMap<>();

    /** Identifies a policy or an operator policy. {@code kind} is its prunable kind. */
    private record Key(String kind, String name) {}

    KeptPolicies(FileIndex file, DefinitionsImage image, VhostName vhost, Set<String> prunedKinds) {
        this.image = image;
        this.vhost = vhost;
        for (String kind : List.of("policies", "operator_policies")) {
            Collection<PolicyDefinition> policies = policies(kind).values();
            Predicate<PolicyDefinition> stays =
                    policy -> !prunedKinds.contains(kind) || file.has(kind, vhost, policy.name());
            Set<String> patterns = policies.stream()
                    .filter(stays)
                    .map(PolicyDefinition::pattern)
                    .collect(Collectors.toSet());
            for (PolicyDefinition policy : policies) {
                Key key = new Key(kind, policy.name());
                if (stays.test(policy)) {
                    remaining.add(key);
                } else if (prunedKinds.contains("queues") && !patterns.contains(policy.pattern())) {
                    candidates.put(key, new ArrayList<>());
                }
            }
        }
        if (!candidates.isEmpty()) {
            findUsers(file);
        }
    }

    private Map<String, PolicyDefinition> policies(String kind) {
        return kind.equals("policies") ? image.policies(vhost) : image.operatorPolicies(vhost);
    }

    private void findUsers(FileIndex file) {
        PolicyMatcher matcher = new PolicyMatcher(
                image.policies(vhost).values(), image.operatorPolicies(vhost).values());
        image.queues(vhost).forEach((name, queue) -> {
            if (file.mentions(vhost, RoutingGraph.queue(name))) {
                exclude(matcher, name, policy -> queue.type().accepts(policy));
            } else if (!RuntimeObjects.includes(queue)) {
                addUser(RoutingGraph.queue(name), matcher.forQueue(queue));
            }
        });
        image.exchanges(vhost).forEach((name, exchange) -> {
            if (file.mentions(vhost, RoutingGraph.exchange(name))) {
                exclude(matcher, name, policy -> policy.applyTo().coversExchanges());
            } else if (!RuntimeObjects.includes(exchange)) {
                addUser(RoutingGraph.exchange(name), matcher.forExchange(name));
            }
        });
    }

    private void exclude(PolicyMatcher matcher, String name, Predicate<PolicyDefinition> covers) {
        for (String kind : List.of("policies", "operator_policies")) {
            matcher.matchingPatterns(name, !kind.equals("policies")).stream()
                    .filter(covers)
                    .forEach(policy -> candidates.remove(new Key(kind, policy.name())));
        }
    }

    private void addUser(Destination object, EffectivePolicy policy) {
        for (String name : Set.copyOf(policy.sources().values())) {
            List<Destination> users = candidates.get(
                    new Key(name.equals(policy.operatorPolicy()) ? "operator_policies" : "policies", name));
            if (users != null) {
                users.add(object);
            }
        }
    }

    /** Returns the policies that stay or may be kept. */
    PolicyMatcher matcher() {
        return new PolicyMatcher(staying("policies"), staying("operator_policies"));
    }

    private List<PolicyDefinition> staying(String kind) {
        return policies(kind).values().stream()
                .filter(policy -> {
                    Key key = new Key(kind, policy.name());
                    return remaining.contains(key) || candidates.containsKey(key);
                })
                .toList();
    }

    /** Gives up the policies that apply to no kept object. Returns whether there were any, which may change the routes. */
    boolean releaseUnused(KeptRoutes routes) {
        candidates.values().forEach(users -> users.removeIf(object -> routes.reasonFor(object) == null));
        return candidates.values().removeIf(List::isEmpty);
    }

    /** Returns why a policy must stay, or null. Valid once {@link #releaseUnused} has returned false. */
    @Nullable
    String reasonFor(String kind, String name) {
        List<Destination> users = candidates.get(new Key(kind, name));
        return users == null
                ? null
                : "it applies to %s '%s', which stays"
                        .formatted(FileIndex.typeOf(users.get(0)), users.get(0).name());
    }
}
