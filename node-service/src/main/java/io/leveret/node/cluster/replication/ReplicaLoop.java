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
 * many queues wait for it, and one timer. Owned by the loop, except {@link #durable}.
 */
final class ReplicaLoop {
    /** A replica, which hears of the journal's progress and of the time. */
    interface Listener {
        /**
         * The journal has everything below this position on disk.
         *
         * @return whether it still waits for more
         */
        boolean durable(long position);

        /** @return false if it needs no further tick soon, unless it calls {@link #wake} */
        boolean tick(long nowNanos);
    }

    /** See {@link #soon}. */
    private static final Duration SOON = Duration.ofMillis(5);

    /** Idle replicas get only one of so many ticks, for housekeeping. Ten thousand would otherwise take a tenth of a core. */
    static final int TICKS_PER_IDLE_TICK = 60;

    private final SerialExecutor executor;
    private final CoalescingTimer soon;
    private final CoalescingTimer lagChecks;
    private final CoalescingTimer.Task lateCommit;
    private final Journal journal;
    private final AtomicBoolean isHopping = new AtomicBoolean();
    private final Runnable hop = this::hop;
    private final Runnable commit = this::commit;
    private final Set<Listener> listeners = new LinkedHashSet<>();
    private final Set<Listener> awake = new LinkedHashSet<>();
    private List<Listener> waiting = new ArrayList<>();
    private List<Listener> stillWaiting = new ArrayList<>();
    private long ticks;
    private boolean isCommitDue;
    private boolean isCommitOwed;
    /** The durable position of which the replicas were told last. */
    private long toldPosition;

    private volatile boolean isWaiting;

    /** @param lagCheck the interval at which leaders compare their mirrors */
    ReplicaLoop(SerialExecutor executor, Journal journal, Duration lagCheck) {
        this.lagChecks = new CoalescingTimer(executor, lagCheck);
        this.executor = executor;
        this.journal = journal;
        this.soon = new CoalescingTimer(executor, SOON);
        this.lateCommit = soon.task(() -> {
            if (isCommitOwed) {
                appended();
            }
        });
    }

    SerialExecutor executor() {
        return executor;
    }

    /** A record was appended: tells the journal to write when the batch ends. */
    void appended() {
        if (!isCommitDue) {
            isCommitDue = true;
            executor.atEndOfBatch(commit);
        }
    }

    /** A record was appended for which nobody waits. It shares the fsync of the next one, if that comes soon. */
    void appendedWithoutHurry() {
        isCommitOwed = true;
        lateCommit.plan();
    }

    /** For work that no client waits for. Under load the next publish takes it along, which saves frames and fsyncs. */
    CoalescingTimer soon() {
        return soon;
    }

    CoalescingTimer lagChecks() {
        return lagChecks;
    }

    private void commit() {
        isCommitOwed = false;
        isCommitDue = false;
        journal.commit();
        // The journal may have written the record before the replica was added to the list, and then told nobody.
        if (isWaiting && journal.durablePosition() > toldPosition) {
            durable();
        }
    }

    /** Adds a replica that waits for the disk. It must not be on the list already. */
    void await(Listener listener) {
        waiting.add(listener);
        isWaiting = true;
    }

    /** The journal has fsynced. Called on its writing thread. */
    void durable() {
        if (isWaiting && isHopping.compareAndSet(false, true)) {
            executor.execute(hop);
        }
    }

    private void hop() {
        // Before the position is read, so that a later fsync starts another task.
        isHopping.set(false);
        long position = journal.durablePosition();
        toldPosition = position;
        List<Listener> asked = waiting;
        waiting = stillWaiting;
        stillWaiting = asked;
        for (Listener each : asked) {
            if (each.durable(position)) {
                waiting.add(each);
            }
        }
        asked.clear();
        isWaiting = !waiting.isEmpty();
        // An fsync that ended after the position was read and before the flag was set started no task.
        if (isWaiting && journal.durablePosition() > position) {
            durable();
        }
    }

    void add(Listener listener) {
        listeners.add(listener);
        awake.add(listener);
    }

    void wake(Listener listener) {
        awake.add(listener);
    }

    void remove(Listener listener) {
        listeners.remove(listener);
        awake.remove(listener);
        waiting.remove(listener);
    }

    /** @param includesIdle whether idle replicas need this tick, too: they must free memory */
    void tick(long nowNanos, boolean includesIdle) {
        for (Listener each : List.copyOf(++ticks % TICKS_PER_IDLE_TICK == 0 || includesIdle ? listeners : awake)) {
            if (!each.tick(nowNanos)) {
                awake.remove(each);
            } else if (listeners.contains(each)) {
                awake.add(each);
            }
        }
    }
}
