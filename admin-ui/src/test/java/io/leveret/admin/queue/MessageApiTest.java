package io.leveret.admin.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.BrowsedMessage.BodyPart;
import io.leveret.model.view.MessagePage;
import io.leveret.model.view.MoveView;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the HTTP API passes on searches, downloads and moves. The queue "old" is on a node of release 1.1.0. */
class MessageApiTest extends AdminTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final MoveView MOVE = new MoveView(
            "m1", "rabbit1", new MoveRequest("delete", null, 1), 0, MoveView.DONE, null, 1, 1, Map.of(), Map.of());

    @Test
    void aSearchReachesTheNodeInABodyAndNotInAPath() throws Exception {
        MessagePage page = new MessagePage(List.of(), 0, List.of(), 7, 0, 7, 9, "1-1-7", "1-1-9");
        NODE.on("POST /queues/%2F/new/browse", request -> FakeNode.json(200, page));

        assertThat(send("GET", "new/messages?body=a%20b&header=k=v&reason=&after=1-1-0&count=3", "")
                        .body())
                .contains("\"next\":\"1-1-7\"");

        assertThat(NODE.received().get(0).body())
                .contains("\"filter\":{\"body\":\"a b\",\"header\":\"k=v\"}", "\"after\":\"1-1-0\"", "\"count\":3");
        assertThat(send("GET", "new/messages?state=dead", "").body()).contains("must be one of ready, unacked");
    }

    @Test
    void aPauseWithAMisspeltEndTimeIsRefused() throws Exception {
        assertThat(send("PUT", "new/pause", "{\"second\":600}").body()).contains("unknown field");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aDownloadJoinsItsPartsAndIsNeverRendered() throws Exception {
        NODE.shows("/queues/%2F/new/messages/1-1-1/body?offset=0", part(13, "<script>"));
        NODE.shows("/queues/%2F/new/messages/1-1-1/body?offset=8", part(13, "x()</"));

        HttpResponse<String> response = send("GET", "new/messages/1-1-1/body", "");

        assertThat(response.body()).isEqualTo("<script>x()</");
        assertThat(response.headers().firstValue("content-type").orElseThrow()).startsWith("application/octet-stream");
        assertThat(response.headers().map())
                .containsEntry("content-disposition", List.of("attachment; filename=message-1-1-1.bin"))
                .containsEntry("x-content-type-options", List.of("nosniff"));
    }

    @Test
    void aDownloadFailsIfItsMessageLeavesTheQueue() {
        NODE.shows("/queues/%2F/new/messages/1-1-2/body?offset=0", part(13, "start"));
        assertThatThrownBy(() -> send("GET", "new/messages/1-1-2/body", "")).isInstanceOf(IOException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'action':'requeue','ids':['1-1-1']}",
                "{'action':'requeue','filter':{'text':'x'}}",
                "{'action':'requeue','rate':5}",
                "{'action':'requeue','dry_run':true}",
                "{'action':'delete','count':1}"
            })
    void anOlderNodeNeverGetsARequestThatItWouldMisread(String request) throws Exception {
        NODE.on("POST /queues/%2F/old/moves", received -> FakeNode.json(201, MOVE));

        HttpResponse<String> response = send("POST", "old/moves", request);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("older release");
        assertThat(NODE.changes()).extracting(FakeNode.Received::target).doesNotContain("/queues/%2F/old/moves");
        assertThat(send("POST", "old/moves", "{'action':'requeue','note':1}").statusCode())
                .isEqualTo(201);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'action':'delete','count':9,'id':'1-1-1'}",
                "{'action':'requeue','ids':null}",
                "{'action':'requeue','filter':{'txet':'x'}}",
                "{'action':'requeue','filter':{'text':''}}",
                "{'action':'requeue','filter':{'text':null,'state':'ready'}}",
                "{'action':'requeue','filter':'x'}",
                "{'action':'requeue','rate':5,'dryrun':true}"
            })
    void aMistakeThatWouldSelectMoreMessagesIsRefused(String request) throws Exception {
        assertThat(send("POST", "new/moves", request).statusCode()).isEqualTo(400);
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void theDryRunParameterAlsoAppliesToMoves() throws Exception {
        NODE.on("POST /queues/%2F/new/extended-moves", received -> FakeNode.json(201, MOVE));
        assertThat(send("POST", "new/moves?dry-run", "{'action':'requeue'}").statusCode())
                .isEqualTo(201);
        assertThat(NODE.changes().get(0).body()).contains("\"dry_run\":true");
    }

    private static BodyPart part(long size, String text) {
        return new BodyPart(size, Base64.getEncoder().encodeToString(text.getBytes(UTF_8)));
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/queues/%2F/" + path))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString("guest:pw".getBytes(UTF_8)))
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
