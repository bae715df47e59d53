package io.leveret.node.clients;

import io.leveret.node.runtime.Cancellable;

/**
 * Limits the time in which a closing connection processes what it has read. The timer restarts while the connection publishes,
 * or waits for memory or its window, which responses and publish deadlines release. Used on the connection's event loop.
 */
public final class DrainTimeout implements Cancellable {
    private final ReadingGate reading;
    private final Runnable onTimeout;
    private final long nanos;
    private long publishesAtStart;
    private Cancellable timer;

    /** Starts the timer. */
    public DrainTimeout(ReadingGate reading, Runnable onTimeout, long nanos) {
        this.reading = reading;
        this.onTimeout = onTimeout;
        this.nanos = nanos;
        this.publishesAtStart = reading.publishes();
        this.timer = reading.window().executor().schedule(this::check, nanos);
    }

    private void check() {
        if (reading.publishes() > publishesAtStart || reading.isPaused() || reading.hasWaitingPublish()) {
            publishesAtStart = reading.publishes();
            timer = reading.window().executor().schedule(this::check, nanos);
        } else {
            onTimeout.run();
        }
    }

    @Override
    public void cancel() {
        timer.cancel();
    }
}
