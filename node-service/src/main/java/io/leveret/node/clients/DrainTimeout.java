package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;

/**
 * Limits how long a closing connection may process data that it has already read. The timer restarts while it is
 * publishing or flow-controlled, since publishes have their own deadline. Used on the connection's event loop.
 */
final class DrainTimeout implements Cancellable {
    private final ReadingGate gate;
    private final Runnable onTimeout;
    private final long timeoutNanos;
    private long publishesAtStart;
    private Cancellable timer;

    DrainTimeout(ReadingGate gate, Runnable onTimeout, long timeoutNanos) {
        this.gate = gate;
        this.onTimeout = onTimeout;
        this.timeoutNanos = timeoutNanos;
        this.publishesAtStart = gate.publishCount();
        this.timer = gate.window().executor().schedule(this::check, timeoutNanos);
    }

    private void check() {
        if (gate.publishCount() > publishesAtStart || gate.isPaused() || gate.hasWaitingPublish()) {
            publishesAtStart = gate.publishCount();
            timer = gate.window().executor().schedule(this::check, timeoutNanos);
        } else {
            onTimeout.run();
        }
    }

    @Override
    public void cancel() {
        timer.cancel();
    }
}
