package io.leveret.node.bridge;

import io.leveret.model.Backoff;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.bridge.plan.AckMode;
import io.leveret.node.bridge.plan.BridgeEndpoints;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.MessageTransformer;
import io.leveret.node.bridge.plan.SourceMessage;
import io.leveret.node.bridge.plan.SourceSettings;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a bridge, from opening its source and target until the first failure. Owned by the bridge's thread. */
final class BridgeRun implements Source.Listener, Target.Listener, Transfer.Actions {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeRun.class);
    private static final long MAX_RETRY_SECONDS = 60;
    /** Interval for polling the target queue's demand while it has consumers. Otherwise the idle interval applies. */
    private static final long DEMAND_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Initial backoff for republishing a refused message. It doubles up to one minute, or up to one second if the
     * target reports that a retry is cheap and causes no duplicates.
     */
    private static final long INITIAL_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long a bridge may wait for memory before it is reported as stalled. */
    private static final long STARVATION_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Interval between imports of the source cluster's definitions. After a failure, the retry interval applies. */
    private static final int IMPORT_INTERVAL_SECONDS = 10;

    private static final int IMPORT_RETRY_SECONDS = 60;

    /** Callbacks to the {@link Bridge}, which outlives its individual runs (connection attempts). */
    interface Owner {
        /** Returns the bridge's current configuration. May be called from any thread. */
        BridgePlan plan();

        /**
         * Returns the callback for when the target queue loses its last consumer. All runs share one instance, because
         * the queue retains it. Thread-safe.
         */
        Runnable consumersGoneCallback();

        /** Logs a warning about the bridge's URIs, unless it was already logged before a reconnect. */
        void warnOnce(String warning);

        /** Called when a run (one connection attempt) of the bridge fails. Closes the run if it is still open. */
        void onRunFailed(BridgeRun failedRun, String reason);

        /** Called when the bridge has reached its message limit and all messages are confirmed. Closes this run. */
        void onRunCompleted();
    }

    private interface ConnectAttempt {
        void connect(BrokerAddress address) throws BridgeException;
    }

    private final Owner owner;
    private final ConditionLog stallLog = new ConditionLog(LOG);
    private final BridgeContext context;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final BlockingThread thread;
    private final BridgeProgress progress;
    private final DemandRule demandRule;
    private final LagTracker lag = new LagTracker();
    private @Nullable Source source;
    private @Nullable Target target;
    private @Nullable MessageTransformer transformer;
    private volatile @Nullable Transfer transfer;
    private boolean isPaused;
    private volatile boolean isClosed;

    /** A warning about the bridge's URIs, shown in its status unless there is a more serious problem. */
    private @Nullable String uriWarning;

    private boolean hasTransferred;
    private int consecutiveRefusals;
    /** Incremented whenever a wait for memory starts or ends, to invalidate older timers. */
    private long starvationSequence;

    private boolean isStarvationReported;
    /** Number of messages received before the last definitions import, which has thus created their queues. */
    private long receivedBeforeImport;

    private int secondsUntilImport = IMPORT_INTERVAL_SECONDS;

    BridgeRun(
            Owner owner,
            BridgeContext context,
            NodeClock clock,
            SerialExecutor timers,
            BlockingThread thread,
            BridgeProgress progress) {
        this.owner = owner;
        this.context = context;
        this.clock = clock;
        this.timers = timers;
        this.thread = thread;
        this.progress = progress;
        this.demandRule = new DemandRule(owner.plan().source().prefetch());
        this.isPaused = owner.plan().source().isOnDemand();
    }

    private BridgePlan plan() {
        return owner.plan();
    }

    boolean hasTransferred() {
        return hasTransferred;
    }

    /** Called when the desired bindings at the source may have changed. */
    void refreshBindings() {
        if (transfer != null) {
            Objects.requireNonNull(source).refreshBindings();
        }
    }

    /** Checks again whether consumers of the target queue need messages. May be called from any thread. */
    void recheckDemand() {
        if (transfer != null) {
            pollDemand(false);
        }
    }

    void open() throws BridgeException {
        checkPermissions();
        String error = importDefinitions();
        BrokerAddress targetAddress = connectToAny(plan().target().addresses(), address -> {
            target = context.createTarget(plan(), address);
            target.open(this);
        });
        Source.OpenResult[] opened = new Source.OpenResult[1];
        BrokerAddress sourceAddress = connectToAny(plan().source().addresses(), address -> {
            source = context.createSource(plan(), address);
            opened[0] = source.open(this, isPaused);
        });
        // Deliveries are queued to this thread, so none is processed before the fields below are initialised.
        transformer = plan().transformer(new BridgeEndpoints(
                context.clusterName(), sourceAddress, opened[0].clusterName(), targetAddress));
        long limit = plan().source().messageLimit();
        transfer = new Transfer(
                plan().ackMode(), limit == SourceSettings.QUEUE_LENGTH ? opened[0].messageCount() : limit, this);

        LOG.info("{} is running, from {} to {}", plan().displayName(), sourceAddress, targetAddress);
        uriWarning = checkUris(sourceAddress, targetAddress);
        progress.markRunning(sourceAddress, targetAddress, error == null ? uriWarning : error);
        if (isPaused) {
            progress.setIdle(true);
            pollDemand(true);
        }
        if (plan().source().spec() instanceof SourceSpec.Queue queue && queue.isStandby()) {
            measureLag();
        }
    }

    /** Logs and returns any problems with the URIs that do not prevent the bridge from running. */
    private @Nullable String checkUris(BrokerAddress sourceAddress, BrokerAddress targetAddress) {
        List<String> ignored = Stream.concat(
                        sourceAddress.ignoredOptions().stream(), targetAddress.ignoredOptions().stream())
                .distinct()
                .toList();
        List<String> warnings = new ArrayList<>();
        if (!ignored.isEmpty()) {
            warnings.add("the URI has an invalid " + String.join(" and ", ignored) + ", which is ignored");
        }
        BrokerAddress.unverifiedTlsWarning(Stream.of(sourceAddress, targetAddress))
                .ifPresent(warnings::add);
        if (warnings.isEmpty()) {
            return null;
        }
        String warning = String.join("; ", warnings);
        owner.warnOnce(warning);
        return warning;
    }

    private void checkPermissions() throws BridgeException {
        String refusal = context.refusalReason(plan());
        if (refusal != null) {
            throw new BridgeException(refusal);
        }
    }

    /** Imports the definitions if required, and returns the failure reason or null. Failures are not fatal. */
    private @Nullable String importDefinitions() {
        receivedBeforeImport = lag.receivedCount();
        String error = context.importDefinitions(plan());
        return error == null ? null : "definition sync failed: " + error;
    }

    @Override
    public boolean refreshDefinitionsFor(long tag) {
        if (plan().definitionsApi() == null || tag <= receivedBeforeImport) {
            return false;
        }
        String error = importDefinitions();
        if (error != null) {
            // Fail, so that the message stays at the source: without the import, its queue may be missing here.
            onFailure(error);
        }
        return error == null;
    }

    /** Updates the lag, and periodically imports the definitions. Runs on the bridge's thread once a second. */
    private void measureLag() {
        try {
            checkPermissions();
            long now = clock.currentTimeMillis();
            long backlog = Objects.requireNonNull(source).readyCount() + source.spooledCount();
            progress.updateLag(backlog + lag.inFlightCount(), lag.sample(now, backlog));
            if (--secondsUntilImport == 0) {
                String error = importDefinitions();
                progress.setProblem(error == null ? uriWarning : error);
                secondsUntilImport = error == null ? IMPORT_INTERVAL_SECONDS : IMPORT_RETRY_SECONDS;
            }
            timers.schedule(() -> submit(active -> measureLag()), LAG_INTERVAL_NANOS);
        } catch (BridgeException e) {
            onFailure(String.valueOf(e.getMessage()));
        }
    }

    /** Tries the addresses in random order, and returns the first that works. */
    private BrokerAddress connectToAny(List<BrokerAddress> addresses, ConnectAttempt attempt) throws BridgeException {
        BridgeException lastError = new BridgeException("no URI is configured");
        for (BrokerAddress address : context.shuffled(addresses)) {
            try {
                attempt.connect(address);
                return address;
            } catch (BridgeException e) {
                lastError = new BridgeException(address + ": " + e.getMessage(), e.isHarmless());
            }
        }
        throw lastError;
    }

    void close() {
        isClosed = true;
        if (source != null) {
            source.close();
        }
        if (target != null) {
            target.close();
        }
    }

    /** Polls whether the target queue needs messages. Uses timers, so that an idle bridge needs no thread. */
    private void pollDemand(boolean isRepeating) {
        Target current = Objects.requireNonNull(target);
        current.queryDemand(owner.consumersGoneCallback())
                .whenComplete((demand, failure) -> timers.execute(() -> {
                    if (!isClosed && failure == null) {
                        applyDemand(demand);
                    }
                    if (!isClosed && isRepeating) {
                        boolean isIdle = failure != null || demand.consumers() == 0;
                        timers.schedule(() -> pollDemand(true), isIdle ? IDLE_POLL_NANOS : DEMAND_POLL_NANOS);
                    }
                }));
    }

    /** Pauses or resumes the source depending on whether the target needs messages. Runs on the timer executor. */
    private void applyDemand(QueueDemand demand) {
        boolean shouldPause = !demandRule.update(demand) && !plan().isDraining() && !wouldPauseDeleteQueue();
        if (shouldPause != isPaused) {
            isPaused = shouldPause;
            submit(active -> {
                progress.setIdle(shouldPause);
                Objects.requireNonNull(source).setPaused(shouldPause);
            });
        }
    }

    /** Returns whether the source is an auto-delete queue, which pausing would delete by cancelling the consumer. */
    private boolean wouldPauseDeleteQueue() {
        return !isPaused && plan().source().spec() instanceof SourceSpec.ExistingQueue queue && queue.isAutoDelete();
    }

    /** Runs the task on the bridge's thread, unless this run is closed. */
    private void submit(Consumer<Transfer> task) {
        thread.execute(() -> {
            Transfer current = transfer;
            if (!isClosed && current != null) {
                task.accept(current);
                progress.setUnackedCount(
                        current.unackedCount() + Objects.requireNonNull(source).spooledCount());
                checkComplete();
            }
        });
    }

    void checkComplete() {
        if (!isClosed
                && transfer != null
                && transfer.isComplete()
                && (plan().ackMode() == AckMode.ON_CONFIRM
                        || !Objects.requireNonNull(target).hasUnsent())) {
            LOG.info("{} has moved all {} messages", plan().displayName(), transfer.publishedCount());
            owner.onRunCompleted();
        }
    }

    @Override
    public void onMessage(SourceMessage message) {
        submit(active -> {
            String refusal = context.refusalReason(plan());
            if (refusal != null) {
                owner.onRunFailed(this, refusal);
                return;
            }
            lag.recordReceived();
            active.onMessage(message);
        });
    }

    @Override
    public void onUndeliverable(long tag, String reason) {
        submit(active -> {
            if (!active.isStuck()) {
                reportStall("a message cannot be transferred, and blocks those behind it: " + reason);
            }
            active.onUndeliverable(tag);
        });
    }

    @Override
    public void onStarvationChanged(boolean isStarved) {
        submit(active -> {
            long sequence = ++starvationSequence;
            if (isStarved) {
                timers.schedule(() -> submit(ignored -> reportStarvation(sequence)), STARVATION_NANOS);
            } else if (isStarvationReported && !active.isStuck()) {
                isStarvationReported = false;
                clearStall();
            }
        });
    }

    private void reportStarvation(long sequence) {
        if (sequence == starvationSequence) {
            isStarvationReported = true;
            reportStall(
                    "other shovels and links hold all memory that this node has for them: unblock those, or raise -Xmx");
        }
    }

    @Override
    public void runLater(Runnable task) {
        submit(active -> task.run());
    }

    @Override
    public void onWritable() {
        if (plan().ackMode() != AckMode.ON_CONFIRM) {
            submit(Transfer::publishPending);
        }
    }

    @Override
    public boolean isWritable() {
        return plan().ackMode() == AckMode.ON_CONFIRM
                || Objects.requireNonNull(target).isWritable();
    }

    @Override
    public void onConfirmed(List<Long> tags) {
        submit(active -> {
            recordTransferred(active.onConfirmed(tags));
            if (consecutiveRefusals > 0 && !active.isAwaitingRetry()) {
                consecutiveRefusals = 0;
                if (!active.isStuck()) {
                    clearStall();
                }
            }
        });
    }

    @Override
    public void onRefused(List<Long> tags, String reason, boolean isRetryCheap) {
        submit(active -> {
            if (plan().ackMode() != AckMode.ON_CONFIRM) {
                // The message is already acked at the source. Fail the run, or later messages would be lost too.
                owner.onRunFailed(this, reason);
            } else if (active.onRefused(tags)) {
                long maxDelayNanos = TimeUnit.SECONDS.toNanos(isRetryCheap ? 1 : MAX_RETRY_SECONDS);
                long delayNanos = new Backoff(INITIAL_RETRY_NANOS, maxDelayNanos).delay(consecutiveRefusals++);
                timers.schedule(() -> submit(Transfer::retry), delayNanos);
                if (!active.isStuck()) {
                    reportStall(reason);
                }
            }
        });
    }

    private void reportStall(String reason) {
        stallLog.report("{} is blocked: {}", plan().displayName(), reason);
        progress.setStallReason(reason);
    }

    private void clearStall() {
        stallLog.resolve("{} is no longer blocked", plan().displayName());
        progress.setStallReason(null);
    }

    private void recordTransferred(int count) {
        if (count > 0) {
            hasTransferred = true;
            lag.recordTransferred(count);
            progress.recordTransferred(count);
            context.recordTransferred(count);
        }
    }

    @Override
    public void onUnroutable() {
        submit(active -> {
            if (plan().target().queue() == null) {
                progress.recordUnroutable();
            } else {
                owner.onRunFailed(this, "destination queue '" + plan().target().queue() + "' no longer exists");
            }
        });
    }

    @Override
    public void onBlockedChanged(boolean isBlocked) {
        submit(active -> {
            progress.setBlocked(isBlocked);
            active.setBlocked(isBlocked);
        });
    }

    @Override
    public void onFailure(String reason) {
        thread.execute(() -> owner.onRunFailed(this, reason));
    }

    @Override
    public void publish(SourceMessage message) {
        Message transformed = Objects.requireNonNull(transformer).transform(message, clock.currentTimeMillis());
        if (transformed == null) {
            submit(active -> active.onConfirmed(List.of(message.tag())));
            return;
        }
        Objects.requireNonNull(target).publish(message.tag(), transformed, message.isRedelivered());
        if (plan().ackMode() != AckMode.ON_CONFIRM) {
            recordTransferred(1);
        }
    }

    @Override
    public void acknowledge(long tag, boolean isMultiple) {
        Objects.requireNonNull(source).acknowledge(tag, isMultiple);
    }
}
