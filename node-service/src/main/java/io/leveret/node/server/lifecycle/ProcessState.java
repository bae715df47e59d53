package io.leveret.node.server.lifecycle;

import java.util.Locale;
import java.util.function.Consumer;

/**
 * The state of the broker in this process, and whether it can serve clients. A majority that is lost or regained counts
 * only while the broker runs. Any thread.
 */
public final class ProcessState {
    private enum Phase {
        STOPPED,
        /** Another process has the data folder. */
        WAITING,
        STARTING,
        RUNNING,
        STOPPING,
        /** The node takes part in its cluster only to leave it. */
        LEAVING
    }

    private final Consumer<Boolean> readiness;
    private Phase phase = Phase.STOPPED;
    private boolean isPaused;

    /** @param readiness receives whether clients can be served */
    public ProcessState(Consumer<Boolean> readiness) {
        this.readiness = readiness;
    }

    public void waiting() {
        enter(Phase.WAITING);
    }

    public synchronized void starting() {
        phase = Phase.STARTING;
        isPaused = false;
    }

    public void leaving() {
        enter(Phase.LEAVING);
    }

    public void running() {
        enter(Phase.RUNNING);
        readiness.accept(isServing());
    }

    public void paused(boolean isPausedNow) {
        if (pausedWhileRunning(isPausedNow)) {
            readiness.accept(isServing());
        }
    }

    private synchronized boolean pausedWhileRunning(boolean isPausedNow) {
        isPaused = isPausedNow;
        return phase == Phase.RUNNING;
    }

    public void stopping() {
        enter(Phase.STOPPING);
        readiness.accept(false);
    }

    private synchronized void enter(Phase next) {
        phase = next;
    }

    private synchronized boolean isServing() {
        return phase == Phase.RUNNING && !isPaused;
    }

    public synchronized void stopped() {
        phase = Phase.STOPPED;
    }

    /** Whether the broker is about to start, waits for that, or starts only to leave. */
    public synchronized boolean isStarting() {
        return phase == Phase.STARTING || phase == Phase.WAITING || phase == Phase.LEAVING;
    }

    /** The state in the words of the control API. */
    public synchronized String name() {
        return phase == Phase.RUNNING && isPaused ? "paused" : phase.name().toLowerCase(Locale.ROOT);
    }
}
