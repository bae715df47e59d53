package io.leveret.node.bridge;

import io.leveret.node.broker.queue.QueueDemand;

/**
 * Decides when an on-demand bridge consumes. It starts when a consumer is waiting on an empty target queue, and pauses
 * when no consumers are left or the ready messages reach the bridge's prefetch. Deterministic.
 */
final class DemandRule {
    private final int pauseThreshold;
    private boolean isConsuming;

    DemandRule(int pauseThreshold) {
        this.pauseThreshold = pauseThreshold;
    }

    /** Updates the state from the target's demand, and returns whether the bridge should consume. */
    boolean update(QueueDemand demand) {
        if (isConsuming) {
            isConsuming = demand.consumers() > 0 && demand.ready() < pauseThreshold;
        } else {
            isConsuming = demand.ready() == 0 && demand.hasCapacity();
        }
        return isConsuming;
    }
}
