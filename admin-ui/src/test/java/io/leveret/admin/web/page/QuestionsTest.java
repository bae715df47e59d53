package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.control.QueueMoves;
import io.leveret.model.control.RebalancePlan;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.Severity;
import io.leveret.model.control.WhatIf;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that no single click loses something, and that a policy can be brought back. */
class QuestionsTest extends WithoutBrowserTest {
    private static final String POLICY = "/policies?in=/&name=p&pattern=x&key1=ha-mode&value1=all&type1=String";

    @BeforeEach
    void logInAsAdministrator() throws Exception {
        logIn("guest", "pw");
    }

    @ParameterizedTest
    @CsvSource({
        "/policies?in=/&delete=ttl, /policies/%2F/ttl",
        "/users?name=mon&do=delete, /users/mon",
        "/users?name=mon&in=/&do=revoke, /permissions/%2F/mon",
        "/users?name=mon&in=/&do=revoke-topic, /topic-permissions/%2F/mon",
        "/shovels?vhost=/&name=asked&do=delete, /asked",
        "/federation?vhost=/&name=asked&do=delete, /asked",
        "/users?name=mon%20&do=delete, /users/mon%20",
        "/shovels?vhost=/&name=asked%20&do=delete, /asked%20",
        "/federation?vhost=/&name=asked%20&do=delete, /asked%20",
        "/cluster?node=gone&do=forget, /nodes/gone",
        "/connections?close=c1, /connections/c1",
        "/queue?in=/&name=plain&do=unbind&source=x&key=k, /bindings/%2F/e/x/q/plain/k",
        "/exchange?in=/&name=x&do=unbind&destination=plain&key=k, /bindings/%2F/e/x/q/plain/k"
    })
    void onlyTheAnswerToTheQuestionDeletes(String form, String target) throws Exception {
        String question = click(form).body();
        assertThat(question).contains("Nothing is changed yet.");
        assertThat(NODE.changes()).isEmpty();
        press(form.substring(0, form.indexOf('?')), question, "confirmed", "yes");
        assertThat(NODE.changes()).singleElement().satisfies(change -> {
            assertThat(change.method()).isEqualTo("DELETE");
            assertThat(change.target()).contains(target);
        });
    }

    @Test
    void editingAUserWhoseNameEndsInASpaceLeavesTheNamesakeAlone() throws Exception {
        click("/users?name=mon%20&do=save&edited=yes&password=new");
        assertThat(NODE.changes()).extracting(FakeNode.Received::target).containsExactly("/users/mon%20");
    }

    @Test
    void aRebalanceSaysWhatItWouldCopy() throws Exception {
        NODE.shows(
                "/rebalance/plan",
                new RebalancePlan(
                        List.of(new QueueMoves(Samples.N1, Samples.N3, 2)), List.of(), List.of("Some stay.")));
        assertThat(click("/cluster?do=rebalance").body())
                .contains("rabbit1 → rabbit3: 2 replicas", "Some stay.", "Rebalance, move 2 replicas and 0 leaders");
    }

    @Test
    void theClusterPageAsksWhatTheLossOfAZoneWouldDo() throws Exception {
        NODE.shows("/nodes", List.of(Samples.inZone(Samples.N1, "east"), Samples.node(Samples.N2, true)));
        NODE.shows("/what-if?lose-zone=east", new WhatIf(List.of(Samples.N1), false, false, List.of()));
        assertThat(get("/cluster?zone=east").body())
                .contains("data-label=\"Zone\">east<", "What if zone east is lost?", "Not safe to lose zone east");
        assertThat(get("/").body()).contains("zone east");
    }

