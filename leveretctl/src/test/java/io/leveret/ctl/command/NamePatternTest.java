package io.leveret.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.ctl.client.UsageException;
import org.junit.jupiter.api.Test;

class NamePatternTest {
    @Test
    void aFaultOfTheEngineIsAnErrorThatNamesTheArgument() {
        NamePattern pattern = new NamePattern("--queues", "^(a|b)*$");

        assertThat(pattern).accepts("ab").rejects("abc");
        assertThatThrownBy(() -> pattern.test("ab".repeat(500_000)))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("--queues cannot be evaluated");
    }
}
