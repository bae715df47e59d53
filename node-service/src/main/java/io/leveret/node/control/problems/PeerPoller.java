package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.problem.ProblemQuery;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other members for their status and their findings. That includes members that are recorded as down, which
 * may be running but paused. A frozen node delays only the first poll by the full timeout. Thread-safe. Holds at most
 * one overdue request per node.
 */
final class PeerPoller {
    private static final long TIMEOUT_MILLIS = 2_000;

    /** How long to wait for a node that is not expected to respond. */
    private static final long SUSPECT_TIMEOUT_MILLIS = 150;

    private final ClusterView cluster;
    private final NodeClock clock;
    private final Map<NodeName, CompletableFuture<?>> overdue = new ConcurrentHashMap<>();

    /** The responses by node. A node of release 1.3.0 has a status, but no findings. */
    record Responses(Map<NodeName, NodeReport> statuses, Map<NodeName, NodeFindings> findings) {}

    private record Request(
            NodeName node,
            boolean isSuspect,
            CompletableFuture<@Nullable NodeReport> status,
            CompletableFuture<@Nullable NodeFindings> findings) {}

    PeerPoller(ClusterView cluster, NodeClock clock) {
        this.cluster = cluster;
        this.clock = clock;
    }

    /** Sends the requests, and returns the means to wait for the responses. */
    Supplier<Responses> start(ClusterImage image, ProblemQuery query) {
        long startedAt = clock.nanoTime();
        byte[] body = Json.toBytes(query);
        overdue.values().removeIf(CompletableFuture::isDone);
        List<Request> requests = new ArrayList<>();
        for (NodeName node : image.nodes().keySet()) {
            if (!node.equals(cluster.store().localNode())) {
                boolean isGone = !cluster.peerLinks().isConnected(node)
                        && !(image.isLive(node) && cluster.peerLinks().reachesMajority());
                requests.add(new Request(
                        node,
                        isGone || overdue.containsKey(node),
                        cluster.fetchStatus(node),
                        cluster.query(
                                node,
                                "POST",
                                PeerOperations.FINDINGS.path(),
                                body,
                                response -> Json.MAPPER.readValue(response, NodeFindings.class))));
            }
        }
        return () -> await(requests, startedAt);
    }

    private Responses await(List<Request> requests, long startedAt) {
        for (Request request : requests) {
            // The status is cheap to produce, so a node that returns it is worth the full wait for its findings.
            if (awaitUntil(request.status, startedAt, request.isSuspect ? SUSPECT_TIMEOUT_MILLIS : TIMEOUT_MILLIS)) {
                awaitUntil(request.findings, startedAt, TIMEOUT_MILLIS);
            }
        }
        Responses responses = new Responses(new HashMap<>(), new HashMap<>());
        for (Request request : requests) {
            NodeReport status = resultOrNull(request.status);
            NodeFindings findings = resultOrNull(request.findings);
            if (status == null) {
                overdue.put(request.node, request.status);
                continue;
            }
            overdue.remove(request.node);
            responses.statuses.put(request.node, status);
            if (findings != null) {
                responses.findings.put(request.node, findings);
            }
        }
        return responses;
    }

    private <T> boolean awaitUntil(CompletableFuture<@Nullable T> response, long startedAt, long timeoutMillis) {
        long remaining = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startedAt);
        return ClusterView.awaitResponses(List.of(response), Math.max(0, remaining))
                        .get(0)
                != null;
    }

    private static <T> @Nullable T resultOrNull(CompletableFuture<@Nullable T> response) {
        return response.isDone() && !response.isCompletedExceptionally() ? response.join() : null;
    }
}
