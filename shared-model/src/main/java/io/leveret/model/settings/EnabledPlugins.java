package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTermReader.TermSyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and formats the {@code enabled_plugins} file, an Erlang list such as {@code [rabbitmq_stomp].} */
public final class EnabledPlugins {

    private EnabledPlugins() {}

    /** Returns the path of the file for the given environment, or null if none is configured. */
    public static @Nullable Path file(Map<String, String> env) {
        String path = env.getOrDefault("RABBITMQ_ENABLED_PLUGINS_FILE", "");
        String dir = env.getOrDefault(SettingFiles.DIR_VARIABLE, "");
        return !path.isBlank() ? Path.of(path) : dir.isBlank() ? null : Path.of(dir, "enabled_plugins");
    }

    /** Reads the plugin names. Throws {@link InvalidSettingsException} if the file is unreadable or malformed. */
    public static List<String> read(Path file) {
        SettingsReport report = new SettingsReport();
        List<String> plugins = read(file, report);
        if (!report.errors().isEmpty()) {
            throw new InvalidSettingsException(report.errors());
        }
        return plugins;
    }

    static List<String> read(Path file, SettingsReport report) {
        String text = SettingsText.read(file, report);
        try {
            if (!text.isBlank() && ErlangTermReader.read(text) instanceof ErlangTerm.Sequence list) {
                return list.elements().stream().map(ErlangTerm::word).toList();
            }
        } catch (TermSyntaxException e) {
            report.errors().add(file.getFileName() + ":" + e.line() + " " + e.getMessage());
        }
        return List.of();
    }

    public static String text(List<String> plugins) {
        return "[" + String.join(",", plugins) + "].\n";
    }
}
