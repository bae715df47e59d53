package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.api.PeerOperations;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.metadata.Replica;
import io.leveret.node.cluster.safety.QueueSafetyClassifier.LeaderState;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.spi.LocalLeaders.MirrorProgress;
import io.leveret.node.control.view.ClusterView.Selection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Collects the progress of out-of-sync mirrors. Queries only the leaders that have such a mirror. */
public final class SyncProgress {
    /** Maximum number of queues for which one node reports mirror progress. Further queues are shown without it. */
    public static final int MAX_QUEUES = 2_000;

    private SyncProgress() {}

    /** JSON form of the mirror progress of a queue that this node leads. */
    record QueueProgress(String vhost, String queue, Map<String, MirrorProgress> mirrors) {}

    public static Map<QueueName, Map<NodeName, MirrorProgress>> collect(
            ClusterView cluster, ClusterImage image, Selection selection) {
        Set<NodeName> leaders = new HashSet<>();
        for (QueuePlacement placement : selection.placementsIn(image)) {
            NodeName leader = placement.leader();
            if (leader != null && image.isLive(leader) && isBehind(image, placement)) {
                leaders.add(leader);
            }
        }
        Map<QueueName, Map<NodeName, MirrorProgress>> byQueue = new HashMap<>();
        String vhost = selection.vhost() == null
                ? ""
                : "?vhost=" + PercentEncoding.encode(selection.vhost().value());
        boolean isLocalLeader = leaders.remove(cluster.store().localNode());
        cluster.tryGetAll(leaders, PeerOperations.LAGGING_MIRRORS.path() + vhost)
                .values()
                .forEach(response ->
                        response.forEach(element -> add(byQueue, Json.convert(element, QueueProgress.class))));
        if (isLocalLeader) {
            byQueue.putAll(localByQueue(cluster, image, selection));
        }
        return byQueue;
    }

    private static void add(Map<QueueName, Map<NodeName, MirrorProgress>> byQueue, @Nullable QueueProgress queue) {
        if (queue != null) {
            Map<NodeName, MirrorProgress> mirrors = new HashMap<>();
            queue.mirrors.forEach((node, progress) -> mirrors.put(new NodeName(node), progress));
            byQueue.put(QueueName.of(queue.vhost, queue.queue), mirrors);
        }
    }

    /** Whether a live mirror of the queue is not in sync, or its leader may lack messages. */
    public static boolean isBehind(ClusterImage image, QueuePlacement placement) {
        for (Replica replica : placement.replicas()) {
            if (replica.mayHaveMissingMessages() || (!replica.isInSync() && image.isLive(replica.node()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the state of a working leader, given the progress of its mirrors. */
    public static LeaderState leaderState(QueuePlacement placement, Map<NodeName, MirrorProgress> progress) {
        if (progress.values().stream().anyMatch(mirror -> mirror.sync() != null && !mirror.isPaused())) {
            return LeaderState.SYNCHRONISING;
        }
        boolean hasLaggingMirror = progress.entrySet().stream()
                .anyMatch(entry -> !placement.isInSync(entry.getKey())
                        && Objects.requireNonNullElse(entry.getValue().behind(), 0L) > 0);
        return hasLaggingMirror ? LeaderState.NOT_SYNCHRONISING : LeaderState.SERVING;
    }

    /** Returns the progress of the mirrors of the queues that this node leads. */
    public static Map<QueueName, Map<NodeName, MirrorProgress>> localByQueue(
            ClusterView cluster, ClusterImage image, Selection selection) {
        NodeName self = cluster.store().localNode();
        Map<QueueName, CompletionStage<Map<NodeName, MirrorProgress>>> pending = new LinkedHashMap<>();
        for (QueuePlacement placement : selection.placementsIn(image)) {
            if (pending.size() < MAX_QUEUES && placement.isLedBy(self) && isBehind(image, placement)) {
                pending.put(placement.queue(), cluster.localMirrorProgress(placement.queue()));
            }
        }
        Map<QueueName, Map<NodeName, MirrorProgress>> byQueue = new LinkedHashMap<>();
        pending.forEach((queue, progress) -> byQueue.put(queue, Await.result(progress)));
        return byQueue;
    }

    /** Like {@link #localByQueue}, in the form that nodes exchange. */
    public static List<QueueProgress> local(ClusterView cluster, ClusterImage image, Selection selection) {
        List<QueueProgress> list = new ArrayList<>();
        localByQueue(cluster, image, selection).forEach((queue, progress) -> {
            Map<String, MirrorProgress> mirrors = new HashMap<>();
            progress.forEach((node, mirror) -> mirrors.put(node.value(), mirror));
            list.add(new QueueProgress(queue.vhost().value(), queue.value(), mirrors));
        });
        return list;
    }
}
