package io.leveret.node.bridge;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.runtime.BlockingThread;
import io.leveret.node.runtime.Cancellable;
import io.leveret.node.runtime.Containment;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
final class Bridge {
    private static final Logger LOG = LoggerFactory.getLogger(Bridge.class);
    private static final long PAUSE_SECONDS_MAX = 60;
    /** How often a bridge that works on demand looks for waiting consumers: while there are some, and else. */
    private static final long DEMAND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The pause before a refused message is published again doubles from this, up to a second or a minute. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Definitions are compared with those of the source every so many seconds, and after a failure less often. */
    private static final int DEFINITIONS_SECONDS = 10;

    private static final int DEFINITIONS_SECONDS_MAX = 60;

    /** Makes the ends for one run. */
    interface Ends {
        Source source(BridgePlan plan, BrokerAddress address);

        Target target(BridgePlan plan, BrokerAddress address);

        /** Deletes what a copy has left at its source. */
        void deleteCopy(BridgePlan plan, SourcePlace.Copy copy, BrokerAddress address) throws BridgeException;

        /** Brings the definitions of the source here, if the plan wants it. @return why that failed; null when it did not */
        @Nullable
        String followDefinitions(BridgePlan plan);

        /** Why the rights of its author do not let the bridge run now; null if they do. */
        @Nullable
        String refusal(BridgePlan plan);

        /** The addresses in random order. */
        List<BrokerAddress> shuffled(List<BrokerAddress> addresses);

        String clusterName();

        /** Counts messages for the whole node. */
        void moved(int count);
    }

    /** Set by {@link #goOn}. */
    private volatile BridgePlan plan;

    private final Ends ends;
    private final NodeClock clock;
    private final SerialExecutor timers;
    private final Runnable whenDone;
    private final BlockingThread thread;
    private final BridgeProgress progress;
    /** Written by the thread of this bridge. */
    private volatile @Nullable Run run;

    private @Nullable Cancellable retry;
    private boolean isStopped;
    private int failures;
    private @Nullable String lastReason;
    /** One object for all runs, because the target queue keeps it. */
    private final Runnable whenConsumersLeave = this::reviewDemand;

    /**
     * @param timers runs the timer of the next attempt
     * @param whenDone runs when a limited number of messages was moved: the bridge is of no more use
     */
    Bridge(BridgePlan plan, Ends ends, NodeClock clock, SerialExecutor timers, Runnable whenDone) {
        this.plan = plan;
        this.ends = ends;
        this.clock = clock;
        this.timers = timers;
        this.whenDone = whenDone;
        this.progress = new BridgeProgress(clock);
        this.thread = new BlockingThread("bridge", this::broken);
    }

    BridgePlan plan() {
        return plan;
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
        if (plan.from().place() instanceof SourcePlace.Copy) {
            thread.execute(() -> {
                Run current = run;
                if (current != null && current.transfer != null) {
                    Objects.requireNonNull(current.source).refresh();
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
                if (isForGood && plan.from().place() instanceof SourcePlace.Copy copy && copy.isDeletedAtEnd()) {
                    deleteCopy(copy);
                }
            } finally {
                then.run();
            }
        });
        thread.close();
    }

    private void deleteCopy(SourcePlace.Copy copy) {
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
                "{} has ended, but its queue '{}' is left at the other broker: delete it there ({})",
                plan.shown(),
                copy.queue(),
                reason);
    }

    private void open() {
        if (isStopped) {
            return;
        }
        progress.starting();
        Run next = new Run();
        run = next;
        try {
            next.open();
            next.checkComplete();
        } catch (BridgeException e) {
            fail(next, String.valueOf(e.getMessage()));
            progress.idle(e.isHarmless());
        }
    }

    private void reviewDemand() {
        Run current = run;
        if (current != null && current.transfer != null) {
            current.askDemand(false);
        }
    }

    private void closeRun() {
        Run last = run;
        run = null;
        if (last != null) {
            last.close();
        }
    }

