package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import com.sun.net.httpserver.HttpServer;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.StompClient;
import java.io.BufferedReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** stomp.py, stompjs in Chromium, and what operators see of them, on three nodes. The example tests Spring's relay. */
@Tag("clients")
@Tag("browser")
class StompClientsIT {
    private static final String PYTHON = "/usr/bin/python3";
    private static final Path PAGE = Cluster.HOME.resolve("examples/spring-stomp/src/main/resources/static/index.html");
    private static final Path LIBRARY =
            Path.of("src/test/clients/stompjs/node_modules/@stomp/stompjs/bundles/stomp.umd.min.js");

    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start(
                "stomp-clients",
                3,
                Map.of(
                        "LEVERET_STOMP",
                        "true",
                        "LEVERET_WEB_STOMP",
                        "true",
                        "LEVERET_BIND",
                        "127.0.0.1",
                        "LEVERET_STOMP_LOGIN_TIMEOUT_SECONDS",
                        "60"));
        cluster.policy("ha", "^(ha|stomp-subscription)", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
    }

    @BeforeEach
    void allNodesRun() throws Exception {
        cluster.startTheDead();
    }

    @AfterAll
    static void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void stompPyLosesNothingWithTheLeaderAndSeesEachRepeatFlagged() throws Exception {
        Requirement.needs("Debian's python3-stomp", PYTHON, "-c", "import stomp");
        try (Connection connection = cluster.connect(3)) {
            connection.createChannel().queueDeclare("ha.jobs", true, false, false, null);
        }
        cluster.awaitInSync("ha.jobs", 2);
        int leader = cluster.leader("ha.jobs");
        Process job = new ProcessBuilder(
                        PYTHON,
                        "src/test/clients/python/stomp_job.py",
                        "" + cluster.stompPort(leader % 3 + 1),
                        "" + cluster.stompPort((leader + 1) % 3 + 1),
                        "ha.jobs")
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = job.inputReader()) {
            assertThat(output.readLine()).isEqualTo("loaded");

            cluster.kill(leader);
            job.getOutputStream().close();

            List<String> lines = output.lines().toList();
            System.out.println(lines);
            assertThat(lines)
                    .contains("in order True", "lost 0", "held ones repeated True", "unflagged 0", "errors []");
        } finally {
            job.destroyForcibly();
        }
    }

    @Test
    void thePageOfTheExampleChatsOverWebStompAndReturnsAfterItsConnectionIsClosed() throws Exception {
        Requirement.needs(
                "stompjs (npm ci in system-tests/src/test/clients/stompjs)", "/usr/bin/test", "-e", LIBRARY.toString());
        HttpServer site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            boolean isScript = exchange.getRequestURI().getPath().endsWith(".js");
            byte[] content = Files.readAllBytes(isScript ? LIBRARY : PAGE);
            exchange.getResponseHeaders().set("Content-Type", isScript ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
            exchange.close();
        });
        site.start();
        try (Operator visitor =
                        new Operator("http://127.0.0.1:" + site.getAddress().getPort());
                StompClient other = new StompClient(cluster.stompPort(2)).connect()) {
            other.call("SUBSCRIBE", "", "destination:/topic/chat", "id:0");
            visitor.opens("/?broker=ws://127.0.0.1:" + cluster.webStompPort(1) + "/ws");
            visitor.reads("#state", "Connected");

            visitor.enters("Message", "Grüße");
            visitor.clicks("Send");
            assertThat(other.expect("MESSAGE").text()).isEqualTo("Grüße");
            other.call("UNSUBSCRIBE", "", "id:0");
            other.call("SEND", "x".repeat(600_000) + " long", "destination:/topic/chat");
            other.send("SEND", new byte[] {-1, 'b', 'i', 'n'}, "destination:/topic/chat");
            visitor.reads("#messages li:nth-child(3)", "bin");
            assertThat(cluster.ctl(1, "-s", "list_stomp_connections", "protocol")
                            .out())
                    .contains("{'Web STOMP',{1,2}}", "{'STOMP',{1,2}}");

            assertThat(cluster.ctl(1, "close_all_connections", "planned work").code())
                    .isZero();
            visitor.reads("#problem", "planned work");
            visitor.reads("#state", "Connected");
            other.call("SEND", "back again", "destination:/topic/chat");
            visitor.reads("#messages li:last-child", "back again");
        } finally {
            site.stop(0);
        }
    }

    @Test
    void operatorsSeeAndControlStompAsAnyOtherProtocol() throws Exception {
        try (StompClient client = new StompClient(cluster.stompPort(1)).connect()) {
            client.call("SUBSCRIBE", "", "destination:/topic/news", "id:0");

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertThat(cluster.get("/api/connections").findValuesAsString("protocol"))
                                    .contains("STOMP 1.2"));
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertThat(cluster.get("/api/consumers").findValuesAsString("consumer_tag"))
                                    .contains("T_0"));
            assertThat(cluster.get("/api/overview").path("listeners").findValuesAsString("protocol"))
                    .contains("stomp", "http/web-stomp");
            cluster.get("/api/health/checks/protocol-listener/web-stomp");
            assertThat(cluster.request(cluster.metricsUrl(1), "GET", "", Duration.ofMinutes(1))
                            .body())
                    .contains("rabbitmq_auth_attempts_succeeded_total{protocol=\"stomp\"}");
            assertThat(cluster.ctl(1, "is_enabled", "rabbitmq_stomp", "rabbitmq_web_stomp")
                            .code())
                    .isZero();

            assertThat(cluster.ctl(1, "suspend_listeners").code()).isZero();
            try {
                assertThat(cluster.ctl(1, "check_protocol_listener", "stomp").code())
                        .isNotZero();
                client.call("SEND", "", "destination:/topic/other");
            } finally {
                assertThat(cluster.ctl(1, "resume_listeners").code()).isZero();
            }
            new StompClient(cluster.stompPort(1)).connect().close();
        }
    }
}
