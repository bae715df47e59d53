package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Measures how long each in-sync mirror of one queue has lacked an event that enough other replicas already have. One
 * of those must be in another zone, if the in-sync set spans zones. No mirror therefore counts as lagging if all
 * replicas or all other zones are slow. {@link MirrorEviction} acts on the result. Owned by one {@link LeaderCore}.
 */
final class MirrorLagDetector {

    private final InSyncSet inSync;
    private final MirrorEviction eviction;
    private final Map<Integer, LaggingMirror> laggingMirrors = new HashMap<>();

    /** The last received event and the last durable event of a replica. */
    record Progress(MessageId received, MessageId durable) {

        boolean hasReached(Progress other) {
            return received.compareTo(other.received) >= 0 && durable.compareTo(other.durable) >= 0;
        }

        Progress min(Progress other) {
            return new Progress(received.min(other.received), durable.min(other.durable));
        }
    }

    /** A position that the other replicas have reached but a mirror has not. */
    private record LaggingMirror(Progress target, MirrorEviction.LagState lag) {}

    MirrorLagDetector(InSyncSet inSync, MirrorEviction eviction) {
        this.inSync = inSync;
        this.eviction = eviction;
    }

    /**
     * @param leaderProgress the leader's progress
     * @param minInSync the number of replicas, including the leader, that must stay in sync; less than the current
     *     number
     */
    void check(Progress leaderProgress, int minInSync) {
        List<Integer> mirrors = inSyncMirrorsExcept(ReplicaSet.NO_NODE);
        laggingMirrors.keySet().retainAll(mirrors);
        List<Integer> otherZoneNodes = inOtherZones(mirrors);
        mirrors.forEach(each -> check(each, leaderProgress, minInSync, otherZoneNodes));
    }

    private void check(int node, Progress leaderProgress, int minInSync, List<Integer> otherZoneNodes) {
        List<Integer> otherNodes = inSyncMirrorsExcept(node);
        Predicate<List<Integer>> isSufficient = mirrors -> mirrors.size() >= minInSync - 1
                && (otherZoneNodes.isEmpty() || !Collections.disjoint(mirrors, otherZoneNodes));
        if (!isSufficient.test(otherNodes)) {
            laggingMirrors.remove(node);
            return;
        }
        Progress mirrorProgress = progress(node, leaderProgress);
        LaggingMirror lagging = laggingMirrors.get(node);
        if (lagging != null && !mirrorProgress.hasReached(lagging.target)) {
            eviction.onMirrorLagging(node, lagging.lag, inSync.session(node) != null, otherNodes, isSufficient);
            return;
        }
        Progress threshold = reachedBy(minInSync - 1, otherNodes, leaderProgress);
        if (!otherZoneNodes.isEmpty()) {
            threshold = threshold.min(reachedBy(
                    1, otherNodes.stream().filter(otherZoneNodes::contains).toList(), leaderProgress));
        }
        if (mirrorProgress.hasReached(threshold)) {
            laggingMirrors.remove(node);
        } else {
            laggingMirrors.put(node, new LaggingMirror(threshold, new MirrorEviction.LagState()));
        }
    }

    private List<Integer> inSyncMirrorsExcept(int excludedNode) {
        ReplicaSet placement = inSync.placement();
        List<Integer> nodes = new ArrayList<>();
        for (ReplicaSet.Replica replica : placement.replicas()) {
            if (replica.isInSync() && replica.node() != placement.leader() && replica.node() != excludedNode) {
                nodes.add(replica.node());
            }
        }
        return nodes;
    }

    private List<Integer> inOtherZones(List<Integer> mirrors) {
        return mirrors.stream().filter(each -> !eviction.sharesZone(each)).toList();
    }

    /** Returns the furthest position that at least {@code count} of the mirrors have reached. */
    private Progress reachedBy(int count, List<Integer> mirrors, Progress leaderProgress) {
        return new Progress(
                reachedBy(count, mirrors, each -> progress(each, leaderProgress).received()),
                reachedBy(count, mirrors, each -> progress(each, leaderProgress).durable()));
    }

    private static MessageId reachedBy(int count, List<Integer> mirrors, Function<Integer, MessageId> positionOf) {
        List<MessageId> positions = new ArrayList<>();
        mirrors.forEach(each -> positions.add(positionOf.apply(each)));
        positions.sort(null);
        return positions.get(positions.size() - count);
    }

    /** Caps a mirror's durable position at the leader's, because every confirm waits for the leader's disk anyway. */
    private Progress progress(int node, Progress leaderProgress) {
        MirrorSession session = inSync.session(node);
        return session == null
                ? new Progress(MessageId.ZERO, MessageId.ZERO)
                : new Progress(session.received, session.durable.min(leaderProgress.durable()));
    }

    /** Resets all measurements, because no commit is pending or no mirror could be evicted. */
    void clear() {
        laggingMirrors.clear();
    }

    void endBackoffs() {
        inSync.sessions().forEach(session -> eviction.endBackoff(session.node()));
    }

    /**
     * Returns whether a synchronised mirror must wait for its backoff. It need not if it would be the only in-sync
     * replica in another zone.
     */
    boolean isInBackoff(MirrorSession session) {
        return eviction.isInBackoff(session.node(), session.id.boot())
                && (eviction.sharesZone(session.node())
                        || !inOtherZones(inSyncMirrorsExcept(ReplicaSet.NO_NODE))
                                .isEmpty());
    }
}
