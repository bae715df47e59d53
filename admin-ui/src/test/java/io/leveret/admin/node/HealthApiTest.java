package io.leveret.admin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.api.HealthOperations;
import io.leveret.testing.FreePorts;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.apache.catalina.Service;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;

class HealthApiTest extends WithoutBrowserTest {
    private static final String CHECKS = "/health/checks/";
    private static final Map<String, String> OK = Map.of("status", "ok");
    private static final FakeNode.Answer STOPPED = FakeNode.refused(503, "unavailable", "the broker is stopped");

    @Autowired
    private WebServerApplicationContext context;

    @BeforeEach
    void nameTheNode() {
        NODE.shows("/node/process/members", Map.of("self", Map.of("name", "rabbit@inside")));
    }

    private HttpResponse<String> withoutLogin(String check) throws Exception {
        return send(HttpRequest.newBuilder(uri("/api" + CHECKS + check)).build());
    }

    private HttpResponse<String> withLogin(String check) throws Exception {
        return send(HttpRequest.newBuilder(uri("/api" + CHECKS + check))
                .header("Authorization", "Bearer token:mgt")
                .build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "is-in-service",
                "below-node-connection-limit",
                "ready-to-serve-clients",
                "reached-target-cluster-size"
            })
    void aCheckWithoutALoginRevealsOnlyItsResult(String check) throws Exception {
        NODE.shows(CHECKS + check, OK);
        HttpResponse<String> passed = withoutLogin(check);
        assertThat(passed.body()).isEqualTo("{\"status\":\"ok\"}");
        assertThat(passed.headers().toString()).doesNotContain("inside");
        assertThat(withoutLogin(check + "?node=rabbit@inside").statusCode()).isEqualTo(401);
        assertThat(withLogin(check + "?node=rabbit@inside").statusCode()).isEqualTo(200);

        NODE.on("GET " + CHECKS + check, request -> FakeNode.json(503, Map.of("status", "failed", "target", 3)));
        assertThat(withoutLogin(check).body()).contains("\"target\":3");
        // A stopped node, one of an earlier release, and a bug.
        for (int status : new int[] {503, 404, 500}) {
            NODE.on("GET " + CHECKS + check, request -> FakeNode.refused(status, "unavailable", "inside"));
            HttpResponse<String> failed = withoutLogin(check);
            assertThat(failed.statusCode()).isEqualTo(503);
            assertThat(failed.body()).contains("not currently available").doesNotContain("inside", NODE.address());
        }
    }

    @Test
    void theHealthPortServesNothingButTheChecksWithoutALogin() throws Exception {
        int healthPort = FreePorts.choose(1).get(0);
        openHealthPort(healthPort, "/mq");
        String base = "http://127.0.0.1:" + healthPort;
        for (String check : HealthOperations.PUBLIC_CHECKS.split("\\|", -1)) {
            HttpRequest probe = HttpRequest.newBuilder(URI.create(base + "/mq/api" + CHECKS + check))
                    .build();
            NODE.shows(CHECKS + check, OK);
            assertThat(send(probe).body()).isEqualTo("{\"status\":\"ok\"}");
            HttpRequest head = HttpRequest.newBuilder(probe.uri())
                    .method("HEAD", HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(send(head).statusCode()).isEqualTo(200);
            NODE.on("GET " + CHECKS + check, request -> STOPPED);
            assertThat(send(probe).statusCode()).isEqualTo(503);
        }
        for (String path : List.of("/", "/login", "/api/whoami", "/mq/api" + CHECKS + "is-in-service?node=a")) {
            HttpResponse<String> response = send(HttpRequest.newBuilder(URI.create(base + path))
                    .header("Authorization", "Bearer token:mgt")
                    .build());
            assertThat(response.statusCode()).as(path).isEqualTo(404);
            assertThat(response.body()).contains("Use the HTTPS port");
        }
    }

    @Test
    void aHealthPortThatIsInUseDoesNotAffectTheAdmin() throws Exception {
        openHealthPort(port, "");
        NODE.shows(CHECKS + "alarms", OK);
        assertThat(withLogin("alarms").statusCode()).isEqualTo(200);
    }

    private void openHealthPort(int number, String prefix) {
        Service service = ((TomcatWebServer) context.getWebServer()).getTomcat().getService();
        new HealthPort(context.getBean(PublicHealthApi.class), String.valueOf(number), "127.0.0.1", prefix)
                .open(service);
    }

    @Test
    void theAdminsOwnPortDoesNotCountWhileItsNodeIsStopped() throws Exception {
        NODE.on("GET " + CHECKS + "virtual-hosts", request -> STOPPED);
        HttpResponse<String> response = withLogin("port-listener/" + port);
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("\"status\":\"failed\"", "the broker is stopped");
    }

    @Test
    void theCheckOfQuorumLeadersTakesAVhostAndAPattern() throws Exception {
        String check = "quorum-queues-without-elected-leaders";
        NODE.shows(CHECKS + check + "?pattern=", OK).shows(CHECKS + check + "?pattern=%5Ea&vhost=%2F", OK);
        assertThat(withLogin(check + "/all-vhosts/").statusCode()).isEqualTo(200);
        assertThat(withLogin(check + "/vhost/%2F/pattern/%5Ea").statusCode()).isEqualTo(200);
    }
}
