package io.leveret.node.cluster.replication;

import io.leveret.node.journal.Journal;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The replicas of one event loop. They share one call to the journal for each batch, one task for each fsync, however
 * many queues wait for it, and one timer. Owned by the loop, except {@link #onDurable}.
 */
final class ReplicaLoop {
    /** A replica, which hears of the journal's progress and of the time. */
    interface Listener {
        /**
         * The journal has everything below this position on disk.
         *
         * @return whether it still waits for more
         */
        boolean onDurable(long position);

        /** @return false if it needs no further tick soon, unless it calls {@link #wake} */
        boolean tick(long nowNanos);
    }

    /** See {@link #shortDelay}. */
    private static final Duration SHORT_DELAY = Duration.ofMillis(5);

    /** Idle replicas get only one of so many ticks, for housekeeping. Ten thousand would otherwise take a tenth of a core. */
    static final int TICKS_PER_IDLE_TICK = 60;

    private final SerialExecutor executor;
    private final CoalescingTimer shortDelay;
    private final CoalescingTimer lagCheckTimer;
    private final CoalescingTimer.Task delayedCommit;
    private final Journal journal;
    private final AtomicBoolean isNotifyScheduled = new AtomicBoolean();
    private final Runnable notifyTask = this::notifyWaiters;
    private final Runnable commitTask = this::commit;
    private final Set<Listener> listeners = new LinkedHashSet<>();
    private final Set<Listener> activeListeners = new LinkedHashSet<>();
    private List<Listener> waiters = new ArrayList<>();
    private List<Listener> spareWaiters = new ArrayList<>();
    private long tickCount;
    private boolean isCommitScheduled;
    private boolean hasUncommittedRecords;
    /** The durable position of which the replicas were told last. */
    private long notifiedPosition;

    private volatile boolean hasWaiters;

    /** @param lagCheckInterval the interval at which leaders compare their mirrors */
    ReplicaLoop(SerialExecutor executor, Journal journal, Duration lagCheckInterval) {
        this.lagCheckTimer = new CoalescingTimer(executor, lagCheckInterval);
        this.executor = executor;
        this.journal = journal;
        this.shortDelay = new CoalescingTimer(executor, SHORT_DELAY);
        this.delayedCommit = shortDelay.newTask(() -> {
            if (hasUncommittedRecords) {
                scheduleCommit();
            }
        });
    }

    SerialExecutor executor() {
        return executor;
    }

    /** A record was appended: tells the journal to write when the batch ends. */
    void scheduleCommit() {
        if (!isCommitScheduled) {
            isCommitScheduled = true;
            executor.atEndOfBatch(commitTask);
        }
    }

    /** A record was appended for which nobody waits. It shares the fsync of the next one, if that comes soon. */
    void scheduleDelayedCommit() {
        hasUncommittedRecords = true;
        delayedCommit.schedule();
    }

    /** For work that no client waits for. Under load the next publish takes it along, which saves frames and fsyncs. */
    CoalescingTimer shortDelay() {
        return shortDelay;
    }

    CoalescingTimer lagCheckTimer() {
        return lagCheckTimer;
    }

    private void commit() {
        hasUncommittedRecords = false;
        isCommitScheduled = false;
        journal.commit();
        // The journal may have written the record before the replica was added to the list, and then told nobody.
        if (hasWaiters && journal.durablePosition() > notifiedPosition) {
            onDurable();
        }
    }

    /** Adds a replica that waits for the disk. It must not be on the list already. */
    void addWaiter(Listener listener) {
        waiters.add(listener);
        hasWaiters = true;
    }

    /** The journal has fsynced. Called on its writing thread. */
    void onDurable() {
        if (hasWaiters && isNotifyScheduled.compareAndSet(false, true)) {
            executor.execute(notifyTask);
        }
    }

    private void notifyWaiters() {
        // Before the position is read, so that a later fsync starts another task.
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
        // An fsync that ended after the position was read and before the flag was set started no task.
        if (hasWaiters && journal.durablePosition() > position) {
            onDurable();
        }
    }

    void add(Listener listener) {
        listeners.add(listener);
        activeListeners.add(listener);
    }

    void wake(Listener listener) {
        activeListeners.add(listener);
    }

    void remove(Listener listener) {
        listeners.remove(listener);
        activeListeners.remove(listener);
        waiters.remove(listener);
    }

    /** @param includeIdle whether idle replicas need this tick, too: they must free memory */
    void tick(long nowNanos, boolean includeIdle) {
        for (Listener listener :
                List.copyOf(++tickCount % TICKS_PER_IDLE_TICK == 0 || includeIdle ? listeners : activeListeners)) {
            if (!listener.tick(nowNanos)) {
                activeListeners.remove(listener);
            } else if (listeners.contains(listener)) {
                activeListeners.add(listener);
            }
        }
    }
}
