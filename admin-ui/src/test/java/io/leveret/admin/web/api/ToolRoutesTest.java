package io.leveret.admin.web.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.ImportReport;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The routes and fields of RabbitMQ 3.13 that Terraform, Telegraf and rabbitmqadmin v2 use. */
class ToolRoutesTest extends AdminTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String PUBLISH = "/exchanges/%2F/amq.topic/publish";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "queues/detailed?columns=name | 200 | orders.new",
                "deprecated-features/used | 200 | []",
                "auth | 200 | \"oauth_enabled\":false",
                "whoami | 200 | \"is_internal_user\":true",
                "auth/hash_password/pw | 200 | {\"ok\":\"",
                "queues/quorum/%2F/plain/status | 503 | classic_queue_not_supported",
                "queues/quorum/%2F/none/status | 404 | Not Found"
            })
    void aRouteAnswers(String path, int status, String part) throws Exception {
        HttpResponse<String> answer = call("GET", "/" + path, "");
        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.body()).contains(part);
    }

    @Test
    void everyListThatRabbitMqPagesIsPaged() throws Exception {
        NODE.shows("/users/without-permissions", List.of());
        String lists =
                "users users/without-permissions vhosts exchanges exchanges/%2F queues queues/%2F queues/detailed"
                        + " connections connections/username/guest channels";
        for (String list : lists.split(" ", -1)) {
            assertThat(call("GET", "/" + list + "?page=1&page_size=1", "").body())
                    .as(list)
                    .contains("\"page_count\":");
        }
        assertThat(call("GET", "/users?page=1&name=MO&columns=name", "").body())
                .contains("\"items\":[{\"name\":\"mon\"}]", "\"total_count\":2");
    }

    @Test
    void aVhostNamedDetailedKeepsItsList() throws Exception {
        NODE.shows("/vhosts/detailed", Samples.vhost("detailed")).shows("/queues/detailed", List.of());
        try {
            assertThat(call("GET", "/queues/detailed", "").body()).isEqualTo("[]");
        } finally {
            NODE.on("GET /vhosts/detailed", request -> FakeNode.refused(404, "Object Not Found", "Not Found"));
        }
    }

    @Test
    void aQuorumQueueOfAnyReleaseShowsItsMembers() throws Exception {
        JsonNode queue = Json.parse("""
                {"name":"qq","vhost":"v1","type":"quorum","durable":true,"exclusive":false,"auto_delete":false,"node":"a",
                 "replication":{"epoch":1,"leader_open":true,"abandoned":0,"replicas":[
                  {"node":"a","role":"leader","in_sync":true,"running":true},
                  {"node":"b","role":"mirror","in_sync":false,"running":false}]}}""");
        NODE.shows("/queues/v1", List.of(queue)).shows("/queues/v1/qq", queue);
        for (String plain : List.of("false", "true")) {
            assertThat(call("GET", "/queues/v1?columns=node,leader,members,online&disable_stats=" + plain, "")
                            .body())
                    .isEqualTo("[{\"node\":\"a\",\"leader\":\"a\",\"members\":[\"a\",\"b\"],\"online\":[\"a\"]}]");
        }
        assertThat(Json.parse(call("GET", "/queues/quorum/v1/qq/status", "").body())
                        .findValuesAsString("Raft State"))
                .containsExactly("leader", "noproc");
        assertThat(call("POST", "/queues/quorum/v1/qq/replicas/add", "{}").statusCode())
                .isEqualTo(400);
    }

    @Test
    void aLinkShowsItsThroughputAsAChannelAndIsListedWhenDown() throws Exception {
        NODE.shows("/federation-links", Json.parse("""
                [{"vhost":"/","id":"1","status":"running","messages_moved":7},{"vhost":"/","id":"2","status":"error"}]"""));
        assertThat(Json.parse(call("GET", "/federation-links", "").body())
                        .at("/0/local_channel/message_stats/publish")
                        .asInt(0))
                .isEqualTo(7);
        assertThat(Json.parse(call("GET", "/federation-links/state/down", "").body())
                        .findValuesAsString("id"))
                .containsExactly("2");
    }

    @ParameterizedTest
    @CsvSource({"/queues", "/queues/%2F", "/exchanges", "/exchanges/%2F", "/vhosts", "/connections", "/channels"})
    void aListAsksForSamples(String list) throws Exception {
        call("GET", list + "?page=1&msg_rates_age=60&msg_rates_incr=5", "");
        assertThat(NODE.received())
                .extracting(FakeNode.Received::target)
                .containsExactly(list + "?msg_rates_age=60&msg_rates_incr=5");
    }

    @Test
    void base64MayLackItsPaddingAndHaveLineBreaks() throws Exception {
        String message = "{'properties':{},'routing_key':'k','payload_encoding':'base64','payload':'%s'}";
        NODE.on("POST " + PUBLISH, request -> FakeNode.json(200, Map.of("routed", true)));
        assertThat(call("POST", PUBLISH, message.formatted("abcde")).statusCode())
                .isEqualTo(400);
        assertThat(call("POST", PUBLISH, message.formatted("abcd\\nefg=\\n")).statusCode())
                .isEqualTo(200);
        assertThat(NODE.changes()).singleElement().asString().contains("\"abcdefg=\"");
        assertThat(call("POST", PUBLISH, message.formatted("abcdefg")).statusCode())
                .isEqualTo(200);
    }

    @Test
    void anUploadedFileHasADryRun() throws Exception {
        NODE.on("POST /definitions?dry-run=true", request -> FakeNode.json(200, ImportReport.of(false, List.of())));
        String form =
                "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.json\"\r\n\r\n{}\r\n--b--\r\n";
        HttpResponse<String> answer = HTTP.send(
                request("POST", "/definitions?dry-run=true", form)
                        .header("Content-Type", "multipart/form-data; boundary=b")
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        assertThat(NODE.changes()).extracting(FakeNode.Received::target).containsExactly("/definitions?dry-run=true");
    }

    private HttpResponse<String> call(String method, String path, String body) throws Exception {
        return HTTP.send(request(method, path, body).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api" + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString("guest:pw".getBytes(UTF_8)))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
    }
}
