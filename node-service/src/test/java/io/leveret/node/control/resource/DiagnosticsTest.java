package io.leveret.node.control.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.SignedRequests;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.server.ControlFixture;
import io.leveret.node.server.NodeServer;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the command line asks of one whole node, in this process. */
@Timeout(120)
class DiagnosticsTest {
    private static final ConnectionFactory CLIENTS = new ConnectionFactory();
    private static MemberAddress address;

    @TempDir
    static Path directory;

    private static NodeServer node;

    @BeforeAll
    static void start() throws Exception {
        Iterator<Integer> ports = FreePorts.choose(5).iterator();
        address = new MemberAddress(
                new NodeName("a"), "127.0.0.1", ports.next(), ports.next(), ports.next(), ports.next());
        CLIENTS.setPort(ports.next());
        CLIENTS.setAutomaticRecoveryEnabled(false);
        node = new NodeServer(NodeConfig.fromEnvironment(Map.of(
                "LEVERET_SECRET",
                ControlFixture.SECRET,
                "LEVERET_NODE_NAME",
                "a",
                "LEVERET_INITIAL_MEMBERS",
                address.toString(),
                "LEVERET_AMQP_PORT",
                String.valueOf(CLIENTS.getPort()),
                "LEVERET_METRICS_PORT",
                "none",
                "LEVERET_DATA",
                directory.toString())));
        node.boot();
    }

    @AfterAll
    static void stop() {
        node.abandon();
    }

    private static String ask(String method, String path) throws Exception {
        return SignedRequests.send(address, method, "/control" + path, "", "").body();
    }

    private static boolean isReady() throws Exception {
        return SignedRequests.send(address, "GET", "/actuator/health/readiness", "", "")
                        .statusCode()
                == 200;
    }

    @Test
    void suspendedListenersKeepTheirClientsAndTakeNoNewOnes() throws Exception {
        try (Connection before = CLIENTS.newConnection()) {
            ask("POST", "/node/listeners/suspend");
            before.createChannel().queueDeclare();
            assertThatThrownBy(CLIENTS::newConnection).isInstanceOf(IOException.class);
            assertThat(ask("GET", "/node/listeners")).contains("clustering").doesNotContain("amqp");
            try (ServerSocket taken = new ServerSocket(CLIENTS.getPort())) {
                assertThat(ask("POST", "/node/listeners/resume"))
                        .contains(
                                "cannot listen on AMQP port " + taken.getLocalPort(),
                                "Check that no other process uses");
            }
            assertThat(isReady()).isFalse();
        } finally {
            ask("POST", "/node/listeners/resume");
        }
        CLIENTS.newConnection().close();
        assertThat(isReady()).isTrue();
    }

    @Test
    void eventsAreCollectedFromTheFirstRequestOn() throws Exception {
        assertThat(ask("GET", "/node/events?from=0")).contains("\"items\":[]");
        ask("PUT", "/vhosts/watched");
        await().untilAsserted(
                        () -> assertThat(ask("GET", "/node/events?from=0")).contains("vhost_created", "watched"));
    }

    @Test
    void sourcesOfLoginsAreCountedOnlyWhileThatIsOn() throws Exception {
        ask("DELETE", "/node/login-sources");
        ask("DELETE", "/auth/attempts/a");
        CLIENTS.newConnection().close();
        assertThat(ask("GET", "/auth/attempts/a/source")).isEqualTo("[]");
        ask("PUT", "/node/login-sources");
        CLIENTS.newConnection().close();
        assertThat(ask("GET", "/auth/attempts/a/source")).contains("guest");
    }

    @ParameterizedTest
    @CsvSource({
        "log,items",
        "settings,(hidden)",
        "runtime,<stdout>",
        "threads,leveret-loop",
        "interfaces,127.0.0.1",
        "resolver,nameserver"
    })
    void onlyTheOperatorSeesIntoTheProcess(String part, String expected) throws Exception {
        assertThat(ask("GET", "/node/" + part)).contains(expected).doesNotContain(ControlFixture.SECRET);
        assertThat(SignedRequests.send(address, "GET", "/control/node/" + part, "", "guest")
                        .statusCode())
                .isEqualTo(401);
    }
}
