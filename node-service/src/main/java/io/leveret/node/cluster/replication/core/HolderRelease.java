package io.leveret.node.cluster.replication.core;

import org.jspecify.annotations.Nullable;

/**
 * Holds back a leader while the metadata still counts a replica outside the in-sync set as complete, and proposes to
 * release such replicas once the leader has something to commit or confirm. An idle or dead leader releases nothing, so
 * they can still take over from it. See docs/internals/replication.md, "Holders". Deterministic. Owned by one
 * {@link LeaderCore}.
 */
final class HolderRelease {
    private final InSyncSet inSync;
    private final MetadataProposals proposals;
    private final ProtocolRules rules;

    /** The last proposal, which is repeated only at the next tick. */
    private @Nullable Proposal proposed;

    private boolean isDeferring;
    private @Nullable Long deferredSinceNanos;
    private boolean isDeferralOver;

    private record Proposal(long version, boolean isConfirming) {}

    HolderRelease(InSyncSet inSync, MetadataProposals proposals, ProtocolRules rules) {
        this.inSync = inSync;
        this.proposals = proposals;
        this.rules = rules;
    }

    boolean blocksCommits() {
        return !inSync.placement().departed().holders().isEmpty() && rules.isEnabled(ProtocolRule.COMMIT_NEEDS_RELEASE);
    }

    boolean blocksConfirms() {
        return inSync.placement().departed().hasEligible() && rules.isEnabled(ProtocolRule.CONFIRM_NEEDS_RELEASE);
    }

    /** Proposes to release the eligible replicas, for a request that succeeds even without the queue's majority. */
    void releaseEligible() {
        proposals.proposeRelease(inSync.placement().epoch(), inSync.placement().version(), /* isConfirming= */ true);
    }

    /** Returns whether a release is proposed or deferred, and so needs ticks. */
    boolean isPending() {
        return proposed != null || isDeferring;
    }

    /**
     * Proposes a release if the leader is held back.
     *
     * @param isConfirming false for a quorum queue without its majority, which commits but does not confirm
     */
    void proposeIfNeeded(boolean hasUncommittedEvents, boolean hasPendingConfirms, boolean isConfirming) {
        ReplicaSet placement = inSync.placement();
        ReplicaSet.Departed departed = placement.departed();
        boolean isNeeded = (!departed.holders().isEmpty() && (hasUncommittedEvents || isAnyHolderIncomplete()))
                || (departed.hasEligible() && isConfirming && hasPendingConfirms);
        isDeferring = isNeeded && departed.isMajorityDown();
        if (!isDeferring) {
            deferredSinceNanos = null;
            isDeferralOver = false;
        }
        if (!isNeeded) {
            proposed = null;
        } else if (!isDeferring || isDeferralOver) {
            Proposal proposal = new Proposal(placement.version(), isConfirming);
            if (!proposal.equals(proposed)) {
                proposed = proposal;
                proposals.proposeRelease(placement.epoch(), placement.version(), isConfirming);
            }
        }
    }

    /** A restarted holder lacks the transient messages, so it must not pass for synchronised while the queue is idle. */
    private boolean isAnyHolderIncomplete() {
        for (int node : inSync.placement().departed().holders()) {
            MirrorSession session = inSync.session(node);
            if (session != null && session.missingCount() > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Lets the next {@link #proposeIfNeeded} repeat its proposal, and ends a deferral after the deadline. A stopping
     * node still votes for a moment after it is recorded as down. If the majority ends with it, a release in that
     * moment would gain nothing, and make the queue depend on the leader's disk alone.
     */
    void tick(long nowNanos, long deadlineNanos) {
        proposed = null;
        if (isDeferring && deferredSinceNanos == null) {
            deferredSinceNanos = nowNanos;
        }
        isDeferralOver = deferredSinceNanos != null && nowNanos - deferredSinceNanos >= deadlineNanos;
    }
}
