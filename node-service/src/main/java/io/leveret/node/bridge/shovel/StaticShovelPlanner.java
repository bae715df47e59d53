package io.leveret.node.bridge.shovel;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.Planner;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Plans the static shovels in this node's configuration, which may differ from those of other nodes. They are not
 * definitions, so two files never conflict in the metadata: each node that has a shovel competes for its task.
 */
public final class StaticShovelPlanner implements Planner {
    private static final String TASK_PREFIX = "static-shovel ";

    private final Map<String, BridgePlan> plans = new TreeMap<>();

    public StaticShovelPlanner(List<ShovelDefinition> shovels) {
        for (ShovelDefinition shovel : shovels) {
            if (!shovel.isPaused()) {
                plans.put(taskName(shovel.vhost(), shovel.name()), shovel);
            }
        }
    }

    /** Returns the key under which the cluster metadata assigns the static shovel to a node. */
    public static String taskName(VhostName vhost, String name) {
        return TASK_PREFIX + vhost + '\0' + name;
    }

    @Override
    public void plan(ClusterImage image, Plans result) {
        plans.forEach(result::add);
    }

    @Override
    public boolean isAffectedBy(ClusterDelta delta) {
        return false;
    }
}
