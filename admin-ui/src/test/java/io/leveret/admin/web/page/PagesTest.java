package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Problems;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.api.BindingOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.BindingView;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.web.util.HtmlUtils;

/** Tests the pages without a browser and without scripts: forms, redirects and permissions. */
class PagesTest extends WithoutBrowserTest {
    @Test
    void everyPageForbidsInlineScript() throws Exception {
        logIn("guest", "pw");
        HttpResponse<String> page = get("/");
        assertThat(page.headers().firstValue("content-security-policy"))
                .hasValueSatisfying(policy -> assertThat(policy).startsWith("default-src 'self'"));
        assertThat(page.body()).doesNotContain("style=").doesNotContain("onclick");
    }

    @Test
    void aFragmentIsRenderedWithoutThePage() throws Exception {
        logIn("guest", "pw");
        HttpResponse<String> rows = send(HttpRequest.newBuilder(uri("/queues"))
                .header("Leveret-Fragment", "queue-rows")
                .build());
        assertThat(rows.body())
                .startsWith("<div class=\"scroll\" id=\"queue-rows\"")
                .doesNotContain("<html");
    }

    @Test
    void theRowsOfQueuesEscapeNamesAndHaveACellForEachHeading() throws Exception {
        String odd = "\"><i>";
        NODE.shows("/queues", List.of(Samples.queue(odd, 0, List.of(Samples.leader(odd), Samples.inSync(odd)), odd)));
        logIn("guest", "pw");
        for (String columns : List.of("usual", "leader&columns=consumers&columns=bytes&columns=memory")) {
            String page = get("/queues?columns=" + columns).body();
            assertThat(page)
                    .contains(">&quot;&gt;&lt;i&gt;</a>", "title=\"&quot;&gt;&lt;i&gt;: leader")
                    .doesNotContain("<i>");
            assertThat(page.split("role=\"(cell|rowheader)\"", -1)).hasSameSizeAs(page.split("scope=\"col\"", -1));
        }
    }

    @Test
    void aFormWithoutItsTokenChangesNothing() throws Exception {
        logIn("guest", "pw");
        HttpResponse<String> answer =
                post("/queue", Map.of("in", "/", "name", "plain", "do", "purge", "confirm", "plain"));
        assertThat(answer.statusCode()).isEqualTo(403);
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void monitoringShowsPoliciesWithoutTheForm() throws Exception {
        logIn("mon", "pw");
        String page = get("/policies").body();
        assertThat(page)
                .contains("^orders\\.")
                .contains("Changing policies requires")
                .doesNotContain("id=\"e-pat\"");
        HttpResponse<String> answer = post(
                "/policies",
                Map.of(
                        "_csrf",
                        token(page),
                        "in",
                        "/",
                        "name",
                        "p",
                        "pattern",
                        "^x",
                        "key1",
                        "max-length",
                        "value1",
                        "5",
                        "type1",
                        "Number",
                        "do",
                        "save"));
        assertThat(answer.statusCode()).isEqualTo(403);
        assertThat(answer.body()).contains("This requires the tag policymaker");
        assertThat(get("/users").statusCode()).isEqualTo(403);
        assertThat(NODE.changes())
                .filteredOn(change -> change.method().equals("PUT"))
                .isEmpty();
    }

    @Test
    void actionsOnAQueueReachTheNode() throws Exception {
        logIn("guest", "pw");
        String token = token(get("/queues/%2F/orders.old").body());
        NODE.on("POST /queues/%2F/orders.old/actions", request -> FakeNode.empty(204));
        NODE.on(
                "POST /exchanges/%2F/amq.default/publish",
                request -> FakeNode.json(200, Map.of("routed", true, "confirmed", true)));
        NODE.on(
                "POST /queues/%2F/orders.old/get",
                request -> new FakeNode.Answer(
                        200,
                        "[{\"payload_bytes\":5,\"redelivered\":true,\"exchange\":\"\",\"routing_key\":\"orders.old\","
                                + "\"message_count\":7,\"properties\":{\"type\":\"t\"},\"payload\":\"<b>hi\","
                                + "\"payload_encoding\":\"string\"}]",
                        Map.of()));
        act(token, Map.of("do", "cancel_sync"));
        assertThat(get("/queues/%2F/orders.old").body()).contains("Synchronisation is cancelled.");
        act(token, Map.of("do", "publish", "payload", "hello", "headers", "n = 5, x = y"));
        assertThat(get("/queues/%2F/orders.old").body()).contains("Published and confirmed by the queue.");
        act(token, Map.of("do", "get", "count", "3", "ackmode", "ack_requeue_true"));
        assertThat(get("/queues/%2F/orders.old").body()).contains("7 remain").contains("&lt;b&gt;hi");
        act(token, Map.of("do", "purge", "confirm", "another"));
        assertThat(get("/queues/%2F/orders.old").body()).contains("Nothing was changed.");
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::body)
                .containsExactly(
                        "{\"action\":\"cancel_sync\"}",
                        "{\"properties\":{\"delivery_mode\":2,\"headers\":{\"n\":5,\"x\":\"y\"}},"
                                + "\"routing_key\":\"orders.old\",\"payload\":\"hello\",\"payload_encoding\":\"string\"}",
                        "{\"count\":3,\"ackmode\":\"ack_requeue_true\",\"encoding\":\"auto\",\"truncate\":50000}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "/connections/c1; Client properties",
                "/channels/c1%20%281%29; user guest · virtual host /",
                "/exchanges/%2F/amq.topic; orders.#",
                "/nodes/rabbit1@localhost; Garbage collections",
                "/cluster; Rebalance queues",
                "/limits; max-channels",
                "/api/index.html; /api/queues/{vhost}/{name}"
            })
    void aDetailPageShowsItsObject(String path, String part) throws Exception {
        logIn("guest", "pw");
        HttpResponse<String> page = get(path);
        assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
        assertThat(page.body()).contains(part);
    }

