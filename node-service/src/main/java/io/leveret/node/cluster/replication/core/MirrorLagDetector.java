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
    private final Map<Integer, LaggingMirror> behind = new HashMap<>();

    /** How far a replica has come. */
    record Progress(MessageId received, MessageId durable) {

        boolean covers(Progress other) {
            return received.compareTo(other.received) >= 0 && durable.compareTo(other.durable) >= 0;
        }

        Progress min(Progress other) {
            return new Progress(received.min(other.received), durable.min(other.durable));
        }
    }

    /** A point that the other replicas have reached, and a mirror has not. */
    private record LaggingMirror(Progress others, MirrorEviction.LagState lag) {}

    MirrorLagDetector(InSyncSet inSync, MirrorEviction eviction) {
        this.inSync = inSync;
        this.eviction = eviction;
    }

    /**
     * @param own the leader's progress
     * @param kept how many replicas must stay in sync, including the leader; fewer than are in sync now
     */
    void check(Progress own, int kept) {
        List<Integer> mirrors = mirrorsBut(ReplicaSet.NOBODY);
        behind.keySet().retainAll(mirrors);
        List<Integer> remote = inOtherZones(mirrors);
        mirrors.forEach(each -> check(each, own, kept, remote));
    }

    private void check(int node, Progress own, int kept, List<Integer> remote) {
        List<Integer> others = mirrorsBut(node);
        Predicate<List<Integer>> areEnough =
                mirrors -> mirrors.size() >= kept - 1 && (remote.isEmpty() || !Collections.disjoint(mirrors, remote));
        if (!areEnough.test(others)) {
            behind.remove(node);
            return;
        }
        Progress its = progress(node, own);
        LaggingMirror known = behind.get(node);
        if (known != null && !its.covers(known.others)) {
            eviction.onMirrorLagging(node, known.lag, inSync.session(node) != null, others, areEnough);
            return;
        }
        Progress enough = reachedBy(kept - 1, others, own);
        if (!remote.isEmpty()) {
            enough = enough.min(
                    reachedBy(1, others.stream().filter(remote::contains).toList(), own));
        }
        if (its.covers(enough)) {
            behind.remove(node);
        } else {
            behind.put(node, new LaggingMirror(enough, new MirrorEviction.LagState()));
        }
    }

    private List<Integer> mirrorsBut(int except) {
        ReplicaSet placement = inSync.placement();
        List<Integer> nodes = new ArrayList<>();
        for (ReplicaSet.Replica each : placement.replicas()) {
            if (each.isInSync() && each.node() != placement.leader() && each.node() != except) {
                nodes.add(each.node());
            }
        }
        return nodes;
    }

    private List<Integer> inOtherZones(List<Integer> mirrors) {
        return mirrors.stream().filter(each -> !eviction.sharesZone(each)).toList();
    }

    /** The furthest point that so many of these mirrors have reached. */
    private Progress reachedBy(int count, List<Integer> mirrors, Progress own) {
        return new Progress(
                reachedBy(count, mirrors, each -> progress(each, own).received()),
                reachedBy(count, mirrors, each -> progress(each, own).durable()));
    }

    private static MessageId reachedBy(int count, List<Integer> mirrors, Function<Integer, MessageId> point) {
        List<MessageId> points = new ArrayList<>();
        mirrors.forEach(each -> points.add(point.apply(each)));
        points.sort(null);
        return points.get(points.size() - count);
    }

    /** A mirror counts as no further than the leader, whose disk every confirm waits for anyway. */
    private Progress progress(int node, Progress own) {
        MirrorSession session = inSync.session(node);
        return session == null
                ? new Progress(MessageId.ZERO, MessageId.ZERO)
                : new Progress(session.received, session.durable.min(own.durable()));
    }

    /** Nothing waits, or no mirror can be spared. */
    void clear() {
        behind.clear();
    }

    void endBackOffs() {
        inSync.sessions().forEach(each -> eviction.endBackOff(each.node()));
    }

    /** Whether a complete mirror must wait out its backoff. It need not if it would be the only copy in another zone. */
    boolean isHeldBack(MirrorSession session) {
        return eviction.isHeldBack(session.node(), session.id.boot())
                && (eviction.sharesZone(session.node())
                        || !inOtherZones(mirrorsBut(ReplicaSet.NOBODY)).isEmpty());
    }
}
