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

    private final Consumer<Boolean> readinessListener;
    private Phase phase = Phase.STOPPED;
    private boolean isPaused;

    /** @param readinessListener receives whether clients can be served */
    public ProcessState(Consumer<Boolean> readinessListener) {
        this.readinessListener = readinessListener;
    }

    public void markWaiting() {
        transitionTo(Phase.WAITING);
    }

    public synchronized void markStarting() {
        phase = Phase.STARTING;
        isPaused = false;
    }

    public void markLeaving() {
        transitionTo(Phase.LEAVING);
    }

    public void markRunning() {
        transitionTo(Phase.RUNNING);
        readinessListener.accept(isServing());
    }

    public void setPaused(boolean paused) {
        if (setPausedAndCheckRunning(paused)) {
            readinessListener.accept(isServing());
        }
    }

    private synchronized boolean setPausedAndCheckRunning(boolean paused) {
        isPaused = paused;
        return phase == Phase.RUNNING;
    }

    public void markStopping() {
        transitionTo(Phase.STOPPING);
        readinessListener.accept(false);
    }

    private synchronized void transitionTo(Phase next) {
        phase = next;
    }

    private synchronized boolean isServing() {
        return phase == Phase.RUNNING && !isPaused;
    }

    public synchronized void markStopped() {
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
