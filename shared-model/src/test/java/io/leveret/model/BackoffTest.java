package io.leveret.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackoffTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "1, 64", "50, 1000", "4, 3", "1, 9223372036854775807", "10000000, 9223372036854775807"})
    void doublesUpToTheMaximumWithoutOverflow(long initial, long max) {
        for (int retries = 0; retries < 130; retries++) {
            BigInteger expected = BigInteger.valueOf(initial).shiftLeft(retries).min(BigInteger.valueOf(max));
            assertThat(new Backoff(initial, max).delay(retries)).isEqualTo(expected.longValueExact());
        }
    }

    @Test
    void limitsTheNumberOfDoublings() {
        assertThat(LongStream.range(0, 4).map(Backoff.ofDoublings(3, 2)::delay)).containsExactly(3L, 6L, 12L, 12L);
    }
}
