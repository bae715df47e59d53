package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A bridge that runs on this node:
 *
 * <pre>
 *  ┌──────────────────────────────────────────────────────────┐
 *  ▼                                                          │ after a pause
 * STARTING ──both ends are open──► RUNNING ──an end fails──► TERMINATED
 *                                     └──the last of a limited number of messages is confirmed──► done
 * </pre>
 *
 * The pauses after failures in a row get longer. All state belongs to the bridge's thread, because opening a connection
 * blocks.
 */
final class Bridge implements BridgeRun.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Bridge.class);
    private static final long PAUSE_SECONDS_MAX = 60;
    /** Set by {@link #goOn}. */
    private volatile BridgePlan plan;

    private final BridgeContext ends;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final Runnable whenDone;
    private final BlockingThread thread;
    private final BridgeProgress progress;
    private final Set<String> warnings = new HashSet<>();
    /** Written by the thread of this bridge. */
    private volatile @Nullable BridgeRun run;

    private @Nullable Cancellable retry;
    private boolean isStopped;
    private int failures;
    private @Nullable String lastReason;

    private final Runnable whenConsumersLeave = this::reviewDemand;

    /**
     * @param timers runs the timer of the next attempt
     * @param whenDone runs when a limited number of messages was moved: the bridge is of no more use
     */
    Bridge(BridgePlan plan, BridgeContext ends, NodeClock clock, SerialExecutor timers, Runnable whenDone) {
        this.plan = plan;
        this.ends = ends;
        this.clock = clock;
        this.timers = timers;
        this.whenDone = whenDone;
        this.progress = new BridgeProgress(clock);
        this.thread = new BlockingThread("bridge", this::broken);
    }

    @Override
    public BridgePlan plan() {
        return plan;
    }

    @Override
    public Runnable whenConsumersLeave() {
        return whenConsumersLeave;
    }

    /** Any thread. */
    BridgeProgress progress() {
        return progress;
    }

    void start() {
        thread.execute(this::open);
    }

    /** The definitions of this cluster have changed. Any thread. @param next continues the plan so far */
    void goOn(BridgePlan next) {
        plan = next;
        if (plan.from().place() instanceof SourceSpec.FederatedExchange) {
            thread.execute(() -> {
                BridgeRun current = run;
                if (current != null) {
                    current.refresh();
                }
            });
        }
    }

    /**
     * Closes both ends. Any thread.
     *
     * @param isForGood nobody wants the bridge any more, so nothing of it is left at its source
     * @param then runs when nothing moves any more
     */
    void stop(boolean isForGood, Runnable then) {
        thread.execute(() -> {
            isStopped = true;
            if (retry != null) {
                retry.cancel();
            }
            try {
                closeRun();
                if (isForGood
                        && plan.from().place() instanceof SourceSpec.FederatedExchange copy
                        && copy.isDeletedAtEnd()) {
                    deleteCopy(copy);
                }
            } finally {
                then.run();
            }
        });
        thread.close();
    }

    private void deleteCopy(SourceSpec.FederatedExchange copy) {
        String reason = "";
        for (BrokerAddress each : plan.from().addresses()) {
            try {
                ends.deleteCopy(plan, copy, each);
                return;
            } catch (BridgeException e) {
                reason = each + ": " + e.getMessage();
            }
        }
        LOG.warn(
                "{} has stopped, but could not delete its queue '{}' on the remote broker: delete it there ({})",
                plan.shown(),
                copy.queue(),
                reason);
    }

    private void open() {
        if (isStopped) {
            return;
        }
        progress.starting();
        BridgeRun next = new BridgeRun(this, ends, clock, timers, thread, progress);
        run = next;
        try {
            next.open();
            lastReason = null;
            next.checkComplete();
        } catch (BridgeException e) {
            failed(next, String.valueOf(e.getMessage()));
            progress.idle(e.isHarmless());
        }
    }

    private void reviewDemand() {
        BridgeRun current = run;
        if (current != null) {
            current.reviewDemand();
        }
    }

    private void closeRun() {
        BridgeRun last = run;
        run = null;
        if (last != null) {
            last.close();
        }
    }

    /** A task of this bridge has thrown on another thread. Any thread. */
    void threw(Throwable cause) {
        thread.execute(() -> broken(cause));
    }

    private void broken(Throwable cause) {
        LOG.error("{} failed unexpectedly", plan.shown(), cause);
        BridgeRun current = run;
        if (current != null) {
            failed(current, FaultIsolation.reason(cause));
        }
    }

    @Override
    public void warnOnce(String fault) {
        if (warnings.add(fault)) {
            LOG.warn("{}: {}", plan.shown(), fault);
        }
    }

    @Override
    public void completed() {
        closeRun();
        isStopped = true;
        whenDone.run();
    }

    @Override
    public void failed(BridgeRun failed, String reason) {
        if (failed != run || isStopped) {
            return;
        }
        failures = failed.hasMoved() ? 1 : failures + 1;
        boolean isKnown = reason.equals(lastReason);
        lastReason = reason;
        closeRun();
        progress.terminated(reason);
        int first = plan.reconnectSeconds();
        if (first == 0) {
            LOG.warn(
                    "{} has stopped, and will not reconnect because its reconnect delay is 0: {}",
                    plan.shown(),
                    reason);
            return;
        }
        long seconds = Math.max(first, Math.min(PAUSE_SECONDS_MAX, (long) first << Math.min(failures - 1, 6)));
        // A reason that lasts is logged once, because thousands of bridges may try again every minute.
        LOG.atLevel(isKnown ? Level.DEBUG : Level.WARN).log("{} reconnects in {} s: {}", plan.shown(), seconds, reason);
        retry = timers.schedule(() -> thread.execute(this::open), TimeUnit.SECONDS.toNanos(seconds));
    }
}
