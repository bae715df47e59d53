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
 * Measures how long each in-sync mirror of one queue has lacked an event that enough other replicas have, one of them
 * in another zone if the in-sync set has any. So if all replicas or all other zones are slow, none lags.
 * {@link MirrorEviction} decides what follows. Owned by one {@link LeaderCore}.
 */
final class MirrorLagDetector {

    private final InSyncSet inSync;
    private final MirrorEviction eviction;
    private final Map<Integer, LaggingMirror> laggingMirrors = new HashMap<>();

    /** How far a replica has come. */
    record Progress(MessageId received, MessageId durable) {

        boolean hasReached(Progress other) {
            return received.compareTo(other.received) >= 0 && durable.compareTo(other.durable) >= 0;
        }

        Progress min(Progress other) {
            return new Progress(received.min(other.received), durable.min(other.durable));
        }
    }

    /** A point that the other replicas have reached, and a mirror has not. */
    private record LaggingMirror(Progress target, MirrorEviction.LagState lag) {}

    MirrorLagDetector(InSyncSet inSync, MirrorEviction eviction) {
        this.inSync = inSync;
        this.eviction = eviction;
    }

    /**
     * @param leaderProgress the leader's progress
     * @param minInSync how many replicas must stay in sync, including the leader; fewer than are in sync now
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

    /** The furthest point that so many of these mirrors have reached. */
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

    /** A mirror counts as no further than the leader, whose disk every confirm waits for anyway. */
    private Progress progress(int node, Progress leaderProgress) {
        MirrorSession session = inSync.session(node);
        return session == null
                ? new Progress(MessageId.ZERO, MessageId.ZERO)
                : new Progress(session.received, session.durable.min(leaderProgress.durable()));
    }

    /** Nothing waits, or no mirror can be spared. */
    void clear() {
        laggingMirrors.clear();
    }

    void endBackoffs() {
        inSync.sessions().forEach(session -> eviction.endBackoff(session.node()));
    }

    /** Whether a complete mirror must wait out its backoff. It need not if it would be the only copy in another zone. */
    boolean isInBackoff(MirrorSession session) {
        return eviction.isInBackoff(session.node(), session.id.boot())
                && (eviction.sharesZone(session.node())
                        || !inOtherZones(inSyncMirrorsExcept(ReplicaSet.NO_NODE))
                                .isEmpty());
    }
}
