package io.leveret.ctl.local;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

/**
 * The variables that {@code up} was given, so that a process that starts later from another shell is like the others.
 *
 * @param directory the working directory, in which relative paths of the settings begin
 */
record SavedEnvironment(Map<String, String> variables, Path directory) {
    private static final String DIRECTORY = "directory";

    /** The data directory has these itself. */
    private static final Set<String> NOT_KEPT = Set.of("LEVERET_DATA", "LEVERET_SECRET", "LEVERET_SECRET_FILE");

    static SavedEnvironment of(Map<String, String> environment, Path directory) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.keySet().removeIf(name -> !name.matches("(LEVERET|RABBITMQ)_.*") || NOT_KEPT.contains(name));
        return new SavedEnvironment(variables, directory);
    }

    /** These settings on top of the stored ones. A directory of an earlier release has none. */
    SavedEnvironment over(Path file) throws IOException {
        if (!Files.exists(file)) {
            return this;
        }
        Properties stored = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            stored.load(in);
        }
        Map<String, String> all = new HashMap<>();
        stored.stringPropertyNames().forEach(name -> all.put(name, stored.getProperty(name)));
        all.remove(DIRECTORY);
        all.putAll(variables);
        Path earlier = Path.of(stored.getProperty(DIRECTORY, directory.toString()));
        return new SavedEnvironment(all, Files.isDirectory(earlier) ? earlier : directory);
    }

    void store(Path file) throws IOException {
        Properties stored = new Properties();
        stored.putAll(variables);
        stored.put(DIRECTORY, directory.toString());
        try (Writer out = Files.newBufferedWriter(file)) {
            stored.store(out, "The settings of the last 'bin/leveret up'");
        }
    }
}
