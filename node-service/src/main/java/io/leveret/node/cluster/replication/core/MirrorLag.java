package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.MessageId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Measures how long each in-sync mirror of one queue has lacked an event that enough other replicas have. If all replicas
 * are slow, none lags. {@link MirrorEviction} decides what follows. Owned by one {@link LeaderCore}.
 */
final class MirrorLag {

    private final InSyncSet inSync;
    private final MirrorEviction eviction;
    private final Map<Integer, Behind> behind = new HashMap<>();

    /** How far a replica has come. */
    record Progress(MessageId received, MessageId durable) {

        boolean covers(Progress other) {
            return received.compareTo(other.received) >= 0 && durable.compareTo(other.durable) >= 0;
        }
    }

    /** A point that the other replicas have reached, and a mirror has not. */
    private record Behind(Progress others, MirrorEviction.Lag lag) {}

    MirrorLag(InSyncSet inSync, MirrorEviction eviction) {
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
        mirrors.forEach(each -> check(each, own, kept));
    }

    private void check(int node, Progress own, int kept) {
        Progress its = progress(node, own);
        List<Integer> others = mirrorsBut(node);
        Behind known = behind.get(node);
        if (known != null && !its.covers(known.others)) {
            eviction.isBehind(node, known.lag, inSync.session(node) != null, others, kept - 1);
            return;
        }
        Progress enough = new Progress(
                reachedBy(kept - 1, others, each -> progress(each, own).received()),
                reachedBy(kept - 1, others, each -> progress(each, own).durable()));
        if (its.covers(enough)) {
            behind.remove(node);
        } else {
            behind.put(node, new Behind(enough, new MirrorEviction.Lag()));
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

    /** The furthest point that so many of these mirrors have reached. */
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

    /** Whether a mirror that lacks nothing is about to join. */
    boolean isAnyReturning() {
        return inSync.sessions().stream()
                .anyMatch(each -> !inSync.placement().isInSync(each.node())
                        && each.isComplete()
                        && eviction.isReturning(each.node(), each.id.boot()));
    }

    void endBackOffs() {
        inSync.sessions().forEach(each -> eviction.endBackOff(each.node()));
    }

    boolean isHeldBack(MirrorSession session) {
        return eviction.isHeldBack(session.node(), session.id.boot());
    }
}
