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
    private static final long RETRY_SECONDS_MAX = 60;
    /** How often a bridge that works on demand looks for waiting consumers: while there are some, and else. */
    private static final long DEMAND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The pause before a refused message is published again doubles from this, up to a second or a minute. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A wait for memory is shown when it has lasted this long. */
    private static final long STARVED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Definitions are compared with those of the source every so many seconds, and after a failure less often. */
    private static final int DEFINITIONS_SECONDS = 10;

    private static final int DEFINITIONS_SECONDS_MAX = 60;

    /** The bridge, which outlasts its runs. */
    interface Owner {
        /** Any thread. */
        BridgePlan plan();

        /** The same object for all runs, because the target queue keeps it. Any thread. */
        Runnable whenConsumersLeave();

        /** Logs a fault of the URIs, unless an earlier run had the same. */
        void warnOnce(String fault);

        /** Closes the run, unless that has happened. */
        void failed(BridgeRun failed, String reason);

        /** The last of a limited number of messages is confirmed. Closes the run. */
        void completed();
    }

    private interface ConnectAttempt {
        void with(BrokerAddress address) throws BridgeException;
    }

    private final Owner owner;
    private final BridgeContext ends;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final BlockingThread thread;
    private final BridgeProgress progress;
    private final DemandRule demand;
    private final LagTracker lag = new LagTracker();
    private @Nullable Source source;
    private @Nullable Target target;
    private @Nullable MessageTransformer stamp;
    private volatile @Nullable Transfer transfer;
    private boolean isPaused;
    private volatile boolean isClosed;
    private @Nullable String heldUpFor;
    /** Shown while nothing worse is wrong. */
    private @Nullable String notice;

    private boolean hasMoved;
    private int refusals;
    /** Counts the beginnings and ends of waits for memory. */
    private long starvations;

    private boolean isShownStarved;
    /** So many messages had come when definitions were read at the source: these have their queues. */
    private long takenBeforeDefinitions;

    private int secondsToDefinitions = DEFINITIONS_SECONDS;

    BridgeRun(
            Owner owner,
            BridgeContext ends,
            NodeClock clock,
            SerialExecutor timers,
            BlockingThread thread,
            BridgeProgress progress) {
        this.owner = owner;
        this.ends = ends;
        this.clock = clock;
        this.timers = timers;
        this.thread = thread;
        this.progress = progress;
        this.demand = new DemandRule(owner.plan().from().prefetch());
        this.isPaused = owner.plan().from().isOnDemand();
    }

    private BridgePlan plan() {
        return owner.plan();
    }

    boolean hasMoved() {
        return hasMoved;
    }

    /** The bindings that the source should have may have changed. */
    void refresh() {
        if (transfer != null) {
            Objects.requireNonNull(source).refresh();
        }
    }

    /** Any thread. */
    void reviewDemand() {
        if (transfer != null) {
            askDemand(false);
        }
    }

    void open() throws BridgeException {
        checkRights();
        String fault = followDefinitions();
        BrokerAddress to = first(plan().to().addresses(), address -> {
            target = ends.target(plan(), address);
            target.open(this);
        });
        Source.OpenResult[] opened = new Source.OpenResult[1];
        BrokerAddress from = first(plan().from().addresses(), address -> {
            source = ends.source(plan(), address);
            opened[0] = source.open(this, isPaused);
        });
        // Deliveries wait for this thread, so they find the transfer.
        stamp = plan().stamp(new BridgeEndpoints(ends.clusterName(), from, opened[0].clusterName(), to));
        long most = plan().from().messagesMax();
        transfer =
                new Transfer(plan().ackMode(), most == SourceSettings.QUEUE_LENGTH ? opened[0].messages() : most, this);

        LOG.info("{} is running, from {} to {}", plan().shown(), from, to);
        notice = notice(from, to);
        progress.running(from, to, fault == null ? notice : fault);
        if (isPaused) {
            progress.idle(true);
            askDemand(true);
        }
        if (plan().from().place() instanceof SourceSpec.Queue queue && queue.isOfCopies()) {
            measureLag();
        }
    }

    /** What is wrong with the URIs of a bridge that runs nevertheless. */
    private @Nullable String notice(BrokerAddress from, BrokerAddress to) {
        List<String> names = Stream.concat(from.ignoredOptions().stream(), to.ignoredOptions().stream())
                .distinct()
                .toList();
        List<String> faults = new ArrayList<>();
        if (!names.isEmpty()) {
            faults.add("the URI has an invalid " + String.join(" and ", names) + ", which is ignored");
        }
        BrokerAddress.unverified(Stream.of(from, to)).ifPresent(faults::add);
        if (faults.isEmpty()) {
            return null;
        }
        String fault = String.join("; ", faults);
        owner.warnOnce(fault);
        return fault;
    }

    private void checkRights() throws BridgeException {
        String refusal = ends.refusal(plan());
        if (refusal != null) {
            throw new BridgeException(refusal);
        }
    }

    /** @return why definitions do not follow; null when they do, or need not. Messages go on in any case */
    private @Nullable String followDefinitions() {
        takenBeforeDefinitions = lag.taken();
        String fault = ends.followDefinitions(plan());
        return fault == null ? null : "definition sync failed: " + fault;
    }

    @Override
    public boolean hasNewDefinitions(long tag) {
        if (plan().definitions() == null || tag <= takenBeforeDefinitions) {
            return false;
        }
        String fault = followDefinitions();
        if (fault != null) {
            // The message stays at its source until it is known whether its queue exists.
            ended(fault);
        }
        return fault == null;
    }

    /** Runs on the bridge's thread, once a second. */
    private void measureLag() {
        try {
            checkRights();
            long now = clock.currentTimeMillis();
            long waiting = Objects.requireNonNull(source).waiting() + source.spooled();
            progress.behind(waiting + lag.underWay(), lag.sample(now, waiting));
            if (--secondsToDefinitions == 0) {
                String fault = followDefinitions();
                progress.fault(fault == null ? notice : fault);
                secondsToDefinitions = fault == null ? DEFINITIONS_SECONDS : DEFINITIONS_SECONDS_MAX;
            }
            timers.schedule(() -> here(it -> measureLag()), LAG_NANOS);
        } catch (BridgeException e) {
            ended(String.valueOf(e.getMessage()));
        }
    }

    /** Tries the addresses one after the other. @return the first that works */
    private BrokerAddress first(List<BrokerAddress> addresses, ConnectAttempt attempt) throws BridgeException {
        BridgeException last = new BridgeException("no URI is configured");
        for (BrokerAddress each : ends.shuffled(addresses)) {
            try {
                attempt.with(each);
                return each;
            } catch (BridgeException e) {
                last = new BridgeException(each + ": " + e.getMessage(), e.isHarmless());
            }
        }
        throw last;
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
    private void askDemand(boolean isRepeating) {
        Target asked = Objects.requireNonNull(target);
        asked.demand(owner.whenConsumersLeave())
                .whenComplete((answer, failure) -> timers.execute(() -> {
                    if (!isClosed && failure == null) {
                        follow(answer);
                    }
                    if (!isClosed && isRepeating) {
                        boolean isQuiet = failure != null || answer.consumers() == 0;
                        timers.schedule(() -> askDemand(true), isQuiet ? IDLE_NANOS : DEMAND_NANOS);
                    }
                }));
    }

    /** On the executor of the timers. */
    private void follow(QueueDemand now) {
        boolean isPausedNow = !demand.isTaking(now) && !plan().isDraining() && !isDeletedByPause();
        if (isPausedNow != isPaused) {
            isPaused = isPausedNow;
            here(it -> {
                progress.idle(isPausedNow);
                Objects.requireNonNull(source).pause(isPausedNow);
            });
        }
    }

    /** A pause ends the consumer, and an auto-delete queue would be deleted with its last one. */
    private boolean isDeletedByPause() {
        return !isPaused && plan().from().place() instanceof SourceSpec.ExistingQueue queue && queue.isAutoDelete();
    }

    /** Runs the task on the bridge's thread, unless this run has ended. */
    private void here(Consumer<Transfer> task) {
        thread.execute(() -> {
            Transfer current = transfer;
            if (!isClosed && current != null) {
                task.accept(current);
                progress.held(current.held() + Objects.requireNonNull(source).spooled());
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
            LOG.info("{} has moved all {} messages", plan().shown(), transfer.published());
            owner.completed();
        }
    }

    @Override
    public void taken(SourceMessage message) {
        here(it -> {
            String refusal = ends.refusal(plan());
            if (refusal != null) {
                owner.failed(this, refusal);
                return;
            }
            lag.add();
            it.taken(message);
        });
    }

    @Override
    public void stuck(long tag, String reason) {
        here(it -> {
            if (!it.isStuck()) {
                holdUp("a message cannot be transferred, and blocks those behind it: " + reason);
            }
            it.stuck(tag);
        });
    }

    @Override
    public void starved(boolean isStarved) {
        here(it -> {
            long number = ++starvations;
            if (isStarved) {
                timers.schedule(() -> here(later -> showStarved(number)), STARVED_NANOS);
            } else if (isShownStarved && !it.isStuck()) {
                isShownStarved = false;
                progress.heldUp(null);
            }
        });
    }

    private void showStarved(long number) {
        if (number == starvations) {
            isShownStarved = true;
            holdUp("other shovels and links hold all memory that this node has for them: unblock those, or raise -Xmx");
        }
    }

    @Override
    public void later(Runnable task) {
        here(it -> task.run());
    }

    @Override
    public void sent() {
        if (plan().ackMode() != AckMode.ON_CONFIRM) {
            here(Transfer::flow);
        }
    }

    @Override
    public boolean isWritable() {
        return plan().ackMode() == AckMode.ON_CONFIRM
                || Objects.requireNonNull(target).isWritable();
    }

    @Override
    public void confirmed(List<Long> tags) {
        here(it -> {
            moved(it.confirmed(tags));
            if (refusals > 0 && !it.isResting()) {
                refusals = 0;
                if (!it.isStuck()) {
                    progress.heldUp(null);
                }
            }
        });
    }

    @Override
    public void refused(List<Long> tags, String reason, boolean isRetryCheap) {
        here(it -> {
            if (plan().ackMode() != AckMode.ON_CONFIRM) {
                // The message has left its source, and so would all after it.
                owner.failed(this, reason);
            } else if (it.refused(tags)) {
                long most = TimeUnit.SECONDS.toNanos(isRetryCheap ? 1 : RETRY_SECONDS_MAX);
                long pause = Math.min(most, RETRY_NANOS << Math.min(refusals++, 20));
                timers.schedule(() -> here(Transfer::retry), pause);
                if (!it.isStuck()) {
                    holdUp(reason);
                }
            }
        });
    }

    private void holdUp(String reason) {
        if (!reason.equals(heldUpFor)) {
            heldUpFor = reason;
            LOG.warn("{} is blocked: {}", plan().shown(), reason);
        }
        progress.heldUp(reason);
    }

    private void moved(int count) {
        if (count > 0) {
            hasMoved = true;
            lag.moved(count);
            progress.moved(count);
            ends.moved(count);
        }
    }

    @Override
    public void unroutable() {
        here(it -> {
            if (plan().to().queue() == null) {
                progress.unroutable();
            } else {
                owner.failed(this, "destination queue '" + plan().to().queue() + "' no longer exists");
            }
        });
    }

    @Override
    public void blocked(boolean isBlocked) {
        here(it -> {
            progress.blocked(isBlocked);
            it.blocked(isBlocked);
        });
    }

    @Override
    public void ended(String reason) {
        thread.execute(() -> owner.failed(this, reason));
    }

    @Override
    public void publish(SourceMessage message) {
        Message stamped = Objects.requireNonNull(stamp).on(message, clock.currentTimeMillis());
        if (stamped == null) {
            here(it -> it.confirmed(List.of(message.tag())));
            return;
        }
        Objects.requireNonNull(target).publish(message.tag(), stamped, message.isRedelivered());
        if (plan().ackMode() != AckMode.ON_CONFIRM) {
            moved(1);
        }
    }

    @Override
    public void acknowledge(long tag, boolean isMultiple) {
        Objects.requireNonNull(source).acknowledge(tag, isMultiple);
    }
}
