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
    public static final Comparator<PolicyDefinition> BEST_FIRST = Comparator.comparingInt(PolicyDefinition::priority)
            .reversed()
            .thenComparing(PolicyDefinition::name, PolicyMatcher::compareByCodePoint);

    private final Consumer<String> warnings;
    private final List<CompiledPolicy> policies;
    private final List<CompiledPolicy> operatorPolicies;

    /** The merged policies, by their names. All queues with the same two share one. */
    private final Map<PolicyNames, EffectivePolicy> merged = new ConcurrentHashMap<>();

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
        this(warnings, with(List.of(), policies), with(List.of(), operatorPolicies));
    }

    private PolicyMatcher(
            Consumer<String> warnings, List<CompiledPolicy> policies, List<CompiledPolicy> operatorPolicies) {
        this.warnings = warnings;
        this.policies = policies;
        this.operatorPolicies = operatorPolicies;
    }

    /** The matcher after a change. Only the added policies are compiled. */
    PolicyMatcher after(PolicyDifference ofPolicies, PolicyDifference ofOperatorPolicies) {
        return new PolicyMatcher(
                warnings,
                with(without(policies, ofPolicies.removed()), ofPolicies.added()),
                with(without(operatorPolicies, ofOperatorPolicies.removed()), ofOperatorPolicies.added()));
    }

    /** The queues of a vhost whose policy may differ between two images: those that a changed policy matches or matched. */
    public static List<QueueDefinition> queuesAffected(
            DefinitionsImage before, DefinitionsImage after, VhostName vhost) {
        List<PolicyDefinition> changed = new ArrayList<>();
        for (PolicyDifference each : List.of(
                PolicyDifference.between(before.policies(vhost), after.policies(vhost)),
                PolicyDifference.between(before.operatorPolicies(vhost), after.operatorPolicies(vhost)))) {
            changed.addAll(each.removed());
            changed.addAll(each.added());
        }
        PolicyMatcher matcher = new PolicyMatcher(changed, List.of());
        return after.allQueues(vhost).values().stream()
                .filter(queue -> !matcher.matchingQueue(queue).isEmpty())
                .toList();
    }

    /**
     * The policy for a queue. For exclusive queues and quorum queues, keys that begin with ha- have no effect: see {@link
     * EffectivePolicy#mirroring}.
     */
    public EffectivePolicy forQueue(QueueDefinition queue) {
        if (DelayQueue.isOne(queue) && DelayQueue.isMarked(queue)) {
            // A limit for ordinary queues would end delays early.
            return new EffectivePolicy(null, null, Map.of(), MirroringPolicy.ofQuorumQueue(queue.arguments()));
        }
        // The mirroring decides who leads next, so it must be the same in all releases that apply the log.
        if (queue.isQuorum() || DelayQueue.isMarked(queue)) {
            EffectivePolicy effective = effective(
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
        return effective(queue, CompiledPolicy::isForClassicQueues);
    }

    /** The policy for an exchange. */
    public EffectivePolicy forExchange(String exchange) {
        return effective(exchange, row -> row.policy.applyTo().coversExchanges());
    }

    /** All policies that match a queue. The first one applies. */
    public List<PolicyDefinition> matchingQueue(QueueDefinition queue) {
        if (DelayQueue.isOne(queue)) {
            return List.of();
        }
        List<PolicyDefinition> matching = new ArrayList<>();
        for (CompiledPolicy row : policies) {
            boolean isCovered = queue.isQuorum() ? row.isForQuorumQueues() : row.isForClassicQueues();
            if (isCovered && matches(row, queue.name().value())) {
                matching.add(row.policy);
            }
        }
        return matching;
    }

    /** Whether a policy applies to the classic queues that its pattern matches. */
    public static boolean isForClassicQueues(PolicyDefinition policy) {
        return policy.applyTo().coversClassicQueues()
                && policy.definition().keySet().stream().noneMatch(PolicyKeys.NOT_FOR_CLASSIC_QUEUES::contains);
    }

    private EffectivePolicy effective(String name, Predicate<CompiledPolicy> covers) {
        PolicyDefinition policy = first(policies, name, covers);
        PolicyDefinition operatorPolicy = first(operatorPolicies, name, covers);
        PolicyNames names = new PolicyNames(
                policy == null ? null : policy.name(), operatorPolicy == null ? null : operatorPolicy.name());
        return merged.computeIfAbsent(names, first -> EffectivePolicy.merge(policy, operatorPolicy));
    }

    private @Nullable PolicyDefinition first(List<CompiledPolicy> rows, String name, Predicate<CompiledPolicy> covers) {
        for (CompiledPolicy row : rows) {
            if (covers.test(row) && matches(row, name)) {
                return row.policy;
            }
        }
        return null;
    }

    private boolean matches(CompiledPolicy row, String name) {
        Optional<Boolean> isFound = row.pattern.search(name);
        if (isFound.isEmpty() && !row.hasWarned.getAndSet(true)) {
            warnings.accept("policy '" + row.policy.name() + "' of vhost '" + row.policy.vhost() + "': "
                    + PolicyDiagnostics.tooCostly(name));
        }
        return isFound.orElse(false);
    }

    private static List<CompiledPolicy> without(List<CompiledPolicy> known, List<PolicyDefinition> removed) {
        if (removed.isEmpty()) {
            return known;
        }
        Set<String> names = removed.stream().map(PolicyDefinition::name).collect(Collectors.toSet());
        return known.stream().filter(row -> !names.contains(row.policy.name())).toList();
    }

    private static List<CompiledPolicy> with(List<CompiledPolicy> known, Collection<PolicyDefinition> added) {
        List<CompiledPolicy> rows = new ArrayList<>(known);
        for (PolicyDefinition policy : added) {
            try {
                CompiledPolicy row = new CompiledPolicy(
                        policy,
                        PolicyDiagnostics.usablePattern(policy),
                        isForClassicQueues(policy),
                        new AtomicBoolean());
                int place =
                        Collections.binarySearch(rows, row, Comparator.comparing(CompiledPolicy::policy, BEST_FIRST));
                rows.add(place < 0 ? -place - 1 : place, row);
            } catch (IllegalArgumentException e) {
                // Another version has accepted the policy.
                continue;
            }
        }
        return rows;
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
