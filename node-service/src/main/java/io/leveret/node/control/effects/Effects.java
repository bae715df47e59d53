package io.leveret.node.control.effects;

import io.leveret.model.VhostName;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyReplacement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Turns two states of the definitions into effects. Every preview, import and plan gets its list here, so the same
 * change has the same effects however it is made. It visits every queue of a changed vhost, so it must not run on an
 * event loop. Deterministic, given the facts. See {@code docs/reference/effects.md}.
 */
public final class Effects {
    private final Map<String, EffectList> lists = new TreeMap<>();
    private final Map<VhostName, VhostEffects> vhosts = new HashMap<>();

    private Effects(DefinitionsImage before, DefinitionsImage after, LiveFacts facts, String plannedExchange) {
        AccessEffects access = new AccessEffects(before, after, facts);
        access.compareUsers(listOf(""));
        Set<VhostName> names = new TreeSet<>(before.vhosts().keySet());
        names.addAll(after.vhosts().keySet());
        for (VhostName vhost : names) {
            EffectList list = listOf(vhost.value());
            vhosts.put(
                    vhost,
                    new VhostEffects(
                            new VhostChange(new VhostState(before, vhost), after), list, facts, plannedExchange));
            if (before.vhost(vhost) != null && after.vhost(vhost) != null) {
                access.compareVhost(list, vhost);
            }
        }
        new BridgeEffects(before, after, vhost -> listOf(vhost.value()), facts.mayNameBridges()).compare();
    }

    /** Returns the effects, worst first. There are at most 200 for each vhost, and 200 for users. */
    public static List<SettingsChange> between(DefinitionsImage before, DefinitionsImage after, LiveFacts facts) {
        return new Effects(before, after, facts, "").sorted();
    }

    /**
     * Previews the change of one policy, with counters from the same comparison as its effects.
     *
     * @param plannedExchange an exchange that the caller will create and bind unless it has bindings; may be empty
     * @param canInherit whether the cluster supports {@code inherit}
     */
    public static PolicyPreview previewPolicy(
            DefinitionsImage before,
            DefinitionsImage after,
            PolicyReplacement replacement,
            LiveFacts facts,
            String plannedExchange,
            boolean canInherit) {
        Effects effects = new Effects(before, after, facts, plannedExchange);
        PolicyDefinition policy = replacement.policy();
        VhostEffects vhost = Objects.requireNonNull(effects.vhosts.get(policy.vhost()));
        boolean isOperator = replacement.isOperator();
        boolean isDeletion = replacement.after() == null;
        VhostState state = isDeletion ? vhost.change.before : vhost.change.after;
        PolicyUsage usage = state.usages(isOperator).usageOf(policy);
        PlacementEffects placement = vhost.placement;
        return new PolicyPreview(
                usage.matched(),
                usage.applied(),
                placement.leadersMoved,
                placement.mirrorsAdded,
                placement.mirrorsDropped,
                placement.bytesToCopy,
                placement.lessSafeQueues,
                vhost.queues.countLimited(),
                vhost.queues.countExpiring(),
                placement.blockedQueues,
                vhost.queues.countWeakened(),
                vhost.queues.countLosingDeadLetters(),
                vhost.exchanges.alternatesLost,
                placement.unsynchronisedQueues,
                placement.unmirroredQueues,
                usage.ties(),
                placement.listMoves(),
                effects.sorted(),
                0,
                isDeletion || isOperator || !canInherit ? List.of() : PolicyAdvice.keptByInherit(vhost.change, policy),
                isDeletion ? null : PolicyAdvice.winningPriority(state, policy, isOperator));
    }

    private EffectList listOf(String vhost) {
        return lists.computeIfAbsent(vhost, EffectList::new);
    }

    private List<SettingsChange> sorted() {
        return lists.values().stream()
                .flatMap(list -> list.toChanges().stream())
                .sorted(Comparator.comparing(SettingsChange::severity))
                .toList();
    }
}
