package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTermReader.TermSyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The file {@code enabled_plugins}, with a list such as {@code [rabbitmq_management,rabbitmq_stomp].} */
public final class EnabledPlugins {

    private EnabledPlugins() {}

    /** Where a node with these variables looks for the file; null if it looks nowhere. */
    public static @Nullable Path file(Map<String, String> environment) {
        String named = environment.getOrDefault("RABBITMQ_ENABLED_PLUGINS_FILE", "");
        String folder = environment.getOrDefault(SettingFiles.FOLDER, "");
        return !named.isBlank() ? Path.of(named) : folder.isBlank() ? null : Path.of(folder, "enabled_plugins");
    }

    /**
     * The plugins in the file.
     *
     * @throws InvalidSettingsException when it is unreadable or malformed
     */
    public static List<String> read(Path file) {
        SettingsReport remarks = new SettingsReport();
        List<String> plugins = read(file, remarks);
        if (!remarks.faults().isEmpty()) {
            throw new InvalidSettingsException(remarks.faults());
        }
        return plugins;
    }

    static List<String> read(Path file, SettingsReport remarks) {
        String text = SettingsText.read(file, remarks);
        try {
            if (!text.isBlank() && ErlangTermReader.read(text) instanceof ErlangTerm.Sequence list) {
                return list.elements().stream().map(ErlangTerm::word).toList();
            }
        } catch (TermSyntaxException e) {
            remarks.faults().add(file.getFileName() + ":" + e.line() + " " + e.getMessage());
        }
        return List.of();
    }

    public static String text(List<String> plugins) {
        return "[" + String.join(",", plugins) + "].\n";
    }
}
