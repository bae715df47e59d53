package io.leveret.node.cluster.replication.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when local leaders stop waiting for the mirrors on another node, and when those mirrors may rejoin. See
 * docs/internals/replication.md, "Eviction".
 *
 * <pre>
 * healthy ──lags too long──► evicted ──node responds──► backing off ──backoff elapsed──► healthy
 * </pre>
 *
 * Deterministic. Thread-safe; the lock is not acquired while the cluster is healthy. Bound: one entry per node.
 */
public final class MirrorEviction {

    /** Lag is measured in checks, because a clock would also count the pauses of this process. */
    private static final int LAG_LIMIT_CHECKS = 6;
    /** Lower than the lag limit, because the first checks elapse before the node is probed. */
    private static final int SILENCE_LIMIT_CHECKS = 4;
    /** A node that still responds may lag by this multiple of the limit. The initial backoff is equally long. */
    private static final int RESPONSIVE_LAG_FACTOR = 7;

    private static final int GRACE_ROUND_TRIPS = 3;
    private static final int MAX_BACKOFF_DOUBLINGS = 5;
    /** The backoff is reset after this multiple of the maximum backoff without an eviction. */
    private static final int BACKOFF_RESET_FACTOR = 4;

    private final long maxLagNanos;
    private final MirrorNodes nodes;
    private final LongSupplier clock;
    private final Map<Integer, EvictionState> evictions = new HashMap<>();

    /** Counts the checks in which a mirror has lagged, and the latest consecutive ones in which its node was silent. */
    static final class LagState {
        /** The read counters of the other mirrors' links at the first check. */
        private final Map<Integer, Long> peerReads = new HashMap<>();

        private long readCount;
        private long probeCount;
        private int laggingChecks;
        private int silentChecks;

        /** The node's backlog time at the first check, before a stall could inflate it. */
        private long initialBacklogNanos = -1;
        /** The peak backlog time. The current one shrinks as the node works, and would cut its allowance short. */
        private long maxBacklogNanos;

        private void recordCheck(MirrorNodes.LinkSample sample) {
            if (laggingChecks == 0 || sample.probeCount() != probeCount) {
                silentChecks = laggingChecks > 0 && sample.readCount() == readCount ? silentChecks + 1 : 0;
                laggingChecks++;
            }
            readCount = sample.readCount();
            probeCount = sample.probeCount();
        }
    }

    private static final class EvictionState {
        final long boot;
        int doublings;
        long proposedAt;
        long readCount;
        boolean hasResponded;
        long rejoinAt;

        EvictionState(long boot) {
            this.boot = boot;
        }
    }

    /** @param maxLagNanos how far an unresponsive mirror may lag behind the other replicas */
    public MirrorEviction(long maxLagNanos, MirrorNodes nodes, LongSupplier clock) {
        this.maxLagNanos = maxLagNanos;
        this.nodes = nodes;
        this.clock = clock;
    }

    /** Returns the interval at which {@code LeaderCore.checkLag} must be called. */
    public long checkIntervalNanos() {
        return maxLagNanos / LAG_LIMIT_CHECKS;
    }

