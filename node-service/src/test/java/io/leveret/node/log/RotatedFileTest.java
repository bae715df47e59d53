package io.leveret.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatedFileTest {
    private final LoggerContext context = new LoggerContext();

    @TempDir
    Path directory;

    private RotatedFile open(Path path) {
        context.setMDCAdapter(new LogbackMDCAdapter());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%m");
        encoder.start();
        return RotatedFile.open(path, encoder);
    }

    private void write(RotatedFile file, String text) {
        file.doAppend(new LoggingEvent("", context.getLogger("x"), Level.INFO, text, null, null));
    }

    @Test
    void fiveOlderFilesAreKept() throws IOException {
        RotatedFile file = open(directory.resolve("a%2Flog"));
        for (int i = 0; i < 8; i++) {
            file.rotate();
            write(file, "line " + i);
        }
        file.stop();

        assertThat(directory.resolve("a%2Flog")).hasContent("line 7");
        assertThat(directory.resolve("a%2Flog.5")).hasContent("line 2");
        assertThat(directory.resolve("a%2Flog.6")).doesNotExist();
    }

    @Test
    void aFileThatAToolHasMovedIsLeftAlone() throws IOException {
        RotatedFile file = open(directory.resolve("a%2Flog"));
        write(file, "before");
        Files.move(directory.resolve("a%2Flog"), directory.resolve("a%2Flog.1"));
        file.rotate();
        write(file, "after");
        file.stop();

        assertThat(directory.resolve("a%2Flog.1")).hasContent("before");
        assertThat(directory.resolve("a%2Flog")).hasContent("after");
    }

    @Test
    void aFileThatCannotBeWrittenIsRefused() {
        assertThatThrownBy(() -> open(directory)).hasMessageStartingWith("LEVERET_LOG_FILE: cannot write " + directory);
    }
}
