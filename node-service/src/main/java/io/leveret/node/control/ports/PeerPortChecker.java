package io.leveret.node.control.ports;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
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
import org.jspecify.annotations.Nullable;

/**
 * One check of the four ports of a peer, with new connections: those in use outlive a certificate that has expired or lost its CA. The
 * control API speaks both TLS and plain HTTP, so it tells whether the peer has TLS on and the same secret. Any thread.
 *
 * @param tls null when this node has no inter-node TLS
 */
record PeerPortChecker(
        NodeName self, MemberAddress peer, @Nullable TlsMaterial tls) {
    static final String CONTROL = "control API";

    private static final long SECONDS_MAX = 3;
    private static final int REASON_LETTERS_MAX = 400;

    /**
     * What the control API has answered.
     *
     * @param fault empty if it has accepted the request
     * @param hasTls null if that is not known
     * @param state that of the peer's process; empty if it is not known
     */
    private record ControlApiResult(String fault, @Nullable Boolean hasTls, String state) {}

    /** Completes within some seconds. */
    CompletableFuture<List<UnreachablePorts>> check(PeerControlClient control) {
        Map<Port, CompletableFuture<PortProbe>> probes = new LinkedHashMap<>();
        for (Port each : List.of(
                new Port("link", peer.linkPort()),
                new Port("Raft", peer.raftPort()),
                new Port("Hazelcast", peer.hazelcastPort()),
                new Port(CONTROL, peer.controlPort()))) {
            TlsHandshakeProbe handshake = tls == null || !isMutual(each)
                    ? null
                    : new TlsHandshakeProbe(tls, self.value(), peer.name().value(), peer.host());
            probes.put(
                    each,
                    PortProbe.start(peer.host(), each.port(), handshake)
                            .completeOnTimeout(PortProbe.TIMED_OUT, SECONDS_MAX, TimeUnit.SECONDS));
        }
        CompletableFuture<ControlApiResult> reply = CompletableFuture.completedFuture(peer.control())
                .thenCompose(address -> control.ask(address, "GET", "/node/process", new byte[0]))
                .orTimeout(SECONDS_MAX, TimeUnit.SECONDS)
                .thenApply(PeerPortChecker::read)
                .exceptionally(PeerPortChecker::unanswered);
        return CompletableFuture.allOf(probes.values().toArray(CompletableFuture<?>[]::new))
                .thenCombine(reply, (probed, told) -> byReason(probes, told));
    }

    private static boolean isMutual(Port port) {
        return port.protocol().equals("link") || port.protocol().equals("Raft");
    }

    private static ControlApiResult read(PeerControlResponse answer) {
        if (answer.status() == HttpServletResponse.SC_OK) {
            return new ControlApiResult(
                    "", answer.isTls(), Json.parse(answer.body()).path("state").asString(""));
        } else if (answer.status() != HttpServletResponse.SC_UNAUTHORIZED) {
            return new ControlApiResult("it returned HTTP " + answer.status(), null, "");
        }
        boolean isSkewed = new String(answer.body(), StandardCharsets.UTF_8).contains("clocks");
        return new ControlApiResult(
                isSkewed ? "the clocks differ by more than a minute" : "the cluster secrets differ", null, "");
    }

    private static ControlApiResult unanswered(Throwable failure) {
        boolean isLate = Causes.unwrap(failure) instanceof TimeoutException;
        return new ControlApiResult(isLate ? "the request timed out" : Causes.describe(failure), null, "");
    }

    private List<UnreachablePorts> byReason(Map<Port, CompletableFuture<PortProbe>> probes, ControlApiResult reply) {
        Map<String, List<Port>> ports = new LinkedHashMap<>();
        probes.forEach(
                (port, probe) -> ports.computeIfAbsent(reason(port, probe.join(), reply), any -> new ArrayList<>())
                        .add(port));
        ports.remove("");
        return ports.entrySet().stream()
                .map(each -> new UnreachablePorts(
                        self.value(), peer.name().value(), peer.host(), each.getValue(), oneLine(each.getKey())))
                .toList();
    }

    /** Empty for a port that works. */
    private String reason(Port port, PortProbe probe, ControlApiResult reply) {
        return switch (probe.kind()) {
            case FAILED -> probe.reason();
            case REFUSED ->
                reply.state.isEmpty() || reply.state.equals("running")
                        ? "connection refused"
                        : "connection refused; its broker is " + reply.state;
            case NO_TLS ->
                Boolean.FALSE.equals(reply.hasTls)
                        ? oneSided(self, peer.name())
                        : "it does not answer a TLS handshake. Check LEVERET_TLS_CLUSTER on " + peer.name();
            case OPEN -> {
                if (tls == null && isMutual(port) && Boolean.TRUE.equals(reply.hasTls)) {
                    yield oneSided(peer.name(), self);
                }
                yield port.protocol().equals(CONTROL) ? reply.fault : "";
            }
        };
    }

    private static String oneSided(NodeName with, NodeName without) {
        return "TLS is on at " + with + " and off at " + without
                + ". LEVERET_TLS_CLUSTER must be the same on all nodes";
    }

    /** A reason may quote the certificate of a stranger. */
    private static String oneLine(String reason) {
        return reason.substring(0, Math.min(reason.length(), REASON_LETTERS_MAX))
                .replaceAll("\\p{Cc}", "?");
    }
}
