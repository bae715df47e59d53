package io.leveret.node.control.resource.cluster;

import io.leveret.model.NodeName;
import io.leveret.model.control.SyncRequest;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.safety.QueueCondition;
import io.leveret.node.cluster.safety.SafetyAnalysis;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.view.ClusterView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Starts the synchronisation of many queues at once, on the nodes of their leaders. */
public final class MirrorSyncResource {
    private static final String OWN = "node/mirror-sync";

    private final ResourceContext resources;

    public MirrorSyncResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("POST", "mirror-sync", request -> onAllNodes(request.json(SyncRequest.class)))
                .add("POST", OWN, request -> {
                    ClusterImage image = resources.cluster().image();
                    return HandlerResponse.of(
                            Await.result(start(resources.scope(), image, request.json(SyncRequest.class))));
                });
    }

    private HandlerResponse onAllNodes(SyncRequest request) {
        ControlContext scope = resources.writable();
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        long wanted =
                waiting(image, image.placements().values().stream(), request).count();
        long started = cluster.answers(start(scope, image, request), "/" + OWN, request, Long.class).stream()
                .mapToLong(Long::longValue)
                .sum();
        return HandlerResponse.of(new SyncRequest.Result(started, Math.max(0, wanted - started)));
    }

    /** Completes with the number of this node's queues that have begun. */
    static CompletableFuture<Long> start(ControlContext scope, ClusterImage image, SyncRequest request) {
        NodeName self = scope.store().localNode();
        List<CompletableFuture<Boolean>> asked = waiting(
                        image, image.placements().values().stream().filter(each -> each.isLedBy(self)), request)
                .map(each ->
                        scope.replicas().synchronise(each.placement().queue()).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(all -> asked.stream().filter(CompletableFuture::join).count());
    }

    private static Stream<QueueCondition> waiting(
            ClusterImage image, Stream<QueuePlacement> queues, SyncRequest request) {
        return queues.map(new SafetyAnalysis(image)::of)
                .filter(each -> each.hasUnsynchronisedMirror()
                        && request.includes(
                                each.placement().queue().vhost().value(),
                                each.policy().policy()));
    }
}
