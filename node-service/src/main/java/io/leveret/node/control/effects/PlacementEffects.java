package io.leveret.node.control.effects;

import io.leveret.model.NodeName;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.SettingsChange;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.PolicyForecast;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.effects.VhostState.ResolvedQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Forecasts how the replicas of a vhost's queues move, with the code that places them. Not thread-safe. */
final class PlacementEffects {
    private static final int MAX_LISTED_QUEUES = 100;

    private final EffectList effects;
    private final List<PolicyPreview.QueueChange> moves = new ArrayList<>();
    private final Map<Behaviour, EffectList.Group> groups = new EnumMap<>(Behaviour.class);

    int leadersMoved;
    int mirrorsAdded;
    int mirrorsDropped;
    int lessSafeQueues;
    int blockedQueues;
    int unsynchronisedQueues;
    int unmirroredQueues;
    long bytesToCopy;

    /** @param hasFewerReplicas whether the settings alone say so, which is reported with the keys */
    private record Candidate(QueueCondition current, QueueCondition next, boolean hasFewerReplicas) {
        String name() {
            return current.placement().queue().value();
        }

        boolean changesMirroring() {
            return !Objects.equals(current.policy().mirroring(), next.policy().mirroring());
        }
    }

    PlacementEffects(EffectList effects) {
        this.effects = effects;
    }

    void forecast(VhostChange change, LiveFacts facts) {
        List<Candidate> candidates = findCandidates(change, facts.cluster());
        if (candidates.isEmpty()) {
            return;
        }
        LiveFacts.Statistics statistics = facts.statistics(
                change.vhost, candidates.stream().map(Candidate::name).toList());
        candidates.forEach(candidate -> forecast(candidate, statistics));
    }

    private static List<Candidate> findCandidates(VhostChange change, ClusterImage cluster) {
        SafetyAnalysis current = new SafetyAnalysis(cluster);
        SafetyAnalysis next = new SafetyAnalysis(cluster);
        List<Candidate> candidates = new ArrayList<>();
        for (QueuePlacement placement : cluster.placements(change.vhost)) {
            ResolvedQueue old = change.before.queues().get(placement.queue().value());
            ResolvedQueue queue = change.after.queues().get(placement.queue().value());
            if (old == null || queue == null) {
                continue;
            }
            Candidate candidate = new Candidate(
                    current.conditionOf(placement, old.definition(), old.policy()),
                    next.conditionOf(placement, queue.definition(), queue.policy()),
                    queue.profile().replicas() < old.profile().replicas());
            // A healthy queue that keeps its mirroring has nothing to report, and needs no request for its size.
            boolean isUnhealthy = candidate.current.isUnprotected() || candidate.current.hasUnsynchronisedMirror();
            if (candidate.changesMirroring() || (isUnhealthy && !old.policy().equals(queue.policy()))) {
                candidates.add(candidate);
            }
        }
        return candidates;
    }

    /** A queue of unknown size is assumed to have messages. */
    private void forecast(Candidate queue, LiveFacts.Statistics statistics) {
        boolean isEmpty = Long.valueOf(0).equals(statistics.get(queue.name(), QueueMeasure.MESSAGES));
        PolicyForecast forecast = PolicyForecast.of(queue.current, queue.next, isEmpty);
        blockedQueues += report(queue, Behaviour.TOO_FEW_IN_SYNC, forecast.startsNacking());
        unsynchronisedQueues += report(queue, Behaviour.STAYS_UNSYNCHRONISED, forecast.staysUnsynchronised());
        unmirroredQueues += report(queue, Behaviour.NO_MIRROR, forecast.lacksMirror());
        if (forecast.autoSyncCount() > 0) {
            Long bytes = statistics.get(queue.name(), QueueMeasure.BYTES);
            bytesToCopy += bytes == null ? 0 : forecast.autoSyncCount() * bytes;
            if (queue.changesMirroring()) {
                group(Behaviour.COPIES_BACKLOG).add(queue.name(), bytes);
            }
        }
        addMoves(queue, forecast.target());
    }

    /** Returns 1 if the condition holds. It is an effect only if the mirroring changes, since it is not new otherwise. */
    private int report(Candidate queue, Behaviour behaviour, boolean holds) {
        if (holds && queue.changesMirroring()) {
            group(behaviour).add(queue.name());
        }
        return holds ? 1 : 0;
    }

    private EffectList.Group group(Behaviour behaviour) {
        return groups.computeIfAbsent(
                behaviour, key -> effects.group(Effect.of(behaviour, SettingsChange.QUEUE, describe(behaviour))));
    }

    private static Wording describe(Behaviour behaviour) {
        return switch (behaviour) {
            case TOO_FEW_IN_SYNC ->
                Wording.of("will nack publishes while fewer replicas are in sync than ha-min-in-sync requires");
            case STAYS_UNSYNCHRONISED ->
                Wording.of("will have a mirror without the backlog until you synchronise it")
                        .because("ha-sync-mode is manual. Run sync_queue, or set it to automatic");
            case NO_MIRROR ->
                Wording.of("will have no mirror")
                        .because("the policy finds no second node, or the only replica is down");
            case COPIES_BACKLOG ->
                Wording.of("will copy the backlog to each new mirror").counting("byte");
            case MOVES_LEADER ->
                Wording.of("will move its leader", "will move their leaders").plus(" to another node");
            default -> Wording.of("will be placed on fewer nodes");
        };
    }

    private void addMoves(Candidate queue, List<NodeName> after) {
        List<NodeName> before = leaderFirst(queue.current.placement());
        if (after.isEmpty()
                || (before.size() == after.size()
                        && before.containsAll(after)
                        && before.get(0).equals(after.get(0)))) {
            return;
        }
        mirrorsAdded +=
                (int) after.stream().filter(node -> !before.contains(node)).count();
        mirrorsDropped +=
                (int) before.stream().filter(node -> !after.contains(node)).count();
        leadersMoved += report(
                queue,
                Behaviour.MOVES_LEADER,
                !before.isEmpty() && !before.get(0).equals(after.get(0)));
        if (after.size() < before.size()) {
            lessSafeQueues++;
            report(queue, Behaviour.FEWER_REPLICAS, !queue.hasFewerReplicas);
        }
        moves.add(
                new PolicyPreview.QueueChange(queue.name(), queue.next.policy().policy(), names(before), names(after)));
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

    /** Returns the first queues whose nodes change, starting with those that lose the most. */
    List<PolicyPreview.QueueChange> listMoves() {
        return moves.stream()
                .sorted(Comparator.comparingInt(
                        move -> move.after().size() - move.before().size()))
                .limit(MAX_LISTED_QUEUES)
                .toList();
    }
}
