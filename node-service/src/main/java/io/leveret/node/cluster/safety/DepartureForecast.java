package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.NodeLossSimulator;
import io.leveret.node.cluster.metadata.QueuePlacement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the stop or loss of some nodes would do. It applies the cluster's own rules in private, so it restates no rule of
 * promotion. Pure. One thread.
 */
public final class DepartureForecast {
    /** How the nodes go, which selects the policy key for promotions. */
    public enum Departure {
        /** A crash or a partition. */
        LOSS,
        /** A graceful shutdown. */
        STOP
    }

    private final List<NodeName> nodes;
    private final NodeLossSimulator trial;
    private final SafetyAnalysis now;
    private final SafetyAnalysis then;
    private final Connectivity connectivity;
    private final Connectivity remaining;

    /** Assumes that all live nodes reach each other. */
    public DepartureForecast(ClusterImage image, Departure departure, List<NodeName> nodes) {
        this(image, Connectivity.COMPLETE, departure, nodes);
    }

    public DepartureForecast(ClusterImage image, Connectivity connectivity, Departure departure, List<NodeName> nodes) {
        this.connectivity = connectivity;
        this.remaining = connectivity.without(nodes);
        this.nodes = nodes;
        this.trial = new NodeLossSimulator(image, nodes, departure == Departure.STOP);
        this.now = new SafetyAnalysis(image);
        this.then = new SafetyAnalysis(trial.nodesAfter());
    }

    boolean keepsMajority(Collection<NodeName> voters) {
        return remaining.hasMajority(then.image(), voters);
    }

    /** The broken links and silent nodes that would remain. With any, the departure is not safe. */
    public List<String> remainingProblems() {
        return remaining.problems();
    }

    /** What becomes of a queue of the present image, if a majority is left. */
    public Effect effectOn(QueueCondition queue) {
        QueueCondition after = after(queue);
        NodeName leader = after == null ? null : after.placement().leader();
        if (after == null) {
            return queue.isTemporary() ? Effect.ENDS : Effect.DELETED;
        } else if (leader == null) {
            return Effect.STOPS;
        } else if (!after.messagesOn().isEmpty()) {
            return Effect.INCOMPLETE;
        } else if (after.lacksQuorum()) {
            return Effect.NACKS;
        }
        return queue.placement().isLedBy(leader) ? Effect.NONE : Effect.FAILS_OVER;
    }

    /** The mirrored queues that work now, and would stop or lack messages because of these nodes. */
    public List<QueueCondition> mirrorCritical() {
        return placements()
                .filter(queue -> queue.leader() != null && needsTheNodes(queue))
                .map(now::of)
                .filter(QueueCondition::isMirrored)
                .toList();
    }

    /** The mirrored queues with a replica on these nodes. Each may be critical, if the image may be out of date. */
    public List<QueueCondition> mirrored() {
        return placements()
                .filter(queue -> nodes.stream().anyMatch(node -> queue.replica(node) != null))
                .map(now::of)
                .filter(QueueCondition::isMirrored)
                .toList();
    }

    private boolean needsTheNodes(QueuePlacement queue) {
        QueuePlacement after = placementAfter(queue);
        return after == null || after.leader() == null || nodes.stream().anyMatch(after::isAbandoned);
    }

    /** The queues that have an in-sync replica on these nodes, and would have too few for a publish without it. */
    List<QueueCondition> quorumCritical() {
        return placements()
                .filter(queue -> nodes.stream().anyMatch(queue::isInSync))
                .map(now::of)
                .filter(queue -> {
                    QueueCondition after = after(queue);
                    return after == null ? queue.lacksQuorum() : after.lacksQuorum();
                })
                .toList();
    }

    public WhatIf report(Collection<NodeName> voters) {
        boolean hasMajority = keepsMajority(voters);
        Map<Effect, List<QueuePlacement>> byEffect = new TreeMap<>(placements()
                .collect(Collectors.groupingBy(
                        queue -> hasMajority ? effectOn(now.of(queue)) : withoutMajority(queue))));
        byEffect.remove(Effect.NONE);
        List<WhatIf.Affected> effects = new ArrayList<>();
        byEffect.forEach((effect, queues) -> effects.add(WhatIf.Affected.of(
                effect,
                queues.size(),
                queues.stream()
                        .limit(WhatIf.NAMED_MAX)
                        .map(queue -> named(queue, hasMajority))
                        .toList())));
        boolean isSafe = hasMajority
                && remaining.isComplete()
                && byEffect.keySet().stream().noneMatch(Effect::isHarmful);
        // A link that ends with the departure explains why a mirror behind it does not count.
        return new WhatIf(names(nodes), hasMajority, isSafe, effects, isSafe ? List.of() : connectivity.problems());
    }

    /** Every queue stops. But a transient one is gone with its last replica all the same. */
    private Effect withoutMajority(QueuePlacement queue) {
        return placementAfter(queue) == null ? effectOn(now.of(queue)) : Effect.STOPS;
    }

    private WhatIf.AffectedQueue named(QueuePlacement queue, boolean hasMajority) {
        QueuePlacement after = hasMajority ? placementAfter(queue) : null;
        NodeName leader = after == null ? null : after.leader();
        return new WhatIf.AffectedQueue(
                queue.queue().vhost().value(),
                queue.queue().value(),
                leader == null ? null : leader.value(),
                after == null ? List.of() : names(QueueCondition.messagesOn(then.image(), after)));
    }

    private Stream<QueuePlacement> placements() {
        return now.image().placements().values().stream();
    }

    /** A mirror that cannot reach its leader can leave the in-sync set at any moment, before or after the departure. */
    private @Nullable QueuePlacement placementAfter(QueuePlacement queue) {
        QueuePlacement after = trial.after(connectivity.withoutUnreachableMirrors(queue));
        return after == null ? null : remaining.withoutUnreachableMirrors(after);
    }

    private @Nullable QueueCondition after(QueueCondition queue) {
        QueuePlacement placement = placementAfter(queue.placement());
        return placement == null
                ? null
                : new QueueCondition(then.loads(), queue.definition(), queue.policy(), placement);
    }

    private static List<String> names(List<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).toList();
    }
}
