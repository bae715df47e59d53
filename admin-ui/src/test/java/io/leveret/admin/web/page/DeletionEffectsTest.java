package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.DeletionPreview;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.control.Severity;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every deletion shows the node's effects, and is made only if they have not grown since. */
class DeletionEffectsTest extends WithoutBrowserTest {
    private static final String EXCHANGE_PAGE = "/exchange/delete";

    @BeforeEach
    void logInAsAdministrator() throws Exception {
        logIn("guest", "pw");
    }

    /** Each form, with the path of the object that it deletes. */
    static Stream<Arguments> deletions() {
        return Stream.of(
                Arguments.of(EXCHANGE_PAGE + "?in=/&name=amq.topic", "/exchanges/%2F/amq.topic"),
                Arguments.of("/queue?in=/&name=plain&do=delete", "/queues/%2F/plain"),
                Arguments.of("/queue?in=/&name=plain&do=unbind&source=x&key=k", "/bindings/%2F/e/x/q/plain/k"),
                Arguments.of(
                        "/exchange?in=/&name=x&do=unbind&kind=exchange&destination=y&key=k", "/bindings/%2F/e/x/e/y/k"),
                Arguments.of("/vhosts?name=v1&do=delete", "/vhosts/v1"),
                Arguments.of("/users?name=mon&do=delete", "/users/mon"),
                Arguments.of("/users?name=mon&in=/&do=revoke", "/permissions/%2F/mon"),
                Arguments.of("/users?name=mon&in=/&do=revoke-topic", "/topic-permissions/%2F/mon"),
                Arguments.of("/shovels?vhost=/&name=s&do=delete", "/parameters/shovel/%2F/s"),
                Arguments.of("/federation?vhost=/&name=u&do=delete", "/parameters/federation-upstream/%2F/u"));
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void asksAgainOnlyIfTheEffectsHaveGrown(String form, String object) throws Exception {
        preview(object, effect(Behaviour.DEAD_LETTERS_LOST, 12, "12 queues lose 5 dead letters"));
        String question = open(form);
        assertThat(question)
                .containsSubsequence(
                        "data-behaviour=\"dead_letters_lost\"",
                        "Loses messages",
                        "12 queues lose 5 dead letters.",
                        "&lt;b&gt;",
                        "and 11 more");

        preview(object, effect(Behaviour.DEAD_LETTERS_LOST, 13, "13 queues lose 5 dead letters"));
        assertThat(confirm(form, question)).contains("changed since you were asked", "13 queues");
        preview(object, effect(Behaviour.ONLY_ROUTE_LOST, 1, "1 queue loses its route"));
        assertThat(confirm(form, question)).contains("changed since you were asked", "loses its route");
        assertThat(NODE.changes()).isEmpty();

        preview(object, effect(Behaviour.DEAD_LETTERS_LOST, 11, "11 queues lose 9 dead letters"));
        confirm(form, question);
        assertDeleted(object);
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void deletesWithUnknownEffectsIfThePreviewIsMissingOrRefused(String form, String object) throws Exception {
        assertThat(open(form))
                .contains("The effects are unknown.", "before 1.4.0")
                .doesNotContain("no effect");

        NODE.on("GET /deletion-previews" + object, request -> FakeNode.refused(401, "not_authorised", "Not for you"));
        String question = open(form);
        assertThat(question).contains("The effects are unknown.", "Not for you").doesNotContain("no effect");
        confirm(form, question);
        assertDeleted(object);
    }

    @Test
    void anUpstreamGetsAGeneralWarningOnlyIfItsEffectsAreUnknown() throws Exception {
        String form = "/federation?vhost=/&name=u&do=delete";
        assertThat(open(form)).contains("resource-cleanup-mode");

        preview("/parameters/federation-upstream/%2F/u");
        assertThat(open(form)).contains("no effect").doesNotContain("resource-cleanup-mode");
    }

    @Test
    void confirmingNoEffectsDoesNotCoverUnknownOnes() throws Exception {
        String form = "/users?name=mon&do=delete";
        preview("/users/mon");
        String question = open(form);
        assertThat(question).contains("no effect");

        NODE.off("GET /deletion-previews/users/mon");
        assertThat(confirm(form, question)).contains("The effects are unknown.");
        assertThat(NODE.changes()).isEmpty();
    }

    @Test
    void aQueueIsDeletedOnlyWithItsNameAndAScriptThatSendsItIsNotAsked() throws Exception {
        Map<String, String> fields = fieldsOf(open("/queue?in=/&name=plain&do=delete"));
        fields.put("confirm", "another");
        assertThat(page(post("/queue", fields))).contains("The typed name is not");
        assertThat(NODE.changes()).isEmpty();

        open("/queue?in=/&name=plain&do=delete&confirm=plain");
        assertDeleted("/queues/%2F/plain");
    }

    private static SettingsChange effect(Behaviour behaviour, int count, String sentence) {
        return new SettingsChange(
                "/",
                SettingsChange.QUEUE,
                SettingsChange.AFFECTED,
                count,
                List.of("<b>"),
                List.of(),
                true,
                sentence,
                behaviour.code(),
                Severity.MESSAGE_LOSS,
                List.of());
    }

    private static void preview(String object, SettingsChange... effects) {
        NODE.shows("/deletion-previews" + object, new DeletionPreview(List.of(effects)));
    }

    private String open(String form) throws Exception {
        return (form.startsWith(EXCHANGE_PAGE)
                        ? get(form)
                        : post(form, Map.of("_csrf", token(get("/vhosts").body()))))
                .body();
    }

    private static Map<String, String> fieldsOf(String question) {
        Map<String, String> fields = hidden(question.substring(question.indexOf("<main")));
        fields.put("confirmed", "yes");
        if (question.contains("name=\"confirm\"")) {
            fields.put("confirm", fields.get("name"));
        }
        return fields;
    }

    private String confirm(String form, String question) throws Exception {
        HttpResponse<String> response = post(form.substring(0, form.indexOf('?')), fieldsOf(question));
        return response.statusCode() == 200 ? response.body() : page(response);
    }

    private static void assertDeleted(String object) {
        assertThat(NODE.changes()).singleElement().satisfies(change -> {
            assertThat(change.method()).isEqualTo("DELETE");
            assertThat(change.target()).startsWith(object);
        });
    }
}
