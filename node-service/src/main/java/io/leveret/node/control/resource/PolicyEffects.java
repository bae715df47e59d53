package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.QueueValues;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcher;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.Safety;
import io.leveret.node.control.scope.ControlScope;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.QueueGroups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a change of policies would do to queues and exchanges. It looks at every queue whose effective policy differs, so also at
 * those that a policy no longer matches. One thread.
 */
final class PolicyEffects {
    private static final int QUEUES_SHOWN_MAX = 100;

    private final List<PolicyPreview.QueueChange> changes = new ArrayList<>();
    private int leadersMoved;
    private int mirrorsAdded;
    private int mirrorsDropped;
    private int lessSafe;
    private int limited;
    private int expiring;
    private int blocked;
    private int weakened;
    private int deadLettersLost;
    private int alternatesLost;
    private int unsynchronised;
    private int withoutMirror;
    private long bytesToCopy;

    private PolicyEffects() {}

    /** What a queue holds. */
    private record Contents(long messages, long bytes) {}

    /** What all queues hold. */
    private record Holdings(QueueValues messages, QueueValues bytes) {
        static Holdings read(ClusterView cluster) {
            return new Holdings(
                    QueueListResource.values(cluster, QueueMeasure.MESSAGES),
                    QueueListResource.values(cluster, QueueMeasure.BYTES));
        }

        /** Null if the queue has no leader that has answered. */
        @Nullable
        Contents of(QueuePlacement queue) {
            NodeName leader = queue.leader();
            if (leader == null
                    || !queue.isOpened()
                    || !messages.nodes().contains(leader.value())
                    || !bytes.nodes().contains(leader.value())) {
                return null;
            }
            String vhost = queue.queue().vhost().value();
            String name = queue.queue().value();
            return new Contents((long) messages.of(vhost, name), (long) bytes.of(vhost, name));
        }
    }

    /** All that the planner looks at in a queue. It is asked once for each case. */
    private record Case(QueueGroups.Copies copies, @Nullable MirroringPolicy mirroring) {}

    /** @param usage of the policy that changes */
    static PolicyPreview of(ClusterView cluster, ClusterImage before, ClusterImage after, PolicyUsage usage) {
        VhostName vhost = new VhostName(usage.vhost());
        PolicyMatcher oldPolicies = ClusterView.policies(before, vhost);
        PolicyMatcher newPolicies = ClusterView.policies(after, vhost);
        Holdings holdings = null;
        Map<Case, List<NodeName>> targets = new HashMap<>();
        ControlScope.Planner planner = cluster.scope().planner();
        Safety safety = new Safety(after);
        PolicyEffects effects = new PolicyEffects();
        for (QueueDefinition queue : after.definitions().allQueues(vhost).values()) {
            EffectivePolicy old = oldPolicies.forQueue(queue);
            EffectivePolicy next = newPolicies.forQueue(queue);
            QueuePlacement placement = after.placement(queue.name());
            if (placement != null && !old.equals(next)) {
                // The form of an unchanged policy asks no queue.
                holdings = holdings == null ? Holdings.read(cluster) : holdings;
                Contents held = holdings.of(placement);
                List<NodeName> target = targets.computeIfAbsent(
                        new Case(QueueGroups.Copies.of(placement), next.mirroring()),
                        first -> planner.target(after, placement));
                effects.addHarm(SettingsChange.of(queue, old, next), placement, target, held);
                effects.add(placement, target, next.policy());
                effects.addBacklog(safety, placement, target, held);
                effects.withoutMirror += target.size() < 2 && safety.asksForMirrors(placement) ? 1 : 0;
            }
        }
        for (ExchangeDefinition exchange : after.definitions().exchanges(vhost).values()) {
            effects.alternatesLost +=
                    hasAlternate(exchange, oldPolicies) && !hasAlternate(exchange, newPolicies) ? 1 : 0;
        }
        return effects.preview(usage);
    }

    /** @param known null if the leader does not answer: the queue may then hold anything */
    private void addHarm(SettingsChange change, QueuePlacement queue, List<NodeName> target, @Nullable Contents known) {
        Contents held = known == null ? new Contents(Long.MAX_VALUE, Long.MAX_VALUE) : known;
        limited += change.cuts(held.messages(), held.bytes()) || change.beginsToDrop() ? 1 : 0;
        expiring += change.expiresSooner() ? 1 : 0;
        blocked += change.blocks(queue, target, held.messages() == 0) ? 1 : 0;
        weakened += change.weakensMirroring() ? 1 : 0;
        deadLettersLost += change.losesDeadLetters() ? 1 : 0;
    }

    /** @param held null if the leader does not answer: the queue may then have a backlog */
    private void addBacklog(Safety safety, QueuePlacement queue, List<NodeName> target, @Nullable Contents held) {
        if (safety.needsManualSync(queue, target)) {
            unsynchronised += held == null || held.messages() > 0 ? 1 : 0;
        } else if (held != null) {
            bytesToCopy += safety.unsynchronised(queue, target) * held.bytes();
        }
    }

    private static boolean hasAlternate(ExchangeDefinition exchange, PolicyMatcher policies) {
        return exchange.arguments().containsKey(PolicyKeys.ALTERNATE_EXCHANGE)
                || policies.forExchange(exchange.name().value()).text(PolicyKeys.ALTERNATE_EXCHANGE) != null;
    }

    private void add(QueuePlacement placement, List<NodeName> after, @Nullable String policy) {
        List<NodeName> before = leaderFirst(placement);
        if (before.equals(after) || after.isEmpty()) {
            return;
        }
        long added = after.stream().filter(node -> !before.contains(node)).count();
        mirrorsAdded += (int) added;
        mirrorsDropped +=
                (int) before.stream().filter(node -> !after.contains(node)).count();
        leadersMoved += before.isEmpty() || before.get(0).equals(after.get(0)) ? 0 : 1;
        lessSafe += after.size() < before.size() ? 1 : 0;
        changes.add(new PolicyPreview.QueueChange(placement.queue().value(), policy, names(before), names(after)));
    }

    private static List<NodeName> leaderFirst(QueuePlacement placement) {
        List<NodeName> nodes = new ArrayList<>();
        if (placement.leader() != null) {
            nodes.add(placement.leader());
        }
        nodes.addAll(placement.mirrors());
        return nodes;
    }

    private static List<String> names(List<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).toList();
    }

    private PolicyPreview preview(PolicyUsage usage) {
        changes.sort(Comparator.comparingInt(
                change -> change.after().size() - change.before().size()));
        return new PolicyPreview(
                usage.matched(),
                usage.applied(),
                leadersMoved,
                mirrorsAdded,
                mirrorsDropped,
                bytesToCopy,
                lessSafe,
                limited,
                expiring,
                blocked,
                weakened,
                deadLettersLost,
                alternatesLost,
                unsynchronised,
                withoutMirror,
                usage.ties(),
                changes.subList(0, Math.min(changes.size(), QUEUES_SHOWN_MAX)));
    }
}
