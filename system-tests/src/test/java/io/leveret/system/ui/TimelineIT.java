package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.testing.FreePorts;
import java.net.CookieManager;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The timeline, through several admins, the CLI and the nodes. */
@OnSharedCluster
class TimelineIT {
    private Cluster cluster;
    private List<String> earlier;

    @BeforeEach
    void noteWhatOtherTestsLeft() throws Exception {
        cluster = Cluster.shared();
        earlier = List.of();
        earlier = entries().stream().map(each -> each.path("id").asString()).toList();
    }

    @Test
    void behindALoadBalancerEveryChangeIsConfirmedListedAndCanBeUndone() throws Exception {
        int port = FreePorts.choose(1).get(0);
        Process other = cluster.startOtherAdmin(port, 2);
        try {
            Alternating browser = new Alternating(List.of(cluster.adminUrl(), "http://127.0.0.1:" + port));
            for (int i = 0; i < 9; i++) {
                String name = "balanced" + i;
                String form = "do=save&in=%2F&apply-to=all&priority=0&key1=ha-mode&value1=all&type1=String&name=" + name
                        + "&pattern=" + name;
                assertThat(browser.post("/policies", form)).contains(name + " is saved");
                assertThat(browser.get("/timeline")).containsOnlyOnce("Saved policy " + name);
            }
            assertThat(entries()).filteredOn(each -> isVia(each, "page")).hasSize(9);

            String deleted = browser.post("/policies", "in=%2F&delete=balanced0&confirmed=yes");
            assertThat(deleted).contains("balanced0 is deleted", ">Undo<");
            String id = ofPolicy("balanced0").path("id").asString();
            assertThat(browser.post("/timeline/" + id + "/undo", "")).contains("is as it was before");
            assertThat(cluster.get("/api/policies/%2F/balanced0").toString()).contains("ha-mode");

            String added = ofPolicy("balanced1").path("id").asString();
            assertThat(browser.post("/history/" + added + "/undo", "")).contains("is as it was before");
            assertThat(cluster.api("GET", "/api/policies/%2F/balanced1", "").status())
                    .isEqualTo(404);
        } finally {
            other.destroyForcibly().waitFor();
        }
    }

    @Test
    void aRequestIsOneEntryWithItsAuthorAndNoSecret() throws Exception {
        ControlApi control = new ControlApi(cluster);
        cluster.ctl(2, "add_user", "tl", "hunter2");
        control.send(3, "PUT", "/users/tl", "{'password':'hunter2','tags':['management']}");
        String hash = cluster.get("/api/users/tl").path("password_hash").asString();
        control.send(3, "PUT", "/permissions/%2F/tl", "{'configure':'','write':'','read':''}");
        String upstream = "/api/parameters/federation-upstream/%2F/up";
        cluster.api("PUT", upstream, "{\"value\":{\"uri\":\"amqp://u:hunter2@127.0.0.1:1\"}}");
        cluster.api("DELETE", upstream, "");
        cluster.api("PUT", "/api/policies/%2F/bad", "{\"pattern\":\"a\",\"definition\":{\"ha-mode\":\"some\"}}");
        String exchanges = IntStream.range(0, 20)
                .mapToObj(i -> "{\"name\":\"x" + i + "\",\"type\":\"direct\"}")
                .collect(Collectors.joining(","));
        cluster.api("POST", "/api/definitions/%2F", "{\"exchanges\":[" + exchanges + "]}");
        cluster.api("DELETE", "/api/reset", "");

        assertThat(entries())
                .filteredOn(each -> !isVia(each, "node"))
                .extracting(each -> text(each, "user", "via", "summary", "outcome"))
                .containsExactly(
                        "guest|api|Reset the statistics of all nodes|done",
                        "guest|api|Imported definitions in vhost /|done",
                        "guest|api|Tried to save policy bad in vhost /|refused",
                        "guest|api|Deleted federation-upstream parameter up in vhost /|done",
                        "guest|api|Saved federation-upstream parameter up in vhost /|done",
                        "rmq-cli|cli|Set the permissions of user tl in vhost /|done",
                        "rmq-cli|cli|Saved user tl|done",
                        "rmq-cli|cli|Saved user tl|done");
        assertThat(cluster.ctl(3, "timeline", "--kind", "user").out()).contains("Saved user tl", "password was set");
        assertThat(control.timeline(2).toString()).contains("amqp://u:").doesNotContain("hunter2", hash);
        HttpRequest asUser = HttpRequest.newBuilder(URI.create(cluster.adminUrl() + "/api/timeline"))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString("tl:hunter2".getBytes()))
                .build();
        assertThat(cluster.http
                        .send(asUser, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("save policy bad")
                .doesNotContain("Saved user", "permission", "parameter", "joined");
        cluster.api("DELETE", "/api/users/tl", "");
        for (String query : List.of("last=0", "last=1001", "last=x", "severity=x")) {
            assertThat(cluster.api("GET", "/api/timeline?" + query, "").status())
                    .as(query)
                    .isEqualTo(400);
        }
    }

    @Test
    void aFailoverIsOneEntryAndWhatTheLostNodeRecordedSurvives() throws Exception {
        ControlApi control = new ControlApi(cluster);
        String lost = Cluster.name(3);
        cluster.policy("ha", "^tl", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
        try (Connection connection = cluster.connect(3)) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < 20; i++) {
                channel.queueDeclare("tl" + i, true, false, false, null);
                channel.queueDeclare("tl.reply" + i, false, false, true, null);
                channel.queueDelete(channel.queueDeclare("tl.brief", true, false, false, null)
                        .getQueue());
            }
        }
        cluster.awaitInSync("tl19", 2);
        control.send(3, "PUT", "/policies/%2F/last", "{'pattern':'last','definition':{'max-length':1}}");
        cluster.kill(3);

        await().untilAsserted(() -> assertThat(summaries())
                .containsSubsequence(
                        "Queues lost their leader on node " + lost + ": 20 queues promoted",
                        "Node " + lost + " went down",
                        "Saved policy last in vhost /"));
        Files.writeString(cluster.data(3).resolve("metadata/timeline"), "corrupt");
        cluster.restart(3);

        await().untilAsserted(() -> assertThat(summaries())
                .containsSubsequence(
                        "Mirrors on node " + lost + " caught up: 20 queues synchronised",
                        "Node " + lost + " returned"));
        assertThat(summaries()).filteredOn(each -> each.contains("queue")).hasSize(2);
        await().untilAsserted(() ->
                assertThat(control.get(3, "/timeline?last=1000")).isEqualTo(control.get(1, "/timeline?last=1000")));
    }

