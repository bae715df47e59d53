package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.BrowsedMessage;
import io.leveret.model.view.DeadLetterView;
import io.leveret.model.view.MessagePage;
import io.leveret.model.view.MoveView;
import io.leveret.model.view.TailedMessage;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The states of the message browser that a healthy cluster does not show. */
class MessagePagesTest extends AdminTest {
    private static final String QUEUE = "/queues/%2F/plain";
    private static final String BROWSE = "/queue/messages?in=%2F&name=plain";
    private static final String MARKUP = "\"><img src=x>";

    private PageClient browser;

    @BeforeEach
    void logIn() throws Exception {
        browser = PageClient.loggedIn(port, "guest");
    }

    private static void showPage(@Nullable String next, BrowsedMessage... messages) {
        List<MessagePage.Group> groups = List.of(new MessagePage.Group(MARKUP, MARKUP, 1));
        NODE.on(
                "POST " + QUEUE + "/browse",
                request -> FakeNode.json(
                        200,
                        new MessagePage(List.of(messages), messages.length, groups, 400, 0, 400, 900, next, "1-900")));
    }

    private static BrowsedMessage message(String payload, String encoding) {
        Map<String, Object> properties =
                Map.of("type", MARKUP, "headers", Map.of(MARKUP, List.of(Map.of(MARKUP, MARKUP))));
        return new BrowsedMessage(
                "1-7",
                6,
                BrowsedMessage.READY,
                false,
                0,
                null,
                null,
                9_000,
                new TailedMessage.Content(MARKUP, MARKUP, properties, payload, encoding, true),
                new DeadLetterView(MARKUP, MARKUP, MARKUP, List.of(MARKUP), null, 1, null, MARKUP));
    }

    @ParameterizedTest
    @ValueSource(strings = {QUEUE, BROWSE, BROWSE + "&group=1", BROWSE + "&text=%22%3E%3Cimg+src%3Dx%3E"})
    void contentIsEscaped(String path) throws Exception {
        showPage(null, message(MARKUP, "string"));

        assertThat(browser.get(path).body()).contains("&lt;img src=x&gt;").doesNotContain("<img");
    }

    @Test
    void rightToLeftTextIsIsolatedButFormValuesAreUnchanged() throws Exception {
        String override = Character.toString(0x202e);
        showPage(null, message("a" + override + "b שלום 1 עולם 3 minutes", "string"));

        assertThat(browser.get(BROWSE + "&header=%E2%80%AE").body())
                .contains("a<bdi class=\"control\">" + override + "</bdi>b <bdi>שלום 1 עולם</bdi> 3 minutes")
                .contains("value=\"" + override + "\"");
    }

    @Test
    void matchesAreHighlightedAndTheSnippetSkipsToTheFirst() throws Exception {
        showPage(null, message("x".repeat(300) + "Z\\u00fcrich!", "string"));

        assertThat(browser.get(BROWSE + "&text=z%C3%BCrich+").body())
                .contains("…" + "x".repeat(15) + "<mark>Z\\u00fcrich</mark>!");
        assertThat(browser.get(BROWSE + "&text=RICH&exact=1").body()).doesNotContain("<mark");
    }

    @Test
    void anOlderNodeSearchesExactlyAndSoDoesTheActionThatFollows() throws Exception {
        MessagePage empty = new MessagePage(List.of(), 0, List.of(), 9, 0, 9, 9, null, "1-9");
        NODE.on(
                "POST " + QUEUE + "/browse",
                request -> request.body().contains("\"search\"")
                        ? FakeNode.refused(400, "bad_request", "the filter has an unknown condition. Use text")
                        : FakeNode.json(200, empty));

        assertThat(browser.get(BROWSE + "&text=a").body())
                .contains("must match exactly", "type=\"hidden\" name=\"exact\"");

        List<String> dryRuns = new CopyOnWriteArrayList<>();
        NODE.on("POST " + QUEUE + "/extended-moves", request -> {
            dryRuns.add(request.body());
            return FakeNode.refused(400, "bad_request", "busy");
        });
        browser.post("/queue/messages", "in=%2F&name=plain&do=delete&scope=matching&text=a&exact=1");
        browser.post("/queue/messages", "in=%2F&name=plain&do=delete&scope=matching&text=a");
        assertThat(dryRuns.get(0)).contains("{\"text\":\"a\"}");
        assertThat(dryRuns.get(1)).contains("{\"search\":\"a\"}");
    }

    @Test
    void aBinaryBodyIsOfferedOnlyAsADownload() throws Exception {
        showPage(null, message("//4A", "base64"));

        assertThat(browser.get(BROWSE).body())
                .contains("(binary)", "/queue/message/body?in=/&amp;name=plain&amp;id=1-7")
                .doesNotContain("//4A");
    }

    @Test
    void aMessageHasItsOwnPageAndADownloadUntilItLeavesTheQueue() throws Exception {
        NODE.shows(QUEUE + "/messages/1-7?truncate=250000", message(MARKUP, "string"))
                .shows(QUEUE + "/messages/1-7/body?offset=0", new BrowsedMessage.BodyPart(2, "aGk="))
                .on(
                        "GET " + QUEUE + "/messages/1-8/body?offset=0",
                        request -> FakeNode.refused(404, "not_found", "gone"));
        String query = "?in=%2F&name=plain&id=";

        assertThat(browser.get("/queue/message" + query + "1-7").body())
                .contains("Message 7", "only the beginning")
                .doesNotContain("<img");
        HttpResponse<String> download = browser.get("/queue/message/body" + query + "1-7");
        assertThat(download.body()).isEqualTo("hi");
        assertThat(download.headers().firstValue("Content-Disposition").orElseThrow())
                .startsWith("attachment");
        assertThat(browser.get("/queue/message/body" + query + "1-8").body()).contains("no longer in the queue");
    }

