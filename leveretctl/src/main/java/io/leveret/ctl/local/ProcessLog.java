package io.leveret.ctl.local;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The part of a log file that one run of a process has written, which starts at {@code offset}. */
record ProcessLog(Path file, long offset) {
    private static final int MAX_TAIL_BYTES = 64 << 10;
    private static final int MAX_LINES = 8;

    /** Returns the log of a process that is about to start. */
    static ProcessLog fromEnd(Path file) throws IOException {
        return new ProcessLog(file, Files.exists(file) ? Files.size(file) : 0);
    }

    String lastLine() {
        return tail().stream().reduce("", (earlier, later) -> later);
    }

    /** Returns indented lines: the cause that the process gave for not starting, or else the end of its output. */
    String describeFailure() {
        List<String> lines = tail();
        List<String> causes =
                lines.stream().filter(line -> line.contains(" cannot start: ")).toList();
        List<String> shown =
                causes.isEmpty() ? lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size()) : causes;
        return (shown.isEmpty() ? "  (no output)" : "  " + String.join("\n  ", shown)) + "\nIts log is " + file;
    }

    /** Returns the last lines, without blank ones and stack frames. */
    private List<String> tail() {
        if (!Files.exists(file)) {
            return List.of();
        }
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            byte[] buf = new byte[MAX_TAIL_BYTES];
            // A file that is shorter than the offset has been rotated.
            log.seek(Math.max(log.length() < offset ? 0 : offset, log.length() - MAX_TAIL_BYTES));
            return new String(buf, 0, Math.max(0, log.read(buf)), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.matches("\\s+(at |\\.\\.\\. ).*"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
