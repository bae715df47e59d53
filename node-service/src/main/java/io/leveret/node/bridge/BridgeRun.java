package io.leveret.node.bridge;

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

/** Both ends of a bridge, from their opening to the first failure. All state belongs to the bridge's thread. */
final class BridgeRun implements Source.Listener, Target.Listener, Transfer.Actions {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeRun.class);
    private static final long MAX_RETRY_SECONDS = 60;
    /** How often a bridge that works on demand looks for waiting consumers: while there are some, and else. */
    private static final long DEMAND_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The pause before a refused message is published again doubles from this, up to a second or a minute. */
    private static final long INITIAL_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A wait for memory is shown when it has lasted this long. */
    private static final long STARVATION_THRESHOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Definitions are compared with those of the source every so many seconds, and after a failure less often. */
    private static final int IMPORT_INTERVAL_SECONDS = 10;

    private static final int IMPORT_RETRY_SECONDS = 60;

    /** The bridge, which outlasts its runs. */
    interface Owner {
        /** Any thread. */
        BridgePlan plan();

        /** The same object for all runs, because the target queue keeps it. Any thread. */
        Runnable consumersGoneCallback();

        /** Logs a fault of the URIs, unless an earlier run had the same. */
        void warnOnce(String warning);

        /** Closes the run, unless that has happened. */
        void onRunFailed(BridgeRun failedRun, String reason);

        /** The last of a limited number of messages is confirmed. Closes the run. */
        void onRunCompleted();
    }

    private interface ConnectAttempt {
        void connect(BrokerAddress address) throws BridgeException;
    }

    private final Owner owner;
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
    private @Nullable String loggedStallReason;
    /** Shown while nothing worse is wrong. */
    private @Nullable String uriWarning;

    private boolean hasTransferred;
    private int consecutiveRefusals;
    /** Counts the beginnings and ends of waits for memory. */
    private long starvationSequence;

    private boolean isStarvationReported;
    /** So many messages had come when definitions were read at the source: these have their queues. */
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

    /** The bindings that the source should have may have changed. */
    void refreshBindings() {
        if (transfer != null) {
            Objects.requireNonNull(source).refreshBindings();
        }
    }

    /** Any thread. */
    void recheckDemand() {
        if (transfer != null) {
            pollDemand(false);
        }
    }

    void open() throws BridgeException {
        checkPermissions();
        String importError = importDefinitions();
        BrokerAddress targetAddress = connectToAny(plan().target().addresses(), address -> {
            target = context.createTarget(plan(), address);
            target.open(this);
        });
        Source.OpenResult[] opened = new Source.OpenResult[1];
        BrokerAddress sourceAddress = connectToAny(plan().source().addresses(), address -> {
            source = context.createSource(plan(), address);
            opened[0] = source.open(this, isPaused);
        });
        // Deliveries wait for this thread, so they find the transfer.
        transformer = plan().transformer(new BridgeEndpoints(
                context.clusterName(), sourceAddress, opened[0].clusterName(), targetAddress));
        long messageLimit = plan().source().messageLimit();
        transfer = new Transfer(
                plan().ackMode(),
                messageLimit == SourceSettings.QUEUE_LENGTH ? opened[0].messageCount() : messageLimit,
                this);

        LOG.info("{} is running, from {} to {}", plan().displayName(), sourceAddress, targetAddress);
        uriWarning = checkUris(sourceAddress, targetAddress);
        progress.markRunning(sourceAddress, targetAddress, importError == null ? uriWarning : importError);
        if (isPaused) {
            progress.setIdle(true);
            pollDemand(true);
        }
        if (plan().source().spec() instanceof SourceSpec.Queue queue && queue.isStandby()) {
            measureLag();
        }
    }

    /** What is wrong with the URIs of a bridge that runs nevertheless. */
    private @Nullable String checkUris(BrokerAddress sourceAddress, BrokerAddress targetAddress) {
        List<String> ignoredOptions = Stream.concat(
                        sourceAddress.ignoredOptions().stream(), targetAddress.ignoredOptions().stream())
                .distinct()
                .toList();
        List<String> warnings = new ArrayList<>();
        if (!ignoredOptions.isEmpty()) {
            warnings.add("the URI has an invalid " + String.join(" and ", ignoredOptions) + ", which is ignored");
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

    /** @return why definitions do not follow; null when they do, or need not. Messages go on in any case */
    private @Nullable String importDefinitions() {
        receivedBeforeImport = lag.receivedCount();
        String importError = context.importDefinitions(plan());
        return importError == null ? null : "definition sync failed: " + importError;
    }

    @Override
    public boolean refreshDefinitionsFor(long tag) {
        if (plan().definitionsApi() == null || tag <= receivedBeforeImport) {
            return false;
        }
        String importError = importDefinitions();
        if (importError != null) {
            // The message stays at its source until it is known whether its queue exists.
            onFailure(importError);
        }
        return importError == null;
    }

    /** Runs on the bridge's thread, once a second. */
    private void measureLag() {
        try {
            checkPermissions();
            long now = clock.currentTimeMillis();
            long backlog = Objects.requireNonNull(source).readyCount() + source.spooledCount();
            progress.updateLag(backlog + lag.inFlightCount(), lag.sample(now, backlog));
            if (--secondsUntilImport == 0) {
                String importError = importDefinitions();
                progress.setProblem(importError == null ? uriWarning : importError);
                secondsUntilImport = importError == null ? IMPORT_INTERVAL_SECONDS : IMPORT_RETRY_SECONDS;
            }
            timers.schedule(() -> runOnBridgeThread(activeTransfer -> measureLag()), LAG_INTERVAL_NANOS);
        } catch (BridgeException e) {
            onFailure(String.valueOf(e.getMessage()));
        }
    }

    /** Tries the addresses one after the other. @return the first that works */
    private BrokerAddress connectToAny(List<BrokerAddress> addresses, ConnectAttempt attempt) throws BridgeException {
        BridgeException lastFailure = new BridgeException("no URI is configured");
        for (BrokerAddress address : context.shuffled(addresses)) {
            try {
                attempt.connect(address);
                return address;
            } catch (BridgeException e) {
                lastFailure = new BridgeException(address + ": " + e.getMessage(), e.isHarmless());
            }
        }
        throw lastFailure;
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

    /** Asks without this bridge's thread, which exists only while there is something to do. */
    private void pollDemand(boolean isRepeating) {
        Target currentTarget = Objects.requireNonNull(target);
        currentTarget
                .queryDemand(owner.consumersGoneCallback())
                .whenComplete((queueDemand, failure) -> timers.execute(() -> {
                    if (!isClosed && failure == null) {
                        applyDemand(queueDemand);
                    }
                    if (!isClosed && isRepeating) {
                        boolean isIdle = failure != null || queueDemand.consumers() == 0;
                        timers.schedule(() -> pollDemand(true), isIdle ? IDLE_POLL_NANOS : DEMAND_POLL_NANOS);
                    }
                }));
    }

    /** On the executor of the timers. */
    private void applyDemand(QueueDemand queueDemand) {
        boolean shouldPause = !demandRule.update(queueDemand) && !plan().isDraining() && !wouldPauseDeleteQueue();
        if (shouldPause != isPaused) {
            isPaused = shouldPause;
            runOnBridgeThread(activeTransfer -> {
                progress.setIdle(shouldPause);
                Objects.requireNonNull(source).setPaused(shouldPause);
            });
        }
    }

    /** A pause ends the consumer, and an auto-delete queue would be deleted with its last one. */
    private boolean wouldPauseDeleteQueue() {
        return !isPaused && plan().source().spec() instanceof SourceSpec.ExistingQueue queue && queue.isAutoDelete();
    }

    /** Runs the task on the bridge's thread, unless this run has ended. */
    private void runOnBridgeThread(Consumer<Transfer> task) {
        thread.execute(() -> {
            Transfer current = transfer;
            if (!isClosed && current != null) {
                task.accept(current);
                progress.unackedCount(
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
        runOnBridgeThread(activeTransfer -> {
            String refusal = context.refusalReason(plan());
            if (refusal != null) {
                owner.onRunFailed(this, refusal);
                return;
            }
            lag.recordReceived();
            activeTransfer.onMessage(message);
        });
    }

    @Override
    public void onUndeliverable(long tag, String reason) {
        runOnBridgeThread(activeTransfer -> {
            if (!activeTransfer.isStuck()) {
                reportStall("a message cannot be transferred, and blocks those behind it: " + reason);
            }
            activeTransfer.onUndeliverable(tag);
        });
    }

    @Override
    public void onStarvationChanged(boolean isStarved) {
        runOnBridgeThread(activeTransfer -> {
            long sequence = ++starvationSequence;
            if (isStarved) {
                timers.schedule(
                        () -> runOnBridgeThread(ignored -> reportStarvation(sequence)), STARVATION_THRESHOLD_NANOS);
            } else if (isStarvationReported && !activeTransfer.isStuck()) {
                isStarvationReported = false;
                progress.setStallReason(null);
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
        runOnBridgeThread(activeTransfer -> task.run());
    }

    @Override
    public void onWritable() {
        if (plan().ackMode() != AckMode.ON_CONFIRM) {
            runOnBridgeThread(Transfer::publishPending);
        }
    }

    @Override
    public boolean isWritable() {
        return plan().ackMode() == AckMode.ON_CONFIRM
                || Objects.requireNonNull(target).isWritable();
    }

    @Override
    public void onConfirmed(List<Long> tags) {
        runOnBridgeThread(activeTransfer -> {
            recordTransferred(activeTransfer.onConfirmed(tags));
            if (consecutiveRefusals > 0 && !activeTransfer.isAwaitingRetry()) {
                consecutiveRefusals = 0;
                if (!activeTransfer.isStuck()) {
                    progress.setStallReason(null);
                }
            }
        });
    }

    @Override
    public void onRefused(List<Long> tags, String reason, boolean isRetryCheap) {
        runOnBridgeThread(activeTransfer -> {
            if (plan().ackMode() != AckMode.ON_CONFIRM) {
                // The message has left its source, and so would all after it.
                owner.onRunFailed(this, reason);
            } else if (activeTransfer.onRefused(tags)) {
                long maxDelayNanos = TimeUnit.SECONDS.toNanos(isRetryCheap ? 1 : MAX_RETRY_SECONDS);
                long delayNanos = Math.min(maxDelayNanos, INITIAL_RETRY_NANOS << Math.min(consecutiveRefusals++, 20));
                timers.schedule(() -> runOnBridgeThread(Transfer::retry), delayNanos);
                if (!activeTransfer.isStuck()) {
                    reportStall(reason);
                }
            }
        });
    }

    private void reportStall(String reason) {
        if (!reason.equals(loggedStallReason)) {
            loggedStallReason = reason;
            LOG.warn("{} is blocked: {}", plan().displayName(), reason);
        }
        progress.setStallReason(reason);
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
        runOnBridgeThread(activeTransfer -> {
            if (plan().target().queue() == null) {
                progress.recordUnroutable();
            } else {
                owner.onRunFailed(this, "destination queue '" + plan().target().queue() + "' no longer exists");
            }
        });
    }

    @Override
    public void onBlockedChanged(boolean isBlocked) {
        runOnBridgeThread(activeTransfer -> {
            progress.setBlocked(isBlocked);
            activeTransfer.setBlocked(isBlocked);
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
            runOnBridgeThread(activeTransfer -> activeTransfer.onConfirmed(List.of(message.tag())));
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
