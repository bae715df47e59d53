package io.leveret.node.control.spi;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.Values;
import io.leveret.model.api.Operation;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.QueueAction;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.cluster.discovery.AddressAnnouncement;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.PeerControlClient.PeerControlResponse;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Client for the requests that a node sends to other nodes when it joins or leaves a cluster. Thread-safe. */
public final class DiscoveryClient {
    /** Request timeout. Kept short, so that one frozen node does not hold up a query of all nodes. */
    private static final long TIMEOUT_SECONDS = 5;

    private final PeerControlClient peers;

    /** @param secret the cluster secret, which signs the requests */
    public DiscoveryClient(String secret, NodeClock clock, Randomness randomness, boolean isTlsRequired) {
        this(new PeerControlClient(new ControlSignature(secret), clock, randomness, isTlsRequired));
    }

    public DiscoveryClient(PeerControlClient peers) {
        this.peers = peers;
    }

    public PeerControlClient controlClient() {
        return peers;
    }

    /** JSON form of a discovery response, with the enabled feature flags. Release 0.2.0 sends no flags. */
    public record DiscoveryJson(
            String node,
            @Nullable String cluster,
            List<String> members,
            @Nullable List<String> features) {
        public static DiscoveryJson of(DiscoveryResponse response, List<String> features) {
            return new DiscoveryJson(
                    response.node().value(),
                    response.clusterId(),
                    response.members().stream().map(MemberAddress::toString).toList(),
                    features);
        }
    }

    /**
     * Queries the node at {@code peer} (host:port) for its cluster id and members. Completes within a few seconds. The
     * cause of a failure is an {@link IllegalStateException} whose message is meant for operators.
     */
    public CompletableFuture<DiscoveryResponse> discover(String peer) {
        return get(peer, ProcessOperations.DISCOVER.path(), TIMEOUT_SECONDS)
                .thenApply(response -> parseResponse(peer, response));
    }

    /**
     * Like {@link #discover}, but {@code peer} relays the request to the given member of its cluster. Empty if the peer
     * has no such member, or gets no response from it. Fails if the peer has not tried.
     */
    public CompletableFuture<Optional<DiscoveryResponse>> discoverVia(String peer, NodeName member) {
        String path = ProcessOperations.DISCOVER.path() + "?of=" + PercentEncoding.encode(member.value());
        // Outlasts the peer's own timeout, so that a frozen member is not taken for a frozen peer.
        return get(peer, path, 2 * TIMEOUT_SECONDS)
                .thenApply(response -> response.status() == HttpServletResponse.SC_BAD_REQUEST
                                || response.status() == HttpServletResponse.SC_NOT_FOUND
                        ? Optional.empty()
                        : Optional.of(parseResponse(peer, response)));
    }

    private CompletableFuture<PeerControlResponse> get(String peer, String path, long timeoutSeconds) {
        return CompletableFuture.completedFuture(peer)
                .thenCompose(address -> peers.request(address, "GET", path, new byte[0]))
                .orTimeout(timeoutSeconds, TimeUnit.SECONDS)
                .exceptionally(failure -> {
                    throw new IllegalStateException(
                            describeFailure(peer, Causes.unwrap(failure), timeoutSeconds), failure);
                });
    }

    private static String describeFailure(String peer, Throwable cause, long timeoutSeconds) {
        if (cause instanceof IllegalArgumentException) {
            return Values.invalid("address", peer, "host:port");
        }
        return cause instanceof TimeoutException
                ? Causes.requestFailed(peer, Duration.ofSeconds(timeoutSeconds), cause)
                : Causes.describe(cause);
    }

