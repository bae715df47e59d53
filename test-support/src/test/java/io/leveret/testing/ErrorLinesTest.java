package io.leveret.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ErrorLinesTest {
    private final ErrorLines extension = new ErrorLines();
    private Path log;

    @BeforeEach
    void watch(@TempDir Path directory) {
        log = directory.resolve("node.log");
        extension.beforeAll(null);
        ErrorLines.watch(new LogFile(log));
    }

    @AfterEach
    void end() {
        extension.afterAll(null);
    }

    private void runTestThatLogs(String text, String... expected) throws IOException {
        extension.beforeEach(null);
        ErrorLines.expect(expected);
        Files.writeString(log, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        extension.afterEach(null);
    }

    @Test
    void anExpectationEndsWithItsTest() throws IOException {
        String error = "now ERROR 7 --- [main] Journal : cannot write\njava.io.IOException: disk full\n";
        runTestThatLogs(error, "disk full");
        runTestThatLogs("now  WARN 7 --- [main] Channel : an ERROR of the client\n");
        assertThatThrownBy(() -> runTestThatLogs(error)).hasMessageContainingAll("1 unexpected", "cannot write");
    }

    @Test
    void aLineThatIsWrittenInTwoPartsIsFound() throws IOException {
        runTestThatLogs("Exception in thr");
        assertThatThrownBy(() -> runTestThatLogs("ead \"loop\" java.lang.Error\n"))
                .hasMessageContaining("loop");
    }
}
