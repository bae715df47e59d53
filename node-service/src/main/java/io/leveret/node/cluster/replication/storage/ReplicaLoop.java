package io.leveret.node.cluster.replication.storage;

import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Batches work for the replicas of one event loop. They share one journal commit per batch, one task per fsync, and one
 * timer. Owned by the loop, except for {@link #onDurable}.
 */
public final class ReplicaLoop {
    /** Implemented by replicas to receive fsync notifications and ticks. */
    public interface Listener {
        /** Called when the journal is on disk up to the position. Returns whether the replica awaits another fsync. */
        boolean onDurable(long position);

        /** Returns false if the replica is idle, and needs no regular ticks until it calls {@link #wake}. */
        boolean tick(long nowNanos);
    }

    private static final Duration LONG_DELAY = Duration.ofMillis(25);

    /** Idle replicas are ticked only once per this many ticks. Otherwise 10,000 of them would use 10% of a core. */
    static final int TICKS_PER_IDLE_TICK = 60;

    private final SerialExecutor executor;
    private final LingerWindow lingerWindow = new LingerWindow();
    private final CoalescingTimer shortDelay;
    private final CoalescingTimer longDelay;
    private final CoalescingTimer lagCheckTimer;
    private final CoalescingTimer.Task delayedCommit;
    private final Journal journal;
    private final AtomicBoolean isNotifyScheduled = new AtomicBoolean();
    private final Runnable notifyTask = this::notifyWaiters;
    private final Runnable commitTask = this::commit;
    private final Set<Listener> listeners = new LinkedHashSet<>();
    private final Set<Listener> active = new LinkedHashSet<>();
    private List<Listener> waiters = new ArrayList<>();
    private List<Listener> spareWaiters = new ArrayList<>();
    private long tickCount;
    private boolean isCommitScheduled;
    private boolean hasUncommittedRecords;
    /** The durable position that was last reported to the replicas. */
    private long notifiedPosition;

    private volatile boolean hasWaiters;

    public ReplicaLoop(SerialExecutor executor, Journal journal, Duration lagCheckInterval) {
        this.lagCheckTimer = new CoalescingTimer(executor, lagCheckInterval);
        this.executor = executor;
        this.journal = journal;
        this.shortDelay = new CoalescingTimer(executor, lingerWindow::start);
        this.longDelay = new CoalescingTimer(executor, LONG_DELAY);
        this.delayedCommit = shortDelay.newTask(() -> {
            if (hasUncommittedRecords) {
                scheduleCommit();
            }
        });
    }

    public SerialExecutor executor() {
        return executor;
    }

    /** Schedules a journal commit for the end of the batch. Called after a record is appended. */
    public void scheduleCommit() {
        if (!isCommitScheduled) {
            isCommitScheduled = true;
            executor.atEndOfBatch(commitTask);
        }
    }

    /** Schedules a delayed commit for a record that no client waits for, so that it can share the next fsync. */
    void scheduleDelayedCommit() {
        hasUncommittedRecords = true;
        delayedCommit.schedule();
    }

    /** Returns a timer that briefly defers non-urgent work, so that it shares a frame and fsync with a publish. */
    public CoalescingTimer shortDelay() {
        return shortDelay;
    }

    /** Counts a publish that waits for the {@link #shortDelay}. */
    public void onLingeringPublish() {
        lingerWindow.recordPublish();
    }

    /** Called when a leader flushes for a waiting client. All queues' deferred records share its write and fsync. */
    public void onUrgentFlush() {
        if (lingerWindow.recordUrgentFlush()) {
            shortDelay.expireNow();
        }
    }

    /** Returns a timer for work that the next publish usually makes unnecessary. */
    public CoalescingTimer longDelay() {
        return longDelay;
    }

    public CoalescingTimer lagCheckTimer() {
        return lagCheckTimer;
    }

    private void commit() {
        hasUncommittedRecords = false;
        isCommitScheduled = false;
        journal.commit();
        // Check again, since an fsync may have completed before a replica registered as a waiter.
        if (hasWaiters && journal.durablePosition() > notifiedPosition) {
            onDurable();
        }
    }

    /** Registers a replica that is waiting for an fsync. It must not be registered already. */
    void addWaiter(Listener listener) {
        waiters.add(listener);
        hasWaiters = true;
    }

    /** Called on the journal's writer thread after an fsync. */
    public void onDurable() {
        if (hasWaiters && isNotifyScheduled.compareAndSet(false, true)) {
            executor.execute(notifyTask);
        }
    }

    private void notifyWaiters() {
        // Clear the flag before reading the position, so that a later fsync schedules another task.
        isNotifyScheduled.set(false);
        long position = journal.durablePosition();
        notifiedPosition = position;
        List<Listener> toNotify = waiters;
        waiters = spareWaiters;
        spareWaiters = toNotify;
        for (Listener listener : toNotify) {
            if (listener.onDurable(position)) {
                waiters.add(listener);
            }
        }
        toNotify.clear();
        hasWaiters = !waiters.isEmpty();
        // Check again: an fsync that completed while hasWaiters was false did not schedule a notification.
        if (hasWaiters && journal.durablePosition() > position) {
            onDurable();
        }
    }

    public void add(Listener listener) {
        listeners.add(listener);
        active.add(listener);
    }

    public void wake(Listener listener) {
        active.add(listener);
    }

    public void remove(Listener listener) {
        listeners.remove(listener);
        active.remove(listener);
        waiters.remove(listener);
    }

    /** @param includeIdle whether to tick idle replicas too, because they must free memory */
    public void tick(long nowNanos, boolean includeIdle) {
        for (Listener listener :
                List.copyOf(++tickCount % TICKS_PER_IDLE_TICK == 0 || includeIdle ? listeners : active)) {
            if (!listener.tick(nowNanos)) {
                active.remove(listener);
            } else if (listeners.contains(listener)) {
                active.add(listener);
            }
        }
    }
}
