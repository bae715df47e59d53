package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies that apply to the queues and exchanges of one vhost. Any thread; patterns are compiled once, so
 * keep a matcher for as long as the vhost's policies stay as they are. Of several policies that match, the one with the
 * highest priority applies; of equal ones, the one whose name sorts first by code point.
 */
public final class PolicyMatcher {
    /** The order in which policies that match the same object win. */
    public static final Comparator<PolicyDefinition> PRECEDENCE_ORDER = Comparator.comparingInt(
                    PolicyDefinition::priority)
            .reversed()
            .thenComparing(PolicyDefinition::name, PolicyMatcher::compareByCodePoint);

    private final Consumer<String> warnings;
    private final List<CompiledPolicy> policies;
    private final List<CompiledPolicy> operatorPolicies;

    /** The merged policies, by their names. All queues with the same two share one. */
    private final Map<PolicyNames, EffectivePolicy> mergedPolicies = new ConcurrentHashMap<>();

    private record PolicyNames(
            @Nullable String policy, @Nullable String operatorPolicy) {}

    /**
     * Compiles the policies of one vhost.
     *
     * @param policies those that cannot be used match nothing: see {@link PolicyDiagnostics}
     */
    public PolicyMatcher(Collection<PolicyDefinition> policies, Collection<PolicyDefinition> operatorPolicies) {
        this(policies, operatorPolicies, warning -> {});
    }

    /** @param warnings hears once of each policy whose pattern is too costly for a name */
    PolicyMatcher(
            Collection<PolicyDefinition> policies,
            Collection<PolicyDefinition> operatorPolicies,
            Consumer<String> warnings) {
        this(warnings, withAdded(List.of(), policies), withAdded(List.of(), operatorPolicies));
    }

    private PolicyMatcher(
            Consumer<String> warnings, List<CompiledPolicy> policies, List<CompiledPolicy> operatorPolicies) {
        this.warnings = warnings;
        this.policies = policies;
        this.operatorPolicies = operatorPolicies;
    }

    /** The matcher after a change. Only the added policies are compiled. */
    PolicyMatcher withChanges(PolicyDifference policyChanges, PolicyDifference operatorPolicyChanges) {
        return new PolicyMatcher(
                warnings,
                withAdded(withRemoved(policies, policyChanges.removed()), policyChanges.added()),
                withAdded(
                        withRemoved(operatorPolicies, operatorPolicyChanges.removed()), operatorPolicyChanges.added()));
    }

    /** The queues of a vhost whose policy may differ between two images: those that a changed policy matches or matched. */
    public static List<QueueDefinition> affectedQueues(
            DefinitionsImage before, DefinitionsImage after, VhostName vhost) {
        List<PolicyDefinition> changed = new ArrayList<>();
        for (PolicyDifference difference : List.of(
                PolicyDifference.between(before.policies(vhost), after.policies(vhost)),
                PolicyDifference.between(before.operatorPolicies(vhost), after.operatorPolicies(vhost)))) {
            changed.addAll(difference.removed());
            changed.addAll(difference.added());
        }
        PolicyMatcher matcher = new PolicyMatcher(changed, List.of());
        return after.allQueues(vhost).values().stream()
                .filter(queue -> !matcher.matchingPolicies(queue).isEmpty())
                .toList();
    }

    /**
     * The policy for a queue. For exclusive queues and quorum queues, keys that begin with ha- have no effect: see {@link
     * EffectivePolicy#mirroring}.
     */
    public EffectivePolicy forQueue(QueueDefinition queue) {
        if (DelayQueue.isDelayQueue(queue) && DelayQueue.hasMarker(queue)) {
            // A limit for ordinary queues would end delays early.
            return new EffectivePolicy(null, null, Map.of(), MirroringPolicy.ofQuorumQueue(queue.arguments()));
        }
        // The mirroring decides who leads next, so it must be the same in all releases that apply the log.
        if (queue.isQuorum() || DelayQueue.hasMarker(queue)) {
            EffectivePolicy effective = resolve(
                    queue.name().value(),
                    queue.isQuorum() ? CompiledPolicy::isForQuorumQueues : CompiledPolicy::isForClassicQueues);
            return new EffectivePolicy(
                    effective.policy(),
                    effective.operatorPolicy(),
                    effective.definition(),
                    MirroringPolicy.ofQuorumQueue(queue.arguments()));
        }
        EffectivePolicy effective = forQueue(queue.name().value());
        return queue.isExclusive() && effective.mirroring() != null
                ? new EffectivePolicy(effective.policy(), effective.operatorPolicy(), effective.definition(), null)
                : effective;
    }

