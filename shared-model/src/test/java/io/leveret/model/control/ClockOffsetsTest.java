package io.leveret.model.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockOffsetsTest {
    @ParameterizedTest
    @CsvSource({"100000,0", "105000,0", "110000,0", "10000,-90000", "200000,90000", ",", "soon,"})
    void offsetExcludesTheDurationOfTheRequest(String header, Long expected) {
        ClockOffsets offsets = new ClockOffsets();
        offsets.update("node", "7", 0, 0);
        offsets.update("node", header, 100_000, 110_000);
        assertThat(offsets.get("node")).isEqualTo(expected);
    }
}
