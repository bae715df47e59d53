package io.leveret.node.bridge.plan;

import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;

/** Says which bridges the cluster should have. All nodes come to the same result. Called on one event loop. */
public interface Planner {
    /** Adds its plans. The name of a task begins with a word that no other planner uses. */
    void plan(ClusterImage image, Plans plans);

    /**
     * Whether a change may have changed the plans, or the bindings that their sources should have. Changes of parameters,
     * vhosts and nodes always count.
     */
    boolean isAffectedBy(ClusterDelta delta);

    /** The bridge has moved all that it should. */
    default void onCompleted(BridgePlan plan) {}
}
