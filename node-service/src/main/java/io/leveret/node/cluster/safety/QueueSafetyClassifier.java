package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.definition.PolicyKeys;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives each queue of an image its verdict. A queue is safe only if the {@link DepartureForecast} for the loss of each node, and of each
 * zone, says so. Pure. One thread.
 */
public final class QueueSafetyClassifier {
    /** What the leader reports, which the metadata does not record. */
    public enum LeaderState {
        SERVING,
        SYNCHRONISING,
        /** A mirror lacks messages and is not getting them, as after {@code cancel_sync_queue}. */
        NOT_SYNCHRONISING,
        BROKEN
    }

    private final Map<NodeName, DepartureForecast> losses = new HashMap<>();
    private final List<DepartureForecast> zoneLosses;
    private final Connectivity connectivity;
    private final boolean hasMajority;
    private final boolean hasSpareZone;
    private final boolean hasSpareNode;

    /** @param hasMajority whether this node is with a majority; if not, the image may be out of date */
    public QueueSafetyClassifier(
            ClusterImage image, Connectivity connectivity, Collection<NodeName> voters, boolean hasMajority) {
        this.connectivity = connectivity;
        image.nodes().keySet().stream()
                .filter(image::isLive)
                .forEach(node -> losses.put(
                        node,
                        new DepartureForecast(image, connectivity, DepartureForecast.Departure.LOSS, List.of(node))));
        this.zoneLosses = image.zones().values().stream()
                .map(nodes -> new DepartureForecast(image, connectivity, DepartureForecast.Departure.LOSS, nodes))
                .toList();
        this.hasMajority = hasMajority;
        this.hasSpareZone = zoneLosses.stream().allMatch(loss -> loss.keepsMajority(voters));
        this.hasSpareNode = losses.values().stream().allMatch(loss -> loss.keepsMajority(voters));
    }

    public SafetyView of(QueueCondition queue, LeaderState leader) {
        if (!hasMajority) {
            return SafetyView.of(SafetyReason.NO_MAJORITY, Map.of(), false);
        }
        Map<String, Effect> ifLost = new HashMap<>();
        losses.forEach((node, loss) -> ifLost.put(node.value(), loss.effectOn(queue)));
        ifLost.values().removeIf(Effect.NONE::equals);
        Effect worst = ifLost.values().stream().min(Effect::compareTo).orElse(Effect.NONE);
        return SafetyView.of(reason(queue, leader, worst), ifLost, needsSync(queue, leader));
    }

    private static boolean needsSync(QueueCondition queue, LeaderState leader) {
        return queue.hasUnsynchronisedMirror()
                && (leader == LeaderState.NOT_SYNCHRONISING
                        || (leader == LeaderState.SERVING && !queue.isSyncAutomatic()));
    }

    private SafetyReason reason(QueueCondition queue, LeaderState leader, Effect worst) {
        if (queue.placement().leader() == null) {
            return SafetyReason.NO_LEADER;
        } else if (leader == LeaderState.BROKEN) {
            return SafetyReason.LEADER_BROKEN;
        } else if (queue.lacksQuorum()) {
            return SafetyReason.TOO_FEW_IN_SYNC;
        } else if (isLeaderUnreachable(queue)) {
            return SafetyReason.LEADER_UNREACHABLE;
        } else if (!queue.messagesOn().isEmpty()) {
            return SafetyReason.MESSAGES_AWAY;
        } else if (queue.placement().replicas().size() < 2) {
            return queue.isTemporary() && isSilent(queue.placement().nodes())
                    ? SafetyReason.NODE_SILENT
                    : ofOneCopy(queue);
        } else if (!connectivity.isComplete() && !queue.isUnprotected()) {
            return ofNetwork(queue);
        } else if (worst.isHarmful() && worst != Effect.NACKS) {
            return ofUnprotected(queue, leader);
        } else if (!hasSpareNode) {
            return SafetyReason.NO_SPARE_NODE;
        }
        return worst == Effect.NACKS ? SafetyReason.NO_SPARE_COPY : ofZones(queue);
    }

    /** A witness has no clients, so a link to it blocks nobody. */
    private boolean isLeaderUnreachable(QueueCondition queue) {
        NodeName leader = queue.placement().leader();
        return leader != null
                && !connectivity.brokenLinks().isEmpty()
                && connectivity.partitionedFrom(leader).stream()
                        .map(queue.image()::node)
                        .anyMatch(node -> node != null && node.canHoldQueues());
    }

    private boolean isSilent(List<NodeName> nodes) {
        return nodes.stream().anyMatch(connectivity.silent()::contains);
    }

    /** For a queue whose mirror is in sync, but might not be able to take over. */
    private SafetyReason ofNetwork(QueueCondition queue) {
        if (isSilent(queue.placement().mirrors())) {
            return SafetyReason.MIRROR_SILENT;
        }
        return connectivity.brokenLinks().isEmpty() ? SafetyReason.NODE_SILENT : SafetyReason.LINK_BROKEN;
    }

    /** For a queue that survives the loss of any node. */
    private SafetyReason ofZones(QueueCondition queue) {
        Effect worst = zoneLosses.stream()
                .map(loss -> loss.effectOn(queue))
                .min(Effect::compareTo)
                .orElse(Effect.NONE);
        if (worst.isHarmful() && worst != Effect.NACKS) {
            return SafetyReason.ONE_ZONE;
        } else if (!hasSpareZone) {
            return SafetyReason.MAJORITY_IN_ZONE;
        }
        return worst == Effect.NACKS ? SafetyReason.QUORUM_IN_ZONE : SafetyReason.MIRRORED;
    }

    private static SafetyReason ofOneCopy(QueueCondition queue) {
        if (queue.isTemporary()) {
            return SafetyReason.TEMPORARY;
        } else if (queue.image().dataNodeCount() < 2) {
            return SafetyReason.ONE_NODE;
        }
        // A merge with an operator policy can leave ha-mode without fitting parameters.
        return queue.mirroring() != null || queue.policy().definition().containsKey(PolicyKeys.HA_MODE)
                ? SafetyReason.NO_MIRROR
                : SafetyReason.NO_POLICY;
    }

    private static SafetyReason ofUnprotected(QueueCondition queue, LeaderState leader) {
        if (!queue.hasLiveMirror()) {
            return SafetyReason.MIRRORS_AWAY;
        }
        return needsSync(queue, leader) ? SafetyReason.NOT_SYNCHRONISED : SafetyReason.SYNCING;
    }
}
