package io.leveret.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ShownSettingsTest {
    @Test
    void secretsAreHiddenByTheirNamesAndByTheirValues() {
        Map<String, String> shown = ShownSettings.variables(Map.of(
                "RABBITMQ_DEFAULT_PASS",
                "clover",
                "RABBITMQ_ERLANG_COOKIE",
                "clover",
                "RABBITMQ_URL",
                "amqp://me:clover@host",
                "LEVERET_JAVA_OPTS",
                "-DkeyStorePassword=clover",
                "OF_ANOTHER_PROGRAM",
                "clover",
                "LEVERET_SECRET_FILE",
                "/run/secret"));

        assertThat(shown).hasSize(5).containsEntry("LEVERET_SECRET_FILE", "/run/secret");
        assertThat(shown.toString()).doesNotContain("clover");
        assertThat(ShownSettings.option("-DkeyStorePassword=clover")).isEqualTo("-DkeyStorePassword=(hidden)");
    }
}
