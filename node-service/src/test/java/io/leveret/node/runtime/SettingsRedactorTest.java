package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsRedactorTest {
    @Test
    void secretsAreHiddenByTheirNamesAndByTheirValues() {
        Map<String, String> shown = SettingsRedactor.redactVariables(Map.of(
                "RABBITMQ_DEFAULT_PASS",
                "clover",
                "RABBITMQ_ERLANG_COOKIE",
                "clover",
                "RABBITMQ_URL",
                "amqp://me:clover@host",
                "LEVERET_JAVA_OPTS",
                "-DkeyStorePassword=clover",
                "LEVERET_OAUTH2_SIGNING_KEYS",
                "clover",
                "LEVERET_OAUTH2_RESOURCE_SERVERS",
                "[{a,[{key_config,[{signing_keys,clover}]}]}]",
                "LEVERET_AUTH_HTTP_USER_URL",
                "https://host/user?code=clover",
                "OF_ANOTHER_PROGRAM",
                "clover",
                "LEVERET_SECRET_FILE",
                "/run/secret"));

        assertThat(shown).hasSize(8).containsEntry("LEVERET_SECRET_FILE", "/run/secret");
        assertThat(shown.toString()).doesNotContain("clover");
        assertThat(SettingsRedactor.redactOption("-DkeyStorePassword=clover")).isEqualTo("-DkeyStorePassword=(hidden)");
    }
}
