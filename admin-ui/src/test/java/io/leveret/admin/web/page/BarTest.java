package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Problems;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.problem.ProblemKind;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests the bar and the alarms above every page. */
class BarTest extends WithoutBrowserTest {
    @Test
    void everyPageShowsAlarms() throws Exception {
        logIn("guest", "pw");
        Problems.show(NODE, Problems.problem(ProblemKind.MEMORY_ALARM, 1, Problems.node("rabbit1")));
        // The list of problems is cached for a moment.
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(get("/queues").body()).contains("Memory alarm on rabbit1: publishers are blocked"));
        HttpResponse<String> line = send(HttpRequest.newBuilder(uri("/queues"))
                .header("Leveret-Fragment", "alarm-line")
                .build());
        assertThat(line.body()).contains("Memory alarm on rabbit1").doesNotContain("<html");
    }

    @Test
    void theBarShowsAChangeAtOnce() throws Exception {
        logIn("guest", "pw");
        String page = get("/cluster").body();
        assertThat(page).contains("Cluster</span> shop-eu</span>").doesNotContain("value=\"just-made\"");
        String token = token(page);
        NODE.on("PUT /cluster-name", request -> {
            NODE.shows("/overview", Samples.overview("renamed"));
            return FakeNode.empty(204);
        });
        NODE.on("PUT /vhosts/just-made", request -> {
            NODE.shows("/vhosts", List.of(Samples.vhost("/"), Samples.vhost("just-made")));
            return FakeNode.empty(201);
        });
        post("/cluster", Map.of("_csrf", token, "do", "name", "name", "renamed"));
        assertThat(get("/queues").body()).contains("Cluster</span> renamed</span>");
        post("/vhosts", Map.of("_csrf", token, "name", "just-made"));
        assertThat(get("/queues").body()).contains("<option value=\"just-made\"");
    }

    @Test
    void theBarIsRefreshedSeparately() throws Exception {
        logIn("guest", "pw");
        HttpResponse<String> pill = send(HttpRequest.newBuilder(uri("/queues"))
                .header("Leveret-Fragment", "health")
                .build());
        assertThat(pill.body()).startsWith("<a").contains("nodes · ").doesNotContain("<html");
    }
}
