package io.leveret.admin.shovel;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the pages of shovels, federation and migration. */
class BridgePagesTest extends WithoutBrowserTest {
    @Test
    void shovelsShowWhyTheyWaitAndCanBeChanged() throws Exception {
        NODE.shows(
                "/shovels",
                List.of(
                        Map.of(
                                "name", "backup",
                                "vhost", "/",
                                "type", "dynamic",
                                "state", "terminated",
                                "src_queue", "orders",
                                "messages_waiting", 12,
                                "lag_seconds", 1,
                                "reason", "the user or the password is wrong"),
                        Map.of(
                                "name", "fixed",
                                "vhost", "/",
                                "type", "static",
                                "state", "starting",
                                "defined_in", "/etc/shovels.json on rabbit1@localhost")));
        logIn("guest", "pw");
        String page = get("/shovels").body();
        assertThat(page)
                .contains("backup", "queue orders", "the user or the password is wrong")
                .contains("12 messages and 1 second behind")
                .contains("Static: change it in /etc/shovels.json on rabbit1@localhost")
                .containsOnlyOnce("value=\"delete\"");
        NODE.on("PUT /parameters/shovel/%2F/new", request -> FakeNode.empty(201));
        post(
                "/shovels",
                Map.of(
                        "_csrf",
                        token(page),
                        "vhost",
                        "/",
                        "name",
                        "new",
                        "src-uri",
                        "amqp://",
                        "src-queue",
                        "a",
                        "dest-uri",
                        "amqp://b",
                        "dest-queue",
                        "",
                        "do",
                        "save"));
        assertThat(NODE.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.body())
                        .contains("\"src-queue\":\"a\"", "\"dest-uri\":\"amqp://b\"")
                        .doesNotContain("dest-queue"));
        assertThat(get("/shovels").body()).contains("The shovel new is saved.");
    }

    @Test
    void federationShowsLinksAndSavesUpstreams() throws Exception {
        NODE.shows(
                "/federation-links",
                List.of(Map.of(
                        "type", "queue",
                        "queue", "orders",
                        "upstream_queue", "orders",
                        "vhost", "/",
                        "upstream", "north",
                        "id", "0a1b2c3d",
                        "status", "error",
                        "error", "the user or the password is wrong",
                        "uri", "amqp://north")));
        NODE.shows(
                "/parameters/federation-upstream",
                List.of(Map.of(
                        "component", "federation-upstream",
                        "vhost", "/",
                        "name", "north",
                        "value", Map.of("uri", "amqp://u:secret@north"))));
        logIn("guest", "pw");
        String page = get("/federation").body();
        assertThat(page)
                .contains("queue orders at amqp://north", "the user or the password is wrong")
                .doesNotContain("secret");
        NODE.on("PUT /parameters/federation-upstream/%2F/new", request -> FakeNode.empty(201));
        post(
                "/federation",
                Map.of(
                        "_csrf",
                        token(page),
                        "vhost",
                        "/",
                        "name",
                        "new",
                        "uri",
                        "amqp://b",
                        "exchange",
                        "",
                        "max-hops",
                        "2",
                        "do",
                        "save"));
        assertThat(NODE.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.body())
                        .contains("\"uri\":\"amqp://b\"", "\"max-hops\":2")
                        .doesNotContain("exchange"));
        assertThat(get("/federation").body()).contains("The upstream new is saved.");
    }

    @Test
    void migrationShowsQueuesAndTakesTheNextStep() throws Exception {
        NODE.shows(
                "/migration",
                Map.of(
                        "source",
                        "http://old:15672",
                        "direction",
                        "here",
                        "draining",
                        List.of(),
                        "started_at",
                        "2026-03-12 09:14:03",
                        "queues",
                        List.of(Map.of(
                                "vhost",
                                "/",
                                "name",
                                "orders",
                                "left",
                                1204,
                                "seconds_left",
                                90,
                                "moved",
                                7,
                                "state",
                                "moving")),
                        "clients",
                        List.of(Map.of(
                                "name", "billing",
                                "address", "10.0.0.7:51020",
                                "user", "shop",
                                "vhost", "/",
                                "protocol", "AMQP 0-9-1"))));
        logIn("guest", "pw");
        String page = get("/migration").body();
        assertThat(page).contains("From http://old:15672", "orders", "1,204", "billing", "10.0.0.7:51020");
        NODE.on("POST /migration/drain", request -> FakeNode.empty(204));
        post("/migration", Map.of("_csrf", token(page), "pattern", "^o", "do", "drain"));
        assertThat(NODE.changes())
                .singleElement()
                .satisfies(change -> assertThat(change.body()).contains("\"pattern\":\"^o\""));
        assertThat(get("/migration").body()).contains("All messages of these queues are on their way.");
    }
}
