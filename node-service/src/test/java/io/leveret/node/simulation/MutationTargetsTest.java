package io.leveret.node.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Detects stale mutations in every build, because the slow {@link BrokenLineTest} runs only for some changes. */
class MutationTargetsTest {
    @ParameterizedTest
    @MethodSource("io.leveret.node.simulation.BrokenLineTest#allLines")
    void mutatedCodeOccursExactlyOnce(BrokenLineTest.Line line) throws IOException {
        assertThat(Files.readString(BrokenCode.SOURCES.resolve(line.file())))
                .withFailMessage("%s must contain '%s' once. Update BrokenLineTest.", line.file(), line.part())
                .containsOnlyOnce(line.part());
    }
}
