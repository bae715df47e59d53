package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.server.ControlFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which harm the preview finds when a new policy outranks the present one of an empty queue and an exchange. */
class PolicyPreviewTest {
    private static final List<String> HARMS =
            List.of("limited", "expiring", "blocked", "weakened", "dead_letters_lost", "alternates_lost");

    @TempDir
    static Path directory;

    private static ControlFixture node;

    @BeforeAll
    static void start() throws Exception {
        node = new ControlFixture(directory);
        PolicyKey.matching(key -> key.has(PolicyKey.Trait.REQUIRES_FLAG))
                .forEach(key -> node.define(new DefinitionChange.SetFeatureFlag(key.featureFlag(), true)));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    | 'dead-letter-exchange':'d' | 'ha-mode':'all' | dead_letters_lost
                    'x-dead-letter-exchange':'d' | 'dead-letter-exchange':'d' | 'ha-mode':'all' |
                    | 'alternate-exchange':'a' | 'ha-mode':'all' | alternates_lost
                    'x-max-length':5 | 'overflow':'reject-publish' | 'ha-mode':'all' | limited
                    | 'overflow':'reject-publish' | 'ha-mode':'all' |
                    | 'ha-mode':'all' | 'ha-mode':'all','ha-min-in-sync':2 | blocked
                    | 'ha-mode':'all','ha-promote-on-failure':'when-synced' | 'ha-mode':'all' | weakened
                    | 'ha-mode':'all' | 'expires':60000 | expiring
                    | 'expires':600000 | 'expires':900000,'max-length':5 | limited
                    | 'expires':600000 | 'expires':900000,'consumer-timeout':5 |
                    | 'dead-letter-exchange':'d' | 'dead-letter-exchange':'e' |
                    | 'ha-mode':'all' | 'delayed-retry-type':'disabled','delivery-limit':3 | limited
                    | 'delayed-retry-type':'disabled','delivery-limit':3 | 'ha-mode':'all' |
                    """)
    void thePreviewCountsTheHarm(String arguments, String present, String next, String harm) {
        String name = UUID.randomUUID().toString();
        String pattern = "'pattern':'" + name + "','apply-to':'all'";
        expect(201, ask("PUT", "/policies/%2F/" + name, pattern + ",'definition':{" + present + "}"));
        expect(201, ask("PUT", "/exchanges/%2F/" + name, "'type':'direct'"));
        expect(201, ask("PUT", "/queues/%2F/" + name, "'arguments':{" + (arguments == null ? "" : arguments) + "}"));
        String preview = ask(
                        "POST",
                        "/policies/preview",
                        pattern + ",'vhost':'/','name':'new','priority':1,'definition':{" + next + "}")
                .body();
        for (String each : HARMS) {
            assertThat(preview).contains("\"" + each + "\":" + (each.equals(harm) ? 1 : 0));
        }
    }

    @Test
    void offersInheritOnlyForKeysThatItWouldKeep() {
        expect(201, ask("PUT", "/queues/%2F/kept", ""));
        expect(
                201,
                ask(
                        "PUT",
                        "/policies/%2F/kept",
                        "'pattern':'kept','definition':{'ha-mode':'exactly','ha-params':2,'max-length':5}"));
        String draft = "'vhost':'/','pattern':'kept','priority':1,'definition':{'ha-mode':'all'},'name':";

        expect(200, "\"kept_by_inherit\":[\"max-length\"]", ask("POST", "/policies/preview", draft + "'other'"));
        expect(200, "\"kept_by_inherit\":[]", ask("POST", "/policies/preview", draft + "'kept'"));
    }

    @Test
    void deadLettersMayGoToAQueueThatTheCallerWillDeclare() {
        expect(201, ask("PUT", "/queues/%2F/source", ""));
        String draft = "'vhost':'/','name':'p','pattern':'source','definition':{'dead-letter-exchange':'target'}";

        expect(200, "exchange 'target' does not exist", ask("POST", "/policies/preview", draft));
        assertThat(ask("POST", "/policies/preview", draft + ",'creates_dead_letter_queue':true")
                        .body())
                .contains("gained")
                .doesNotContain("unroutable");
    }

    private static ControlFixture.Reply ask(String method, String path, String fields) {
        return node.ask(method, path, "{" + fields.replace('\'', '"') + "}");
    }
}
