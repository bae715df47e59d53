package io.leveret.node.cluster.placement;

import java.time.Duration;

/**
 * The time-outs of the controller.
 *
 * @param batchDelay changes within this time are handled together
 * @param unseenGrace how long a new Raft leader waits for a process that it does not see, such as one that did not
 *     return after a restart of all nodes. A process that it has seen vanish gets no grace
 * @param sweepInterval interval at which all queues are checked
 */
public record PlacementSettings(Duration batchDelay, Duration unseenGrace, Duration sweepInterval) {
    /** @param netTicktime a node that is silent for this long counts as down */
    public static PlacementSettings defaults(Duration netTicktime) {
        return new PlacementSettings(Duration.ofMillis(20), netTicktime, Duration.ofSeconds(30));
    }
}
