package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.MajorityListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the node when it loses and regains its majority. {@link MajorityState} decides; this class gives it what Raft
 * sees, and makes the read that proves a majority. Steps run on the worker of the store, all else on any thread.
 */
final class MajorityMonitor {
    private final LocalRaftServer raft;
    private final BarrierReads reads;
    private final MajorityState watch;
    private final BooleanSupplier caughtUp;
    private final List<MajorityListener> listeners = new CopyOnWriteArrayList<>();
    private @Nullable CompletableFuture<@Nullable Void> catchingUp;
    private volatile boolean isSuspended;

    /** @param caughtUp called after each such read; returns whether the store had started before, so that listeners are told */
    MajorityMonitor(LocalRaftServer raft, BarrierReads reads, MajorityState watch, BooleanSupplier caughtUp) {
        this.raft = raft;
        this.reads = reads;
        this.watch = watch;
        this.caughtUp = caughtUp;
    }

    void addListener(MajorityListener listener) {
        listeners.add(listener);
    }

    boolean hasMajority() {
        return watch.hasMajority();
    }

    void suspend(boolean isSuspendedNow) {
        isSuspended = isSuspendedNow;
    }

    void step(long now) {
        if (isSuspended) {
            staySuspended(now);
            return;
        }
        boolean seesLeader = raft.leader() != null;
        if (watch.isLostBy(now, seesLeader)) {
            listeners.forEach(MajorityListener::majorityLost);
        }
        CompletableFuture<@Nullable Void> read = catchingUp;
        if (read != null && read.isDone()) {
            catchingUp = null;
            if (!read.isCompletedExceptionally()) {
                boolean isFound = watch.isFoundBy(now);
                if (caughtUp.getAsBoolean() && isFound) {
                    listeners.forEach(MajorityListener::majorityBack);
                }
            }
        } else if (read == null && seesLeader && !watch.hasMajority()) {
            catchingUp = reads.ask(now);
        }
    }

    private void staySuspended(long now) {
        if (watch.isLeft()) {
            listeners.forEach(MajorityListener::majorityLost);
        }
        // A read that was begun before proves nothing about the time after.
        catchingUp = null;
        raft.stepDown(now);
    }
}
