package io.leveret.model.settings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads the files of RabbitMQ's configuration, in the order in which they count: the main file, the folder
 * {@code conf.d} by name, and {@code advanced.config}.
 */
final class SettingFiles {
    /** The folder where the files have their usual names; without it only the files count that a variable names. */
    static final String FOLDER = "LEVERET_CONFIG_DIR";

    private final Map<String, String> environment;
    private final SettingMap settings;
    private final SettingsReport remarks;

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
            inFolder(folder).forEach(this::readAny);
        }
        Path advanced = named("RABBITMQ_ADVANCED_CONFIG_FILE", "advanced.config");
        if (advanced != null && Files.isRegularFile(advanced)) {
            readAny(advanced);
        }
    }

    /** The file that lists the plugins; null when there is none. */
    @Nullable
    Path plugins() {
        Path file = named("RABBITMQ_ENABLED_PLUGINS_FILE", "enabled_plugins");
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
            remarks.warnings()
                    .add("RABBITMQ_CONFIG_FILE: there is no file " + given + ", also not with .conf or .config");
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

    private List<Path> inFolder(Path folder) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*.conf")) {
            found.forEach(files::add);
        } catch (IOException e) {
            remarks.faults().add(folder + ": the folder cannot be read");
        }
        Collections.sort(files);
        return files;
    }

    /** A file with terms of Erlang has the classic format, whatever its name is. */
    private void readAny(Path file) {
        String text;
        try {
            text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            remarks.faults().add(file + ": the file cannot be read");
            return;
        }
        String name = String.valueOf(file.getFileName());
        boolean isClassic = text.replaceAll("(?m)^\\s*%.*$", "")
                .replace("\uFEFF", "")
                .stripLeading()
                .startsWith("[");
        if (!isClassic) {
            ConfFormat.read(name, text, settings, remarks.faults(), remarks.warnings());
            return;
        }
        try {
            ClassicFormat.read(name, ErlangTermReader.read(text), settings, remarks.faults());
        } catch (ErlangTermReader.NotATermException e) {
            remarks.faults().add(name + ":" + e.line() + " " + e.getMessage());
        }
    }
}
