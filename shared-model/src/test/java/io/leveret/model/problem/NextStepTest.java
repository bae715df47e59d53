package io.leveret.model.problem;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NextStepTest {
    @Test
    void namesAreQuotedOnlyIfNecessary() {
        assertThat(NextStep.runIn("", "/", "sync_queue", "orders.eu").command())
                .isEqualTo("leveretctl sync_queue orders.eu");
        assertThat(NextStep.runIn("", "my shop", "sync_queue", "it's $(id)").command())
                .isEqualTo("leveretctl sync_queue -p 'my shop' 'it'\\''s $(id)'");
        assertThat(NextStep.quote("")).isEqualTo("''");
    }

    @Test
    void controlCharactersAreEscaped() {
        assertThat(NextStep.quote("a\n'b")).isEqualTo("$'a\\012\\047b'");
    }
}
