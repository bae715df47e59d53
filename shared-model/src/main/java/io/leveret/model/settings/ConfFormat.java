package io.leveret.model.settings;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code rabbitmq.conf}: a key, an equals sign and a value on each line. */
final class ConfFormat {
    private static final Pattern LINE = Pattern.compile("([A-Za-z0-9_.\\\\-]+)\\s*=\\s*(.*)");
    private static final Pattern INCLUDE = Pattern.compile("include\\s+([^=\\s]\\S*)(\\s+#.*)?");
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'\\s*(#.*)?");

    /** Double quotes, and what a web page or a word processor leaves around a value. */
    private static final Pattern PASTED = Pattern.compile("[\"“„‘].*[\"”“’]|\\h.*|.*\\h");

    private ConfFormat() {}

    /**
     * @param file its name, for the places
     * @param include reads the file that a setting names, before the next line
     * @param faults receives what is wrong with the file
     * @param warnings receives what is allowed, but is probably not what the author wants
     */
    static void read(
            String file,
            String text,
            List<Setting> into,
            Consumer<Setting> include,
            List<String> faults,
            List<String> warnings) {
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            String stripped = line.strip();
            if (stripped.isEmpty() || stripped.startsWith("#")) {
                continue;
            }
            String place = file + ":" + number;
            Matcher other = INCLUDE.matcher(stripped);
            if (other.matches()) {
                include.accept(new Setting(place, "include", other.group(1)));
                continue;
            }
            Matcher parts = LINE.matcher(stripped);
            if (!parts.matches()) {
                String reason = stripped.contains("=") ? "syntax error, expected 'key = value'" : "no value";
                faults.add(place + " " + stripped.split("[\\s=]", 2)[0] + ": " + reason);
                continue;
            }
            String key = parts.group(1).replace("\\.", ".");
            String value = value(place + " " + key, parts.group(2), warnings);
            if (value.isEmpty()
                    && !(key.endsWith(".scope_prefix") && parts.group(2).startsWith("''"))) {
                faults.add(place + " " + key + ": no value");
            } else {
                if (!parts.group(2).startsWith("'") && PASTED.matcher(value).matches()) {
                    warnings.add(
                            place + " " + key
                                    + ": the quotes or no-break spaces around the value are part of it. Only single quotes are removed");
                }
                into.add(new Setting(place, key, value));
            }
        }
    }

    /** A number sign begins a comment, unless the value is in single quotes. */
    private static String value(String where, String written, List<String> warnings) {
        Matcher quoted = QUOTED.matcher(written);
        if (quoted.matches()) {
            return quoted.group(1);
        }
        int comment = written.indexOf('#');
        if (comment < 0) {
            return written;
        }
        if (comment > 0 && !Character.isWhitespace(written.charAt(comment - 1))) {
            warnings.add(where
                    + ": the value ends before '#', which begins a comment. Put a value with '#' in single quotes");
        }
        return written.substring(0, comment).strip();
    }
}
