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
 * Measures how long each in-sync mirror of one queue has lacked an event that enough other replicas have, including one
 * in another zone if the in-sync set spans zones. So no mirror counts as lagging if all replicas, or all other zones,
 * are slow. {@link MirrorEviction} acts on the result. Owned by one {@link LeaderCore}.
 */
final class MirrorLagDetector {

    private final InSyncSet inSync;
    private final MirrorEviction eviction;
    private final Map<Integer, LaggingMirror> laggards = new HashMap<>();

    /** The last received event and the last durable event of a replica. */
    record Progress(MessageId received, MessageId durable) {

        boolean hasReached(Progress other) {
            return received.compareTo(other.received) >= 0 && durable.compareTo(other.durable) >= 0;
        }

        Progress min(Progress other) {
            return new Progress(received.min(other.received), durable.min(other.durable));
        }
    }

    /** A lagging mirror: the log position that it has yet to reach, and how long it has been behind. */
    private record LaggingMirror(Progress target, MirrorEviction.LagState lag) {}

    MirrorLagDetector(InSyncSet inSync, MirrorEviction eviction) {
        this.inSync = inSync;
        this.eviction = eviction;
    }

    /** @param minInSync how many replicas, including the leader, must stay in sync; lower than the current count */
    void check(Progress leader, int minInSync) {
        List<Integer> mirrors = inSyncMirrorsExcept(ReplicaSet.NO_NODE);
        laggards.keySet().retainAll(mirrors);
        List<Integer> otherZones = inOtherZones(mirrors);
        mirrors.forEach(node -> check(node, leader, minInSync, otherZones));
    }

    private void check(int node, Progress leader, int minInSync, List<Integer> otherZones) {
        List<Integer> others = inSyncMirrorsExcept(node);
        Predicate<List<Integer>> isSufficient = mirrors ->
                mirrors.size() >= minInSync - 1 && (otherZones.isEmpty() || !Collections.disjoint(mirrors, otherZones));
        if (!isSufficient.test(others)) {
            laggards.remove(node);
            return;
        }
        Progress mirrorProgress = progress(node, leader);
        LaggingMirror lagging = laggards.get(node);
        if (lagging != null && !mirrorProgress.hasReached(lagging.target)) {
            eviction.onMirrorLagging(node, lagging.lag, inSync.session(node) != null, others, isSufficient);
            return;
        }
        Progress threshold = reachedBy(minInSync - 1, others, leader);
        if (!otherZones.isEmpty()) {
            threshold = threshold.min(
                    reachedBy(1, others.stream().filter(otherZones::contains).toList(), leader));
        }
        if (mirrorProgress.hasReached(threshold)) {
            laggards.remove(node);
        } else {
            laggards.put(node, new LaggingMirror(threshold, new MirrorEviction.LagState()));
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
        return mirrors.stream().filter(node -> !eviction.sharesZone(node)).toList();
    }

    /** Returns the furthest position that at least {@code count} of the mirrors have reached. */
    private Progress reachedBy(int count, List<Integer> mirrors, Progress leader) {
        return new Progress(
                reachedBy(count, mirrors, node -> progress(node, leader).received()),
                reachedBy(count, mirrors, node -> progress(node, leader).durable()));
    }

    private static MessageId reachedBy(int count, List<Integer> mirrors, Function<Integer, MessageId> positionOf) {
        List<MessageId> positions = new ArrayList<>();
        mirrors.forEach(node -> positions.add(positionOf.apply(node)));
        positions.sort(null);
        return positions.get(positions.size() - count);
    }

    /** Returns a mirror's progress. Its durable position is capped at the leader's, which confirms wait for anyway. */
    private Progress progress(int node, Progress leader) {
        MirrorSession session = inSync.session(node);
        return session == null
                ? new Progress(MessageId.ZERO, MessageId.ZERO)
                : new Progress(session.received, session.durable.min(leader.durable()));
    }

    /** Resets all measurements, because no commit is pending or no mirror could be evicted. */
    void clear() {
        laggards.clear();
    }

    void endBackoffs() {
        inSync.sessions().forEach(session -> eviction.endBackoff(session.node()));
    }

    /** Returns whether an evicted mirror must wait to rejoin. It need not if only it would add a second zone. */
    boolean isInBackoff(MirrorSession session) {
        return eviction.isInBackoff(session.node(), session.id.boot())
                && (eviction.sharesZone(session.node())
                        || !inOtherZones(inSyncMirrorsExcept(ReplicaSet.NO_NODE))
                                .isEmpty());
    }
}