    /**
     * Called for each check in which the node's mirror still lags. {@code others} are the other in-sync mirrors' nodes,
     * and {@code isSufficient} tests whether the queue could continue with only a subset of them.
     */
    void onMirrorLagging(
            int node, LagState lag, boolean hasSession, List<Integer> others, Predicate<List<Integer>> isSufficient) {
        if (lag.initialBacklogNanos < 0) {
            lag.initialBacklogNanos = nodes.backlogNanos(node);
        }
        MirrorNodes.LinkSample sample = nodes.probe(node);
        if (sample == null || sample.isBusy()) {
            lag.laggingChecks = 0;
            return;
        }
        if (!isSufficient.test(responders(lag, others))) {
            // Too few other nodes have responded, so this node may be the one that is partitioned.
            lag.laggingChecks = 0;
        }
        lag.recordCheck(sample);
        long roundTripChecks = GRACE_ROUND_TRIPS * sample.roundTripNanos() / checkIntervalNanos();
        // A node under heavy load pauses for garbage collection and large copies.
        long graceChecks = roundTripChecks + lag.initialBacklogNanos / checkIntervalNanos();
        boolean isSilent = lag.laggingChecks >= LAG_LIMIT_CHECKS + graceChecks
                && lag.silentChecks >= SILENCE_LIMIT_CHECKS + graceChecks;
        lag.maxBacklogNanos =
                Math.max(lag.maxBacklogNanos, Math.max(nodes.backlogNanos(node), nodes.linkBacklogNanos(node)));
        // A mirror without a session may just not have applied the metadata of a new queue or leader yet.
        boolean isSlow = hasSession
                && lag.laggingChecks
                        >= RESPONSIVE_LAG_FACTOR * LAG_LIMIT_CHECKS
                                + roundTripChecks
                                + lag.maxBacklogNanos / checkIntervalNanos();
        if (isSilent || isSlow) {
            evict(node, sample, isSilent);
        }
    }

    private List<Integer> responders(LagState lag, List<Integer> others) {
        List<Integer> responders = new ArrayList<>();
        for (int node : others) {
            MirrorNodes.LinkSample sample = nodes.probe(node);
            if (sample != null
                    && lag.peerReads.computeIfAbsent(node, key -> sample.readCount()) != sample.readCount()) {
                responders.add(node);
            }
        }
        return responders;
    }

    private synchronized void evict(int node, MirrorNodes.LinkSample sample, boolean isSilent) {
        long now = clock.getAsLong();
        EvictionState eviction = recentEviction(node, sample.boot(), now);
        if (eviction == null) {
            eviction = new EvictionState(sample.boot());
            evictions.put(node, eviction);
        } else if (now - eviction.proposedAt < backoffNanos(0)) {
            return;
        } else if (!isInBackoff(eviction, now)) {
            eviction.doublings = Math.min(MAX_BACKOFF_DOUBLINGS, eviction.doublings + 1);
        }
        eviction.proposedAt = now;
        eviction.readCount = sample.readCount();
        eviction.hasResponded = false;
        nodes.proposeEviction(node, sample.boot(), isSilent);
    }

    /**
     * Returns whether a node's mirrors must not rejoin yet. Mirrors of idle queues appear up to date even while their
     * node is frozen, so the backoff only starts once the node responds.
     */
    synchronized boolean isInBackoff(int node, long boot) {
        long now = clock.getAsLong();
        EvictionState eviction = recentEviction(node, boot, now);
        if (eviction == null) {
            return false;
        }
        if (!eviction.hasResponded) {
            MirrorNodes.LinkSample sample = nodes.probe(node);
            eviction.hasResponded = sample != null && sample.readCount() != eviction.readCount;
            eviction.rejoinAt = now + backoffNanos(eviction.doublings);
        }
        return isInBackoff(eviction, now);
    }

    private boolean isInBackoff(EvictionState eviction, long now) {
        return !eviction.hasResponded || now - eviction.rejoinAt < 0;
    }

    boolean sharesZone(int node) {
        return nodes.sharesZone(node);
    }

    /** Ends the backoff, because an operator has requested a synchronisation. */
    synchronized void endBackoff(int node) {
        EvictionState eviction = evictions.get(node);
        if (eviction != null) {
            eviction.rejoinAt = clock.getAsLong();
        }
    }

    private @Nullable EvictionState recentEviction(int node, long boot, long now) {
        EvictionState eviction = evictions.get(node);
        return eviction != null
                        && eviction.boot == boot
                        && now - eviction.proposedAt <= BACKOFF_RESET_FACTOR * backoffNanos(MAX_BACKOFF_DOUBLINGS)
                ? eviction
                : null;
    }

    private long backoffNanos(int doublings) {
        return (RESPONSIVE_LAG_FACTOR * maxLagNanos) << doublings;
    }
}
