package io.leveret.node.cluster.raft;

import io.leveret.node.cluster.metadata.MajorityListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Notifies listeners when this node loses or regains the Raft majority. Reports Raft's state to {@link MajorityState},
 * and confirms a regained majority with a quorum read. {@link #step} runs on the metadata worker thread; the other
 * methods are thread-safe.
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
        // Discard any quorum read from before the suspension, because its result would be stale afterwards.
        catchUpRead = null;
        raft.stepDown(now);
    }
}
