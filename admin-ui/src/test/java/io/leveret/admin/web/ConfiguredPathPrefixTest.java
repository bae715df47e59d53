package io.leveret.admin.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.test.context.TestPropertySource;

/** The same with {@code management.path_prefix}. It starts an admin of its own. */
@TestPropertySource(properties = "server.servlet.context-path=/mq")
class ConfiguredPathPrefixTest extends PathPrefixTest {
    @Override
    String passedOn(String path) {
        return path;
    }

    @Test
    void onlyTheRootAndHealthChecksAnswerOutsideThePrefix() throws Exception {
        assertThat(target(send("/", null))).isEqualTo("/mq/");
        assertThat(target(send("/mq", null))).isEqualTo("/mq/");
        assertThat(send("/actuator/health/readiness", null).body()).contains("\"UP\"");
        assertThat(send("/api/overview", null).statusCode()).isEqualTo(404);
    }
}
