package io.leveret.model.settings;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code rabbitmq.conf}, which has one {@code key = value} pair per line. */
final class ConfFormat {
    private static final Pattern LINE = Pattern.compile("([A-Za-z0-9_.\\\\-]+)[\\s\\h]*=\\s*(.*)");
    private static final Pattern INCLUDE = Pattern.compile("include\\s+([^=\\s]\\S*)(\\s+#.*)?");
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'\\s*(#.*)?");

    /** Matches values wrapped in double quotes, or in the smart quotes or no-break spaces left by copy and paste. */
    private static final Pattern PASTE_ARTEFACTS = Pattern.compile("[\"“„‘].*[\"”“’]|\\h.*|.*\\h");

    private ConfFormat() {}

    /**
     * Parses a file and adds its settings to {@code target}. {@code onInclude} reads an included file before the next
     * line is parsed. Input that is valid but probably unintended causes a warning.
     */
    static void read(
            String file,
            String text,
            List<Setting> target,
            Consumer<Setting> onInclude,
            List<String> errors,
            List<String> warnings) {
        int lineNumber = 0;
        for (String line : text.split("\n", -1)) {
            lineNumber++;
            String stripped = line.replaceFirst("^\\h+", "").strip();
            if (stripped.isEmpty() || stripped.startsWith("#")) {
                continue;
            }
            String location = file + ":" + lineNumber;
            Matcher includeMatcher = INCLUDE.matcher(stripped);
            if (includeMatcher.matches()) {
                onInclude.accept(new Setting(location, "include", includeMatcher.group(1)));
                continue;
            }
            Matcher lineMatcher = LINE.matcher(stripped);
            if (!lineMatcher.matches()) {
                String reason = stripped.contains("=") ? "syntax error, expected 'key = value'" : "no value";
                errors.add(location + " " + stripped.split("[\\s=]", 2)[0] + ": " + reason);
                continue;
            }
            String key = lineMatcher.group(1).replace("\\.", ".");
            String value = parseValue(location + " " + key, lineMatcher.group(2), warnings);
            if (value.isEmpty()
                    && !(key.endsWith(".scope_prefix") && lineMatcher.group(2).startsWith("''"))) {
                errors.add(location + " " + key + ": no value");
            } else {
                if (!lineMatcher.group(2).startsWith("'")
                        && PASTE_ARTEFACTS.matcher(value).matches()) {
                    warnings.add(
                            location + " " + key
                                    + ": the quotes or no-break spaces around the value are part of it. Only single quotes are removed");
                }
                target.add(new Setting(location, key, value));
            }
        }
    }

    /** Extracts the value. A {@code #} starts a comment unless the value is single-quoted. */
    private static String parseValue(String location, String rawValue, List<String> warnings) {
        Matcher quoted = QUOTED.matcher(rawValue);
        if (quoted.matches()) {
            return quoted.group(1);
        }
        int commentStart = rawValue.indexOf('#');
        if (commentStart < 0) {
            return rawValue;
        }
        if (commentStart > 0 && !Character.isWhitespace(rawValue.charAt(commentStart - 1))) {
            warnings.add(location
                    + ": the value ends before '#', which begins a comment. Put a value with '#' in single quotes");
        }
        return rawValue.substring(0, commentStart).strip();
    }
}
