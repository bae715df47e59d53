package io.leveret.node.control.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.model.control.ControlSignature;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the caller of a delegated request reads when the other node fails. */
class PeerControlClientTest {
    private static final NodeName PEER = new NodeName("rabbit@mq2");

    @Test
    void aTimeoutNamesTheNodeAndHasAnUnknownOutcome() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ControlApiException refusal = refusal(silent.getLocalPort());

            assertThat(refusal.reason()).isEqualTo("request to rabbit@mq2 timed out after 2 s");
            assertThat(refusal.status()).isEqualTo(504);
        }
    }

    @Test
    void aRefusedConnectionNamesTheNodeAndMayBeRetried() throws IOException {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            ControlApiException refusal = refusal(notListening.getLocalPort());

            assertThat(refusal.reason()).startsWith("cannot connect to rabbit@mq2: connection refused");
            assertThat(refusal.status()).isEqualTo(503);
        }
    }

    private static ControlApiException refusal(int port) {
        PeerControlClient peers = new PeerControlClient(
                new ControlSignature("a secret for tests"),
                new SystemClock(),
                new SecureRandomness(),
                false,
                Duration.ofSeconds(2));

        SharedMetadata.Node store = new SharedMetadata().node(new NodeName("rabbit@mq1"), 1, UUID.randomUUID());
        try {
            store.propose(new ClusterCommand.PutAddress(new MemberAddress(PEER, "127.0.0.1", 1, 1, 1, port), List.of()))
                    .toCompletableFuture()
                    .join();
            return catchThrowableOfType(
                    ControlApiException.class,
                    () -> Await.result(peers.request(store.cluster(), PEER, "GET", "/node", new byte[0])));
        } finally {
            store.close();
        }
    }
}
