package io.leveret.ctl.verb.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouteVerbsTest extends CtlTest {
    private static final String REQUEST = "POST /exchanges/%2F/amq.default/explain-route";

    @Test
    void printsOneEscapedLinePerStep() {
        answers.put(REQUEST, """
                200 {"summary":"One queue.","warnings":["Stale."],"queues":["q"],"queue_count":1,"truncated":false,"steps":[
                {"depth":0,"kind":"exchange","label":"Exchange","exchange":"","detail":""},
                {"depth":1,"kind":"binding","label":"To","queue":"q","detail":"a\\nb"}]}""");
        assertThat(run("explain_route", "", "q"))
                .isEqualTo(new Run(0, "One queue.\nExchange 'amq.default'\n  To 'q': a\\012b\n", "Warning: Stale.\n"));
        assertThat(run("explain_route", "", "q", "--formatter", "json").out()).contains("\"queue_count\":1");
    }

    @Test
    void distinguishesAnOlderNodeFromAMissingExchange() {
        assertThat(run("explain_route", "", "q").err()).contains("older release");
        answers.put(REQUEST, "404 {\"error\":\"not_found\",\"reason\":\"no exchange\"}");
        assertThat(run("explain_route", "", "q").err()).contains("no exchange").doesNotContain("older release");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a=1", "[]", ""})
    void refusesHeadersThatAreNotAnObject(String headers) {
        assertThat(run("explain_route", "", "q", "--headers", headers).err())
                .contains("--headers must be a JSON object");
    }

    @Test
    void sendsHeadersTogetherWithOtherProperties() {
        run("explain_route", "", "q", "--properties", "{\"message_id\":\"7\"}", "--headers", "{\"a\":1}");

        assertThat(requests)
                .contains(REQUEST
                        + " {\"routing_key\":\"q\",\"properties\":{\"message_id\":\"7\",\"headers\":{\"a\":1}}}");
        assertThat(run("explain_route", "", "q", "--properties", "[]").err())
                .contains("--properties must be a JSON object");
    }

    @Test
    void anMqttTopicReplacesTheArguments() {
        answers.put(REQUEST, "400 {\"reason\":\"[{key_missing,routing_key}]\"}");

        assertThat(run("explain_route", "--mqtt-topic", "a/b").err()).contains("older release");
        assertThat(requests).containsExactly(REQUEST + " {\"mqtt_topic\":\"a/b\",\"properties\":{}}");
        assertThat(run("explain_route", "x", "k", "--mqtt-topic", "a/b").status())
                .isEqualTo(65);
        assertThat(run("explain_route", "x").status()).isEqualTo(64);
    }
}
