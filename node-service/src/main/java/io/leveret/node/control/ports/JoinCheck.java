package io.leveret.node.control.ports;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.view.MemberView;
import io.leveret.model.view.UnreachablePorts;
import io.leveret.model.view.UnreachablePorts.Port;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.PeerControlClient.PeerControlResponse;
import io.leveret.node.runtime.CloseStack;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Pause;
import io.leveret.node.tls.TlsMaterial;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies that a stopped node and the running members of a cluster can reach each other, before a join erases the
 * node. Requires only the connections that a cluster cannot work without, so it ignores Hazelcast. Blocking.
 *
 * @param tls null without inter-node TLS
 */
public record JoinCheck(
        MemberAddress self,
        String listenAddress,
        PeerControlClient client,
        @Nullable TlsMaterial tls,
        NodeClock clock) {

    private static final Logger LOG = LoggerFactory.getLogger(JoinCheck.class);
    private static final long RETRY_MILLIS = 500;

    /**
     * Retries until the check passes, because the nodes may still be locating each other.
     *
     * @param seed the control host:port of the member that reports which members are running
     * @throws IOException after the timeout, naming each address and port that is unreachable
     */
    public void await(String seed, List<MemberAddress> members, Duration timeout)
            throws IOException, InterruptedException {
        long start = clock.nanoTime();
        for (List<String> errors = check(seed, members); !errors.isEmpty(); errors = check(seed, members)) {
            if (clock.nanoTime() - start >= timeout.toNanos()) {
                throw new IOException(String.join("; ", errors) + ". This node listens on " + listenAddress
                        + ". Nothing was changed: see docs/operating/clustering.md");
            }
            Pause.sleepMillis(RETRY_MILLIS);
        }
    }

    private List<String> check(String seed, List<MemberAddress> members) {
        try (CloseStack sockets = new CloseStack()) {
            // Stand in for the stopped broker, so that a refused connection indicates a firewall.
            listen(sockets, "link", self.linkPort());
            listen(sockets, "Raft", self.raftPort());
            List<String> running = Stream.of(parse(
                            seed, get(seed, ClusterOperations.MEMBERS.at()).join(), MemberView[].class))
                    .filter(member -> "running".equals(member.state()))
                    .map(MemberView::name)
                    .toList();
            List<CompletableFuture<List<String>>> results = members.stream()
                    .filter(member -> running.contains(member.name().value()))
                    .map(this::checkBothWays)
                    .toList();
            return results.stream().flatMap(result -> result.join().stream()).toList();
        } catch (CompletionException | IllegalStateException e) {
            return List.of(Causes.describe(e));
        }
    }

    private void listen(CloseStack sockets, String protocol, int port) {
        InetSocketAddress address = new InetSocketAddress(listenAddress, port);
        try {
            sockets.add(new ServerSocket()).bind(address);
        } catch (IOException e) {
            throw new ListenException(protocol, address, e);
        }
    }

    private CompletableFuture<List<String>> checkBothWays(MemberAddress member) {
        return new PeerPortChecker(self.name(), member, tls)
                .check(client)
                .thenApply(JoinCheck::describeRequired)
                .thenCompose(
                        errors -> errors.isEmpty() ? checkFrom(member) : CompletableFuture.completedFuture(errors));
    }

    private CompletableFuture<List<String>> checkFrom(MemberAddress member) {
        return get(member.control(), ProcessOperations.CHECK_JOINING_PORTS.at().with("member", self.toString()))
                .thenApply(response -> {
                    if (response.status() == HttpServletResponse.SC_NOT_FOUND) {
                        LOG.warn(
                                "{} runs an earlier release, and cannot check that it resolves and reaches {}",
                                member.name(),
                                self.host());
                        return List.of();
                    }
                    return describeRequired(List.of(parse(member.control(), response, UnreachablePorts[].class)));
                });
    }

    private static List<String> describeRequired(List<UnreachablePorts> failures) {
        return failures.stream()
                .filter(failure -> failure.ports().stream().anyMatch(port -> isRequired(failure, port)))
                .map(UnreachablePorts::describe)
                .toList();
    }

    private static boolean isRequired(UnreachablePorts failure, Port port) {
        return switch (port.protocol()) {
            case "Hazelcast" -> false;
            // The node whose name sorts first opens the link.
            case "link" -> new NodeName(failure.from()).compareTo(new NodeName(failure.to())) < 0;
            default -> true;
        };
    }

    private CompletableFuture<PeerControlResponse> get(String address, Call<?> call) {
        return client.request(address, "GET", call.path(), new byte[0]).toCompletableFuture();
    }

    private static <T> T parse(String address, PeerControlResponse response, Class<T> type) {
        if (response.status() != HttpServletResponse.SC_OK) {
            throw new IllegalStateException(address + " returned HTTP " + response.status());
        }
        return Json.convert(Json.parse(response.body()), type);
    }
}
