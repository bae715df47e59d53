package io.leveret.admin.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.PolicyView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the page of federation. */
class FederationPagesTest extends WithoutBrowserTest {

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
                        "error", "wrong user name or password",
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
                .contains("queue orders at amqp://north", "wrong user name or password")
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
    void aPolicyAndALinkThatCannotWorkShowTheirReasons() throws Exception {
        NODE.shows(
                "/federation-links",
                List.of(Map.of(
                        "type", "queue",
                        "queue", "orders",
                        "upstream_queue", "orders",
                        "vhost", "/",
                        "upstream", "",
                        "id", "0a1b2c3d",
                        "status", "error",
                        "error", "the upstream set has an entry",
                        "uri", "")));
        NODE.shows("/parameters/federation-upstream", List.of());
        NODE.shows("/policies", List.of(new PolicyView("/", "odd", "(", "all", Map.of(), 0, "it matches <nothing>")));
        NODE.shows("/policies/usage", List.of());
        logIn("guest", "pw");

        assertThat(get("/federation").body())
                .contains(">error<", "the upstream set has an entry")
                .doesNotContain("Restart");
        assertThat(get("/policies").body())
                .contains(">failed<", "it matches &lt;nothing&gt;", "name=\"delete\" value=\"odd\"");
    }
}
