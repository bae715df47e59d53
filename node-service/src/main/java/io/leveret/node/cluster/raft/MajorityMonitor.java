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
    private final BarrierReads barrierReads;
    private final MajorityState majorityState;
    private final BooleanSupplier onCaughtUp;
    private final List<MajorityListener> listeners = new CopyOnWriteArrayList<>();
    private @Nullable CompletableFuture<@Nullable Void> catchUpRead;
    private volatile boolean isSuspended;

    /** @param onCaughtUp called after each such read; returns whether the store had started before, so that listeners are told */
    MajorityMonitor(
            LocalRaftServer raft, BarrierReads barrierReads, MajorityState majorityState, BooleanSupplier onCaughtUp) {
        this.raft = raft;
        this.barrierReads = barrierReads;
        this.majorityState = majorityState;
        this.onCaughtUp = onCaughtUp;
    }

    void addListener(MajorityListener listener) {
        listeners.add(listener);
    }

    boolean hasMajority() {
        return majorityState.hasMajority();
    }

    void setSuspended(boolean suspended) {
        isSuspended = suspended;
    }

    void step(long now) {
        if (isSuspended) {
            stepWhileSuspended(now);
            return;
        }
        boolean seesLeader = raft.leader() != null;
        if (majorityState.checkMajorityLost(now, seesLeader)) {
            listeners.forEach(MajorityListener::onMajorityLost);
        }
        CompletableFuture<@Nullable Void> read = catchUpRead;
        if (read != null && read.isDone()) {
            catchUpRead = null;
            if (!read.isCompletedExceptionally()) {
                boolean isRegained = majorityState.recordQuorumRead(now);
                if (onCaughtUp.getAsBoolean() && isRegained) {
                    listeners.forEach(MajorityListener::onMajorityRegained);
                }
            }
        } else if (read == null && seesLeader && !majorityState.hasMajority()) {
            catchUpRead = barrierReads.request(now);
        }
    }

    private void stepWhileSuspended(long now) {
        if (majorityState.relinquishMajority()) {
            listeners.forEach(MajorityListener::onMajorityLost);
        }
        // A read that was begun before proves nothing about the time after.
        catchUpRead = null;
        raft.stepDown(now);
    }
}
