package io.leveret.node.control.ports;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.view.UnreachablePorts;
import io.leveret.model.view.UnreachablePorts.Port;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.PeerControlClient.PeerControlResponse;
import io.leveret.node.tls.TlsHandshakeProbe;
import io.leveret.node.tls.TlsMaterial;
import jakarta.servlet.http.HttpServletResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the four inter-node ports of a peer. Uses new connections, because established ones keep working after a
 * certificate has expired or is no longer trusted. Besides, only one of two nodes opens their link, and Ratis and
 * Hazelcast only log why a connection fails. The control API accepts both TLS and plain HTTP, so it reveals whether the
 * peer has TLS enabled and uses the same secret. {@code tls} is null without inter-node TLS. Thread-safe.
 */
record PeerPortChecker(
        NodeName self, MemberAddress peer, @Nullable TlsMaterial tls) {
    static final String CONTROL_API = "control API";

    private static final long TIMEOUT_SECONDS = 3;
    private static final int MAX_REASON_LENGTH = 400;

    /**
     * The result of calling the peer's control API. {@code error} is empty on success. If the call failed,
     * {@code hasTls} is null and {@code state} (the state of the peer's process) is empty.
     */
    private record ApiResult(String error, @Nullable Boolean hasTls, String state) {}

    /** Probes all ports in parallel. Completes within a few seconds. */
    CompletableFuture<List<UnreachablePorts>> check(PeerControlClient client) {
        return check(client, /* isJoining= */ false);
    }

    /** Probes a node that runs a {@link JoinCheck}. Its broker is stopped, so only its control port speaks TLS. */
    CompletableFuture<List<UnreachablePorts>> checkJoining(PeerControlClient client) {
        return check(client, /* isJoining= */ true);
    }

    private CompletableFuture<List<UnreachablePorts>> check(PeerControlClient client, boolean isJoining) {
        Map<Port, CompletableFuture<PortProbe>> probes = new LinkedHashMap<>();
        List<Port> ports = Stream.of(
                        new Port("link", peer.linkPort()),
                        new Port("Raft", peer.raftPort()),
                        new Port("Hazelcast", peer.hazelcastPort()),
                        new Port(CONTROL_API, peer.controlPort()))
                .filter(port -> !isJoining || port.port() != peer.hazelcastPort())
                .toList();
        for (Port port : ports) {
            boolean hasTls = isJoining ? port.protocol().equals(CONTROL_API) : usesMutualTls(port);
            TlsHandshakeProbe handshake = tls == null || !hasTls
                    ? null
                    : new TlsHandshakeProbe(tls, self.value(), peer.name().value(), peer.host());
            probes.put(
                    port,
                    PortProbe.start(peer.host(), port.port(), handshake)
                            .completeOnTimeout(PortProbe.TIMED_OUT, TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
        CompletableFuture<ApiResult> reply = CompletableFuture.completedFuture(peer.control())
                .thenCompose(address -> client.request(address, "GET", ProcessOperations.STATE.path(), new byte[0]))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(PeerPortChecker::parseResponse)
                // A joining node holds its ports open, so its state does not explain a refused connection.
                .thenApply(result -> isJoining ? new ApiResult(result.error, result.hasTls, "") : result)
                .exceptionally(PeerPortChecker::failedResult);
        return CompletableFuture.allOf(probes.values().toArray(CompletableFuture<?>[]::new))
                .thenCombine(reply, (ignored, result) -> groupByReason(probes, result));
    }

    private static boolean usesMutualTls(Port port) {
        return port.protocol().equals("link") || port.protocol().equals("Raft");
    }

    private static ApiResult parseResponse(PeerControlResponse response) {
        if (response.status() == HttpServletResponse.SC_OK) {
            return new ApiResult(
                    "",
                    response.isTls(),
                    Json.parse(response.body()).path("state").asString(""));
        } else if (response.status() != HttpServletResponse.SC_UNAUTHORIZED) {
            return new ApiResult("it returned HTTP " + response.status(), null, "");
        }
        boolean isSkewed = new String(response.body(), StandardCharsets.UTF_8).contains("clocks");
        return new ApiResult(
                isSkewed ? "the clocks differ by more than a minute" : "the cluster secrets differ", null, "");
    }

    private static ApiResult failedResult(Throwable failure) {
        boolean isTimeout = Causes.unwrap(failure) instanceof TimeoutException;
        return new ApiResult(isTimeout ? "the request timed out" : Causes.describe(failure), null, "");
    }

    private List<UnreachablePorts> groupByReason(Map<Port, CompletableFuture<PortProbe>> probes, ApiResult apiResult) {
        Map<String, List<Port>> ports = new LinkedHashMap<>();
        probes.forEach(
                (port, probe) -> ports.computeIfAbsent(reason(port, probe.join(), apiResult), key -> new ArrayList<>())
                        .add(port));
        ports.remove("");
        return ports.entrySet().stream()
                .map(entry -> new UnreachablePorts(
                        self.value(),
                        peer.name().value(),
                        peer.host(),
                        entry.getValue(),
                        sanitizeForLog(entry.getKey())))
                .toList();
    }

    /** Returns why the port is unusable, or an empty string if it works. */
    private String reason(Port port, PortProbe probe, ApiResult apiResult) {
        return switch (probe.kind()) {
            case FAILED -> probe.reason();
            case REFUSED ->
                apiResult.state.isEmpty() || apiResult.state.equals("running")
                        ? "connection refused"
                        : "connection refused; its broker is " + apiResult.state;
            case NO_TLS ->
                Boolean.FALSE.equals(apiResult.hasTls)
                        ? describeTlsMismatch(self, peer.name())
                        : "it does not respond to a TLS handshake. Check LEVERET_TLS_CLUSTER on " + peer.name();
            case OPEN -> {
                if (tls == null && usesMutualTls(port) && Boolean.TRUE.equals(apiResult.hasTls)) {
                    yield describeTlsMismatch(peer.name(), self);
                }
                yield port.protocol().equals(CONTROL_API) ? apiResult.error : "";
            }
        };
    }

    private static String describeTlsMismatch(NodeName tlsNode, NodeName plainNode) {
        return "TLS is on at " + tlsNode + " and off at " + plainNode
                + ". LEVERET_TLS_CLUSTER must be the same on all nodes";
    }

    /** Truncates an error message and replaces control characters, because it may quote an untrusted certificate. */
    private static String sanitizeForLog(String reason) {
        return reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)).replaceAll("\\p{Cc}", "?");
    }
}
