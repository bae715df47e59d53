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

/**
 * Finds and reads the files of RabbitMQ's configuration, in the order in which they count: the main file, the folder
 * {@code conf.d} by name, and {@code advanced.config}.
 */
final class SettingFiles {
    /** The folder where the files have their usual names; without it only the files count that a variable names. */
    static final String FOLDER = "LEVERET_CONFIG_DIR";

    private static final int INCLUDES_MAX = 8;

    private final Map<String, String> environment;
    private final SettingMap settings;
    private final SettingsReport remarks;

    /** The lines in the format of {@code rabbitmq.conf}, whose references may point to later files. */
    private final List<Setting> written = new ArrayList<>();

    private final Set<Path> including = new HashSet<>();

    SettingFiles(Map<String, String> environment, SettingMap settings, SettingsReport remarks) {
        this.environment = environment;
        this.settings = settings;
        this.remarks = remarks;
    }

    void read() {
        Path main = mainFile();
        if (main != null) {
            readAny(main);
        }
        String further = environment.getOrDefault("RABBITMQ_CONFIG_FILES", "");
        Path folder = further.isBlank() ? usual("conf.d") : Path.of(further.replaceFirst("/\\*(\\.conf)?$", ""));
        if (folder != null && Files.isDirectory(folder)) {
            inFolder(folder, "*.conf").forEach(this::readAny);
        }
        Path advanced = named("RABBITMQ_ADVANCED_CONFIG_FILE", "advanced.config");
        if (advanced != null && Files.isRegularFile(advanced)) {
            readAny(advanced);
        }
        substitute();
    }

    /** The file that lists the plugins; null when there is none. */
    @Nullable
    Path plugins() {
        Path file = EnabledPlugins.file(environment);
        return file != null && Files.isRegularFile(file) ? file : null;
    }

    private @Nullable Path mainFile() {
        String given = environment.getOrDefault("RABBITMQ_CONFIG_FILE", "");
        Path base = given.isBlank() ? usual("rabbitmq") : Path.of(given);
        if (base == null) {
            return null;
        }
        for (String ending : List.of("", ".conf", ".config")) {
            Path file = Path.of(base + ending);
            if (Files.isRegularFile(file)) {
                return file;
            }
        }
        if (!given.isBlank()) {
            remarks.warnings().add("RABBITMQ_CONFIG_FILE: file " + given + " not found (also tried .conf and .config)");
        }
        return null;
    }

    private @Nullable Path named(String variable, String name) {
        String given = environment.getOrDefault(variable, "");
        return given.isBlank() ? usual(name) : Path.of(given);
    }

    private @Nullable Path usual(String name) {
        String folder = environment.getOrDefault(FOLDER, "");
        return folder.isBlank() ? null : Path.of(folder, name);
    }

    private List<Path> inFolder(Path folder, String glob) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
            found.forEach(files::add);
        } catch (IOException e) {
            remarks.faults().add(Causes.cannotRead(folder, e));
        }
        Collections.sort(files);
        return files;
    }

    private void substitute() {
        ReferenceExpander.apply(written, environment, settings, remarks);
        written.clear();
    }

    /** The name is relative to the including file, and its last part may have wildcards. */
    private void include(Path from, Setting line) {
        List<Path> files;
        try {
            Path named = from.toAbsolutePath().resolveSibling(line.value());
            Path folder = named.getParent();
            files = folder != null && Files.isDirectory(folder)
                    ? inFolder(folder, String.valueOf(named.getFileName()))
                    : List.of();
        } catch (IllegalArgumentException e) {
            remarks.fault(line, line.value() + " is neither a file name nor a pattern");
            return;
        }
        if (files.isEmpty()) {
            remarks.warn(line, "no file matches " + line.value());
        }
        for (Path each : files) {
            if (including.size() < INCLUDES_MAX && including.add(each.normalize())) {
                readAny(each);
                including.remove(each.normalize());
            } else {
                remarks.fault(line, each + " includes itself, or is nested more than " + INCLUDES_MAX + " deep");
            }
        }
    }

    /** A file with terms of Erlang has the classic format, whatever its name is. */
    private void readAny(Path file) {
        String text = SettingsText.read(file, remarks);
        String name = String.valueOf(file.getFileName());
        boolean isClassic = text.replaceAll("(?m)^\\s*%.*$", "").stripLeading().startsWith("[");

        if (!isClassic) {
            ConfFormat.read(name, text, written, line -> include(file, line), remarks.faults(), remarks.warnings());
            return;
        }
        substitute();
        try {
            ClassicFormat.read(name, ErlangTermReader.read(text), settings, remarks.faults());
        } catch (ErlangTermReader.TermSyntaxException e) {
            remarks.faults().add(name + ":" + e.line() + " " + e.getMessage());
        }
    }
}
