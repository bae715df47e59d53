package io.leveret.node.control.ports;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.api.ProcessOperations;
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
 * Checks that the inter-node ports of all peers are reachable, even without a majority or a running broker. Methods
 * block for a few seconds at most. Thread-safe: concurrent callers share one in-flight check per peer.
 */
public final class PortCheck {
    private static final long PEER_TIMEOUT_SECONDS = 6;

    private final NodeControl node;
    private final PeerControlClient client;
    private final ControlTls tls;
    private Map<PeerPortChecker, CompletableFuture<List<UnreachablePorts>>> checks = Map.of();

    public PortCheck(NodeControl node, PeerControlClient client, ControlTls tls) {
        this.node = node;
        this.client = client;
        this.tls = tls;
    }

    public void addTo(Routes routes) {
        routes.add(ProcessOperations.CHECK_PORTS, request -> HandlerResponse.ok(checkFromThisNode(peers(request))))
                .add(ProcessOperations.CHECK_JOINING_PORTS, this::checkJoiningNode)
                .add(ProcessOperations.CHECK_ALL_PORTS, request -> HandlerResponse.ok(checkFromAllNodes()));
    }

    private HandlerResponse checkJoiningNode(ControlRequest request) {
        MemberAddress joining = MemberAddress.parse(request.query().getOrDefault("member", ""));
        NodeName self = new NodeName(node.memberControl().knownMembers().self().name());
        return HandlerResponse.ok(
                Await.result(new PeerPortChecker(self, joining, tls.material()).checkJoining(client)));
    }

    /** Returns the peers named in the "peers" query parameter, or all. Lets a caller skip hosts known to be down. */
    private List<PeerPortChecker> peers(ControlRequest request) {
        String names = request.query().get("peers");
        if (names == null) {
            return peers();
        }
        List<String> requestedNames = List.of(names.split(",", -1));
        return peers().stream()
                .filter(checker -> requestedNames.contains(checker.peer().name().value()))
                .toList();
    }

    /** Returns a checker for each other cluster member or, before this node has joined, each node it contacts. */
    List<PeerPortChecker> peers() {
        DiscoveryResponse localInfo;
        try {
            localInfo = node.memberControl().discoveryResponse();
        } catch (IllegalStateException e) {
            return List.of();
        }
        return localInfo.members().stream()
                .filter(address -> !address.name().equals(localInfo.node()))
                .map(address -> new PeerPortChecker(localInfo.node(), address, tls.material()))
                .toList();
    }

    List<UnreachablePorts> checkFromThisNode(List<PeerPortChecker> peers) {
        return startChecks(peers).stream()
                .flatMap(future -> Await.result(future).stream())
                .toList();
    }

    private synchronized List<CompletableFuture<List<UnreachablePorts>>> startChecks(List<PeerPortChecker> peers) {
        Map<PeerPortChecker, CompletableFuture<List<UnreachablePorts>>> newChecks = new LinkedHashMap<>();
        for (PeerPortChecker checker : peers) {
            CompletableFuture<List<UnreachablePorts>> previous = checks.get(checker);
            newChecks.put(checker, previous == null || previous.isDone() ? checker.check(client) : previous);
        }
        checks = newChecks;
        return List.copyOf(newChecks.values());
    }

    private List<UnreachablePorts> checkFromAllNodes() {
        List<PeerPortChecker> peers = peers();
        Map<String, CompletableFuture<List<UnreachablePorts>>> remoteResults = new LinkedHashMap<>();
        peers.forEach(checker -> remoteResults.put(checker.peer().name().value(), fetchResults(checker.peer())));
        List<UnreachablePorts> failures = new ArrayList<>(checkFromThisNode(peers));
        // Do not wait for peers whose control API is unreachable.
        failures.stream()
                .filter(ports ->
                        ports.ports().stream().anyMatch(port -> port.protocol().equals(PeerPortChecker.CONTROL_API)))
                .forEach(ports -> remoteResults.remove(ports.to()));
        remoteResults.values().forEach(future -> failures.addAll(future.join()));
        return failures;
    }

    /** Has a peer run the port check from its side. Returns an empty list on failure, as with releases before 1.1.0. */
    private CompletableFuture<List<UnreachablePorts>> fetchResults(MemberAddress peer) {
        return CompletableFuture.completedFuture(peer.control())
                .thenCompose(
                        address -> client.request(address, "GET", ProcessOperations.CHECK_PORTS.path(), new byte[0]))
                .orTimeout(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(response -> response.status() == HttpServletResponse.SC_OK
                        ? List.of(Json.convert(Json.parse(response.body()), UnreachablePorts[].class))
                        : List.<UnreachablePorts>of())
                .exceptionally(failure -> List.of());
    }

    boolean isBrokerStopped() {
        return node.state().equals("stopped");
    }
}
