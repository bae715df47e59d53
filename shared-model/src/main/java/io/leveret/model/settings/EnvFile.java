package io.leveret.model.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code rabbitmq-env.conf}: the variables of RabbitMQ, mostly without their prefix. RabbitMQ lets a shell run this
 * file. Here it may have assignments with quotes, variables and the command {@code hostname}. Anything else is refused, and
 * never taken as text.
 */
final class EnvFile {
    private static final String PREFIX = "RABBITMQ_";
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export\\s+)?([A-Za-z_]\\w*)=(.*)");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{\\w+(?::-[^\\s'\"\\\\$`{}~]*)?}|\\w+)");
    private static final Pattern HOSTNAME = Pattern.compile("(?:\\$\\(|`)hostname( -[sf])?[)`]");
    private static final String EXPANSION = VARIABLE + "|" + HOSTNAME;

    /** The pieces of a value: quoted text, an escaped character, an expansion, or text that means nothing to a shell. */
    private static final Pattern PIECE =
            Pattern.compile("'[^']*'|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\\\.|" + EXPANSION + "|[^\\s'\"\\\\$`;&|<>()~]+");

    private static final Pattern QUOTED_PIECE = Pattern.compile("\\\\[$`\"\\\\]?|" + EXPANSION + "|[^\\\\$`]+");

    private final Map<String, String> shell;
    private final Map<String, String> assigned = new HashMap<>();
    private final Set<String> known = Catalogue.ofVariables().all().keySet();
    private final String host;
    private final SettingsReport remarks;

    private EnvFile(Map<String, String> environment, String host, SettingsReport remarks) {
        this.shell = new HashMap<>(environment);
        this.host = host;
        this.remarks = remarks;
        shell.putIfAbsent("HOSTNAME", host);
    }

    /** The environment with the variables of the file. The environment wins. */
    static Map<String, String> addTo(Map<String, String> environment, String host, SettingsReport remarks) {
        String named = environment.getOrDefault("RABBITMQ_CONF_ENV_FILE", "");
        String folder = environment.getOrDefault(SettingFiles.FOLDER, "");
        Path file = named.isBlank() ? Path.of(folder, "rabbitmq-env.conf") : Path.of(named);
        if ((named.isBlank() && folder.isBlank()) || !Files.isRegularFile(file)) {
            return environment;
        }
        EnvFile reader = new EnvFile(environment, host, remarks);
        List<String> lines = SettingsText.read(file, remarks).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            reader.read(file.getFileName() + ":" + (i + 1), lines.get(i).strip());
        }
        Map<String, String> all = new HashMap<>(environment);
        reader.assigned.forEach((name, value) -> all.merge(name, value, (own, other) -> own.isBlank() ? other : own));
        return all;
    }

    private void read(String place, String line) {
        if (line.isEmpty() || line.startsWith("#") || line.matches("export( +\\w+)+")) {
            return;
        }
        if (line.startsWith("ulimit ")) {
            remarks.withoutEffect(
                    new Setting(place, "ulimit", ""), "set the limits on the service or container instead");
            return;
        }
        Matcher assignment = ASSIGNMENT.matcher(line);
        StringBuilder value = new StringBuilder();
        if (!assignment.matches() || !expand(assignment.group(2), false, value)) {
            remarks.faults()
                    .add(
                            place
                                    + " unsupported shell syntax. Write NAME=value; the value may have quotes, $NAME and $(hostname)");
            return;
        }
        String name = assignment.group(1);
        shell.put(name, value.toString());
        String full = name.startsWith(PREFIX) ? name : PREFIX + name;
        if (known.contains(full) || known.contains(full.replaceFirst("_FILE$", ""))) {
            assigned.put(full, value.toString());
        } else {
            remarks.withoutEffect(new Setting(place, name, ""), "only later lines of the file can use it");
        }
    }

    /** @return false when the text needs a shell */
    private boolean expand(String text, boolean isQuoted, StringBuilder value) {
        Matcher next = (isQuoted ? QUOTED_PIECE : PIECE).matcher(text);
        int at = 0;
        while (next.region(at, text.length()).lookingAt()) {
            String piece = next.group();
            at = next.end();
            if (piece.startsWith("\"")) {
                if (!expand(piece.substring(1, piece.length() - 1), true, value)) {
                    return false;
                }
            } else if (piece.startsWith("'") && !isQuoted) {
                value.append(piece, 1, piece.length() - 1);
            } else {
                value.append(meaning(piece));
            }
        }
        return text.substring(at).matches("(\\s+#.*)?");
    }

    private String meaning(String piece) {
        if (HOSTNAME.matcher(piece).matches()) {
            return piece.contains("-s") ? host.replaceFirst("\\..*", "") : host;
        }
        if (VARIABLE.matcher(piece).matches()) {
            String[] parts = piece.replaceAll("[${}]", "").split(":-", 2);
            String value = shell.getOrDefault(parts[0], "");
            return value.isEmpty() && parts.length > 1 ? parts[1] : value;
        }
        return piece.startsWith("\\") ? piece.substring(piece.length() - 1) : piece;
    }
}
