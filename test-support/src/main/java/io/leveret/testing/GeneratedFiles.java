package io.leveret.testing;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks that generated files in the checkout are current, and rewrites them if {@code -Ddocs.write} is set. */
public final class GeneratedFiles {
    private static final String MARKER = "<!-- The rest of this page is generated: see CONTRIBUTING.md. -->\n";

    private GeneratedFiles() {}

    /** Reads a file, with LF line endings on every platform. */
    public static String read(Path file) throws IOException {
        return Files.readString(file).replace("\r\n", "\n");
    }

    public static void assertCurrent(Path file, String expected) throws IOException {
        if (System.getProperty("docs.write") != null) {
            Files.writeString(file, expected);
        }
        assertIterableEquals(
                expected.lines().toList(),
                Files.readAllLines(file),
                file + " is outdated. To regenerate it, run this test with -Ddocs.write");
    }

    /** Checks the text that follows a page's introduction, which ends with a marker comment. */
    public static void assertBodyCurrent(Path page, String expected) throws IOException {
        String text = read(page);
        assertTrue(text.contains(MARKER), page + " lacks the line " + MARKER);
        assertCurrent(page, text.substring(0, text.indexOf(MARKER)) + MARKER + expected);
    }
}
