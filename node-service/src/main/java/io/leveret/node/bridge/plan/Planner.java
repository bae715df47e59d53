package io.leveret.node.bridge.plan;

import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;

/** Determines which bridges the cluster should have. All nodes compute the same result. Called on one event loop. */
public interface Planner {
    /** Adds this planner's plans. Each task name starts with a prefix that is unique to the planner. */
    void plan(ClusterImage image, Plans plans);

    /** Returns whether a change may affect the plans or their bindings. Parameter, vhost and node changes always do. */
    boolean isAffectedBy(ClusterDelta delta);

    /** Called when a bridge has reached its message limit. */
    default void onCompleted(BridgePlan plan) {}
}