    @Test
    void aSearchThatHasNotEndedNeverClaimsThatNothingMatches() throws Exception {
        showPage("1-400");

        assertThat(browser.get(BROWSE + "&text=a").body())
                .contains(
                        "No match in the first 400 of 900 messages.", "Continue search", "after=1-400", "until=1-900");
    }

    @Test
    void aRefusalAffectsOnlyTheMessages() throws Exception {
        NODE.on("POST " + QUEUE + "/browse", request -> FakeNode.refused(401, "not_authorised", "Access refused."));

        assertThat(browser.get(QUEUE).body()).contains("requires the read permission", "Leader and mirrors");
        assertThat(browser.get(BROWSE + "&state=odd").body()).contains("state must be one of");
        assertThat(browser.get(BROWSE + "&offset=-1").body()).contains("offset must be a whole number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"do=delete", "do=delete&scope=matching", "do=delete&text=a", "do=move&id=1-7"})
    void anIncompleteSelectionReachesNoNode(String fields) throws Exception {
        HttpResponse<String> response = browser.post("/queue/messages", "in=%2F&name=plain&" + fields);

        assertThat(NODE.changes()).isEmpty();
        assertThat(browser.get(response.headers()
                                .firstValue("Location")
                                .orElseThrow()
                                .replaceFirst("^http://[^/]+", ""))
                        .body())
                .contains("Nothing was changed");
    }

    @Test
    void cancellingTheDryRunOfOneMessageReturnsToTheSearch() throws Exception {
        MoveRequest dryRun = new MoveRequest(MoveRequest.DELETE, null, null, List.of("1-7"), null, null, true);
        MoveView done =
                new MoveView("d2", "rabbit1@localhost", dryRun, 0, MoveView.DONE, null, 9, 1, Map.of(), Map.of(), 9L);
        NODE.on("POST " + QUEUE + "/extended-moves", request -> FakeNode.json(201, done));
        NODE.shows(QUEUE + "/moves", List.of(done));

        String review = browser.post("/queue/messages", "in=%2F&name=plain&do=delete&id=1-7&text=carrot")
                .headers()
                .firstValue("Location")
                .orElseThrow();

        assertThat(browser.get(review.replaceFirst("^http://[^/]+", "")).body())
                .contains("name=plain&amp;text=carrot\">Cancel<");
    }

    @Test
    void onlyACompleteDryRunCanBeConfirmedAndItLimitsTheCount() throws Exception {
        MoveRequest dryRun = new MoveRequest(
                MoveRequest.DELETE, null, null, null, MessageFilter.of(Map.of("text", "a")), null, true, "1-1-900");
        long now = System.currentTimeMillis();
        Function<String, MoveView> view = state ->
                new MoveView("d1", "rabbit1@localhost", dryRun, now, state, null, 900, 12, Map.of(), Map.of(), 400L);
        NODE.on("POST " + QUEUE + "/extended-moves", request -> FakeNode.json(201, view.apply(MoveView.RUNNING)));
        String form = "in=%2F&name=plain&move=d1&rate=5";

        NODE.shows(QUEUE + "/moves", List.of(view.apply(MoveView.RUNNING)));
        assertThat(browser.get("/queue/messages/review?" + form).body())
                .contains("12 messages would be deleted. Examined 400 of 900.", "Cancel dry run");
        browser.post("/queue/messages/review", form);
        assertThat(NODE.changes()).isEmpty();

        NODE.shows(QUEUE + "/moves", List.of(view.apply(MoveView.DONE)));
        browser.post("/queue/messages/review", form);
        assertThat(NODE.changes())
                .singleElement()
                .extracting(FakeNode.Received::body)
                .asString()
                .contains(
                        "\"count\":12", "\"rate\":5", "\"text\":\"a\"", "\"dry_run\":false", "\"last_id\":\"1-1-900\"");

        MoveRequest requeue = new MoveRequest(MoveRequest.REQUEUE, null, null);
        MoveView later = new MoveView(
                "m2", "rabbit1@localhost", requeue, now + 1, MoveView.DONE, null, 12, 12, Map.of(), Map.of());
        NODE.shows(QUEUE + "/moves", List.of(later, view.apply(MoveView.DONE)));
        browser.post("/queue/messages/review", form);
        assertThat(NODE.changes()).as("after the counted messages have left").hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "classic"})
    void aGetThatCountsAsADeliveryAsksFirst(String type) throws Exception {
        ObjectNode queue = (ObjectNode) Json.toTree(Samples.queues().get(0));
        queue.put("name", "counted").put("type", type);
        ObjectNode policy = queue.putObject("effective_policy_definition").put("delivery-limit", 2);
        if (type.equals("classic")) {
            policy.put("delayed-retry-type", "all").put("delayed-retry-min", 1_000);
        }
        String path = "/queues/%2F/counted";
        NODE.shows(path, queue).on("POST " + path + "/get", request -> FakeNode.json(200, List.of()));
        String form = "in=%2F&name=counted&do=get&ackmode=ack_requeue_true&count=10";

        assertThat(browser.post("/queue", form).body()).contains("Nothing is changed yet", "more than 2 times");
        assertThat(NODE.changes()).isEmpty();

        browser.post("/queue", form + "&confirmed=yes");
        assertThat(NODE.changes()).hasSize(1);
    }
}
