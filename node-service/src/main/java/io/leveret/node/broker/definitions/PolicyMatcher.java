package io.leveret.node.broker.definitions;

import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies that apply to the queues and exchanges of one vhost. Any thread; patterns are compiled once, so
 * keep a matcher for as long as the vhost's policies stay as they are. Of several policies that match, the one with the
 * highest priority applies; of equal ones, the one whose name sorts first by code point.
 */
public final class PolicyMatcher {
    private static final Comparator<PolicyDefinition> BEST_FIRST = Comparator.comparingInt(PolicyDefinition::priority)
            .reversed()
            .thenComparing(PolicyDefinition::name, PolicyMatcher::compareByCodePoint);

    private final List<Row> policies;
    private final List<Row> operatorPolicies;

    /** The merged policies, by their names. All queues with the same two share one. */
    private final Map<Pair, EffectivePolicy> merged = new ConcurrentHashMap<>();

    private record Pair(@Nullable String policy, @Nullable String operatorPolicy) {}

    /**
     * Compiles the policies of one vhost.
     *
     * @param policies those with an invalid pattern match nothing
     */
    public PolicyMatcher(Collection<PolicyDefinition> policies, Collection<PolicyDefinition> operatorPolicies) {
        this.policies = rows(policies);
        this.operatorPolicies = rows(operatorPolicies);
    }

    /**
     * The policy for a queue. For exclusive queues and quorum queues, keys that begin with ha- have no effect: see {@link
     * EffectivePolicy#mirroring}.
     */
    public EffectivePolicy forQueue(QueueDefinition queue) {
        if (DelayQueue.isOne(queue)) {
            // A limit for ordinary queues would end delays early.
            return new EffectivePolicy(null, null, Map.of(), MirroringPolicy.ofQuorumQueue(queue.arguments()));
        }
        if (queue.isQuorum()) {
            EffectivePolicy effective = effective(queue.name().value(), Row::isForQuorumQueues);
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
        return effective(queue, Row::isForClassicQueues);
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
        for (Row row : policies) {
            boolean isCovered = queue.isQuorum() ? row.isForQuorumQueues() : row.isForClassicQueues();
            if (isCovered && row.pattern.isIn(queue.name().value())) {
                matching.add(row.policy);
            }
        }
        return matching;
    }

    private EffectivePolicy effective(String name, Predicate<Row> covers) {
        PolicyDefinition policy = first(policies, name, covers);
        PolicyDefinition operatorPolicy = first(operatorPolicies, name, covers);
        Pair names =
                new Pair(policy == null ? null : policy.name(), operatorPolicy == null ? null : operatorPolicy.name());
        return merged.computeIfAbsent(names, first -> EffectivePolicy.merge(policy, operatorPolicy));
    }

    private static @Nullable PolicyDefinition first(List<Row> rows, String name, Predicate<Row> covers) {
        for (Row row : rows) {
            if (covers.test(row) && row.pattern.isIn(name)) {
                return row.policy;
            }
        }
        return null;
    }

    private static List<Row> rows(Collection<PolicyDefinition> policies) {
        List<Row> rows = new ArrayList<>();
        for (PolicyDefinition policy : policies.stream().sorted(BEST_FIRST).toList()) {
            try {
                boolean isForClassicQueues = policy.applyTo().coversClassicQueues()
                        && policy.definition().keySet().stream().noneMatch(PolicyKeys.NOT_FOR_CLASSIC_QUEUES::contains);
                rows.add(new Row(policy, BoundedPattern.compile(policy.pattern()), isForClassicQueues));
            } catch (IllegalArgumentException e) {
                // The pattern is invalid here, and was valid in another version. It matches nothing.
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
    private record Row(PolicyDefinition policy, BoundedPattern pattern, boolean isForClassicQueues) {
        boolean isForQuorumQueues() {
            return policy.applyTo().coversQuorumQueues();
        }
    }
}
