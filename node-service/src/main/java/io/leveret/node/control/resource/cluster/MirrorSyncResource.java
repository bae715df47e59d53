package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.control.SyncRequest;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.view.ClusterView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Routes that start mirror synchronisation for many queues. Each node handles the queues that it leads. */
public final class MirrorSyncResource {

    private final ResourceContext resources;
    private final Supplier<LocalLeaders> leaders;

    public MirrorSyncResource(ResourceContext resources, Supplier<LocalLeaders> leaders) {
        this.resources = resources;
        this.leaders = leaders;
    }

    public void addTo(Routes routes) {
        routes.add(ClusterOperations.SYNC_MIRRORS, request -> startOnAllNodes(request.json(SyncRequest.class)))
                .add(PeerOperations.SYNC_MIRRORS, request -> {
                    ClusterImage image = resources.cluster().image();
                    return HandlerResponse.ok(Await.result(start(image, request.json(SyncRequest.class))));
                });
    }

    private HandlerResponse startOnAllNodes(SyncRequest request) {
        resources.requireWritable();
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        long requested = unsyncedQueues(image, image.placements().values().stream(), request)
                .count();
        long started =
                cluster
                        .queryAll(start(image, request), PeerOperations.SYNC_MIRRORS.path(), request, Long.class)
                        .stream()
                        .mapToLong(Long::longValue)
                        .sum();
        return HandlerResponse.ok(new SyncRequest.Result(started, Math.max(0, requested - started)));
    }

    /** Starts synchronising the matching queues that this node leads, and completes with the number started. */
    CompletableFuture<Long> start(ClusterImage image, SyncRequest request) {
        NodeName self = resources.store().localNode();
        List<CompletableFuture<Boolean>> results = unsyncedQueues(
                        image,
                        image.placements().values().stream().filter(placement -> placement.isLedBy(self)),
                        request)
                .map(condition ->
                        leaders.get().synchronise(condition.placement().queue()).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(ignored ->
                        results.stream().filter(CompletableFuture::join).count());
    }

    private static Stream<QueueCondition> unsyncedQueues(
            ClusterImage image, Stream<QueuePlacement> queues, SyncRequest request) {
        return queues.map(new SafetyAnalysis(image)::conditionOf)
                .filter(condition -> condition.hasUnsynchronisedMirror() && isSelected(condition, request));
    }

    private static boolean isSelected(QueueCondition condition, SyncRequest request) {
        String vhost = condition.placement().queue().vhost().value();
        EffectivePolicy policy = condition.policy();
        return request.includes(vhost, policy.policy())
                || request.includes(vhost, policy.sources().get(PolicyKey.HA_MODE.key()));
    }
}
