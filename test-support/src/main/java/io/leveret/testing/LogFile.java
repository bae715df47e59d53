package io.leveret.testing;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Tails the log file of a node or an admin. Not thread-safe. */
public final class LogFile implements ErrorLines.Log {
    /** Matches an ERROR line with the first line of its exception, or the JVM's output for an uncaught exception. */
    private static final Pattern ERROR = Pattern.compile(
            "(?md)^.*?(?: ERROR \\d+ --- |Exception in thread \").*(?:\\n+[a-z]+\\.\\S*(?:Exception|Error).*)?");

    private final Path file;
    private long position;

    public LogFile(Path file) {
        this.file = file;
    }

    @Override
    public List<String> readNewErrors() {
        if (!Files.exists(file)) {
            return List.of();
        }
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            if (log.length() < position) {
                position = 0; // the file was rotated
            }
            byte[] newBytes = new byte[Math.toIntExact(log.length() - position)];
            log.seek(position);
            log.readFully(newBytes);
            String text = new String(newBytes, StandardCharsets.ISO_8859_1);
            // An incomplete last line is read again next time.
            int end = text.lastIndexOf('\n') + 1;
            position += end;
            return ERROR.matcher(new String(newBytes, 0, end, StandardCharsets.UTF_8))
                    .results()
                    .map(error -> file + ": " + error.group().replace('\n', ' '))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
