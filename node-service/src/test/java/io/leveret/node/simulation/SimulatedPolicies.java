package io.leveret.node.simulation;

import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.ClusterEdit;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.placement.PlacementPlanner;
import io.leveret.node.cluster.placement.PlacementStep;
import io.leveret.node.cluster.placement.PlannedLoads;
import io.leveret.node.cluster.replication.core.LeaderCore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Gives the queue of a {@link SimulatedCluster} random policies, and takes the steps of the placement controller. */
final class SimulatedPolicies {
    private static final int CALM_STEPS = 3_000;
    private static final int MAX_STEPS = 30;

    private final SimulatedCluster cluster;

    SimulatedPolicies(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    ClusterCommand random() {
        Random random = cluster.random;
        List<String> names = new ArrayList<>(List.of("misspelt"));
        cluster.nodes.forEach(each -> names.add(each.name.value()));
        Collections.shuffle(names, random);
        Map<String, Object> keys = new HashMap<>(
                switch (random.nextInt(7)) {
                    case 0, 1 -> Map.of("max-length", 1_000_000L);
                    case 2 -> Map.of("ha-mode", "exactly", "ha-params", 1L + random.nextInt(4));
                    case 3 -> Map.of("ha-mode", "nodes", "ha-params", names.subList(0, 1 + random.nextInt(3)));
                    default -> Map.of("ha-mode", "all");
                });
        if (keys.containsKey("ha-mode")) {
            keys.put("ha-sync-mode", random.nextInt(3) == 0 ? "automatic" : "manual");
            keys.put("ha-promote-on-failure", random.nextInt(4) == 0 ? "when-synced" : "always");
            keys.put("ha-promote-on-shutdown", random.nextBoolean() ? "when-synced" : "always");
            keys.put("ha-min-in-sync", random.nextInt(5) == 0 ? 2L : 1L);
        }
        return new ClusterCommand.Define(new DefinitionChange.PutPolicy(
                new PolicyDefinition(SimulatedCluster.QUEUE.vhost(), "p", "", ApplyTo.QUEUES, 0, keys)));
    }

    void apply(ClusterCommand policy) {
        cluster.apply(policy);
        configureLeaders();
    }

    private void configureLeaders() {
        MirroringPolicy policy = policy();
        cluster.configure(policy == null ? 1 : policy.minInSync(), policy == null || policy.isSyncAutomatic());
    }

    @Nullable
    MirroringPolicy policy() {
        ClusterImage image = cluster.metadata.newest();
        return new ClusterEdit(image, image.index()).mirroringPolicy(SimulatedCluster.QUEUE);
    }

    /** Ends the faults, and runs until neither the controller nor the mirrors have anything left to do. */
    void settle() {
        configureLeaders();
        for (int step = 0; step < MAX_STEPS; step++) {
            cluster.calm(CALM_STEPS);
            ClusterCommand next = nextStep();
            if (next != null) {
                cluster.apply(next);
            } else if (!requestSync() && isAtRest()) {
                return;
            }
        }
        throw cluster.noRest();
    }

    /** Does what {@code PlacementSyncTrigger} does. @return whether the placement waits for a synchronisation */
    private boolean requestSync() {
        ClusterImage image = cluster.metadata.newest();
        QueuePlacement queue = image.placement(SimulatedCluster.QUEUE);
        if (queue == null || !PlacementPlanner.needsSync(new PlannedLoads(image), queue, policy())) {
            return false;
        }
        cluster.nodes.stream()
                .filter(each -> each.replica != null && each.replica.leader != null)
                .forEach(each -> each.inBatch(() -> each.replica.leader.synchronise()));
        return true;
    }

    /** Over a slow link, a node may still be coming up, or a mirror be on its way into the in-sync set. */
    private boolean isAtRest() {
        ClusterImage image = cluster.metadata.newest();
        QueuePlacement queue = image.placement(SimulatedCluster.QUEUE);
        if (cluster.metadata.isBusy()
                || cluster.nodes.stream().anyMatch(each -> each.isAlive && !image.isLive(each.name))) {
            return false;
        } else if (queue == null || queue.leader() == null) {
            return true;
        }
        LeaderCore leader = queue.isOpened() ? cluster.leadingReplica().leader : null;
        long behind = queue.nodes().stream()
                .filter(each -> image.isLive(each) && !queue.isInSync(each))
                .count();
        return leader != null
                && leader.isQuiescent()
                && behind
                        == leader.sessions().stream()
                                .filter(each -> each.missingCount() > 0 && !each.isSynchronising)
                                .count();
    }

    /** Returns the command that the placement controller would propose, or null. */
    @Nullable
    ClusterCommand nextStep() {
        ClusterImage image = cluster.metadata.newest();
        QueuePlacement queue = image.placement(SimulatedCluster.QUEUE);
        PlacementStep step = queue == null ? null : PlacementPlanner.nextStep(new PlannedLoads(image), queue, policy());
        if (step instanceof PlacementStep.Add add) {
            return new ClusterCommand.AddReplica(List.of(add.toCommandStep(queue)));
        } else if (step instanceof PlacementStep.Remove remove) {
            return new ClusterCommand.RemoveReplica(List.of(remove.toCommandStep(queue)));
        } else if (step instanceof PlacementStep.Lead lead) {
            return new ClusterCommand.Move(List.of(lead.toCommandStep(queue)));
        }
        return step instanceof PlacementStep.Force force ? force.toCommand(queue) : null;
    }
}
