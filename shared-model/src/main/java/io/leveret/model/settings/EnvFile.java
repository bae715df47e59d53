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
 * Parses {@code rabbitmq-env.conf}, which sets {@code RABBITMQ_*} variables, usually without the prefix. RabbitMQ runs
 * it in a shell, but this parser accepts only assignments with quotes, variables and {@code hostname}.
 */
final class EnvFile {
    private static final String PREFIX = "RABBITMQ_";
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export\\s+)?([A-Za-z_]\\w*)=(.*)");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:\\{\\w+(?::-[^\\s'\"\\\\$`{}~]*)?}|\\w+)");
    private static final Pattern HOSTNAME = Pattern.compile("(?:\\$\\(|`)hostname( -[sf])?[)`]");
    private static final String EXPANSION = VARIABLE + "|" + HOSTNAME;

    /** Matches one token of a value: a quoted string, an escaped character, an expansion or literal text. */
    private static final Pattern TOKEN =
            Pattern.compile("'[^']*'|\"(?:[^\"\\\\]++|\\\\.)*+\"|\\\\.|" + EXPANSION + "|[^\\s'\"\\\\$`;&|<>()~]+");

    private static final Pattern QUOTED_TOKEN = Pattern.compile("\\\\[$`\"\\\\]?|" + EXPANSION + "|[^\\\\$`]+");

    private final Map<String, String> shellVars;
    private final Map<String, String> assigned = new HashMap<>();
    private final Set<String> knownVars = Catalogue.ofVariables().all().keySet();
    private final String host;
    private final SettingsReport report;

    private EnvFile(Map<String, String> env, String host, SettingsReport report) {
        this.shellVars = new HashMap<>(env);
        this.host = host;
        this.report = report;
        shellVars.putIfAbsent("HOSTNAME", host);
    }

    /** Returns the environment merged with the file's variables. The environment takes precedence. */
    static Map<String, String> addTo(Map<String, String> env, String host, SettingsReport report) {
        String path = env.getOrDefault("RABBITMQ_CONF_ENV_FILE", "");
        String dir = env.getOrDefault(SettingFiles.DIR_VARIABLE, "");
        Path file = path.isBlank() ? Path.of(dir, "rabbitmq-env.conf") : Path.of(path);
        if ((path.isBlank() && dir.isBlank()) || !Files.isRegularFile(file)) {
            return env;
        }
        EnvFile reader = new EnvFile(env, host, report);
        List<String> lines = SettingsText.read(file, report).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            reader.readLine(file.getFileName() + ":" + (i + 1), lines.get(i).strip());
        }
        Map<String, String> merged = new HashMap<>(env);
        reader.assigned.forEach((name, value) ->
                merged.merge(name, value, (envValue, fileValue) -> envValue.isBlank() ? fileValue : envValue));
        return merged;
    }

    private void readLine(String location, String line) {
        if (line.isEmpty() || line.startsWith("#") || line.matches("export( +\\w+)+")) {
            return;
        }
        if (line.startsWith("ulimit ")) {
            report.addIgnored(
                    new Setting(location, "ulimit", ""), "set the limits on the service or container instead");
            return;
        }
        Matcher assignment = ASSIGNMENT.matcher(line);
        StringBuilder value = new StringBuilder();
        if (!assignment.matches() || !expand(assignment.group(2), false, value)) {
            report.errors()
                    .add(
                            location
                                    + " unsupported shell syntax. Write NAME=value; the value may have quotes, $NAME and $(hostname)");
            return;
        }
        String name = assignment.group(1);
        shellVars.put(name, value.toString());
        String prefixedName = name.startsWith(PREFIX) ? name : PREFIX + name;
        if (knownVars.contains(prefixedName) || knownVars.contains(prefixedName.replaceFirst("_FILE$", ""))) {
            assigned.put(prefixedName, value.toString());
        } else {
            report.addIgnored(new Setting(location, name, ""), "only later lines of the file can use it");
        }
    }

    /** Appends the expansion of {@code text} to {@code value}. Returns false if it uses unsupported shell syntax. */
    private boolean expand(String text, boolean isQuoted, StringBuilder value) {
        Matcher matcher = (isQuoted ? QUOTED_TOKEN : TOKEN).matcher(text);
        int position = 0;
        while (matcher.region(position, text.length()).lookingAt()) {
            String token = matcher.group();
            position = matcher.end();
            if (token.startsWith("\"")) {
                if (!expand(token.substring(1, token.length() - 1), true, value)) {
                    return false;
                }
            } else if (token.startsWith("'") && !isQuoted) {
                value.append(token, 1, token.length() - 1);
            } else {
                value.append(evaluate(token));
            }
        }
        return text.substring(position).matches("(\\s+#.*)?");
    }

    private String evaluate(String token) {
        if (HOSTNAME.matcher(token).matches()) {
            return token.contains("-s") ? host.replaceFirst("\\..*", "") : host;
        }
        if (VARIABLE.matcher(token).matches()) {
            String[] parts = token.replaceAll("[${}]", "").split(":-", 2);
            String value = shellVars.getOrDefault(parts[0], "");
            return value.isEmpty() && parts.length > 1 ? parts[1] : value;
        }
        return token.startsWith("\\") ? token.substring(token.length() - 1) : token;
    }
}
