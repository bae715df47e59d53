package io.leveret.admin.shovel;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the page of shovels. */
class ShovelPagesTest extends WithoutBrowserTest {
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
                                "reason", "wrong user name or password"),
                        Map.of(
                                "name", "fixed",
                                "vhost", "/",
                                "type", "static",
                                "state", "starting",
                                "defined_in", "/etc/shovels.json on rabbit1@localhost")));
        logIn("guest", "pw");
        String page = get("/shovels").body();
        assertThat(page)
                .contains("backup", "queue orders", "wrong user name or password")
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
    void theFormForAnEditHasTheStoredValuesWithoutThePassword() throws Exception {
        NODE.shows("/shovels", List.of());
        Map<String, Object> value = Map.of("src-uri", "amqp://u:secret@a", "ack-mode", "no-ack", "src-delete-after", 7);
        NODE.shows(
                "/parameters/shovel/%2F/s", Map.of("vhost", "/", "component", "shovel", "name", "s", "value", value));
        logIn("guest", "pw");

        assertThat(get("/shovels?edit=s&in=%2F").body())
                .contains("Edit shovel s", "value=\"amqp://u:*****@a\"", "value=\"7\"", "value=\"no-ack\" selected")
                .doesNotContain("secret");
    }
}
