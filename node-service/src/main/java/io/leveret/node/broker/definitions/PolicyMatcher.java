package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies that apply to the queues and exchanges of one vhost. If several match, the highest priority is on
 * top, then an inheriting policy, then the name that sorts first by code point. Patterns are compiled once, so reuse a
 * matcher until the vhost's policies change. Thread-safe.
 */
public final class PolicyMatcher {

    /** Inheriting policies have exponentially many combinations. */
    private static final int MAX_CACHED_COMBINATIONS = 10_000;

    private final Consumer<String> warnings;
    private final List<Compiled> policies;
    private final List<Compiled> operatorPolicies;

    /** Caches each merged combination of policies, so that all queues with that combination share one instance. */
    private final Map<PolicyNames, EffectivePolicy> mergedPolicies = new ConcurrentHashMap<>();

    private record PolicyNames(List<String> stack, @Nullable String operatorPolicy, boolean hasOwnDeadLetterExchange) {}

    /** Compiles the policies of one vhost. Unusable ones match nothing: see {@link PolicyDiagnostics}. */
    public PolicyMatcher(Collection<PolicyDefinition> policies, Collection<PolicyDefinition> operatorPolicies) {
        this(policies, operatorPolicies, warning -> {});
    }

    /** @param warnings called once for each policy whose pattern is too expensive to evaluate for a name */
    PolicyMatcher(
            Collection<PolicyDefinition> policies,
            Collection<PolicyDefinition> operatorPolicies,
            Consumer<String> warnings) {
        this(warnings, withAdded(List.of(), policies), withAdded(List.of(), operatorPolicies));
    }

    private PolicyMatcher(Consumer<String> warnings, List<Compiled> policies, List<Compiled> operatorPolicies) {
        this.warnings = warnings;
        this.policies = policies;
        this.operatorPolicies = operatorPolicies;
    }

    /** Returns a matcher with the given changes applied. Only the added policies are compiled. */
    PolicyMatcher withChanges(PolicyDifference changes, PolicyDifference operatorChanges) {
        return new PolicyMatcher(
                warnings,
                withAdded(withRemoved(policies, changes.removed()), changes.added()),
                withAdded(withRemoved(operatorPolicies, operatorChanges.removed()), operatorChanges.added()));
    }

    /** Returns the queues whose effective policy may differ, such as those that a changed policy matches or matched. */
    public static List<QueueDefinition> affectedQueues(
            DefinitionsImage before, DefinitionsImage after, VhostName vhost) {
        List<PolicyDefinition> changed = new ArrayList<>();
        for (PolicyDifference diff : List.of(
                PolicyDifference.between(before.policies(vhost), after.policies(vhost)),
                PolicyDifference.between(before.operatorPolicies(vhost), after.operatorPolicies(vhost)))) {
            changed.addAll(diff.removed());
            changed.addAll(diff.added());
        }
        PolicyMatcher matcher = new PolicyMatcher(changed, List.of());
        boolean hasNewDefault =
                SessionMirroringRules.isEnabled(before.internal()) != SessionMirroringRules.isEnabled(after.internal());
        return after.allQueues(vhost).values().stream()
                .filter(queue -> !matcher.matchingPolicies(queue).isEmpty()
                        || (hasNewDefault && SessionMirroringRules.covers(queue))
                        || !Objects.equals(before.quorumGroup(queue.name()), after.quorumGroup(queue.name())))
                .toList();
    }

    /** Like {@link #forQueue(QueueDefinition)}, but {@linkplain #withClusterMirroring with the actual mirroring}. */
    public EffectivePolicy forQueue(DefinitionsImage image, QueueDefinition queue) {
        return withClusterMirroring(image, queue, forQueue(queue));
    }

    /** Adds the default mirrors of an MQTT session, or replaces a quorum queue's declared size with its current one. */
    public static EffectivePolicy withClusterMirroring(
            DefinitionsImage image, QueueDefinition queue, EffectivePolicy policy) {
        if (SessionMirroringRules.appliesTo(image, queue, policy)) {
            return policy.withMirroring(MqttQueues.MIRRORING);
        }
        QuorumGroup group = image.quorumGroup(queue.name());
        return group == null ? policy : group.applyTo(policy);
    }

    /** Returns the policy for a queue. The ha-* keys have no effect on exclusive and quorum queues. */
    public EffectivePolicy forQueue(QueueDefinition queue) {
        QueueType type = queue.type();
        if (type == QueueType.COMPACTED) {
            return EffectivePolicy.NONE.withMirroring(MqttQueues.MIRRORING);
        } else if (type.ignoresPolicies() && DelayQueue.hasMarker(queue)) {
            return EffectivePolicy.NONE.withMirroring(MirroringPolicy.ofQuorumQueue(queue.arguments()));
        }
        boolean hasOwnDlx = queue.hasOwnDeadLetterExchange();
        // All releases must compute the same mirroring here, because it affects leader election.
        if (type.replicatesByMajority() || DelayQueue.hasMarker(queue)) {
            EffectivePolicy effective = forQueue(queue.name().value(), type, hasOwnDlx);
            return effective.withMirroring(MirroringPolicy.ofQuorumQueue(queue.arguments()));
        }
        EffectivePolicy effective = forQueue(queue.name().value(), QueueType.CLASSIC, hasOwnDlx);
        return queue.isExclusive() && effective.mirroring() != null ? effective.withMirroring(null) : effective;
    }

    /** Returns the policy for a non-exclusive classic queue with this name and no arguments. */
    public EffectivePolicy forQueue(String queue) {
        return forQueue(queue, QueueType.CLASSIC, false);
    }

