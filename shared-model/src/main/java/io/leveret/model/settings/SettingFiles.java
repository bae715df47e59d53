package io.leveret.model.settings;

import io.leveret.model.Causes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads RabbitMQ's main config file, {@code conf.d/*.conf} and {@code advanced.config}. Later files win. */
final class SettingFiles {
    /** Environment variable for the default config directory. If unset, only explicitly named files are read. */
    static final String DIR_VARIABLE = "LEVERET_CONFIG_DIR";

    private static final int MAX_INCLUDE_DEPTH = 8;

    private final Map<String, String> env;
    private final SettingMap settings;
    private final SettingsReport report;

    /** Settings whose {@code $(NAME)} references are not expanded yet, because they may refer to later files. */
    private final List<Setting> pending = new ArrayList<>();

    private final Set<Path> activeIncludes = new HashSet<>();

    SettingFiles(Map<String, String> env, SettingMap settings, SettingsReport report) {
        this.env = env;
        this.settings = settings;
        this.report = report;
    }

    void read() {
        Path main = mainFile();
        if (main != null) {
            readFile(main);
        }
        String extraFiles = env.getOrDefault("RABBITMQ_CONFIG_FILES", "");
        Path dir =
                extraFiles.isBlank() ? defaultPath("conf.d") : Path.of(extraFiles.replaceFirst("/\\*(\\.conf)?$", ""));
        if (dir != null && Files.isDirectory(dir)) {
            listFiles(dir, "*.conf").forEach(this::readFile);
        }
        Path advanced = configuredOrDefault("RABBITMQ_ADVANCED_CONFIG_FILE", "advanced.config");
        if (advanced != null && Files.isRegularFile(advanced)) {
            readFile(advanced);
        }
        expandReferences();
    }

    /** Returns the {@code enabled_plugins} file, or null if there is none. */
    @Nullable
    Path pluginsFile() {
        Path file = EnabledPlugins.file(env);
        return file != null && Files.isRegularFile(file) ? file : null;
    }

    private @Nullable Path mainFile() {
        String path = env.getOrDefault("RABBITMQ_CONFIG_FILE", "");
        Path base = path.isBlank() ? defaultPath("rabbitmq") : Path.of(path);
        if (base == null) {
            return null;
        }
        for (String extension : List.of("", ".conf", ".config")) {
            Path file = Path.of(base + extension);
            if (Files.isRegularFile(file)) {
                return file;
            }
        }
        if (!path.isBlank()) {
            report.warnings().add("RABBITMQ_CONFIG_FILE: file " + path + " not found (also tried .conf and .config)");
        }
        return null;
    }

    private @Nullable Path configuredOrDefault(String variable, String name) {
        String path = env.getOrDefault(variable, "");
        return path.isBlank() ? defaultPath(name) : Path.of(path);
    }

    private @Nullable Path defaultPath(String name) {
        String dir = env.getOrDefault(DIR_VARIABLE, "");
        return dir.isBlank() ? null : Path.of(dir, name);
    }

    private List<Path> listFiles(Path dir, String glob) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(dir, glob)) {
            entries.forEach(files::add);
        } catch (IOException e) {
            report.errors().add(Causes.cannotRead(dir, e));
        }
        Collections.sort(files);
        return files;
    }

    private void expandReferences() {
        ReferenceExpander.apply(pending, env, settings, report);
        pending.clear();
    }

    /** Reads included files. The path is relative to the including file, and its last segment may have wildcards. */
    private void include(Path includingFile, Setting line) {
        List<Path> files;
        try {
            Path includePath = includingFile.toAbsolutePath().resolveSibling(line.value());
            Path dir = includePath.getParent();
            files = dir != null && Files.isDirectory(dir)
                    ? listFiles(dir, String.valueOf(includePath.getFileName()))
                    : List.of();
        } catch (IllegalArgumentException e) {
            report.addError(line, line.value() + " is neither a file name nor a pattern");
            return;
        }
        if (files.isEmpty()) {
            report.warn(line, "no file matches " + line.value());
        }
        for (Path path : files) {
            if (activeIncludes.size() < MAX_INCLUDE_DEPTH && activeIncludes.add(path.normalize())) {
                readFile(path);
                activeIncludes.remove(path.normalize());
            } else {
                report.addError(line, path + " includes itself, or is nested more than " + MAX_INCLUDE_DEPTH + " deep");
            }
        }
    }

    /** Reads a config file. The format (Erlang terms or key-value) is detected from the content, not the name. */
    private void readFile(Path file) {
        String text = SettingsText.read(file, report);
        String name = String.valueOf(file.getFileName());
        boolean isClassic = text.replaceAll("(?m)^\\s*%.*$", "").stripLeading().startsWith("[");

        if (!isClassic) {
            ConfFormat.read(name, text, pending, line -> include(file, line), report.errors(), report.warnings());
            return;
        }
        expandReferences();
        try {
            ClassicFormat.read(name, ErlangTermReader.read(text), settings, report.errors());
        } catch (ErlangTermReader.TermSyntaxException e) {
            report.errors().add(name + ":" + e.line() + " " + e.getMessage());
        }
    }
}