    @Test
    void aFormThatChangesSomethingSendsNoOtherRequests() throws Exception {
        logIn("guest", "pw");
        String token = token(get("/cluster").body());
        NODE.on("POST /rebalance/queues", request -> FakeNode.empty(204));
        post("/cluster", Map.of("_csrf", token, "do", "rebalance", "confirmed", "yes"));
        NODE.forget();
        post("/cluster", Map.of("_csrf", token, "do", "rebalance", "confirmed", "yes"));
        assertThat(NODE.received()).extracting(FakeNode.Received::target).containsExactly("/rebalance/queues");
    }

    @Test
    void aClusterOfTwoIsToldToAddAWitness() throws Exception {
        Problems.show(NODE, Problems.problem(ProblemKind.NO_SPARE_NODE, 1, Problems.node("cluster")));
        logIn("guest", "pw");
        assertThat(List.of(get("/").body(), get("/cluster").body()))
                .allMatch(page -> page.contains("Add a third node or a witness"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a/b", "50% off", "a b;c+d", "a\\b", "?&#=", "{x}\"<", ".", "..", "tab\there", "ä"})
    void exchangesWithAnyNameHaveAPage(String name) throws Exception {
        logIn("guest", "pw");
        String target = ExchangeOperations.GET
                .at("/", name.isEmpty() ? "amq.default" : name)
                .target()
                .substring("/control".length());
        BindingView toExchange = new BindingView(name, "/", name, BindingView.TO_EXCHANGE, "", Map.of(), "~");
        NODE.shows("/exchanges", List.of(Samples.exchange(name, "topic")));
        NODE.shows(target, Samples.exchange(name, "topic"));
        NODE.shows(target + "/bindings/source", List.of(toExchange));
        NODE.shows(target + "/bindings/destination", List.of(toExchange));
        NODE.on("POST " + target + "/publish", request -> FakeNode.json(200, Map.of("routed", true)));
        String link = link(get("/exchanges").body(), "Exchanges, scrolls sideways");
        String page = get(link).body();
        assertThat(page).contains("Exchange · type topic · virtual host /");
        assertThat(link(page, "Bindings from this exchange")).isEqualTo(link);
        assertThat(link(page, "Bindings to this exchange")).isEqualTo(link);
        Map<String, String> fields = hidden(page.substring(page.indexOf("Publish message")));
        fields.put("do", "publish");
        assertThat(page(post("/exchange", fields))).contains("Published and confirmed");
        if (name.isEmpty()) {
            return;
        }
        String bindings =
                BindingOperations.LIST_BETWEEN.at("/", name, "e", name).target().substring("/control".length());
        NODE.on("DELETE " + bindings + "/%7E", request -> FakeNode.empty(204));
        NODE.on("POST " + bindings, request -> FakeNode.empty(201));
        fields = hidden(page.substring(page.indexOf("Bindings from this exchange")));
        fields.put("do", "unbind");
        fields.put("confirmed", "yes");
        assertThat(page(post("/exchange", fields))).contains("Unbound from ");
        fields.put("do", "bind");
        assertThat(page(post("/exchange", fields))).contains("Bound to ");
    }

    /** The first link in the part of a page with this label. */
    private static String link(String page, String label) {
        int start = page.indexOf(label);
        assertThat(start).as(label).isPositive();
        Matcher link =
                Pattern.compile("<th scope=\"row\"[^>]*><a href=\"([^\"]*)\"").matcher(page);
        assertThat(link.find(start)).as("a link after " + label).isTrue();
        return HtmlUtils.htmlUnescape(link.group(1));
    }

    @Test
    void theFooterLinksToTheHttpApi() throws Exception {
        logIn("guest", "pw");
        Matcher link = Pattern.compile("<a href=\"([^\"]*)\">HTTP API</a>")
                .matcher(get("/queues").body());
        assertThat(link.find()).isTrue();
        assertThat(get(link.group(1)).body()).contains("/api/queues/{vhost}/{name}");
    }

    @Test
    void unknownPathsAndUnreachableNodesHaveErrorPages() throws Exception {
        logIn("guest", "pw");
        assertThat(get("/queues/%2F/nosuch").statusCode()).isEqualTo(404);
        assertThat(get("/nosuch").body()).contains("There is no such page");
        NODE.on("GET /users", request -> FakeNode.refused(503, "unavailable", "no majority"));
        HttpResponse<String> users = get("/users");
        assertThat(users.statusCode()).isEqualTo(503);
        assertThat(users.body()).contains("No node is available").contains("no majority");
    }

    private void act(String token, Map<String, String> fields) throws Exception {
        Map<String, String> all = new LinkedHashMap<>(fields);
        all.put("_csrf", token);
        all.put("in", "/");
        all.put("name", "orders.old");
        assertThat(post("/queue", all).statusCode()).isEqualTo(302);
    }
}
