package io.leveret.admin.web.form;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a page says "Nothing was changed" only when that is certain. */
class OutcomesTest extends WithoutBrowserTest {
    private static final String NOTHING = "Nothing was changed";

    private Map<String, String> token;

    @BeforeEach
    void logInAsAdministrator() throws Exception {
        logIn("guest", "pw");
        token = Map.of("_csrf", token(get("/vhosts").body()));
    }

    @ParameterizedTest
    @CsvSource({"/queue?name=plain, amq.default", "/exchange?name=amq.topic, amq.topic"})
    void aQueueMayHaveAMessageThatItDidNotConfirm(String form, String exchange) throws Exception {
        NODE.on(
                "POST /exchanges/%2F/" + exchange + "/publish",
                request -> FakeNode.json(200, Map.of("routed", true, "confirmed", false)));
        assertThat(page(post(form + "&in=/&do=publish", token)))
                .contains("may have it or not")
                .doesNotContain(NOTHING);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 503})
    void aFailedStepNamesThoseBeforeIt(int status) throws Exception {
        NODE.on("PUT /queues/v1/leveret.trace", request -> FakeNode.empty(201));
        NODE.on(
                "POST /bindings/v1/e/amq.rabbitmq.trace/q/leveret.trace",
                request -> FakeNode.refused(status, "unavailable", "it has no majority"));
        assertThat(page(post("/tracing/start?in=v1&pattern=x", token)))
                .contains("The queue leveret.trace is declared. The next step failed.")
                .doesNotContain(NOTHING);
    }

    @Test
    void aRefusedStepOfAMigrationMayBeDoneInPart() throws Exception {
        NODE.on("POST /migration/back", request -> FakeNode.refused(400, "bad_request", "the other cluster is gone"));
        assertThat(page(post("/migration?do=back", token)))
                .contains("The other cluster is gone. The step may be partly done")
                .doesNotContain(NOTHING);
    }

    @Test
    void aNodeThatFailsMayHaveMadeTheChange() throws Exception {
        NODE.on("PUT /vhosts/failing", request -> FakeNode.refused(500, "internal_error", "a fault"));
        assertThat(post("/vhosts?name=failing", token).body()).contains("It is not known whether the change was made");
    }
}