    /** A task of this bridge has thrown on another thread. Any thread. */
    void failed(Throwable cause) {
        thread.execute(() -> broken(cause));
    }

    private void broken(Throwable cause) {
        LOG.error("{} failed unexpectedly", plan.shown(), cause);
        Run current = run;
        if (current != null) {
            fail(current, Containment.reason(cause));
        }
    }

    private void fail(Run failed, String reason) {
        if (failed != run || isStopped) {
            return;
        }
        failures = failed.hasMoved ? 1 : failures + 1;
        boolean isKnown = reason.equals(lastReason);
        lastReason = reason;
        closeRun();
        progress.terminated(reason);
        int first = plan.reconnectSeconds();
        if (first == 0) {
            LOG.warn("{} has ended, and is not to start again: {}", plan.shown(), reason);
            return;
        }
        long seconds = Math.max(first, Math.min(PAUSE_SECONDS_MAX, (long) first << Math.min(failures - 1, 6)));
        // A reason that lasts is logged once, because thousands of bridges may try again every minute.
        LOG.atLevel(isKnown ? Level.DEBUG : Level.WARN)
                .log("{} starts again in {} seconds: {}", plan.shown(), seconds, reason);
        retry = timers.schedule(() -> thread.execute(this::open), TimeUnit.SECONDS.toNanos(seconds));
    }

    private interface Attempt {
        void with(BrokerAddress address) throws BridgeException;
    }

    /** Both ends, from their opening to the first failure. */
    private final class Run implements Source.Listener, Target.Listener, Transfer.Ends {
        private final DemandRule demand = new DemandRule(plan.from().prefetch());
        private final Lag lag = new Lag();
        private @Nullable Source source;
        private @Nullable Target target;
        private @Nullable Stamp stamp;
        private volatile @Nullable Transfer transfer;
        private boolean isPaused = plan.from().isOnDemand();
        private boolean hasMoved;
        private int refusals;
        /** So many messages had come when definitions were read at the source: these have their queues. */
        private long takenBeforeDefinitions;

        private int secondsToDefinitions = DEFINITIONS_SECONDS;

        void open() throws BridgeException {
            checkRights();
            String fault = followDefinitions();
            BrokerAddress to = first(plan.to().addresses(), address -> {
                target = ends.target(plan, address);
                target.open(this);
            });
            Source.Opened[] opened = new Source.Opened[1];
            BrokerAddress from = first(plan.from().addresses(), address -> {
                source = ends.source(plan, address);
                opened[0] = source.open(this, isPaused);
            });
            // Deliveries wait for this thread, so they find the transfer.
            stamp = plan.stamp(new Route(ends.clusterName(), from, opened[0].clusterName(), to));
            long most = plan.from().messagesMax();
            transfer = new Transfer(
                    plan.ackMode(), most == SourceSettings.QUEUE_LENGTH ? opened[0].messages() : most, this);
            lastReason = null;
            LOG.info("{} runs, from {} to {}", plan.shown(), from, to);
            progress.running(from, to, fault);
            if (isPaused) {
                progress.idle(true);
                askDemand(true);
            }
            if (plan.from().place() instanceof SourcePlace.Queue queue && queue.isOfCopies()) {
                measureLag();
            }
        }

        private void checkRights() throws BridgeException {
            String refusal = ends.refusal(plan);
            if (refusal != null) {
                throw new BridgeException(refusal);
            }
        }

        /** @return why definitions do not follow; null when they do, or need not. Messages go on in any case */
        private @Nullable String followDefinitions() {
            takenBeforeDefinitions = lag.taken();
            String fault = ends.followDefinitions(plan);
            return fault == null ? null : "definitions do not follow: " + fault;
        }