    /** The policy for a queue of this name that is not exclusive. */
    public EffectivePolicy forQueue(String queue) {
        return resolve(queue, CompiledPolicy::isForClassicQueues);
    }

    /** The policy for an exchange. */
    public EffectivePolicy forExchange(String exchange) {
        return resolve(exchange, compiled -> compiled.policy.applyTo().coversExchanges());
    }

    /** All policies that match a queue. The first one applies. */
    public List<PolicyDefinition> matchingPolicies(QueueDefinition queue) {
        if (DelayQueue.isDelayQueue(queue)) {
            return List.of();
        }
        List<PolicyDefinition> matching = new ArrayList<>();
        for (CompiledPolicy compiled : policies) {
            boolean isCovered = queue.isQuorum() ? compiled.isForQuorumQueues() : compiled.isForClassicQueues();
            if (isCovered && matches(compiled, queue.name().value())) {
                matching.add(compiled.policy);
            }
        }
        return matching;
    }

    /** Whether a policy applies to the classic queues that its pattern matches. */
    public static boolean isForClassicQueues(PolicyDefinition policy) {
        return policy.applyTo().coversClassicQueues()
                && policy.definition().keySet().stream().noneMatch(PolicyKeys.NOT_FOR_CLASSIC_QUEUES::contains);
    }

    private EffectivePolicy resolve(String name, Predicate<CompiledPolicy> isApplicable) {
        PolicyDefinition policy = firstMatch(policies, name, isApplicable);
        PolicyDefinition operatorPolicy = firstMatch(operatorPolicies, name, isApplicable);
        PolicyNames names = new PolicyNames(
                policy == null ? null : policy.name(), operatorPolicy == null ? null : operatorPolicy.name());
        return mergedPolicies.computeIfAbsent(names, ignored -> EffectivePolicy.merge(policy, operatorPolicy));
    }

    private @Nullable PolicyDefinition firstMatch(
            List<CompiledPolicy> compiledPolicies, String name, Predicate<CompiledPolicy> isApplicable) {
        for (CompiledPolicy compiled : compiledPolicies) {
            if (isApplicable.test(compiled) && matches(compiled, name)) {
                return compiled.policy;
            }
        }
        return null;
    }

    private boolean matches(CompiledPolicy compiled, String name) {
        Optional<Boolean> searchResult = compiled.pattern.search(name);
        if (searchResult.isEmpty() && !compiled.hasWarned.getAndSet(true)) {
            warnings.accept("policy '" + compiled.policy.name() + "' of vhost '" + compiled.policy.vhost() + "': "
                    + PolicyDiagnostics.tooComplexMessage(name));
        }
        return searchResult.orElse(false);
    }

    private static List<CompiledPolicy> withRemoved(List<CompiledPolicy> existing, List<PolicyDefinition> removed) {
        if (removed.isEmpty()) {
            return existing;
        }
        Set<String> names = removed.stream().map(PolicyDefinition::name).collect(Collectors.toSet());
        return existing.stream()
                .filter(compiled -> !names.contains(compiled.policy.name()))
                .toList();
    }

    private static List<CompiledPolicy> withAdded(List<CompiledPolicy> existing, Collection<PolicyDefinition> added) {
        List<CompiledPolicy> compiledPolicies = new ArrayList<>(existing);
        for (PolicyDefinition policy : added) {
            try {
                CompiledPolicy compiled = new CompiledPolicy(
                        policy,
                        PolicyDiagnostics.compilePattern(policy),
                        isForClassicQueues(policy),
                        new AtomicBoolean());
                int index = Collections.binarySearch(
                        compiledPolicies, compiled, Comparator.comparing(CompiledPolicy::policy, PRECEDENCE_ORDER));
                compiledPolicies.add(index < 0 ? -index - 1 : index, compiled);
            } catch (IllegalArgumentException e) {
                // Another version has accepted the policy.
                continue;
            }
        }
        return compiledPolicies;
    }

    /** UTF-8 sorts by code point, UTF-16 does not. */
    private static int compareByCodePoint(String a, String b) {
        return Arrays.compareUnsigned(a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));
    }

    /** A policy with its compiled pattern. */
    private record CompiledPolicy(
            PolicyDefinition policy, BoundedPattern pattern, boolean isForClassicQueues, AtomicBoolean hasWarned) {
        boolean isForQuorumQueues() {
            return policy.applyTo().coversQuorumQueues();
        }
    }
}
