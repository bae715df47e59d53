package io.leveret.ctl.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessLogTest {
    @Test
    void aFailureHasNeitherEarlierRunsNorStackFrames(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("log"), "this node cannot start: an earlier cause\n");
        ProcessLog log = ProcessLog.fromEnd(file);
        assertThat(log.describeFailure()).isEqualTo("  (no output)\nIts log is " + file);

        Files.writeString(file, "Error: no heap\n" + "\tat a.Frame\n".repeat(50), StandardOpenOption.APPEND);
        assertThat(log.describeFailure()).startsWith("  Error: no heap\nIts log");

        Files.writeString(
                file, "the admin cannot start: no port\n" + "stopping\n".repeat(50), StandardOpenOption.APPEND);
        assertThat(log.describeFailure()).startsWith("  the admin cannot start: no port\nIts log");
    }
}
