package io.leveret.node.control.view;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.PeerOperations;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.PeerControlClient.PeerControlResponse;
import io.leveret.node.control.spi.PeerLinkStatus;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends read-only requests to other nodes. If a node cannot be reached directly, a third node relays the request, so that all
 * nodes give the same responses during a partial partition. Thread-safe.
 */
record PeerQueries(MetadataStore store, PeerLinkStatus peerLinks, PeerControlClient peers) {
    /** Completes with the body of the response, or with null if no route produces status 200. Never fails. */
    CompletableFuture<byte @Nullable []> send(NodeName node, String method, String path, byte[] body) {
        CompletableFuture<PeerControlResponse> direct = sendDirect(node, method, path, body);
        if (node.equals(store.localNode()) || peerLinks.isConnected(node)) {
            return direct.thenApply(PeerQueries::bodyIfOk)
                    .exceptionallyCompose(failure -> relay(node, method, path, body));
        }
        // The direct request will probably time out, but send it anyway, since older releases cannot relay.
        return firstNonNull(orNull(direct), relay(node, method, path, body));
    }

    /** Tries each connected node in turn as a relay. A node that cannot reach the target refuses immediately. */
    private CompletableFuture<byte @Nullable []> relay(NodeName target, String method, String path, byte[] body) {
        String relayPath = PeerOperations.RELAY_GET.path(target.value()) + "?path=" + PercentEncoding.encode(path);
        CompletableFuture<byte @Nullable []> result = CompletableFuture.completedFuture(null);
        for (NodeName relay : store.cluster().otherLiveNodes(store.localNode())) {
            if (!relay.equals(target) && peerLinks.isConnected(relay)) {
                result = result.thenCompose(response -> response == null
                        ? orNull(sendDirect(relay, method, relayPath, body))
                        : CompletableFuture.completedFuture(response));
            }
        }
        return result;
    }

    private CompletableFuture<PeerControlResponse> sendDirect(NodeName node, String method, String path, byte[] body) {
        return peers.request(store.cluster(), node, method, path, body).toCompletableFuture();
    }

    private static CompletableFuture<byte @Nullable []> orNull(CompletableFuture<PeerControlResponse> request) {
        return request.thenApply(PeerQueries::bodyIfOk).exceptionally(failure -> null);
    }

    private static byte @Nullable [] bodyIfOk(PeerControlResponse response) {
        return response.status() == 200 ? response.body() : null;
    }

    private static CompletableFuture<byte @Nullable []> firstNonNull(
            CompletableFuture<byte @Nullable []> one, CompletableFuture<byte @Nullable []> other) {
        return one.applyToEither(other, first -> first)
                .thenCompose(first -> first == null
                        ? one.thenCombine(other, (a, b) -> a == null ? b : a)
                        : CompletableFuture.completedFuture(first));
    }
}
