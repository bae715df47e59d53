package io.leveret.ctl;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class TrainingTest {
    /** Otherwise the first command after an installation prints a stack trace, and all start slowly. */
    @Test
    void everyCommandBearsTheAnswerOfTheStandIn() {
        assertThatNoException().isThrownBy(() -> Training.main(new String[0]));
    }
}
