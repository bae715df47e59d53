package io.leveret.node.control.spi;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.Values;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.QueueAction;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.progress.PeerStartupReport;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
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

/** The requests of a node that enters or leaves a cluster to the other nodes. Any thread. */
public final class DiscoveryClient {
    public static final String PATH = "node/process/cluster";
    /** A node that is frozen must not hold up the answers of the others for long. */
    private static final long ANSWER_SECONDS = 5;

    private final PeerControlClient peers;

    /** @param secret signs the questions */
    public DiscoveryClient(String secret, NodeClock clock, Randomness randomness, boolean isTlsRequired) {
        this(new PeerControlClient(new ControlSignature(secret), clock, randomness, isTlsRequired));
    }

    public DiscoveryClient(PeerControlClient peers) {
        this.peers = peers;
    }

    /** A greeting as JSON, with the feature flags that are on. Release 0.2.0 sends none. */
    public record DiscoveryJson(
            String node,
            @Nullable String cluster,
            List<String> members,
            @Nullable List<String> features) {
        public static DiscoveryJson of(DiscoveryResponse greeting, List<String> features) {
            return new DiscoveryJson(
                    greeting.node().value(),
                    greeting.clusterId(),
                    greeting.members().stream().map(MemberAddress::toString).toList(),
                    features);
        }
    }

    /**
     * Asks one node. The stage completes within some seconds. The cause of its failure is an {@link IllegalStateException}
     * whose message is for operators.
     *
     * @param control as host:port
     */
    public CompletableFuture<DiscoveryResponse> ask(String control) {
        return ask(control, "");
    }

    /** As {@link #ask}, but that node asks a member of its cluster, at the address that it knows. */
    public CompletableFuture<DiscoveryResponse> askThrough(String control, NodeName member) {
        return ask(control, "?of=" + PercentEncoding.encode(member.value()));
    }

    private CompletableFuture<DiscoveryResponse> ask(String control, String query) {
        return CompletableFuture.completedFuture(control)
                .thenCompose(address -> peers.ask(address, "GET", "/" + PATH + query, new byte[0]))
                .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw new IllegalStateException(whyUnanswered(control, Causes.unwrap(failure)), failure);
                    }
                    return read(control, answer);
                });
    }

    private static String whyUnanswered(String control, Throwable cause) {
        if (cause instanceof IllegalArgumentException) {
            return Values.invalid("address", control, "host:port");
        }
        return cause instanceof TimeoutException
                ? Causes.requestFailed(control, Duration.ofSeconds(ANSWER_SECONDS), cause)
                : Causes.describe(cause);
    }

    /** Asks a node what its cluster knows of this one. Empty if it does not serve, or does not answer within some seconds. */
    public CompletableFuture<Optional<MajorityReport>> standing(String control, MemberAddress self, String clusterId) {
        String path = question("standing", self, clusterId);
        return CompletableFuture.completedFuture(control)
                .thenCompose(address -> peers.ask(address, "GET", path, new byte[0]))
                .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                .thenApply(answer -> Optional.of(answer)
                        .filter(each -> each.status() == HttpServletResponse.SC_OK)
                        .map(each -> Json.convert(Json.parse(each.body()), MajorityReport.class)))
                .exceptionally(failure -> Optional.empty());
    }

    /** Asks a node in any state what it knows of this one. Empty if it does not answer within some seconds. */
    public CompletableFuture<Optional<PeerStartupReport>> opinion(
            String control, MemberAddress self, String clusterId) {
        return CompletableFuture.completedFuture(control)
                .thenCompose(address -> peers.ask(address, "GET", question("opinion", self, clusterId), new byte[0]))
                .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                .thenApply(answer -> Optional.of(
                        answer.status() == HttpServletResponse.SC_OK
                                ? Json.convert(Json.parse(answer.body()), PeerStartupReport.class)
                                : PeerStartupReport.none(clusterId)))
                .exceptionally(failure -> Optional.empty());
    }

    /** As sync_queue on that node. Completes within some seconds, and never fails. */
    public CompletableFuture<Boolean> synchronise(String control, QueueName queue) {
        String path = PercentEncoding.path("queues", queue.vhost().value(), queue.value(), "actions");
        return CompletableFuture.completedFuture(control)
                .thenCompose(
                        address -> peers.ask(address, "POST", path, Json.bytes(Map.of("action", QueueAction.SYNC))))
                .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                .handle((answer, failure) -> failure == null);
    }

    private static String question(String about, MemberAddress self, String clusterId) {
        return PercentEncoding.path("node", "process", about, self.name().value()) + "?cluster=" + clusterId
                + "&control=" + PercentEncoding.encode(self.control());
    }

    private static DiscoveryResponse read(String control, PeerControlClient.PeerControlResponse answer) {
        if (answer.status() == HttpServletResponse.SC_UNAUTHORIZED) {
            throw new IllegalStateException(control + " refused this node (HTTP 401): the cluster secrets differ, or"
                    + " the clocks are more than a minute apart");
        }
        JsonNode json = Json.parse(answer.body());
        if (answer.status() != HttpServletResponse.SC_OK) {
            throw new IllegalStateException(control + " returned HTTP " + answer.status() + ": "
                    + json.path("reason").asString("no reason given"));
        }
        DiscoveryJson body = Json.convert(json, DiscoveryJson.class);
        List<String> unknown = Feature.unknown(Objects.requireNonNullElse(body.features(), List.of()));
        if (!unknown.isEmpty()) {
            throw new IllegalStateException(Feature.refusal("the cluster of " + body.node(), unknown));
        }
        return new DiscoveryResponse(
                new NodeName(body.node()),
                body.cluster(),
                body.members().stream().map(MemberAddress::parse).toList());
    }
}