    @Test
    void aRebalanceShowsItsPlanFirst() throws Exception {
        NODE.shows(
                "/rebalance/queues",
                List.of(new QueueMoves(Samples.N1, Samples.N2, 3), new QueueMoves(Samples.N1, Samples.N3, 1)));
        assertThat(click("/cluster?do=rebalance").body())
                .contains("rabbit1 → rabbit2: 3 leaders", "Rebalance, move 4 leaders");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aDeletedPolicyIsRestoredFromTheHistoryButOverwritesNothingUnprompted() throws Exception {
        assertThat(page(click("/policies?in=/&delete=ttl&confirmed=yes"))).contains("is deleted.", ">Undo<");
        assertThat(get("/policies?in=/&edit=ttl").body())
                .contains("There is no policy “ttl” in the virtual host /", "UTC by guest.");
        String history = get("/timeline?kind=policy&vhost=%2F&name=ttl")
                .body()
                .replaceFirst("(?s)<form method=\"get\" role=\"search\">.*?</form>", "");
        String question = press("/policies", history, "restore", "ttl").body();
        assertThat(question).contains("would apply again", "drop 1 mirror");
        assertThat(page(press("/policies", question, "confirmed", "yes"))).contains("is as it was before", "60000");
        assertThat(press("/policies", history, "restore", "ttl").body())
                .contains("The present version would be replaced: message-ttl = 60000.");
    }

    @ParameterizedTest
    @CsvSource({"ack_requeue_false, Take", "reject_requeue_false, Drop"})
    void onlyTheAnswerToTheQuestionRemovesMessages(String mode, String verb) throws Exception {
        NODE.on(
                "POST /queues/%2F/plain/get",
                request -> FakeNode.json(
                        200, List.of(Map.of("payload_bytes", 50_000), Map.of("payload_bytes", 2_000_000))));
        String question =
                click("/queue?in=/&name=plain&do=get&count=500&ackmode=" + mode).body();
        assertThat(question).contains(verb + " up to 100 messages from plain?");
        assertThat(NODE.changes()).isEmpty();
        assertThat(page(press("/queue", question, "confirmed", "yes")))
                .contains("2.0 MB, cut after the first 50 kB")
                .containsOnlyOnce("cut after");
    }

    @ParameterizedTest
    @CsvSource({
        "limited, 2 queues may lose messages",
        "expiring, 2 queues will be deleted",
        "blocked, 2 queues will nack publishes",
        "weakened, 2 queues will have less safe mirroring",
        "dead_letters_lost, 2 queues may lose dead letters",
        "alternates_lost, 2 exchanges will drop unroutable messages",
        "matched, 2 queues will not get this policy"
    })
    void aHarmfulPolicyIsNeitherSavedNorRestoredUnprompted(String harm, String cost) throws Exception {
        previewFinds(harm, 2);
        assertThat(click(POLICY + "&do=save").body()).contains("Save anyway", cost, "release before 1.4.0");
        assertThat(click("/policies?in=/&restore=p&version=%7B%7D").body()).contains("Restore policy", cost);
        assertThat(NODE.changes()).noneMatch(change -> change.method().equals("PUT"));
    }

    @Test
    void aConfirmationHoldsOnlyForThePolicyAndTheHarmThatWereShown() throws Exception {
        previewFinds("mirrors_dropped", 2);
        String confirmation = confirmation(click(POLICY + "&do=save").body());
        assertThat(click(POLICY.replace("pattern=x", "pattern=y") + confirmation)
                        .body())
                .contains("has changed since you were asked");
        previewFinds("mirrors_dropped", 3);
        assertThat(click(POLICY + confirmation).body()).contains("Save, drop 3 mirrors");
        assertThat(NODE.changes()).noneMatch(change -> change.method().equals("PUT"));
        previewFinds("mirrors_dropped", 1);
        assertThat(page(click(POLICY + confirmation))).contains("Policy p is saved.");
    }

    @ParameterizedTest
    @EnumSource(Severity.class)
    void theSeverityDecidesWhetherAPolicyIsConfirmedAndItsNoticeGreen(Severity severity) throws Exception {
        previewFinds(effect("a_later_behaviour", severity, 2));
        HttpResponse<String> response = click(POLICY + "&do=save");
        if (severity != Severity.INFO) {
            assertThat(response.body()).contains("needs your confirmation").containsOnlyOnce("2 queues change");
            assertThat(NODE.changes()).noneMatch(change -> change.method().equals("PUT"));
            response = click(POLICY + confirmation(response.body()));
        }
        assertThat(page(response))
                .contains("Policy p is saved.", "2 queues change")
                .contains(severity == Severity.INFO ? "banner ok" : "banner warn\" aria-label=\"Done");
    }

    @Test
    void aPolicyWithoutEffectGetsNoGreenNotice() throws Exception {
        previewFinds();
        assertThat(page(click(POLICY + "&do=save")))
                .contains("banner plain", "No existing queue or exchange changes.")
                .doesNotContain("banner ok");
        previewFinds(effect("policy_matches_nothing", Severity.INFO, 1));
        assertThat(page(click(POLICY + "&do=save"))).contains("banner plain").doesNotContain("banner ok");
    }

    @Test
    void anUnchangedPolicyThatIsPartlyOutrankedIsSavedUnprompted() throws Exception {
        NODE.on(
                "POST /policies/preview",
                request -> FakeNode.json(
                        200,
                        Map.of(
                                "matched",
                                39,
                                "applied",
                                35,
                                "winning_priority",
                                2,
                                "changes",
                                List.of(),
                                "ties",
                                List.of(),
                                "queues",
                                List.of())));

        assertThat(click(POLICY + "&do=preview").body()).doesNotContain("release before 1.4.0", "will not get");
        assertThat(page(click(POLICY + "&do=save"))).contains("Policy p is saved.");
    }

    @Test
    void confirmingOneEffectOfAPolicyDoesNotCoverAnother() throws Exception {
        String restore = "/policies?in=/&restore=p&version=%7B%7D";
        previewFinds(effect("refuses_publishes", Severity.OUTAGE, 2));
        String confirmation = confirmation(click(POLICY + "&do=save").body());
        String question = click(restore).body();

        previewFinds(effect("drops_oldest", Severity.MESSAGE_LOSS, 1));

        assertThat(click(POLICY + confirmation).body()).contains("has changed since you were asked");
        assertThat(press("/policies", question, "confirmed", "yes").body()).contains("changed since you were asked");
        assertThat(NODE.changes()).noneMatch(change -> change.method().equals("PUT"));
    }

    @Test
    void aLimitThatMayStopRingBuffersIsConfirmedOnAnEarlierRelease() throws Exception {
        SettingsChange.KeyChange overflow = new SettingsChange.KeyChange("overflow", null, "reject-publish", null, "p");
        previewFinds(new SettingsChange("/", "queue", "gained", 1, List.of("q"), List.of(overflow), false, "It gains"));

        assertThat(click(POLICY + "&do=save").body())
                .contains("needs your confirmation", "1 queue may refuse publishes instead of dropping");
    }

    @Test
    void retriesThatCannotLimitTheReasonsAreConfirmed() throws Exception {
        previewFinds();

        assertThat(click(POLICY + "&add=RETRY").body()).contains("The task omits <code>dead-letter-reasons");
        for (String form : List.of(POLICY, POLICY.replace("name=p", "name=ttl"))) {
            assertThat(click(form + "&key2=delivery-limit&value2=5&create-queue=on&do=save")
                            .body())
                    .contains("needs your confirmation", "will also go to the dead-letter queue");
        }
    }

    private static SettingsChange effect(String behaviour, Severity severity, int count) {
        return new SettingsChange(
                "/",
                "queue",
                "changed",
                count,
                List.of(),
                List.of(),
                false,
                count + " queues change",
                behaviour,
                severity,
                List.of());
    }

    private static void previewFinds(SettingsChange... effects) {
        NODE.on(
                "POST /policies/preview",
                request -> FakeNode.json(200, Map.of("changes", effects, "ties", List.of(), "queues", List.of())));
    }

    @Test
    void aPolicyWithoutAPreviewIsNotSavedUnprompted() throws Exception {
        NODE.on("POST /policies/preview", request -> FakeNode.refused(404, "Object Not Found", "Not Found"));
        String question = click(POLICY + "&do=save").body();
        assertThat(question).contains("Save without a preview");
        assertThat(NODE.changes()).noneMatch(change -> change.method().equals("PUT"));
        assertThat(page(click(POLICY + confirmation(question)))).contains("Policy p is saved.");
    }

    private static String confirmation(String page) {
        return "&do=confirm&agreed="
                + hidden(page.substring(page.indexOf("id=\"edit-h\""))).get("agreed");
    }

    /** The answer lacks the other figures, as that of an earlier release does. */
    private static void previewFinds(String figure, int count) {
        NODE.on(
                "POST /policies/preview",
                request -> FakeNode.json(200, Map.of(figure, count, "ties", List.of(), "queues", List.of())));
    }

    private HttpResponse<String> click(String form) throws Exception {
        return post(form, Map.of("_csrf", token(get("/vhosts").body())));
    }

    /** Sends the first form in the content of a page. */
    private HttpResponse<String> press(String path, String page, String button, String value) throws Exception {
        assertThat(page).contains("action=\"" + path + "\"", "name=\"" + button + "\"");
        Map<String, String> fields = hidden(page.substring(page.indexOf("<main")));
        fields.put(button, value);
        return post(path, fields);
    }
}
