package io.leveret.node.bridge.plan;

import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;

/** Determines which bridges the cluster should have. All nodes compute the same result. Called on one event loop. */
public interface Planner {
    /** Adds a plan for each bridge that should run. Each planner uses its own prefix for the task names. */
    void plan(ClusterImage image, Plans plans);

    /** Returns whether a metadata change requires replanning. Parameter, vhost and node changes always trigger it. */
    boolean isAffectedBy(ClusterDelta delta);

    /** Called when a bridge has reached its message limit. */
    default void onCompleted(BridgePlan plan) {}
}
