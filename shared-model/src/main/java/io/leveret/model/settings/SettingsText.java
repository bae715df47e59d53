package io.leveret.model.settings;

import io.leveret.model.Causes;
import io.leveret.model.TextFile;
import io.leveret.model.UndecodedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Reads a configuration file as {@link TextFile} does, but accepts comments in any encoding. */
final class SettingsText {

    private SettingsText() {}

    /** Returns the text with {@code \n} line endings, or an empty string after reporting an error. */
    static String read(Path file, SettingsReport report) {
        String text;
        try {
            text = TextFile.decode(TextFile.readBytes(file));
        } catch (IOException e) {
            report.errors().add(Causes.cannotRead(file, e));
            return "";
        }
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            // Strip comments before checking the encoding, because invalid bytes in a comment are harmless.
            String line = lines.get(i).replaceFirst("(?s)(^|\\s)[#%].*", "");
            if (UndecodedText.isIn(line) || line.contains("\0")) {
                report.errors()
                        .add(file.getFileName() + ":" + (i + 1) + " this line is not UTF-8. Save the file as UTF-8");
                return "";
            }
        }
        return text;
    }
}
