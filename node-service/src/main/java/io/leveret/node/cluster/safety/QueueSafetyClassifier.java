package io.leveret.node.cluster.safety;

import io.leveret.model.NodeName;
import io.leveret.model.control.WhatIf.Effect;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SafetyView;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Classifies the safety of each queue in a metadata image. A queue is safe only if, according to the
 * {@link DepartureForecast}, it survives the loss of any one node or zone. Deterministic. Not thread-safe.
 */
public final class QueueSafetyClassifier {
    /** State reported by a queue's leader. It is not recorded in the metadata. */
    public enum LeaderState {
        SERVING,
        SYNCHRONISING,
        /** A mirror is out of sync and is not being synchronised, for example after {@code cancel_sync_queue}. */
        NOT_SYNCHRONISING,
        BROKEN
    }

    private final Map<NodeName, DepartureForecast> nodeLosses = new HashMap<>();
    private final List<DepartureForecast> zoneLosses;
    private final Connectivity connectivity;
    private final boolean hasMajority;
    private final boolean survivesZoneLoss;
    private final boolean survivesNodeLoss;

    /** @param hasMajority whether this node is part of a majority; if not, its cluster metadata may be stale */
    public QueueSafetyClassifier(
            ClusterImage image, Connectivity connectivity, Collection<NodeName> voters, boolean hasMajority) {
        this.connectivity = connectivity;
        image.nodes().keySet().stream()
                .filter(image::isLive)
                .forEach(node -> nodeLosses.put(
                        node,
                        new DepartureForecast(image, connectivity, DepartureForecast.Departure.LOSS, List.of(node))));
        this.zoneLosses = image.zones().values().stream()
                .map(nodes -> new DepartureForecast(image, connectivity, DepartureForecast.Departure.LOSS, nodes))
                .toList();
        this.hasMajority = hasMajority;
        this.survivesZoneLoss = zoneLosses.stream().allMatch(loss -> loss.keepsMajority(voters));
        this.survivesNodeLoss = nodeLosses.values().stream().allMatch(loss -> loss.keepsMajority(voters));
    }

    public SafetyView classify(QueueCondition queue, LeaderState leader) {
        if (!hasMajority) {
            return SafetyView.of(SafetyReason.NO_MAJORITY, Map.of(), false);
        }
        Map<String, Effect> effects = new HashMap<>();
        nodeLosses.forEach((node, loss) -> effects.put(node.value(), loss.effectOn(queue)));
        effects.values().removeIf(Effect.NONE::equals);
        Effect worst = effects.values().stream().min(Effect::compareTo).orElse(Effect.NONE);
        return SafetyView.of(reason(queue, leader, worst), effects, needsSync(queue, leader));
    }

    /** Whether a mirror will lack older messages until an operator synchronises it. */
    public static boolean needsSync(QueueCondition queue, LeaderState leader) {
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
        } else if (!queue.nodesWithMissingMessages().isEmpty()) {
            return SafetyReason.MESSAGES_AWAY;
        } else if (queue.placement().replicas().size() < 2) {
            return queue.isTemporary() && isAnyUnresponsive(queue.placement().nodes())
                    ? SafetyReason.NODE_SILENT
                    : singleReplicaReason(queue);
        } else if (!connectivity.isFullyConnected() && !queue.isUnprotected()) {
            return networkReason(queue);
        } else if (worst.isHarmful() && worst != Effect.NACKS) {
            return unprotectedReason(queue, leader);
        } else if (!survivesNodeLoss) {
            return SafetyReason.NO_SPARE_NODE;
        }
        return worst == Effect.NACKS ? SafetyReason.NO_SPARE_COPY : zoneReason(queue);
    }

    /** Returns whether some node that serves clients cannot reach the queue's leader. Witness nodes are ignored. */
    private boolean isLeaderUnreachable(QueueCondition queue) {
        NodeName leader = queue.placement().leader();
        return leader != null
                && !connectivity.brokenLinks().isEmpty()
                && connectivity.partitionedFrom(leader).stream()
                        .map(queue.image()::node)
                        .anyMatch(node -> node != null && node.canHoldQueues());
    }

    private boolean isAnyUnresponsive(List<NodeName> nodes) {
        return nodes.stream().anyMatch(connectivity.unresponsiveNodes()::contains);
    }

    /** Classifies a queue whose mirror is in sync, but may be unable to take over because of the network. */
    private SafetyReason networkReason(QueueCondition queue) {
        if (isAnyUnresponsive(queue.placement().mirrors())) {
            return SafetyReason.MIRROR_SILENT;
        }
        return connectivity.brokenLinks().isEmpty() ? SafetyReason.NODE_SILENT : SafetyReason.LINK_BROKEN;
    }

    /** Classifies a queue that survives any single node failure, according to whether it survives a zone failure. */
    private SafetyReason zoneReason(QueueCondition queue) {
        Effect worst = zoneLosses.stream()
                .map(loss -> loss.effectOn(queue))
                .min(Effect::compareTo)
                .orElse(Effect.NONE);
        if (worst.isHarmful() && worst != Effect.NACKS) {
            return SafetyReason.ONE_ZONE;
        } else if (!survivesZoneLoss) {
            return SafetyReason.MAJORITY_IN_ZONE;
        }
        return worst == Effect.NACKS ? SafetyReason.QUORUM_IN_ZONE : SafetyReason.MIRRORED;
    }

    private static SafetyReason singleReplicaReason(QueueCondition queue) {
        if (queue.isTemporary()) {
            return SafetyReason.TEMPORARY;
        } else if (queue.image().dataNodeCount() < 2) {
            return SafetyReason.ONE_NODE;
        }
        // Check ha-mode too: combined with an operator policy, it may lack valid ha-params and yield no mirroring.
        return queue.mirroring() != null || queue.policy().definition().containsKey(PolicyKey.HA_MODE.key())
                ? SafetyReason.NO_MIRROR
                : SafetyReason.NO_POLICY;
    }

    private static SafetyReason unprotectedReason(QueueCondition queue, LeaderState leader) {
        if (!queue.hasLiveMirror()) {
            return SafetyReason.MIRRORS_AWAY;
        }
        return needsSync(queue, leader) ? SafetyReason.NOT_SYNCHRONISED : SafetyReason.SYNCING;
    }
}