    private EffectivePolicy forQueue(String name, QueueType type, boolean hasOwnDlx) {
        return resolve(name, hasOwnDlx, compiled -> compiled.queueTypes.contains(type));
    }

    public EffectivePolicy forExchange(String exchange) {
        return resolve(exchange, false, compiled -> compiled.policy.applyTo().coversExchanges());
    }

    /** Returns all policies that match a queue, from the top. {@link PolicyInheritance#depth} of them apply. */
    public List<PolicyDefinition> matchingPolicies(QueueDefinition queue) {
        QueueType type = queue.type();
        if (type.ignoresPolicies()) {
            return List.of();
        }
        List<PolicyDefinition> matching = new ArrayList<>();
        long bigrams = bigramMask(queue.name().value());
        for (Compiled compiled : policies) {
            if (compiled.mayMatch(bigrams)
                    && compiled.queueTypes.contains(type)
                    && matches(compiled, queue.name().value())) {
                matching.add(compiled.policy);
            }
        }
        return matching;
    }

    private EffectivePolicy resolve(String name, boolean hasOwnDlx, Predicate<Compiled> filter) {
        List<PolicyDefinition> stack = stackOf(policies, name, filter);
        List<PolicyDefinition> operatorStack = stackOf(operatorPolicies, name, filter);
        PolicyDefinition operatorPolicy = operatorStack.isEmpty() ? null : operatorStack.get(0);
        List<String> names = new ArrayList<>(stack.size());
        stack.forEach(policy -> names.add(policy.name()));
        if (mergedPolicies.size() > MAX_CACHED_COMBINATIONS) {
            mergedPolicies.clear();
        }
        return mergedPolicies.computeIfAbsent(
                new PolicyNames(names, operatorPolicy == null ? null : operatorPolicy.name(), hasOwnDlx),
                ignored -> EffectivePolicy.of(stack, operatorPolicy, hasOwnDlx));
    }

    /** Returns the matching policies from the top, down to the first that does not inherit. */
    private List<PolicyDefinition> stackOf(List<Compiled> sorted, String name, Predicate<Compiled> filter) {
        if (sorted.isEmpty()) {
            return List.of();
        }
        List<PolicyDefinition> stack = new ArrayList<>();
        long bigrams = bigramMask(name);
        for (Compiled compiled : sorted) {
            if (compiled.mayMatch(bigrams) && filter.test(compiled) && matches(compiled, name)) {
                stack.add(compiled.policy);
                if (!compiled.inherits) {
                    break;
                }
            }
        }
        return stack;
    }

    /** Returns the policies whose pattern matches a name, from the top, even if they are for other kinds of objects. */
    public List<PolicyDefinition> matchingPatterns(String name, boolean isOperator) {
        return (isOperator ? operatorPolicies : policies)
                .stream()
                        .filter(compiled -> matches(compiled, name))
                        .map(Compiled::policy)
                        .toList();
    }

    private boolean matches(Compiled compiled, String name) {
        Optional<Boolean> found = compiled.pattern.search(name);
        if (found.isEmpty() && !compiled.hasWarned.getAndSet(true)) {
            warnings.accept("policy '" + compiled.policy.name() + "' of vhost '" + compiled.policy.vhost() + "': "
                    + PolicyDiagnostics.tooComplexMessage(name));
        }
        return found.orElse(false);
    }

    private static List<Compiled> withRemoved(List<Compiled> existing, List<PolicyDefinition> removed) {
        if (removed.isEmpty()) {
            return existing;
        }
        Set<String> names = removed.stream().map(PolicyDefinition::name).collect(Collectors.toSet());
        return existing.stream()
                .filter(compiled -> !names.contains(compiled.policy.name()))
                .toList();
    }

    private static List<Compiled> withAdded(List<Compiled> existing, Collection<PolicyDefinition> added) {
        List<Compiled> sorted = new ArrayList<>(existing);
        for (PolicyDefinition policy : added) {
            try {
                BoundedPattern pattern = PolicyDiagnostics.compilePattern(policy);
                Compiled compiled = new Compiled(
                        policy,
                        pattern,
                        bigramMask(pattern.requiredText()),
                        Arrays.stream(QueueType.values())
                                .filter(type -> type.accepts(policy))
                                .collect(Collectors.toCollection(() -> EnumSet.noneOf(QueueType.class))),
                        PolicyInheritance.inherits(policy.definition()),
                        new AtomicBoolean());
                int index = Collections.binarySearch(
                        sorted, compiled, Comparator.comparing(Compiled::policy, PolicyInheritance.PRECEDENCE));
                sorted.add(index < 0 ? -index - 1 : index, compiled);
            } catch (IllegalArgumentException e) {
                // Skip a policy that another version accepted, but that this one cannot compile.
                continue;
            }
        }
        return sorted;
    }

    /** Returns a Bloom filter of the text's pairs of adjacent characters, which rules out most policies cheaply. */
    private static long bigramMask(String text) {
        long mask = 0;
        for (int i = 1; i < text.length(); i++) {
            mask |= 1L << (11 * text.charAt(i - 1) + text.charAt(i));
        }
        return mask;
    }

    private record Compiled(
            PolicyDefinition policy,
            BoundedPattern pattern,
            long requiredBigrams,
            Set<QueueType> queueTypes,
            boolean inherits,
            AtomicBoolean hasWarned) {
        boolean mayMatch(long bigrams) {
            return (requiredBigrams & ~bigrams) == 0;
        }
    }
}
