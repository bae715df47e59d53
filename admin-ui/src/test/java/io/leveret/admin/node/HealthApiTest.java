package io.leveret.admin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HealthApiTest extends WithoutBrowserTest {
    private static final String CHECKS = "/health/checks/";
    private static final Map<String, String> OK = Map.of("status", "ok");
    private static final FakeNode.Answer STOPPED = FakeNode.refused(503, "unavailable", "the broker is stopped");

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
