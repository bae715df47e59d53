package io.leveret.model.settings;

import io.leveret.model.UndecodedText;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds characters that an editor or copy and paste has probably added to a value. Deterministic. */
final class StrayCharacters {
    private static final Pattern QUOTED = Pattern.compile("(?s)[\"'“„‘].+[\"'”“’]");

    private StrayCharacters() {}

    /** Returns a warning that names them and the remedy. It never contains the value, which may be a secret. */
    static Optional<String> describe(String value) {
        String stripped = value.strip();
        if (stripped.contains("\uFEFF")) {
            return Optional.of("a byte order mark is part of the value. Save the file as UTF-8 without one");
        } else if (stripped.contains("\0")) {
            return Optional.of("NUL bytes, as in UTF-16, are part of the value. Save the file as UTF-8");
        } else if (UndecodedText.isIn(stripped)) {
            return Optional.of("the value has bytes that cannot be decoded. Save the file as UTF-8, and for"
                    + " variables set LANG=C.UTF-8");
        } else if (QUOTED.matcher(stripped).matches()) {
            return Optional.of("the quotes around the value are part of it");
        } else if (stripped.startsWith("\u00a0") || stripped.endsWith("\u00a0")) {
            return Optional.of("a no-break space at the start or end of the value is part of it");
        }
        return Optional.empty();
    }
}
