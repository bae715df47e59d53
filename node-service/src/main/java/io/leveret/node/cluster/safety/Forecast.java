package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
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
 * What the stop or loss of some nodes would do. It applies the cluster's own commands to a private image, so it restates no rule
 * of promotion. Pure. One thread.
 */
public final class Forecast {
    /** How the nodes go, which selects the policy key for promotions. */
    public enum Departure {
        /** A crash or a partition. */
        LOSS,
        /** A graceful shutdown. */
        STOP
    }

    private final List<NodeName> nodes;
    private final Safety now;
    private final Safety then;

    public Forecast(ClusterImage image, Departure departure, List<NodeName> nodes) {
        this.nodes = nodes;
        this.now = new Safety(image);
        ClusterImage after = image;
        for (NodeName name : nodes) {
            ClusterNode node = after.node(name);
            if (node != null && node.isLive()) {
                ClusterCommand command = departure == Departure.STOP
                        ? new ClusterCommand.NodeLeaving(name, node.boot())
                        : new ClusterCommand.NodeDown(name, node.boot());
                ClusterImage.Applied applied = after.apply(after.index() + 1, command);
                if (applied.fault() != null) {
                    throw applied.fault(); // an unchanged image would read as "safe"
                }
                after = applied.image();
            }
        }
        this.then = new Safety(after);
    }

    boolean keepsMajority(Collection<NodeName> voters) {
        return then.hasMajority(voters);
    }

    /** What becomes of a queue of the present image, if a majority is left. */
    public Effect effectOn(QueuePlacement queue) {
        QueuePlacement after = after(queue);
        if (after == null) {
            return now.isTemporary(queue) ? Effect.ENDS : Effect.DELETED;
        } else if (after.leader() == null) {
            return Effect.STOPS;
        } else if (!then.messagesOn(after).isEmpty()) {
            return Effect.INCOMPLETE;
        } else if (then.lacksQuorum(after)) {
            return Effect.NACKS;
        }
        return after.leader().equals(queue.leader()) ? Effect.NONE : Effect.FAILS_OVER;
    }

    /** The mirrored queues that work now, and would stop or lack messages because of these nodes. */
    public List<QueuePlacement> mirrorCritical() {
        return queues().filter(queue -> queue.leader() != null && needsTheNodes(queue) && now.isMirrored(queue))
                .toList();
    }

    private boolean needsTheNodes(QueuePlacement queue) {
        QueuePlacement after = after(queue);
        return after == null || after.leader() == null || nodes.stream().anyMatch(after::isAbandoned);
    }

    /** The queues that have an in-sync replica on these nodes, and would have too few for a publish without it. */
    List<QueuePlacement> quorumCritical() {
        return queues().filter(queue -> nodes.stream().anyMatch(queue::isInSync))
                .filter(queue -> {
                    QueuePlacement after = after(queue);
                    return after == null ? now.lacksQuorum(queue) : then.lacksQuorum(after);
                })
                .toList();
    }

    public WhatIf report(Collection<NodeName> voters) {
        boolean hasMajority = keepsMajority(voters);
        Map<Effect, List<QueuePlacement>> byEffect = new TreeMap<>(queues().collect(
                        Collectors.groupingBy(queue -> hasMajority ? effectOn(queue) : withoutMajority(queue))));
        byEffect.remove(Effect.NONE);
        List<WhatIf.Affected> effects = new ArrayList<>();
        byEffect.forEach((effect, queues) -> effects.add(WhatIf.Affected.of(
                effect,
                queues.size(),
                queues.stream()
                        .limit(WhatIf.NAMED_MAX)
                        .map(queue -> named(queue, hasMajority))
                        .toList())));
        boolean isSafe = hasMajority && byEffect.keySet().stream().noneMatch(Effect::isHarmful);
        return new WhatIf(names(nodes), hasMajority, isSafe, effects);
    }

    /** Every queue stops. But a transient one is gone with its last replica all the same. */
    private Effect withoutMajority(QueuePlacement queue) {
        return after(queue) == null ? effectOn(queue) : Effect.STOPS;
    }

    private WhatIf.AffectedQueue named(QueuePlacement queue, boolean hasMajority) {
        QueuePlacement after = hasMajority ? after(queue) : null;
        NodeName leader = after == null ? null : after.leader();
        return new WhatIf.AffectedQueue(
                queue.queue().vhost().value(),
                queue.queue().value(),
                leader == null ? null : leader.value(),
                after == null ? List.of() : names(then.messagesOn(after)));
    }

    private Stream<QueuePlacement> queues() {
        return now.image().placements().values().stream();
    }

    private @Nullable QueuePlacement after(QueuePlacement queue) {
        return then.image().placement(queue.queue());
    }

    private static List<String> names(List<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).toList();
    }
}
