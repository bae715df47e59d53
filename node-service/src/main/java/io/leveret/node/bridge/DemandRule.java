package io.leveret.node.bridge;

import io.leveret.node.broker.queue.QueueDemand;

/**
 * Decides when a bridge that works on demand takes messages. It begins when a consumer waits at an empty queue, and pauses
 * when there is no consumer any more, or when as many messages wait as may be on their way. Pure.
 */
final class DemandRule {
    private final int pauseThreshold;
    private boolean isConsuming;

    /** @param pauseThreshold so many waiting messages are enough */
    DemandRule(int pauseThreshold) {
        this.pauseThreshold = pauseThreshold;
    }

    /** @return whether the bridge should take messages now */
    boolean update(QueueDemand demand) {
        if (isConsuming) {
            isConsuming = demand.consumers() > 0 && demand.ready() < pauseThreshold;
        } else {
            isConsuming = demand.ready() == 0 && demand.hasCapacity();
        }
        return isConsuming;
    }
}
