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
 * The environment variables of the last {@code bin/leveret up}, saved so that a process started later from another
 * shell gets the same settings. Relative paths in them are resolved against {@code directory}.
 */
record SavedEnvironment(Map<String, String> variables, Path directory) {
    private static final String DIRECTORY_KEY = "directory";

    /** Variables that are not saved, because the data directory already determines them. */
    private static final Set<String> EXCLUDED = Set.of("LEVERET_DATA", "LEVERET_SECRET", "LEVERET_SECRET_FILE");

    static SavedEnvironment of(Map<String, String> env, Path directory) {
        Map<String, String> vars = new HashMap<>(env);
        vars.keySet().removeIf(name -> !name.matches("(LEVERET|RABBITMQ)_.*") || EXCLUDED.contains(name));
        return new SavedEnvironment(vars, directory);
    }

    /** Returns the saved variables, overridden by the current ones. Earlier releases did not write the file. */
    SavedEnvironment mergeWithSaved(Path file) throws IOException {
        if (!Files.exists(file)) {
            return this;
        }
        Properties stored = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            stored.load(in);
        }
        Map<String, String> merged = new HashMap<>();
        stored.stringPropertyNames().forEach(name -> merged.put(name, stored.getProperty(name)));
        merged.remove(DIRECTORY_KEY);
        merged.putAll(variables);
        Path savedDir = Path.of(stored.getProperty(DIRECTORY_KEY, directory.toString()));
        return new SavedEnvironment(merged, Files.isDirectory(savedDir) ? savedDir : directory);
    }

    void store(Path file) throws IOException {
        Properties stored = new Properties();
        stored.putAll(variables);
        stored.put(DIRECTORY_KEY, directory.toString());
        try (Writer out = Files.newBufferedWriter(file)) {
            stored.store(out, "The settings of the last 'bin/leveret up'");
        }
    }
}
