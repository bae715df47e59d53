package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.runtime.NodeClock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Tracks the status of a bridge. Written by the bridge's thread, and readable from any thread. */
public final class BridgeProgress {
    /** The states of a bridge, as named in the HTTP API. */
    public enum State {
        STARTING,
        RUNNING,
        TERMINATED
    }

    /**
     * The status of a bridge at one point in time.
     *
     * @param sinceMillis the time at which this state was entered, in epoch milliseconds
     * @param reason why the bridge is not running, or a problem that it has while running; null if healthy
     * @param source the source address in use; null if the bridge is not running
     * @param transferred the number of messages transferred since the bridge started on this node
     * @param lastTransferMillis the time of the last transfer; 0 if there was none
     * @param unroutable the number of messages that reached no queue at the target
     * @param isIdle whether there is nothing to transfer: no consumer is waiting, or the source queue does not exist
     * @param remaining the number of messages still to transfer; negative unless the bridge feeds a passive cluster
     * @param caughtUpToMillis the time, in epoch milliseconds, up to which all publishes were transferred; 0 if unknown
     * @param troubleSinceMillis when the bridge became down or blocked, regardless of reconnects; 0 if it is neither
     */
    public record Snapshot(
            State state,
            long sinceMillis,
            @Nullable String reason,
            @Nullable BrokerAddress source,
            @Nullable BrokerAddress target,
            boolean isBlocked,
            long transferred,
            long lastTransferMillis,
            long unroutable,
            boolean isIdle,
            long remaining,
            long caughtUpToMillis,
            long troubleSinceMillis) {
        /** Returns whether the bridge is not running because of a failure that needs an operator's attention. */
        public boolean isDown() {
            return state != State.RUNNING && reason != null && !isIdle;
        }

        /** Returns the time at which this state was entered, in UTC and in the API's format. */
        public String since() {
            return TIME_FORMAT.format(Instant.ofEpochMilli(sinceMillis));
        }

        /** Returns the time of the last transfer in UTC, or null if there was none. */
        public @Nullable String lastTransferTime() {
            return lastTransferMillis == 0 ? null : TIME_FORMAT.format(Instant.ofEpochMilli(lastTransferMillis));
        }
    }

    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final NodeClock clock;
    private State state = State.STARTING;
    private long sinceMillis;
    private @Nullable String reason;
    private @Nullable BrokerAddress source;
    private @Nullable BrokerAddress target;
    private boolean isBlocked;
    private long transferred;
    private long lastTransferMillis;
    private long unroutable;
    private boolean isIdle;
    private long remaining = -1;
    private long caughtUpToMillis;
    private long troubleSinceMillis;
    private @Nullable String stallReason;
    private volatile int unackedCount;
    private volatile Snapshot snapshot;

    BridgeProgress(NodeClock clock) {
        this.clock = clock;
        this.sinceMillis = clock.currentTimeMillis();
        this.snapshot = buildSnapshot();
    }

    private Snapshot buildSnapshot() {
        Snapshot current = toSnapshot();
        boolean hasTrouble = current.isDown() || current.isBlocked();
        if (hasTrouble == (troubleSinceMillis != 0)) {
            return current;
        }
        troubleSinceMillis = hasTrouble ? clock.currentTimeMillis() : 0;
        return toSnapshot();
    }

    private Snapshot toSnapshot() {
        return new Snapshot(
                state,
                sinceMillis,
                stallReason == null ? reason : stallReason,
                source,
                target,
                isBlocked || stallReason != null,
                transferred,
                lastTransferMillis,
                unroutable,
                isIdle,
                remaining,
                caughtUpToMillis,
                troubleSinceMillis);
    }

    Snapshot snapshot() {
        return snapshot;
    }

    void markStarting() {
        boolean wasIdle = state == State.TERMINATED && isIdle;
        transitionTo(State.STARTING, reason, null, null);
        setIdle(wasIdle);
    }

    /** Marks the bridge as running. {@code problem} describes a non-fatal problem, and is null if there is none. */
    void markRunning(BrokerAddress newSource, BrokerAddress newTarget, @Nullable String problem) {
        transitionTo(State.RUNNING, problem, newSource, newTarget);
    }

    void markTerminated(String newReason) {
        transitionTo(State.TERMINATED, newReason, null, null);
    }

    private void transitionTo(
            State newState,
            @Nullable String newReason,
            @Nullable BrokerAddress newSource,
            @Nullable BrokerAddress newTarget) {
        state = newState;
        sinceMillis = clock.currentTimeMillis();
        reason = newReason;
        source = newSource;
        target = newTarget;
        isBlocked = false;
        stallReason = null;
        unackedCount = 0;
        isIdle = false;
        snapshot = buildSnapshot();
    }

    /** Sets or clears a problem that does not stop the bridge. */
    void setProblem(@Nullable String problem) {
        reason = problem;
        snapshot = buildSnapshot();
    }

    void setBlocked(boolean blocked) {
        isBlocked = blocked;
        snapshot = buildSnapshot();
    }

    /** Sets the reason why the transfer is stalled, or null once it resumes. */
    void setStallReason(@Nullable String newReason) {
        stallReason = newReason;
        snapshot = buildSnapshot();
    }

    /** Sets the number of messages that the source has delivered and that are still unacknowledged. */
    void setUnackedCount(int count) {
        unackedCount = count;
    }

    int unackedCount() {
        return unackedCount;
    }

    void setIdle(boolean idle) {
        isIdle = idle;
        snapshot = buildSnapshot();
    }

    void recordTransferred(int count) {
        transferred += count;
        lastTransferMillis = clock.currentTimeMillis();
        snapshot = buildSnapshot();
    }

    void recordUnroutable() {
        unroutable++;
        snapshot = buildSnapshot();
    }

    /** Updates the backlog and replication lag. A {@code newCaughtUpToMillis} of 0 keeps the previous value. */
    void updateLag(long newRemaining, long newCaughtUpToMillis) {
        remaining = newRemaining;
        caughtUpToMillis = newCaughtUpToMillis == 0 ? caughtUpToMillis : newCaughtUpToMillis;
        snapshot = buildSnapshot();
    }
}
