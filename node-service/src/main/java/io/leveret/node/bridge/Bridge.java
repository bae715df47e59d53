package io.leveret.node.bridge;

import io.leveret.model.Backoff;
import io.leveret.model.server.ConditionLog;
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

/**
 * Runs one bridge (a shovel, federation link or migration transfer) on this node, and reconnects it after failures:
 *
 * <pre>
 *  ┌──────────────────────────────────────────────────────────┐
 *  ▼                                                          │ after a pause
 * STARTING ──both ends are open──► RUNNING ──an end fails──► TERMINATED
 *                                     └──the last of a limited number of messages is confirmed──► done
 * </pre>
 *
 * The reconnect delay grows with consecutive failures. All state is owned by the bridge's own thread, because opening a
 * connection blocks.
 */
final class Bridge implements BridgeRun.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Bridge.class);
    private static final long MAX_DELAY_SECONDS = 60;
    private volatile BridgePlan plan;

    private final BridgeContext context;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final Runnable onCompleted;
    private final BlockingThread thread;
    private final BridgeProgress progress;
    private final Set<String> loggedWarnings = new HashSet<>();
    private final ConditionLog failureLog = new ConditionLog(LOG);
    /** The current connection attempt or session, or null if there is none. Written only by the bridge's thread. */
    private volatile @Nullable BridgeRun run;

    private @Nullable Cancellable reconnectTimer;
    private boolean isStopped;
    private int failureStreak;

    private final Runnable consumersGoneCallback = this::recheckDemand;

    /**
     * Creates a bridge. {@code timers} schedules reconnects, and {@code onCompleted} runs when the bridge has
     * transferred its configured number of messages.
     */
    Bridge(BridgePlan plan, BridgeContext context, NodeClock clock, SerialExecutor timers, Runnable onCompleted) {
        this.plan = plan;
        this.context = context;
        this.clock = clock;
        this.timers = timers;
        this.onCompleted = onCompleted;
        this.progress = new BridgeProgress(clock);
        this.thread = new BlockingThread("bridge", this::handleError);
    }

    @Override
    public BridgePlan plan() {
        return plan;
    }

    @Override
    public Runnable consumersGoneCallback() {
        return consumersGoneCallback;
    }

    /** Returns the bridge's status tracker. May be called from any thread. */
    BridgeProgress progress() {
        return progress;
    }

    void start() {
        thread.execute(this::open);
    }

    /** Applies an updated, compatible configuration without reconnecting. May be called from any thread. */
    void updatePlan(BridgePlan newPlan) {
        plan = newPlan;
        if (plan.source().spec() instanceof SourceSpec.FederatedExchange) {
            thread.execute(() -> {
                BridgeRun current = run;
                if (current != null) {
                    current.refreshBindings();
                }
            });
        }
    }

    /**
     * Closes the source and target, then runs the callback. A permanent stop also deletes a federated exchange's
     * upstream queue if so configured. May be called from any thread.
     */
    void stop(boolean isPermanent, Runnable onStopped) {
        thread.execute(() -> {
            isStopped = true;
            if (reconnectTimer != null) {
                reconnectTimer.cancel();
            }
            try {
                closeRun();
                if (isPermanent
                        && plan.source().spec() instanceof SourceSpec.FederatedExchange federated
                        && federated.isDeletedWithBridge()) {
                    deleteUpstreamQueue(federated);
                }
            } finally {
                onStopped.run();
            }
        });
        thread.close();
    }

    private void deleteUpstreamQueue(SourceSpec.FederatedExchange federated) {
        String reason = "";
        for (BrokerAddress address : plan.source().addresses()) {
            try {
                context.deleteUpstreamQueue(plan, federated, address);
                return;
            } catch (BridgeException e) {
                reason = address + ": " + e.getMessage();
            }
        }
        LOG.warn(
                "{} has stopped, but could not delete its queue '{}' on the remote broker: delete it there ({})",
                plan.displayName(),
                federated.queue(),
                reason);
    }

    private void open() {
        if (isStopped) {
            return;
        }
        progress.markStarting();
        BridgeRun newRun = new BridgeRun(this, context, clock, timers, thread, progress);
        run = newRun;
        try {
            newRun.open();
            failureLog.reset();
            newRun.checkComplete();
        } catch (BridgeException e) {
            onRunFailed(newRun, String.valueOf(e.getMessage()));
            progress.setIdle(e.isHarmless());
        }
    }

    private void recheckDemand() {
        BridgeRun current = run;
        if (current != null) {
            current.recheckDemand();
        }
    }

    private void closeRun() {
        BridgeRun lastRun = run;
        run = null;
        if (lastRun != null) {
            lastRun.close();
        }
    }

    /** Called when a task of this bridge has thrown on another thread. May be called from any thread. */
    void onUncaughtException(Throwable cause) {
        thread.execute(() -> handleError(cause));
    }

    private void handleError(Throwable cause) {
        LOG.error("{} failed unexpectedly", plan.displayName(), cause);
        BridgeRun current = run;
        if (current != null) {
            onRunFailed(current, FaultIsolation.describe(cause));
        }
    }

    @Override
    public void warnOnce(String warning) {
        if (loggedWarnings.add(warning)) {
            LOG.warn("{}: {}", plan.displayName(), warning);
        }
    }

    @Override
    public void onRunCompleted() {
        closeRun();
        isStopped = true;
        onCompleted.run();
    }

    @Override
    public void onRunFailed(BridgeRun failedRun, String reason) {
        if (failedRun != run || isStopped) {
            return;
        }
        failureStreak = failedRun.hasTransferred() ? 1 : failureStreak + 1;

        closeRun();
        progress.markTerminated(reason);
        int baseSeconds = plan.reconnectSeconds();
        if (baseSeconds == 0) {
            LOG.warn(
                    "{} has stopped, and will not reconnect because its reconnect delay is 0: {}",
                    plan.displayName(),
                    reason);
            return;
        }
        long delaySeconds = Math.max(baseSeconds, new Backoff(baseSeconds, MAX_DELAY_SECONDS).delay(failureStreak - 1));
        failureLog.report("{} has failed, and will reconnect: {}", plan.displayName(), reason);
        reconnectTimer = timers.schedule(() -> thread.execute(this::open), TimeUnit.SECONDS.toNanos(delaySeconds));
    }
}
