package io.leveret.node.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.node.server.BrokerProbe;
import io.leveret.node.server.NodeProcess;
import io.leveret.node.server.WholeNodesTest;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that refuses clients closes its ports, so that a load balancer's TCP check fails. */
class ClientPortsTest extends WholeNodesTest {
    private static final String MAINTENANCE = "/node/maintenance";

    private Node node;
    private int amqp;
    private int stomp;
    private int webStomp;

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = FreePorts.choose(2);
        stomp = ports.get(0);
        webStomp = ports.get(1);
        node = new Node(
                "a",
                Map.of(
                        "LEVERET_STOMP",
                        "true",
                        "LEVERET_STOMP_PORT",
                        String.valueOf(stomp),
                        "LEVERET_WEB_STOMP",
                        "true",
                        "LEVERET_WEB_STOMP_PORT",
                        String.valueOf(webStomp)));
        amqp = Integer.parseInt(node.environment.get("LEVERET_AMQP_PORT"));
        atOnce(NodeProcess::startBroker, node);
    }

    private void call(String method, String path) throws Exception {
        assertThat(node.ask(method, path, "").statusCode()).isEqualTo(204);
    }

    private static void connect(int port) throws IOException {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
    }

    private void assertOpen() throws Exception {
        node.connect().close();
        connect(stomp);
        connect(webStomp);
        assertThat(isSuspended()).isFalse();
    }

    private void assertClosed() throws Exception {
        for (int port : List.of(amqp, stomp, webStomp)) {
            assertThatThrownBy(() -> connect(port)).isInstanceOf(ConnectException.class);
        }
        assertThat(listeners()).contains("clustering").doesNotContain("amqp", "stomp");
        assertThat(isSuspended()).isTrue();
    }

    private String listeners() throws Exception {
        return node.ask("GET", "/node/listeners", "").body();
    }

    private boolean isSuspended() {
        return BrokerProbe.of(node.process).listeners().isSuspended();
    }

    private void setPaused(boolean isPaused) {
        node.store().suspend(isPaused);
        await().until(() -> node.process.state().equals(isPaused ? "paused" : "running"));
    }

    @Test
    void thePortsStayClosedWhileAnyReasonRemains() throws Exception {
        setPaused(true);
        await().untilAsserted(this::assertClosed);
        setPaused(false);
        assertOpen();

        call("PUT", MAINTENANCE);
        assertClosed();
        setPaused(true);
        setPaused(false);
        call("POST", "/node/listeners/resume");
        assertClosed();

        call("POST", "/node/listeners/suspend");
        call("DELETE", MAINTENANCE);
        assertClosed();
        call("POST", "/node/listeners/resume");
        assertOpen();
    }

    @Test
    void aPortThatWasTakenMeanwhileIsBoundOnceItIsFree() throws Exception {
        call("PUT", MAINTENANCE);
        try (ServerSocket optional = new ServerSocket(stomp)) {
            try (ServerSocket required = new ServerSocket(amqp)) {
                assertThat(node.ask("DELETE", MAINTENANCE, "").body())
                        .contains("cannot listen on AMQP port " + required.getLocalPort(), "tries again");
                assertThat(isSuspended()).isTrue();
                assertThat(listeners()).contains("web-stomp").doesNotContain("amqp");
            }
            await().until(() -> !isSuspended());
            node.connect().close();
            assertThat(listeners()).doesNotContain(":" + optional.getLocalPort());
        }
        await().until(() -> listeners().contains(":" + stomp));
        assertOpen();
    }
}
