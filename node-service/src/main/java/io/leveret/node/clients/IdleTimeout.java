package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.NodeClock;

/** Runs a task when a client has been silent for a period in which its socket was read. Used on the connection's event loop. */
final class IdleTimeout implements Cancellable {
    private static final long NOT_READING = -1;

    private final ReadingGate gate;
    private final NodeClock clock;
    private final Runnable onTimeout;
    private final long periodNanos;
    private long startNanos;
    private long stopsAtStart;
    private Cancellable timer;

    IdleTimeout(ReadingGate gate, NodeClock clock, Runnable onTimeout, long periodNanos) {
        this.gate = gate;
        this.clock = clock;
        this.onTimeout = onTimeout;
        this.periodNanos = periodNanos;
        restart();
        timer = gate.window().executor().schedule(this::check, periodNanos);
    }

    void restart() {
        startNanos = clock.nanoTime();
        stopsAtStart = gate.isReading() ? gate.stopCount() : NOT_READING;
    }

    private void check() {
        if (gate.stopCount() != stopsAtStart) {
            restart();
        }
        long remainingNanos = startNanos + periodNanos - clock.nanoTime();
        if (remainingNanos > 0) {
            timer = gate.window().executor().schedule(this::check, remainingNanos);
        } else {
            onTimeout.run();
        }
    }

    @Override
    public void cancel() {
        timer.cancel();
    }
}