    @Test
    void publishesDisplaceNeitherAPurgeNorAPolicy() throws Exception {
        cluster.api("PUT", "/api/queues/%2F/wages", "{\"durable\":true}");
        publish("wages", 3);
        cluster.policy("wages-cap", "^wages$", "{\"max-length\":1000}");
        cluster.api("DELETE", "/api/queues/%2F/wages/contents", "");
        publish("webhooks", 250);

        Alternating browser = new Alternating(List.of(cluster.adminUrl()));
        assertThat(browser.get("/timeline"))
                .contains("Purged queue wages", "3 messages were dropped", "policy wages-cap", "Show traffic");
        assertThat(browser.get("/timeline?name=webhooks")).contains("250 times between");
        assertThat(cluster.get("/api/timeline?user=guest&last=2").findValuesAsString("verb"))
                .containsExactly("publish to", "publish to", "purge", "save");
        assertThat(cluster.get("/api/timeline?kind=queue").findValuesAsString("verb"))
                .filteredOn("publish to"::equals)
                .hasSize(200);
        assertThat(cluster.ctl(2, "timeline", "--formatter", "json").out().lines())
                .anyMatch(line -> line.contains("Purged queue wages"))
                .filteredOn(line -> line.contains("Published to"))
                .hasSizeGreaterThan(1);
        assertThat(cluster.ctl(2, "timeline", "--kind", "queue").out()).contains("Purged queue wages");
    }

    private void publish(String queue, int count) throws Exception {
        String message = """
                {"routing_key":"%s","payload":"m","payload_encoding":"string","properties":{}}""".formatted(queue);
        for (int i = 0; i < count; i++) {
            assertThat(cluster.api("POST", "/api/exchanges/%2F/amq.default/publish", message)
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void anAlarmHasAnEntryWhenItBeginsAndWhenItEnds() throws Exception {
        ControlApi control = new ControlApi(cluster);
        long usual = cluster.get("/api/nodes/" + Cluster.name(2))
                .path("disk_free_limit")
                .asLong();
        String alarm = "Node " + Cluster.name(2) + " raised a disk alarm";
        control.send(2, "PUT", "/node/disk-limit", "{'bytes':" + (1L << 60) + "}");
        try {
            await().untilAsserted(() -> assertThat(summaries()).contains(alarm));
        } finally {
            control.send(2, "PUT", "/node/disk-limit", "{'bytes':" + usual + "}");
        }
        await().untilAsserted(() -> assertThat(summaries())
                .containsSubsequence(
                        alarm.replace("raised a", "cleared its"),
                        alarm,
                        "Set the disk limit of node " + Cluster.name(2)));
    }

    /** Those of this test, the newest first. */
    private List<JsonNode> entries() throws Exception {
        return cluster.get("/api/timeline?last=1000").values().stream()
                .takeWhile(each -> !earlier.contains(each.path("id").asString()))
                .toList();
    }

    private List<String> summaries() throws Exception {
        return entries().stream().map(each -> text(each, "summary")).toList();
    }

    private JsonNode ofPolicy(String name) throws Exception {
        return cluster.get("/api/timeline?kind=policy&vhost=%2F&name=" + name).get(0);
    }

    private static boolean isVia(JsonNode entry, String via) {
        return entry.path("via").asString().equals(via);
    }

    private static String text(JsonNode entry, String... fields) {
        return List.of(fields).stream().map(each -> entry.path(each).asString()).collect(Collectors.joining("|"));
    }

    /** A browser behind a load balancer that sends each request to the next admin. */
    private static final class Alternating {
        private static final Pattern TOKEN = Pattern.compile("name=\"_csrf\" value=\"([^\"]+)\"");

        private final HttpClient http =
                HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
        private final List<String> admins;
        private int turn;
        private String token = "";

        Alternating(List<String> admins) throws Exception {
            this.admins = admins;
            get("/login");
            post("/login", "username=guest&password=guest");
        }

        String get(String path) throws Exception {
            return send(to(path));
        }

        /** @return the page after the redirect */
        String post(String path, String fields) throws Exception {
            String body = "_csrf=" + URLEncoder.encode(token, StandardCharsets.UTF_8) + "&" + fields;
            return send(to(path).header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(body)));
        }

        private HttpRequest.Builder to(String path) {
            return HttpRequest.newBuilder(URI.create(admins.get(turn++ % admins.size()) + path));
        }

        private String send(HttpRequest.Builder request) throws Exception {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() == 302) {
                return get(response.headers().firstValue("Location").orElseThrow());
            }
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            Matcher found = TOKEN.matcher(response.body());
            token = found.find() ? found.group(1) : token;
            return response.body();
        }
    }
}
