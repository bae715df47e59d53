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
     * @param from the address in use; null when it does not run
     * @param moved messages since this node runs the bridge
     * @param movedAtMillis when the last one was moved; 0: none was
     * @param unroutable messages that no queue of the target got
     * @param isIdle there is nothing to move: no consumer waits, or the source queue does not exist
     * @param left messages that are not moved yet; negative unless the source has copies of publishes
     * @param upToMillis what was published until this time, since 1970, has been moved; 0: not known
     */
    public record Snapshot(
            State state,
            long sinceMillis,
            @Nullable String reason,
            @Nullable BrokerAddress from,
            @Nullable BrokerAddress to,
            boolean isBlocked,
            long moved,
            long movedAtMillis,
            long unroutable,
            boolean isIdle,
            long left,
            long upToMillis) {
        /** Whether the last attempt has failed, and somebody should look. */
        public boolean isDown() {
            return state != State.RUNNING && reason != null && !isIdle;
        }

        /** When this state began, in UTC, as the API writes times. */
        public String since() {
            return TIMES.format(Instant.ofEpochMilli(sinceMillis));
        }

        /** When the last message was moved, in UTC; null when none was. */
        public @Nullable String lastMoved() {
            return movedAtMillis == 0 ? null : TIMES.format(Instant.ofEpochMilli(movedAtMillis));
        }
    }

    private static final DateTimeFormatter TIMES =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final NodeClock clock;
    private State state = State.STARTING;
    private long sinceMillis;
    private @Nullable String reason;
    private @Nullable BrokerAddress from;
    private @Nullable BrokerAddress to;
    private boolean isBlocked;
    private long moved;
    private long movedAtMillis;
    private long unroutable;
    private boolean isIdle;
    private long left = -1;
    private long upToMillis;
    private @Nullable String heldUpBy;
    private volatile int held;
    private volatile Snapshot now;

    BridgeProgress(NodeClock clock) {
        this.clock = clock;
        this.sinceMillis = clock.currentTimeMillis();
        this.now = snapshot();
    }

    private Snapshot snapshot() {
        return new Snapshot(
                state,
                sinceMillis,
                heldUpBy == null ? reason : heldUpBy,
                from,
                to,
                isBlocked || heldUpBy != null,
                moved,
                movedAtMillis,
                unroutable,
                isIdle,
                left,
                upToMillis);
    }

    Snapshot now() {
        return now;
    }

    void starting() {
        boolean wasIdle = state == State.TERMINATED && isIdle;
        enter(State.STARTING, reason, null, null);
        idle(wasIdle);
    }

    /** @param fault what does not work although the bridge runs; null: all does */
    void running(BrokerAddress newFrom, BrokerAddress newTo, @Nullable String fault) {
        enter(State.RUNNING, fault, newFrom, newTo);
    }

    void terminated(String why) {
        enter(State.TERMINATED, why, null, null);
    }

    private void enter(
            State newState, @Nullable String why, @Nullable BrokerAddress newFrom, @Nullable BrokerAddress newTo) {
        state = newState;
        sinceMillis = clock.currentTimeMillis();
        reason = why;
        from = newFrom;
        to = newTo;
        isBlocked = false;
        heldUpBy = null;
        held = 0;
        isIdle = false;
        now = snapshot();
    }

    /** @param fault as for {@link #running} */
    void fault(@Nullable String fault) {
        reason = fault;
        now = snapshot();
    }

    void blocked(boolean isBlockedNow) {
        isBlocked = isBlockedNow;
        now = snapshot();
    }

    /** @param why no message can move now; null when they can again */
    void heldUp(@Nullable String why) {
        heldUpBy = why;
        now = snapshot();
    }

    /** @param count messages that the source has delivered, and still has */
    void held(int count) {
        held = count;
    }

    int held() {
        return held;
    }

    void idle(boolean isIdleNow) {
        isIdle = isIdleNow;
        now = snapshot();
    }

    void moved(int count) {
        moved += count;
        movedAtMillis = clock.currentTimeMillis();
        now = snapshot();
    }

    void unroutable() {
        unroutable++;
        now = snapshot();
    }

    /** @param newUpToMillis 0: as before */
    void behind(long newLeft, long newUpToMillis) {
        left = newLeft;
        upToMillis = newUpToMillis == 0 ? upToMillis : newUpToMillis;
        now = snapshot();
    }
}
