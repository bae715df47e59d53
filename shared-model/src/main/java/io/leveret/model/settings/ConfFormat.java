package io.leveret.model.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses {@code rabbitmq.conf}, which has one {@code key = value} pair per line. */
final class ConfFormat {
    private static final Pattern LINE = Pattern.compile("([A-Za-z0-9_.\\\\-]+)[\\s\\h]*=\\s*(.*)");
    private static final Pattern INCLUDE = Pattern.compile("include\\s+([^=\\s]\\S*)(\\s+#.*)?");
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'\\s*(#.*)?");

    /** Matches values wrapped in double quotes, or in the smart quotes or no-break spaces left by copy and paste. */
    private static final Pattern PASTE_ARTEFACTS = Pattern.compile("[\"“„‘].*[\"”“’]|\\h.*|.*\\h");

    /** Encloses an LDAP query that may have several lines, as in RabbitMQ 4. */
    private static final String BLOCK_DELIMITER = "'''";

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
        List<String> lines = Stream.of(text.split("\n", -1))
                .map(line -> line.replaceFirst("^\\h+", "").strip())
                .toList();
        int lineNumber = 0;
        while (lineNumber < lines.size()) {
            String stripped = lines.get(lineNumber++);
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
            if (key.startsWith("auth_ldap.queries.") && lineMatcher.group(2).startsWith(BLOCK_DELIMITER)) {
                List<String> block =
                        new ArrayList<>(List.of(lineMatcher.group(2).substring(BLOCK_DELIMITER.length())));
                while (!block.get(block.size() - 1).contains(BLOCK_DELIMITER) && lineNumber < lines.size()) {
                    block.add(lines.get(lineNumber++));
                }
                addBlock(new Setting(location, key, String.join("\n", block)), target, errors);
                continue;
            }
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

    /** Adds a setting whose value ends at the closing delimiter. */
    private static void addBlock(Setting block, List<Setting> target, List<String> errors) {
        int end = block.value().indexOf(BLOCK_DELIMITER);
        if (end < 0) {
            errors.add(block.location() + " " + block.key() + ": the closing " + BLOCK_DELIMITER + " is missing");
        } else {
            target.add(new Setting(
                    block.location(),
                    block.key(),
                    block.value().substring(0, end).strip()));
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
