package io.leveret.model.settings;

import io.leveret.model.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads a configuration file in UTF-8, or UTF-16 with a byte order mark, with any line endings. */
final class SettingsText {
    private static final int MAX_BYTES = 16 << 20;

    private SettingsText() {}

    /** Returns the text with {@code \n} line endings, or an empty string after reporting an error. */
    static String read(Path file, SettingsReport report) {
        byte[] bytes;
        try (InputStream stream = Files.newInputStream(file)) {
            bytes = stream.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            report.errors().add(Causes.cannotRead(file, e));
            return "";
        }
        if (bytes.length > MAX_BYTES) {
            report.errors().add(file + ": the file is larger than " + (MAX_BYTES >> 20) + " MiB");
            return "";
        }
        boolean isUtf16 =
                bytes.length > 1 && ((bytes[0] == -1 && bytes[1] == -2) || (bytes[0] == -2 && bytes[1] == -1));
        String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .replaceAll("\r\n?", "\n");
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            // Strip comments before checking the encoding, because invalid bytes in a comment are harmless.
            String line = lines.get(i).replaceFirst("(?s)(^|\\s)[#%].*", "");
            if (line.contains("\uFFFD") || line.contains("\0")) {
                report.errors()
                        .add(file.getFileName() + ":" + (i + 1) + " this line is not UTF-8. Save the file as UTF-8");
                return "";
            }
        }
        return text;
    }
}
