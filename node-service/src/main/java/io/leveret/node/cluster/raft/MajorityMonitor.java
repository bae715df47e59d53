package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.MajorityListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notifies listeners when this node loses or regains its majority. Feeds Raft's state to {@link MajorityState}, which
 * decides, and performs the read that proves a majority. Steps run on the store's worker; the other methods are
 * thread-safe.
 */
final class MajorityMonitor {
    private final LocalRaftServer raft;
    private final BarrierReads reads;
    private final MajorityState state;
    private final BooleanSupplier onCaughtUp;
    private final List<MajorityListener> listeners = new CopyOnWriteArrayList<>();
    private @Nullable CompletableFuture<@Nullable Void> catchUpRead;
    private volatile boolean isSuspended;

    /** @param onCaughtUp runs after each successful read; returns false during startup, to skip the listeners */
    MajorityMonitor(LocalRaftServer raft, BarrierReads reads, MajorityState state, BooleanSupplier onCaughtUp) {
        this.raft = raft;
        this.reads = reads;
        this.state = state;
        this.onCaughtUp = onCaughtUp;
    }

    void addListener(MajorityListener listener) {
        listeners.add(listener);
    }

    boolean hasMajority() {
        return state.hasMajority();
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
        if (state.checkMajorityLost(now, seesLeader)) {
            listeners.forEach(MajorityListener::onMajorityLost);
        }
        CompletableFuture<@Nullable Void> read = catchUpRead;
        if (read != null && read.isDone()) {
            catchUpRead = null;
            if (!read.isCompletedExceptionally()) {
                boolean isRegained = state.recordQuorumRead(now);
                if (onCaughtUp.getAsBoolean() && isRegained) {
                    listeners.forEach(MajorityListener::onMajorityRegained);
                }
            }
        } else if (read == null && seesLeader && !state.hasMajority()) {
            catchUpRead = reads.request(now);
        }
    }

    private void stepWhileSuspended(long now) {
        if (state.relinquishMajority()) {
            listeners.forEach(MajorityListener::onMajorityLost);
        }
        // A read that started before the suspension proves nothing about the time after it.
        catchUpRead = null;
        raft.stepDown(now);
    }
}
