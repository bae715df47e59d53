package io.leveret.node.cluster.metadata;

import io.leveret.model.NodeName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.cluster.metadata.ClusterCommand.Evict;
import io.leveret.node.cluster.metadata.ClusterCommand.TakeOver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Applies the metadata commands that evict a lagging mirror or replace an unresponsive leader before its node is
 * declared down. They have only those effects of {@link ClusterCommand.NodeDown} that lose no data, and that are undone
 * when the replica rejoins the in-sync set.
 */
public final class EvictionRules {

    private EvictionRules() {}

    static Outcome evict(ClusterEdit edit, Evict command) {
        return applyTo(edit, command.node(), command.boot(), affectedQueues(edit, command, isZoneAware(edit.image())));
    }

    static Outcome takeOver(ClusterEdit edit, TakeOver command) {
        return applyTo(edit, command.node(), command.boot(), affectedQueues(edit, command, isZoneAware(edit.image())));
    }

    /** Whether the eviction would leave a queue in a single zone because zone-aware eviction is not enabled yet. */
    public static boolean breaksZoneRedundancy(ClusterImage image, Evict command) {
        return dependsOnZoneAwareness(image, (edit, isZoneAware) -> affectedQueues(edit, command, isZoneAware));
    }

    /** See {@link #breaksZoneRedundancy(ClusterImage, Evict)}. */
    public static boolean breaksZoneRedundancy(ClusterImage image, TakeOver command) {
        return dependsOnZoneAwareness(image, (edit, isZoneAware) -> affectedQueues(edit, command, isZoneAware));
    }

    /** Whether losing any one zone leaves at least one of the nodes. A node without a zone is its own zone. */
    public static boolean spansZones(ClusterImage image, List<NodeName> nodes) {
        if (nodes.size() < 2) {
            return false;
        }
        String zone = image.zone(nodes.get(0));
        return zone == null || nodes.stream().anyMatch(node -> !zone.equals(image.zone(node)));
    }

    private static boolean isZoneAware(ClusterImage image) {
        return image.isEnabled(Feature.ZONE_AWARE_EVICTION);
    }

    private static boolean dependsOnZoneAwareness(
            ClusterImage image, BiFunction<ClusterEdit, Boolean, Predicate<QueuePlacement>> rule) {
        if (isZoneAware(image) || image.zones().isEmpty()) {
            return false;
        }
        ClusterEdit edit = new ClusterEdit(image, image.index());
        return image.placements().values().stream()
                .anyMatch(rule.apply(edit, false).and(rule.apply(edit, true).negate()));
    }

    /** Selects the queues from which the command evicts a mirror. */
    private static Predicate<QueuePlacement> affectedQueues(ClusterEdit edit, Evict command, boolean isZoneAware) {
        ClusterImage image = edit.image();
        return queue -> queue.isLedBy(command.leader())
                && !queue.isLedBy(command.node())
                && queue.isInSync(command.node())
                && queue.inSync().size() > MirroringPolicy.keptByEviction(requiredInSync(edit, queue))
                && (!isZoneAware || preservesZoneRedundancy(image, queue, command.node()));
    }

    /**
     * Selects the queues that the command fails over. A queue that needs only one replica to confirm may be left with
     * one replica or one zone, just as it would be after the regular failover.
     */
    private static Predicate<QueuePlacement> affectedQueues(ClusterEdit edit, TakeOver command, boolean isZoneAware) {
        ClusterImage image = edit.image();
        return queue -> {
            if (!queue.isLedBy(command.node())) {
                return false;
            }
            int required = requiredInSync(edit, queue);
            return queue.inSync().size() > required
                    && (!isZoneAware || required < 2 || preservesZoneRedundancy(image, queue, command.node()));
        };
    }

    private static boolean preservesZoneRedundancy(ClusterImage image, QueuePlacement queue, NodeName leaving) {
        List<NodeName> remaining = new ArrayList<>(queue.inSync());
        remaining.remove(leaving);
        return spansZones(image, remaining) || !spansZones(image, queue.inSync());
    }

    private static int requiredInSync(ClusterEdit edit, QueuePlacement queue) {
        MirroringPolicy policy = edit.mirroringPolicy(queue.queue());
        QueueDefinition definition = edit.definitions.queue(queue.queue());
        return policy == null || definition == null
                ? 1
                : policy.neededInSync(
                        definition.type().replicatesByMajority(), ClusterImage.dataNodeCount(edit.nodes.values()));
    }

    /** Treats the node as failed for each matching queue. A queue with a leader has only live in-sync replicas. */
    private static Outcome applyTo(ClusterEdit edit, NodeName node, long boot, Predicate<QueuePlacement> isAffected) {
        ClusterNode recorded = edit.nodes.get(node);
        boolean isChanged = false;
        if (recorded != null && recorded.isLive() && recorded.boot() == boot) {
            for (QueuePlacement placement : edit.placements.values()) {
                if (isAffected.test(placement)) {
                    PlacementEdit placementEdit = new PlacementEdit(edit, placement);
                    placementEdit.onNodeDown(node, PlacementEdit.Cause.FAILURE);
                    placementEdit.finish();
                    isChanged = true;
                }
            }
        }
        return isChanged
                ? Outcome.UPDATED
                : Outcome.refused(RefusalKind.STALE, "no queue can do without boot " + boot + " of " + node);
    }
}
