package io.leveret.node.cluster.replication.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leaders on this node stop waiting for the mirrors on another, and when these may join again. See
 * docs/internals/replication.md, "Eviction".
 *
 * <pre>
 * trusted ──lags too long──► evicted ──sign of life──► held back ──back-off is over──► trusted
 * </pre>
 *
 * Pure. Any thread; a healthy cluster does not take its lock. Bound: one entry for each node.
 */
public final class MirrorEviction {

    /** Lag is counted in checks. A clock would also count the pauses of this process. */
    private static final int CHECKS_PER_LAG = 6;
    /** The first checks pass before the node is probed. */
    private static final int CHECKS_OF_SILENCE = 4;
    /** A node that responds gets this multiple of the tolerated lag, and the first back-off is as long. */
    private static final int SLOW_FACTOR = 7;

    private static final int ROUND_TRIPS = 3;
    private static final int DOUBLINGS_MAX = 5;
    /** So many of the longest back-offs without an eviction reset the back-off. */
    private static final int CALM_FACTOR = 4;

    private final long lagNanos;
    private final MirrorNodes nodes;
    private final LongSupplier clock;
    private final Map<Integer, EvictionState> evicted = new HashMap<>();

    /** For how many checks one mirror has been behind, and in how many of the last ones its node was silent. */
    static final class LagState {
        /** The reads from the other mirrors' nodes at the first check. */
        private final Map<Integer, Long> othersAtFirst = new HashMap<>();

        private long reads;
        private long turns;
        private int checks;
        private int silentChecks;

        /** The node's backlog time at the first check, before a stall could add to it. */
        private long initialBacklogNanos = -1;
        /** The peak backlog time. The current one shrinks as the node works, and would cut its allowance short. */
        private long maxBacklogNanos;

        private void count(MirrorNodes.LinkSample contact) {
            if (checks == 0 || contact.turns() != turns) {
                silentChecks = checks > 0 && contact.reads() == reads ? silentChecks + 1 : 0;
                checks++;
            }
            reads = contact.reads();
            turns = contact.turns();
        }
    }

    private static final class EvictionState {
        final long boot;
        int doublings;
        long proposedAt;
        long reads;
        boolean isHeard;
        long joinsAt;

        EvictionState(long boot) {
            this.boot = boot;
        }
    }

    /** @param lagNanos how far a silent mirror may fall behind the other replicas */
    public MirrorEviction(long lagNanos, MirrorNodes nodes, LongSupplier clock) {
        this.lagNanos = lagNanos;
        this.nodes = nodes;
        this.clock = clock;
    }

    /** The interval of {@code LeaderCore.checkLag}. */
    public long checkNanos() {
        return lagNanos / CHECKS_PER_LAG;
    }

    /**
     * The mirror on this node is still behind the other replicas of its queue.
     *
     * @param others the nodes of the other in-sync mirrors
     * @param areEnough whether the queue could continue with only these of them
     */
    void onMirrorLagging(
            int node, LagState behind, boolean hasSession, List<Integer> others, Predicate<List<Integer>> areEnough) {
        if (behind.initialBacklogNanos < 0) {
            behind.initialBacklogNanos = nodes.backlogNanos(node);
        }
        MirrorNodes.LinkSample contact = nodes.probe(node);
        if (contact == null || contact.isBusy()) {
            behind.checks = 0;
            return;
        }
        if (!areEnough.test(heardSinceFirstCheck(behind, others))) {
            // This node may be the one that is cut off.
            behind.checks = 0;
        }
        behind.count(contact);
        long distance = ROUND_TRIPS * contact.roundTripNanos() / checkNanos();
        // A node under heavy load pauses for garbage collection and large copies.
        long grace = distance + behind.initialBacklogNanos / checkNanos();
        boolean isSilent = behind.checks >= CHECKS_PER_LAG + grace && behind.silentChecks >= CHECKS_OF_SILENCE + grace;
        behind.maxBacklogNanos =
                Math.max(behind.maxBacklogNanos, Math.max(nodes.backlogNanos(node), nodes.linkBacklogNanos(node)));
        // A mirror without a session may only be late with the metadata of a new queue or leader.
        boolean isSlow = hasSession
                && behind.checks >= SLOW_FACTOR * CHECKS_PER_LAG + distance + behind.maxBacklogNanos / checkNanos();
        if (isSilent || isSlow) {
            evict(node, contact, isSilent);
        }
    }

    private List<Integer> heardSinceFirstCheck(LagState behind, List<Integer> others) {
        List<Integer> heard = new ArrayList<>();
        for (int each : others) {
            MirrorNodes.LinkSample contact = nodes.probe(each);
            if (contact != null
                    && behind.othersAtFirst.computeIfAbsent(each, key -> contact.reads()) != contact.reads()) {
                heard.add(each);
            }
        }
        return heard;
    }

    private synchronized void evict(int node, MirrorNodes.LinkSample contact, boolean isSilent) {
        long now = clock.getAsLong();
        EvictionState last = recent(node, contact.boot(), now);
        if (last == null) {
            last = new EvictionState(contact.boot());
            evicted.put(node, last);
        } else if (now - last.proposedAt < backOff(0)) {
            return;
        } else if (!isHeldBack(last, now)) {
            last.doublings = Math.min(DOUBLINGS_MAX, last.doublings + 1);
        }
        last.proposedAt = now;
        last.reads = contact.reads();
        last.isHeard = false;
        nodes.proposeEviction(node, contact.boot(), isSilent);
    }

    /** Whether the mirrors on a node must not join yet. Those of idle queues lack nothing, even while it is frozen. */
    synchronized boolean isHeldBack(int node, long boot) {
        long now = clock.getAsLong();
        EvictionState last = recent(node, boot, now);
        if (last == null) {
            return false;
        }
        if (!last.isHeard) {
            MirrorNodes.LinkSample contact = nodes.probe(node);
            last.isHeard = contact != null && contact.reads() != last.reads;
            last.joinsAt = now + backOff(last.doublings);
        }
        return isHeldBack(last, now);
    }

    private boolean isHeldBack(EvictionState last, long now) {
        return !last.isHeard || now - last.joinsAt < 0;
    }

    boolean sharesZone(int node) {
        return nodes.sharesZone(node);
    }

    /** An operator wants the node's mirrors synchronised now. */
    synchronized void endBackOff(int node) {
        EvictionState last = evicted.get(node);
        if (last != null) {
            last.joinsAt = clock.getAsLong();
        }
    }

    private @Nullable EvictionState recent(int node, long boot, long now) {
        EvictionState last = evicted.get(node);
        return last != null && last.boot == boot && now - last.proposedAt <= CALM_FACTOR * backOff(DOUBLINGS_MAX)
                ? last
                : null;
    }

    private long backOff(int doublings) {
        return (SLOW_FACTOR * lagNanos) << doublings;
    }
}
