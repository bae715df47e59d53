package io.leveret.node.server.lifecycle;

import java.util.Locale;
import java.util.function.Consumer;

/**
 * Tracks the broker's lifecycle state, and whether it can serve clients. Losing or regaining the majority only affects
 * readiness while the broker is running. Thread-safe.
 */
public final class ProcessState {
    private enum Phase {
        STOPPED,
        /** Another process holds the lease on the data directory. */
        WAITING,
        STARTING,
        RUNNING,
        STOPPING,
        /** The node has rejoined its cluster only to leave it. */
        LEAVING
    }

    private final Consumer<Boolean> readinessListener;
    private Phase phase = Phase.STOPPED;
    private boolean isPaused;

    /** @param readinessListener notified of whether the node can serve clients */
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

    /** Whether the broker is starting, waiting to start, or starting only to leave the cluster. */
    public synchronized boolean isStarting() {
        return phase == Phase.STARTING || phase == Phase.WAITING || phase == Phase.LEAVING;
    }

    /** The name of the state in the control API. */
    public synchronized String name() {
        return phase == Phase.RUNNING && isPaused ? "paused" : phase.name().toLowerCase(Locale.ROOT);
    }
}