    /** Fetches this node's membership status as the majority sees it. Empty if the peer has no majority or is down. */
    public CompletableFuture<Optional<MajorityReport>> fetchMajorityReport(
            String peer, MemberAddress self, String clusterId) {
        String path = queryPath(ProcessOperations.MAJORITY_REPORT, self, clusterId);
        return CompletableFuture.completedFuture(peer)
                .thenCompose(address -> peers.request(address, "GET", path, new byte[0]))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(response -> Optional.of(response)
                        .filter(reply -> reply.status() == HttpServletResponse.SC_OK)
                        .map(reply -> Json.convert(Json.parse(reply.body()), MajorityReport.class)))
                .exceptionally(failure -> Optional.empty());
    }

    /**
     * Fetches a peer's {@link MemberControl#peerReport} about this node. Empty if the peer does not respond. Fails like
     * {@link #discover} if it responds with an error.
     */
    public CompletableFuture<Optional<PeerStartupReport>> fetchPeerReport(
            String peer, MemberAddress self, String clusterId, boolean isLinearizable) {
        String path = queryPath(ProcessOperations.PEER_REPORT, self, clusterId)
                + (isLinearizable ? "&linearizable=true" : "");
        return get(peer, path, TIMEOUT_SECONDS).handle((response, failure) -> {
            if (failure != null) {
                return Optional.empty();
            }
            return Optional.of(
                    response.status() == HttpServletResponse.SC_NOT_FOUND
                            ? PeerStartupReport.placeholder(clusterId)
                            : Json.convert(requireOk(peer, response), PeerStartupReport.class));
        });
    }

    /** Sends an announcement, unless it is null, and fetches the peer's. Empty if the peer refuses, as 1.2.0 does. */
    public CompletableFuture<Optional<AddressAnnouncement>> exchangeAddresses(
            String peer, @Nullable AddressAnnouncement announcement) {
        byte[] body = announcement == null ? new byte[0] : Json.toBytes(announcement);
        return CompletableFuture.completedFuture(peer)
                .thenCompose(
                        address -> peers.request(address, "POST", ProcessOperations.EXCHANGE_ADDRESSES.path(), body))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(response -> Optional.of(response)
                        .filter(reply -> reply.status() == HttpServletResponse.SC_OK)
                        .map(reply -> Json.convert(Json.parse(reply.body()), AddressAnnouncement.class)));
    }

    /** Runs sync_queue on the given node. Completes within a few seconds, and never exceptionally. */
    public CompletableFuture<Boolean> synchronise(String peer, QueueName queue) {
        String path = QueueOperations.ACTION.path(queue.vhost().value(), queue.value());
        return CompletableFuture.completedFuture(peer)
                .thenCompose(address ->
                        peers.request(address, "POST", path, Json.toBytes(Map.of("action", QueueAction.SYNC))))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((response, failure) -> failure == null);
    }

    private static String queryPath(Operation<?> operation, MemberAddress self, String clusterId) {
        return operation.path(self.name().value()) + "?cluster=" + clusterId + "&control="
                + PercentEncoding.encode(self.control());
    }

    private static JsonNode requireOk(String peer, PeerControlResponse response) {
        if (response.status() == HttpServletResponse.SC_UNAUTHORIZED) {
            throw new IllegalStateException(peer + " refused this node (HTTP 401): the cluster secrets differ, or"
                    + " the clocks are more than a minute apart");
        }
        JsonNode json = Json.parse(response.body());
        if (response.status() != HttpServletResponse.SC_OK) {
            throw new IllegalStateException(peer + " returned HTTP " + response.status() + ": "
                    + json.path("reason").asString("no reason given"));
        }
        return json;
    }

    private static DiscoveryResponse parseResponse(String peer, PeerControlResponse response) {
        DiscoveryJson body = Json.convert(requireOk(peer, response), DiscoveryJson.class);
        List<String> unknown = Feature.unknownFlags(Objects.requireNonNullElse(body.features(), List.of()));
        if (!unknown.isEmpty()) {
            throw new IllegalStateException(Feature.unsupportedMessage("the cluster of " + body.node(), unknown));
        }
        return new DiscoveryResponse(
                new NodeName(body.node()),
                body.cluster(),
                body.members().stream().map(MemberAddress::parse).toList());
    }
}
