package io.leveret.node.control.ports;

import io.leveret.model.MemberAddress;
import io.leveret.model.view.UnreachablePorts;
import io.leveret.node.cluster.discovery.DiscoveryResponse;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.spi.NodeControl;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks the ports of all peers. It needs neither a majority nor a running broker. Any thread; the methods block for some seconds
 * at most. Bound: one check of each peer at a time, which callers share.
 */
public final class PortCheck {
    private static final String OWN = "node/process/unreachable-ports";
    private static final long PEER_SECONDS_MAX = 6;

    private final NodeControl node;
    private final PeerControlClient control;
    private final ControlTls tls;
    private Map<PeerPortChecker, CompletableFuture<List<UnreachablePorts>>> checks = Map.of();

    public PortCheck(NodeControl node, PeerControlClient control, ControlTls tls) {
        this.node = node;
        this.control = control;
        this.tls = tls;
    }

    public void addTo(Routes routes) {
        routes.addForOperator("GET", OWN, request -> HandlerResponse.of(ofThisNode(peers(request))))
                .addForOperator(
                        "GET", "node/process/unreachable-ports/all", request -> HandlerResponse.of(ofAllNodes()));
    }

    /** A caller that names the peers does not wait for the probe of a host that is known to be down. */
    private List<PeerPortChecker> peers(ControlRequest request) {
        String names = request.query().get("peers");
        if (names == null) {
            return peers();
        }
        List<String> wanted = List.of(names.split(",", -1));
        return peers().stream()
                .filter(each -> wanted.contains(each.peer().name().value()))
                .toList();
    }

    /** The other members, or the nodes that a new one looks for. */
    List<PeerPortChecker> peers() {
        DiscoveryResponse own;
        try {
            own = node.member().greeting();
        } catch (IllegalStateException noCluster) {
            return List.of();
        }
        return own.members().stream()
                .filter(each -> !each.name().equals(own.node()))
                .map(each -> new PeerPortChecker(own.node(), each, tls.material()))
                .toList();
    }

    List<UnreachablePorts> ofThisNode(List<PeerPortChecker> peers) {
        return begin(peers).stream()
                .flatMap(each -> Await.result(each).stream())
                .toList();
    }

    private synchronized List<CompletableFuture<List<UnreachablePorts>>> begin(List<PeerPortChecker> peers) {
        Map<PeerPortChecker, CompletableFuture<List<UnreachablePorts>>> next = new LinkedHashMap<>();
        for (PeerPortChecker each : peers) {
            CompletableFuture<List<UnreachablePorts>> last = checks.get(each);
            next.put(each, last == null || last.isDone() ? each.check(control) : last);
        }
        checks = next;
        return List.copyOf(next.values());
    }

    private List<UnreachablePorts> ofAllNodes() {
        List<PeerPortChecker> peers = peers();
        Map<String, CompletableFuture<List<UnreachablePorts>>> asked = new LinkedHashMap<>();
        peers.forEach(each -> asked.put(each.peer().name().value(), ask(each.peer())));
        List<UnreachablePorts> all = new ArrayList<>(ofThisNode(peers));
        // Waiting for a peer that is silent would only delay the status.
        all.stream()
                .filter(each ->
                        each.ports().stream().anyMatch(port -> port.protocol().equals(PeerPortChecker.CONTROL)))
                .forEach(each -> asked.remove(each.to()));
        asked.values().forEach(each -> all.addAll(each.join()));
        return all;
    }

    /** Empty if the peer does not tell, as one before release 1.1.0 cannot. */
    private CompletableFuture<List<UnreachablePorts>> ask(MemberAddress peer) {
        return CompletableFuture.completedFuture(peer.control())
                .thenCompose(address -> control.ask(address, "GET", "/" + OWN, new byte[0]))
                .orTimeout(PEER_SECONDS_MAX, TimeUnit.SECONDS)
                .thenApply(answer -> answer.status() == HttpServletResponse.SC_OK
                        ? List.of(Json.convert(Json.parse(answer.body()), UnreachablePorts[].class))
                        : List.<UnreachablePorts>of())
                .exceptionally(failure -> List.of());
    }

    boolean isBrokerStopped() {
        return node.state().equals("stopped");
    }
}
