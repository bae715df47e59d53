package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.model.definition.PolicyValidation;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that errors are in words, and name what they are about. */
class ErrorPagesTest extends WithoutBrowserTest {
    @ParameterizedTest
    @CsvSource({
        "/queues/%2F/no%20such, There is no queue “no such” in the virtual host /",
        "/exchanges/v1/%3Cb%3E, There is no exchange “&lt;b&gt;” in the virtual host v1",
        "/connections/c9, There is no connection “c9”",
        "/channels/c9, There is no channel “c9”",
        "/nodes/hare, There is no node “hare”",
        "/no/such, <code>/no/such</code>"
    })
    void aPageForWhatIsNotThereSaysWhatWasLookedFor(String path, String words) throws Exception {
        logIn("guest", "pw");
        HttpResponse<String> page = get(path);
        assertThat(page.statusCode()).isEqualTo(404);
        assertThat(page.body()).contains(words);
    }

    @Test
    void theRefusalOfANodeIsShownInWords() throws Exception {
        logIn("guest", "pw");
        NODE.on("PUT /vhosts/odd", request -> FakeNode.refused(400, "bad_request", "<<\"x\">>: {value_negative,-1}"));
        assertThat(page(post("/vhosts", Map.of("_csrf", token(get("/vhosts").body()), "name", "odd"))))
                .contains("“x”: -1 is negative");
    }

    @Test
    void theFaultsOfAPolicyHaveNoErlangTerms() {
        assertThat(Stream.of(
                                PolicyValidation.checkDefinition(Map.of("ha-mode", "most")),
                                PolicyValidation.checkDefinition(Map.of("ha_mode", "all")),
                                PolicyValidation.checkDefinition(Map.of("ha-mode", "exactly")),
                                PolicyValidation.checkPattern("^(x"))
                        .map(fault -> ErrorMessages.inWords(PolicyValidation.refusal(fault.orElseThrow()))))
                .containsExactly(
                        "“most” is not a valid ha-mode value",
                        "“ha_mode” is not a key of this kind of policy. Check its spelling. Did you mean ha-mode?",
                        "ha-mode=\"exactly\" takes an integer in ha-params, which is missing.",
                        "The pattern is not a regular expression: missing ) at position 3.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/policies?in=/&remove=",
                "/policies?in=/&name=p&pattern=x&do=save&priority=",
                "/policies?in=/&name=p&pattern=x&do=save&key1=max-length&type1=Number&value1=",
                "/queues?in=/&name=q&remove=",
                "/queue?in=/&name=plain&do=get&count=",
                "/queue?in=/&name=plain&do=publish&priority=",
                "/queue/moves?in=/&name=plain&do=move&count=",
                "/exchange/delete?in=/&name=amq.topic&seen=",
                "/federation?vhost=/&name=u&expires="
            })
    void aHugeNumberInAFormIsNoFaultOfTheAdmin(String form) throws Exception {
        logIn("guest", "pw");
        Map<String, String> token = Map.of("_csrf", token(get("/vhosts").body()));
        assertThat(post(form + "9".repeat(20), token).statusCode()).isLessThan(500);
    }
}
