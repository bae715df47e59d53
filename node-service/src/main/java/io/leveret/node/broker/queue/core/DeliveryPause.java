package io.leveret.node.broker.queue.core;

import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;

/** An operator's pause of a queue's deliveries to clients. Owned by the queue's executor. */
final class DeliveryPause {
    private final NodeClock clock;
    private final Runnable onChanged;
    private final WakeupTimer timer;
    private long untilMillis;
    private boolean isActive;

    DeliveryPause(SerialExecutor executor, NodeClock clock, Runnable onChanged) {
        this.clock = clock;
        this.onChanged = onChanged;
        this.timer = new WakeupTimer(executor, clock, this::update);
    }

    boolean isActive() {
        return isActive;
    }

    void setEnd(long newUntilMillis) {
        if (newUntilMillis != untilMillis) {
            untilMillis = newUntilMillis;
            timer.cancel();
            update();
        }
    }

    private void update() {
        boolean wasActive = isActive;
        isActive = untilMillis > clock.currentTimeMillis();
        if (isActive) {
            timer.scheduleAt(untilMillis);
        }
        if (isActive != wasActive) {
            onChanged.run();
        }
    }

    void close() {
        timer.cancel();
    }
}
