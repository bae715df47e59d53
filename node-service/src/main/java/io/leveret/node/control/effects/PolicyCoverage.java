package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.PolicyTie;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyValues;
import io.leveret.model.definition.QueueType;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.control.effects.VhostState.ResolvedQueue;
import io.leveret.node.control.view.PolicyUsages;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Checks that the new and changed policies of a vhost do what they say: that they apply to what they match, and that
 * their keys are obeyed. Policies and operator policies are checked separately. Deterministic. Not thread-safe.
 */
final class PolicyCoverage {
    private static final int MAX_RIVALS = 3;

    private final EffectList effects;
    private final VhostChange change;
    private final boolean isOperator;
    private final Map<String, PolicyDefinition> policies;
    private final Map<String, KeyCheck> keyChecks = new LinkedHashMap<>();

    PolicyCoverage(EffectList effects, VhostChange change, boolean isOperator) {
        this.effects = effects;
        this.change = change;
        this.isOperator = isOperator;
        this.policies = change.after.policies(isOperator);
    }

    void check() {
        policies.forEach((name, policy) -> {
            PolicyDefinition old = change.before.policies(isOperator).get(name);
            if (old == null || !areEquivalent(old, policy)) {
                keyChecks.put(name, new KeyCheck(old, policy));
            }
        });
        if (keyChecks.isEmpty()) {
            return;
        }
        checkKeysOfQueues();
        keyChecks.forEach((name, keys) -> {
            PolicyDefinition policy = Objects.requireNonNull(policies.get(name));
            checkMatches(policy);
            checkKeysOfExchanges(policy, keys);
            keys.report((behaviour, wording) -> add(behaviour, policy, wording));
        });
    }

    private void add(Behaviour behaviour, PolicyDefinition policy, Wording wording) {
        String kind = isOperator ? SettingsChange.OPERATOR_POLICY : SettingsChange.POLICY;
        effects.add(
                new Effect(behaviour, kind, SettingsChange.INEFFECTIVE, List.of(), List.of(), wording), policy.name());
    }

    private void checkMatches(PolicyDefinition policy) {
        int matched = 0;
        if (PolicyScope.isForQueues(policy)) {
            matched += checkMatches(policy, change.after.usages(isOperator), "queue", countSkippingQueues(policy));
        }
        if (PolicyScope.isForExchanges(policy)) {
            matched += checkMatches(policy, change.after.exchangeUsages(isOperator), "exchange", 0);
        }
        if (matched == 0) {
            add(
                    Behaviour.POLICY_MATCHES_NOTHING,
                    policy,
                    Wording.of("matches", "match").plus(" nothing yet"));
        }
    }

    /** Returns the number of objects that the policy matches, including those that skip it. */
    private int checkMatches(PolicyDefinition policy, PolicyUsages usages, String noun, int skipping) {
        PolicyUsage usage = usages.usageOf(policy);
        int matched = usage.matched() + skipping;
        if (usage.applied() < matched) {
            List<String> causes = new ArrayList<>();
            usages.outrankersOf(policy).stream()
                    .limit(MAX_RIVALS)
                    .forEach(rival ->
                            causes.add(Wording.quote(rival.name()) + " wins with priority " + rival.priority()));
            if (skipping > 0) {
                causes.add("classic queues skip a policy with "
                        + Wording.list(QueueType.CLASSIC.inapplicableKeysOf(policy.definition())));
            }
            String share = matched == 1
                    ? "the only " + noun
                    : (usage.applied() == 0 ? "none" : "only " + Wording.number(usage.applied())) + " of the "
                            + Wording.count(matched, noun);
            Wording wording = matched == 1
                    ? Wording.of(
                            "does not apply to " + share + " that it matches",
                            "each do not apply to " + share + " that they match")
                    : Wording.of(
                            "applies to " + share + " that it matches", "each apply to " + share + " that they match");
            add(
                    usage.applied() == 0 ? Behaviour.POLICY_NOT_APPLIED : Behaviour.POLICY_PARTLY_APPLIED,
                    policy,
                    wording.because(Wording.list(causes)));
        }
        for (PolicyTie tie : usage.ties()) {
            add(
                    Behaviour.POLICY_TIE,
                    policy,
                    Wording.of("shares", "share")
                            .plus(" priority " + tie.priority() + " with " + Wording.quote(tie.with()) + " on "
                                    + Wording.count(tie.queues(), noun) + ", where " + Wording.quote(tie.applies())
                                    + " wins only by its name. Give them different priorities"));
        }
        return matched;
    }

    /** Counts the queues that the pattern and apply-to match, but that skip the policy because of one of its keys. */
    private int countSkippingQueues(PolicyDefinition policy) {
        if (!policy.applyTo().coversClassicQueues() || QueueType.CLASSIC.accepts(policy)) {
            return 0;
        }
        PolicyMatcher matcher = new PolicyMatcher(
                List.of(new PolicyDefinition(
                        policy.vhost(), policy.name(), policy.pattern(), ApplyTo.CLASSIC_QUEUES, 0, Map.of())),
                List.of());
        return (int) change.after.queues().values().stream()
                .filter(queue -> !matcher.matchingPolicies(queue.definition()).isEmpty())
                .count();
    }

    /** The queues of one profile are under the same policies, so one of them stands for all. */
    private void checkKeysOfQueues() {
        Map<QueueProfile, List<ResolvedQueue>> byProfile = new LinkedHashMap<>();
        for (ResolvedQueue queue : change.after.queues().values()) {
            byProfile.computeIfAbsent(queue.profile(), key -> new ArrayList<>()).add(queue);
        }
        byProfile.forEach((profile, queues) -> {
            ResolvedQueue queue = queues.get(0);
            for (String name : applyingPolicies(queue)) {
                KeyCheck keys = keyChecks.get(name);
                if (keys != null) {
                    keys.addQueues(queue, queues.size());
                }
            }
        });
    }

    private List<String> applyingPolicies(ResolvedQueue queue) {
        if (isOperator) {
            return Stream.ofNullable(queue.policy().operatorPolicy()).toList();
        }
        List<PolicyDefinition> matching = change.after.matcher().matchingPolicies(queue.definition());
        return matching.stream()
                .limit(PolicyInheritance.depth(matching))
                .map(PolicyDefinition::name)
                .toList();
    }

    private void checkKeysOfExchanges(PolicyDefinition policy, KeyCheck keys) {
        if (!PolicyScope.isForExchanges(policy)) {
            return;
        }
        change.after.exchanges().forEach((name, exchange) -> {
            EffectivePolicy effective = change.after.policyOf(exchange);
            if (!name.isEmpty() && effective.sources().containsValue(policy.name())) {
                keys.addExchange(exchange, effective);
            }
        });
    }

    /** An import stores a value that a file spells as text, which does not make the policy a changed one. */
    private static boolean areEquivalent(PolicyDefinition first, PolicyDefinition second) {
        return first.pattern().equals(second.pattern())
                && first.applyTo() == second.applyTo()
                && first.priority() == second.priority()
                && PolicyValues.areEquivalent(first.definition(), second.definition());
    }
}