        @Override
        public boolean hasNewDefinitions(long tag) {
            if (plan.definitions() == null || tag <= takenBeforeDefinitions) {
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
                long waiting = Objects.requireNonNull(source).waiting();
                progress.behind(waiting + lag.underWay(), lag.sample(now, waiting));
                if (--secondsToDefinitions == 0) {
                    String fault = followDefinitions();
                    progress.fault(fault);
                    secondsToDefinitions = fault == null ? DEFINITIONS_SECONDS : DEFINITIONS_SECONDS_MAX;
                }
                timers.schedule(() -> here(it -> measureLag()), LAG_NANOS);
            } catch (BridgeException e) {
                ended(String.valueOf(e.getMessage()));
            }
        }

        /** Tries the addresses one after the other. @return the first that works */
        private BrokerAddress first(List<BrokerAddress> addresses, Attempt attempt) throws BridgeException {
            BridgeException last = new BridgeException("there is no address");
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
            asked.demand(whenConsumersLeave)
                    .whenComplete((answer, failure) -> timers.execute(() -> {
                        if (run == this && failure == null) {
                            follow(answer);
                        }
                        if (run == this && isRepeating) {
                            boolean isQuiet = failure != null || answer.consumers() == 0;
                            timers.schedule(() -> askDemand(true), isQuiet ? IDLE_NANOS : DEMAND_NANOS);
                        }
                    }));
        }

        /** On the executor of the timers. */
        private void follow(QueueDemand now) {
            boolean isPausedNow = !demand.isTaking(now) && !plan.isDraining() && !isDeletedByPause();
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
            return !isPaused && plan.from().place() instanceof SourcePlace.Existing queue && queue.isAutoDelete();
        }

        /** Runs the task on the bridge's thread, unless this run has ended. */
        private void here(Consumer<Transfer> task) {
            thread.execute(() -> {
                Transfer current = transfer;
                if (run == this && current != null) {
                    task.accept(current);
                    progress.held(current.held());
                    checkComplete();
                }
            });
        }

        private void checkComplete() {
            if (run == this && transfer != null && transfer.isComplete()) {
                LOG.info("{} has moved all {} messages", plan.shown(), transfer.published());
                closeRun();
                isStopped = true;
                whenDone.run();
            }
        }

        @Override
        public void taken(SourceMessage message) {
            here(it -> {
                String refusal = ends.refusal(plan);
                if (refusal != null) {
                    fail(this, refusal);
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
                    holdUp("a message stays at the source, with all after it: " + reason);
                }
                it.stuck(tag);
            });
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
                if (plan.ackMode() != AckMode.ON_CONFIRM) {
                    // The message has left its source, and so would all after it.
                    fail(this, reason);
                } else if (it.refused(tags)) {
                    long most = TimeUnit.SECONDS.toNanos(isRetryCheap ? 1 : PAUSE_SECONDS_MAX);
                    long pause = Math.min(most, RETRY_NANOS << Math.min(refusals++, 20));
                    timers.schedule(() -> here(Transfer::retry), pause);
                    if (!it.isStuck()) {
                        holdUp(reason);
                    }
                }
            });
        }

        private void holdUp(String reason) {
            if (!reason.equals(lastReason)) {
                lastReason = reason;
                LOG.warn("{} is blocked: {}", plan.shown(), reason);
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
                if (plan.to().queue() == null) {
                    progress.unroutable();
                } else {
                    fail(this, "there is no queue '" + plan.to().queue() + "' any more");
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
            thread.execute(() -> fail(this, reason));
        }

        @Override
        public void publish(SourceMessage message) {
            Message stamped = Objects.requireNonNull(stamp).on(message, clock.currentTimeMillis());
            if (stamped == null) {
                here(it -> it.confirmed(List.of(message.tag())));
                return;
            }
            Objects.requireNonNull(target).publish(message.tag(), stamped, message.isRedelivered());
            if (plan.ackMode() != AckMode.ON_CONFIRM) {
                moved(1);
            }
        }

        @Override
        public void acknowledge(long tag, boolean isMultiple) {
            Objects.requireNonNull(source).acknowledge(tag, isMultiple);
        }
    }
}
