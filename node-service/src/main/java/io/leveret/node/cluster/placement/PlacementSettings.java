package io.leveret.node.cluster.placement;

import java.time.Duration;

/**
 * Timing settings of the placement controller.
 *
 * @param batchDelay changes within this delay are handled in one batch
 * @param unseenGrace how long a new Raft leader waits before it marks a node as down that it has never reached, such as
 *     one that did not return after a full cluster restart. A node that was reachable before gets no grace period.
 * @param sweepInterval interval at which all queues are checked
 */
public record PlacementSettings(Duration batchDelay, Duration unseenGrace, Duration sweepInterval) {
    /** @param netTicktime a node that is silent for this long is considered down */
    public static PlacementSettings defaults(Duration netTicktime) {
        return new PlacementSettings(Duration.ofMillis(20), netTicktime, Duration.ofSeconds(30));
    }
}
