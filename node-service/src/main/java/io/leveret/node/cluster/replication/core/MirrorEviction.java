package io.leveret.node.cluster.replication.core;

import io.leveret.model.Backoff;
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
 * Deterministic. Thread-safe; the lock is not acquired while the cluster is healthy. Holds one entry per node.
 */
public final class MirrorEviction {

    /** Number of lag checks before eviction. Unlike elapsed time, it excludes pauses of the local JVM. */
    private static final int LAG_LIMIT_CHECKS = 6;
    /** Number of checks without a response before eviction. Below the lag limit, since probing starts later. */
    private static final int SILENCE_LIMIT_CHECKS = 4;
    /** Multiplier of the lag limit for a node that still responds. The result is also the initial rejoin backoff. */
    private static final int RESPONSIVE_LAG_FACTOR = 7;

    private static final int GRACE_ROUND_TRIPS = 3;
    private static final int MAX_BACKOFF_DOUBLINGS = 5;
    /** The rejoin backoff is reset after this multiple of the maximum backoff has passed without an eviction. */
    private static final int BACKOFF_RESET_FACTOR = 4;

    private final long maxLagNanos;
    private final Backoff backoffNanos;
    private final MirrorNodes nodes;
    private final LongSupplier clock;
    private final Map<Integer, EvictionState> evictions = new HashMap<>();

    /** Counts the periodic checks in which a mirror has lagged, and the consecutive ones without data from its node. */
    static final class LagState {
        /** Read counters of the other mirrors' links when the lag started, used to detect which nodes respond. */
        private final Map<Integer, Long> peerReads = new HashMap<>();

        private long readCount;
        private long probeCount;
        private int laggingChecks;
        private int silentChecks;

        /** Time the node needed to store its backlog when the lag started, before a stall could inflate it, or -1. */
        private long initialBacklogNanos = -1;
        /** Peak time the node needed to store its backlog. Using the current value would shrink its grace period. */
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
        this.backoffNanos = Backoff.ofDoublings(RESPONSIVE_LAG_FACTOR * maxLagNanos, MAX_BACKOFF_DOUBLINGS);
        this.nodes = nodes;
        this.clock = clock;
    }

    /** Returns the interval at which {@code LeaderCore.checkLag} must be called. */
    public long checkIntervalNanos() {
        return maxLagNanos / LAG_LIMIT_CHECKS;
    }

    /**
     * Evicts a node if its mirror has lagged for too long. Called on each lag check. {@code others} are the other
     * in-sync mirrors' nodes, and {@code isSufficient} tests whether a subset of them is enough for the queue.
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
            // Too few other nodes have responded, so the local node may be the one that is partitioned.
            lag.laggingChecks = 0;
        }
        lag.recordCheck(sample);
        long roundTripChecks = GRACE_ROUND_TRIPS * sample.roundTripNanos() / checkIntervalNanos();
        // Allow extra time for a node under heavy load, which may pause for garbage collection or large copies.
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
        } else if (now - eviction.proposedAt < backoffNanos.initial()) {
            return;
        } else if (!isInBackoff(eviction, now)) {
            eviction.doublings++;
        }
        eviction.proposedAt = now;
        eviction.readCount = sample.readCount();
        eviction.hasResponded = false;
        nodes.proposeEviction(node, sample.boot(), isSilent);
    }

    /**
     * Returns whether an evicted node's mirrors must still wait to rejoin the in-sync set. The backoff only starts once
     * the node responds, because mirrors of idle queues appear up to date even while their node hangs.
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
            eviction.rejoinAt = now + backoffNanos.delay(eviction.doublings);
        }
        return isInBackoff(eviction, now);
    }

    private boolean isInBackoff(EvictionState eviction, long now) {
        return !eviction.hasResponded || now - eviction.rejoinAt < 0;
    }

    boolean sharesZone(int node) {
        return nodes.sharesZone(node);
    }

    /** Lets an evicted node's mirrors rejoin without further backoff. Called when an operator runs sync_queue. */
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
                        && now - eviction.proposedAt <= BACKOFF_RESET_FACTOR * backoffNanos.max()
                ? eviction
                : null;
    }
}
