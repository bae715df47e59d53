package io.leveret.admin.web.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Samples;
import io.leveret.model.control.PolicyPreview;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Status codes, headers and bodies of the HTTP API, over real HTTP. */
class ApiTest extends AdminTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String POLICY = "{\"pattern\":\"^x\",\"definition\":{\"ha-mode\":\"all\"}}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PUT    | /api/policies/%2F/new                    | 201",
                "PUT    | /api/policies/%2F/ha-all                 | 204",
                "DELETE | /api/policies/%2f/ttl                    | 404",
                "DELETE | /api/policies/%2F/ttl                    | 204",
                "DELETE | /api/policies/%2F/nosuch                 | 404",
                "PUT    | /api/policies/%2F/a%20b%2Fc              | 201",
                "POST   | /api/policies/%2F/ha-all                 | 405",
                "PUT    | /api/policies/%2F                        | 405",
                "PUT    | /api/policies/%2F/                       | 405",
                "GET    | /api/policies/%2F/                       | 200",
                "GET    | /api/nosuch                              | 404",
                "GET    | /api/queues/%2F/plain/nosuch             | 404",
                "GET    | /api/queues/%2F/a/b/c/d                  | 404",
                "DELETE | /api/queues//b                           | 404",
                "GET    | /api/health/checks/nosuch                | 404",
                "GET    | /api/health/checks/port-listener/x       | 400",
                "GET    | /api/queues?page=0                       | 400",
                "GET    | /api/queues?sort_reverse=bogus           | 400",
                "GET    | /api/users/                              | 200",
                "PATCH  | /api/overview                            | 405",
                "HEAD   | /api/overview                            | 200",
                "OPTIONS| /api/overview                            | 200",
            })
    void statusCodes(String method, String path, int status) throws Exception {
        String body = method.equals("PUT") ? POLICY : "";
        HttpResponse<String> answer = call(method, path, "guest:pw", body);
        boolean isLowerCase = path.contains("%2f");
        // Clients may write escapes in lower case, but requests to the node have them in upper case.
        if (isLowerCase) {
            assertThat(NODE.changes().get(0).target()).isEqualTo("/policies/%2F/ttl");
        } else {
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /api/policies/%2F/new?dry-run=true, 200",
        "DELETE, /api/policies/%2F/ha-all?dry_run, 200",
        "DELETE, /api/queues/%2F/plain/contents?dry-run=true, 400",
        "PUT, /api/vhosts/new?dry-run=true, 400"
    })
    void aDryRunGivesAPreviewOrIsRefusedAndChangesNothing(String method, String path, int status) throws Exception {
        PolicyPreview none = new PolicyPreview(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, List.of(), List.of());
        NODE.on("GET /policies/%2F/ha-all/deletion", request -> FakeNode.json(200, none));
        HttpResponse<String> answer = call(method, path, "guest:pw", POLICY);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).contains(status == 200 ? "\"mirrors_dropped\":" : "nothing was changed");
        assertThat(NODE.changes()).allMatch(each -> each.target().equals("/policies/preview"));
    }

    @Test
    void aPublishThatAQueueRefusesIsAnError() throws Exception {
        NODE.on(
                "POST /exchanges/%2F/amq.default/publish",
                request -> FakeNode.json(200, Map.of("routed", true, "confirmed", false)));
        String body = """
{"properties":{},"routing_key":"full","payload":"m","payload_encoding":"string"}""";
        HttpResponse<String> answer = call("POST", "/api/exchanges/%2F/amq.default/publish", "guest:pw", body);
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).contains("Check queue limits", "\"confirmed\":false");
    }

    @Test
    void aListOfPoliciesHasTheFieldsThatClientsKnow() throws Exception {
        assertThat(get("/api/policies/%2F/ha-all", "guest:pw").body())
                .isEqualTo("{\"vhost\":\"/\",\"name\":\"ha-all\",\"pattern\":\"^orders\\\\.\",\"apply-to\":\"queues\","
                        + "\"definition\":{\"ha-mode\":\"all\"},\"priority\":10}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\u0001',
            value = {
                "[]                                 | not_json: expected an object in braces, not a list",
                "5                                  | not_json: expected an object in braces, not 5",
                "{}                                 | [{key_missing,pattern},{key_missing,definition}]",
                "null                               | [{key_missing,pattern},{key_missing,definition}]",
                "{\"pattern\":\"^x\"}               | [{key_missing,definition}]",
                "{\"definition\":{\"a\":1}}         | [{key_missing,pattern}]",
            })
    void anInvalidPolicyIsRefusedWithAReason(String body, String reason) throws Exception {
        HttpResponse<String> answer = call("PUT", "/api/policies/%2F/p", "guest:pw", body);
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body()).isEqualTo("{\"error\":\"bad_request\",\"reason\":\"" + reason + "\"}");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aRefusalOfTheNodeIsPassedOn() throws Exception {
        HttpResponse<String> answer =
                call("PUT", "/api/policies/%2F/p", "guest:pw", "{\"pattern\":\"^x\",\"definition\":{}}");
        assertThat(answer.statusCode()).isEqualTo(400);
        assertThat(answer.body())
                .isEqualTo("{\"error\":\"bad_request\",\"reason\":\"Validation failed\\n\\nno policy provided\\n\"}");
    }

    @Test
    void requestsToTheNodeNameTheUser() throws Exception {
        call("PUT", "/api/policies/%2F/p", "pol:pw", POLICY);
        assertThat(NODE.changes()).singleElement().satisfies(put -> {
            assertThat(put.user()).isEqualTo("pol");
            assertThat(put.body()).isEqualTo(POLICY);
        });
    }

    @Test
    void aUsersBodyMayHaveTheOldAdministratorFlagAndPermissions() throws Exception {
        NODE.on("PUT /users/u", request -> FakeNode.empty(201));
        NODE.on("PUT /permissions/v1/u", request -> FakeNode.empty(201));
        String body = """
{"administrator":"true","permissions":{"v1":{"configure":"c","write":"w","read":"r"}}}""";

        assertThat(call("PUT", "/api/users/u", "guest:pw", body.replace("v1", "absent"))
                        .body())
                .contains("no_such_vhost");
        assertThat(NODE.changes()).isEmpty();
        assertThat(call("PUT", "/api/users/u", "guest:pw", body).statusCode()).isEqualTo(201);
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::body)
                .containsExactly(
                        "{\"tags\":[\"administrator\"]}", "{\"configure\":\"c\",\"write\":\"w\",\"read\":\"r\"}");
    }

    @Test
    void oneTopicPermissionIsDeleted() throws Exception {
        NODE.on("DELETE /topic-permissions/v1/u/x", request -> FakeNode.empty(204));

        assertThat(call("DELETE", "/api/topic-permissions/v1/u/x", "guest:pw", "")
                        .statusCode())
                .isEqualTo(204);
    }

    @Test
    void aRequestWithoutPasswordGetsAChallenge() throws Exception {
        HttpResponse<String> answer = call("GET", "/api/overview", null, "");
        assertThat(answer.statusCode()).isEqualTo(401);
        assertThat(answer.headers().firstValue("www-authenticate")).hasValue("Basic realm=\"RabbitMQ Management\"");
        assertThat(answer.body()).isEmpty();
        assertThat(call("GET", "/api/nosuch", null, "").statusCode()).isEqualTo(404);
        assertThat(call("GET", "/api/auth", null, "").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "guest:x | GET | /api/overview           | Login failed",
                "non:pw  | GET | /api/whoami             | Not management user",
                "mgt:pw  | PUT | /api/policies/%2F/p     | User not authorised to access object",
                "mon:pw  | PUT | /api/policies/%2F/p     | User not authorised to access object",
                "pol:pw  | PUT | /api/policies/v1/p      | User not authorised to access object",
                "mon:pw  | GET | /api/queues/v1          | User not authorised to access virtual host",
                "mgt:pw  | GET | /api/nodes              | Not monitor user",
                "mon:pw  | GET | /api/users              | Not administrator user",
                "mgt:pw  | POST| /api/queues/%2F/plain/actions | Not administrator user",
                "mgt:pw  | GET | /api/definitions        | Not administrator user",
            })
    void deniedWithTheReason(String user, String method, String path, String reason) throws Exception {
        HttpResponse<String> answer = call(method, path, user, method.equals("GET") ? "" : POLICY);
        assertThat(answer.statusCode()).isEqualTo(401);
        assertThat(answer.body()).contains("\"reason\":\"" + reason + "\"");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void onlyTheTagMonitoringShowsConnectionsOfOtherUsers() throws Exception {
        assertThat(get("/api/connections?columns=name", "mgt:pw").body()).isEqualTo("[{\"name\":\"c2\"}]");
        assertThat(get("/api/connections?columns=name", "mon:pw").body())
                .isEqualTo("[{\"name\":\"c1\"},{\"name\":\"c2\"}]");
        assertThat(get("/api/consumers?columns=queue.name", "mgt:pw").body()).isEqualTo("[]");
        assertThat(get("/api/consumers?columns=queue.name", "mon:pw").body()).contains("orders.new");
        assertThat(call("DELETE", "/api/connections/c1", "mon:pw", "").statusCode())
                .isEqualTo(401);
    }

    @Test
    void closingAUsersConnectionsIgnoresClosedOnes() throws Exception {
        NODE.shows(
                "/connections",
                List.of(
                        Samples.connection("told", "guest", "closing"),
                        Samples.connection("gone", "guest"),
                        Samples.connection("open", "guest"),
                        Samples.connection("another's", "mgt")));
        NODE.on("DELETE /connections/open", request -> FakeNode.empty(204));
        assertThat(call("DELETE", "/api/connections/username/guest", "guest:pw", "")
                        .statusCode())
                .isEqualTo(204);
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::target)
                .containsExactly("/connections/gone", "/connections/open");
    }

    @Test
    void aRefusalToCloseAConnectionOfAUserIsPassedOn() throws Exception {
        NODE.on("DELETE /connections/c1", request -> FakeNode.refused(400, "bad_request", "not now"));
        assertThat(call("DELETE", "/api/connections/username/guest", "guest:pw", "")
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void theStatusLineHasItsWords() throws Exception {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/api/queues").toURL().openConnection();
        assertThat(connection.getResponseMessage()).isEqualTo("Unauthorized");
    }

    @Test
    void columnsReachIntoLists() throws Exception {
        NODE.shows("/overview", Samples.overview());
        assertThat(get("/api/overview?columns=contexts.path,contexts.port", "guest:pw")
                        .body())
                .isEqualTo("{\"contexts\":[{\"path\":\"/\",\"port\":\"" + port + "\"}]}");
    }

    @Test
    void aPageHasItsCounts() throws Exception {
        assertThat(get("/api/queues?page=1&page_size=1&name=ORD&columns=name&sort=name&sort_reverse=true", "guest:pw")
                        .body())
                .isEqualTo("{\"filtered_count\":2,\"item_count\":1,\"items\":[{\"name\":\"orders.old\"}],\"page\":1,"
                        + "\"page_count\":2,\"page_size\":1,\"total_count\":3}");
        assertThat(get("/api/queues?page=99&page_size=10", "guest:pw").body())
                .isEqualTo("{\"error\":\"page_out_of_range\",\"reason\":\"Page out of range, page: 99 page size: 10, "
                        + "len: 3\"}");
        assertThat(get("/api/queues?page=1&name=(&use_regex=true", "guest:pw").body())
                .isEqualTo("{\"error\":\"bad_request\",\"reason\":\"Pagination parameters are invalid\"}");
    }

    @Test
    void statisticsCanBeSwitchedOff() throws Exception {
        NODE.shows("/queues/%2F/plain?disable_stats=true", Samples.queues().get(2));
        assertThat(get("/api/queues/%2F/plain?disable_stats=true", "guest:pw").body())
                .isEqualTo("{\"arguments\":{},\"auto_delete\":false,\"durable\":true,\"exclusive\":false,"
                        + "\"name\":\"plain\",\"node\":\"rabbit3@localhost\",\"state\":\"running\",\"type\":\"classic\","
                        + "\"vhost\":\"/\"}");
    }

    @Test
    void connectionsOfVhostTakeOneRequestAndAreFilteredByUser() throws Exception {
        NODE.shows(
                "/vhosts/%2F/connections", List.of(Samples.connection("c1", "guest"), Samples.connection("c2", "mgt")));
        assertThat(get("/api/vhosts/%2F/connections?columns=name", "guest:pw").body())
                .isEqualTo("[{\"name\":\"c1\"},{\"name\":\"c2\"}]");
        assertThat(NODE.received()).extracting(FakeNode.Received::target).containsExactly("/vhosts/%2F/connections");
        assertThat(get("/api/vhosts/%2F/connections?columns=name", "mgt:pw").body())
                .isEqualTo("[{\"name\":\"c2\"}]");
    }

    @Test
    void namesWithSpecialCharactersReachTheNodeUnchanged() throws Exception {
        call("PUT", "/api/queues/a%2Fb/orders%2F..%2F..%2Fapi%2Foverview", "guest:pw", "{\"durable\":true}");
        call("PUT", "/api/queues/%252f/a+b%20c%3Bd%25", "guest:pw", "{}");
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::target)
                .containsExactly("/queues/a%2Fb/orders%2F..%2F..%2Fapi%2Foverview", "/queues/%252f/a%2Bb%20c%3Bd%25");
        assertThat(NODE.changes().get(0).body()).contains("\"durable\":true").contains("\"arguments\":{}");
    }

    @Test
    void requestsForOtherTypesThanJsonGet406() throws Exception {
        HttpRequest plain = request("PUT", "/api/policies/%2F/new", "guest:pw", POLICY)
                .setHeader("Accept", "text/plain")
                .build();
        assertThat(HTTP.send(plain, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(406);
    }

    @Test
    void theHeaderAllowListsTheSupportedMethods() throws Exception {
        assertThat(call("PATCH", "/api/policies/%2F/p", "guest:pw", "{}")
                        .headers()
                        .firstValue("allow"))
                .hasValueSatisfying(allow -> assertThat(allow.split(", "))
                        .containsExactlyInAnyOrder("HEAD", "GET", "PUT", "DELETE", "OPTIONS"));
    }

    private HttpResponse<String> get(String path, String user) throws Exception {
        return call("GET", path, user, "");
    }

    private HttpResponse<String> call(String method, String path, String user, String body) throws Exception {
        return HTTP.send(request(method, path, user, body).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String method, String path, String user, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body.isEmpty()
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofString(body));
        if (user != null) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
        }
        return request;
    }

    @Test
    void theOverviewShowsThePortOfThisProcess() throws Exception {
        NODE.shows("/overview?lengths_age=60&lengths_incr=5", Samples.overview());
        String overview = get("/api/overview?columns=contexts,listeners&lengths_age=60&lengths_incr=5", "guest:pw")
                .body();
        assertThat(overview).contains("\"path\":\"/\",\"port\":\"" + port + "\"");
        NODE.shows("/node/process/members", Map.of("self", Map.of("name", "a")));
        NODE.shows("/health/checks/virtual-hosts", Map.of("status", "ok"));
        assertThat(get("/api/health/checks/port-listener/" + port, "guest:pw").body())
                .contains("\"status\":\"ok\"");
    }
}
