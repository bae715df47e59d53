package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.runtime.NodeClock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How a bridge is doing. Its thread writes, any thread reads. */
public final class BridgeProgress {
    /** The words of the API. */
    public enum State {
        STARTING,
        RUNNING,
        TERMINATED
    }

    /**
     * One moment.
     *
     * @param sinceMillis when this state began, since 1970
     * @param reason why the bridge does not run, or what does not work although it runs; null when all is well
     * @param source the address in use; null when it does not run
     * @param transferred messages since this node runs the bridge
     * @param lastTransferMillis when the last one was moved; 0: none was
     * @param unroutable messages that no queue of the target got
     * @param isIdle there is nothing to move: no consumer waits, or the source queue does not exist
     * @param remaining messages that are not moved yet; negative unless the source has copies of publishes
     * @param caughtUpToMillis what was published until this time, since 1970, has been moved; 0: not known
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
            long caughtUpToMillis) {
        /** Whether the last attempt has failed, and somebody should look. */
        public boolean isDown() {
            return state != State.RUNNING && reason != null && !isIdle;
        }

        /** When this state began, in UTC, as the API writes times. */
        public String since() {
            return TIME_FORMAT.format(Instant.ofEpochMilli(sinceMillis));
        }

        /** When the last message was moved, in UTC; null when none was. */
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
    private @Nullable String stallReason;
    private volatile int unackedCount;
    private volatile Snapshot currentSnapshot;

    BridgeProgress(NodeClock clock) {
        this.clock = clock;
        this.sinceMillis = clock.currentTimeMillis();
        this.currentSnapshot = buildSnapshot();
    }

    private Snapshot buildSnapshot() {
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
                caughtUpToMillis);
    }

    Snapshot currentSnapshot() {
        return currentSnapshot;
    }

    void markStarting() {
        boolean wasIdle = state == State.TERMINATED && isIdle;
        transitionTo(State.STARTING, reason, null, null);
        setIdle(wasIdle);
    }

    /** @param problem what does not work although the bridge runs; null: all does */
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
        currentSnapshot = buildSnapshot();
    }

    /** @param problem as for {@link #markRunning} */
    void setProblem(@Nullable String problem) {
        reason = problem;
        currentSnapshot = buildSnapshot();
    }

    void setBlocked(boolean blocked) {
        isBlocked = blocked;
        currentSnapshot = buildSnapshot();
    }

    /** @param newReason no message can move now; null when they can again */
    void setStallReason(@Nullable String newReason) {
        stallReason = newReason;
        currentSnapshot = buildSnapshot();
    }

    /** @param count messages that the source has delivered, and still has */
    void unackedCount(int count) {
        unackedCount = count;
    }

    int unackedCount() {
        return unackedCount;
    }

    void setIdle(boolean idle) {
        isIdle = idle;
        currentSnapshot = buildSnapshot();
    }

    void recordTransferred(int count) {
        transferred += count;
        lastTransferMillis = clock.currentTimeMillis();
        currentSnapshot = buildSnapshot();
    }

    void recordUnroutable() {
        unroutable++;
        currentSnapshot = buildSnapshot();
    }

    /** @param newCaughtUpToMillis 0: as before */
    void updateLag(long newRemaining, long newCaughtUpToMillis) {
        remaining = newRemaining;
        caughtUpToMillis = newCaughtUpToMillis == 0 ? caughtUpToMillis : newCaughtUpToMillis;
        currentSnapshot = buildSnapshot();
    }
}
