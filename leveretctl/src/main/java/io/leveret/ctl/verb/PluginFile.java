package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.model.Causes;
import io.leveret.model.Plugins;
import io.leveret.model.settings.EnabledPlugins;
import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The optional plugins in the settings of this machine.
 *
 * @param path of {@code enabled_plugins}; null if the node reads none
 * @param listed what that file has
 * @param byVariables the optional plugins that something other than the file enables
 * @param offByVariables those that stay off whatever the file says
 */
record PluginFile(@Nullable Path path, List<String> listed, List<String> byVariables, List<String> offByVariables) {

    /** Without these, the node would warn that it has ports which the file does not ask for. */
    private static final List<String> OF_NEW_FILE = List.of("rabbitmq_management", "rabbitmq_prometheus");

    static PluginFile of(Invocation call) {
        String named = call.option("enabled-plugins-file");
        Path path = named == null ? EnabledPlugins.file(call.environment()) : Path.of(named);
        try {
            List<String> listed = path == null || !Files.exists(path) ? OF_NEW_FILE : EnabledPlugins.read(path);
            List<String> byVariables = new ArrayList<>(Plugins.optionalIn(call.environment()));
            byVariables.removeAll(Plugins.optionalAmong(listed));
            List<String> off = Plugins.OPTIONAL.keySet().stream()
                    .filter(each -> "false".equals(call.environment().get(Plugins.OPTIONAL.get(each))))
                    .toList();
            return new PluginFile(path, listed, byVariables, off);
        } catch (InvalidSettingsException e) {
            throw CtlException.error(CtlException.DATA, String.valueOf(e.getMessage()));
        }
    }

    /** The optional plugins that the node has after its next start. */
    List<String> enabled() {
        Set<String> all = new TreeSet<>(byVariables);
        all.addAll(Plugins.optionalAmong(listed));
        all.removeAll(offByVariables);
        return List.copyOf(all);
    }

    /** Writes the file, if that changes anything. As in RabbitMQ, Web STOMP goes when STOMP goes. */
    PluginFile change(List<String> add, List<String> remove) {
        for (String each : add) {
            if (offByVariables.contains(each)) {
                throw CtlException.error(
                        CtlException.UNAVAILABLE,
                        Plugins.OPTIONAL.get(each) + "=false keeps " + each
                                + " off. Change that variable, and restart the node.");
            }
        }
        for (String each : remove) {
            if (byVariables.contains(each)) {
                throw CtlException.error(
                        CtlException.UNAVAILABLE,
                        each + " is enabled by " + Plugins.OPTIONAL.get(each)
                                + " or RABBITMQ_PLUGINS. Change that variable, and restart the node.");
            }
        }
        List<String> next = new ArrayList<>(listed);
        next.removeIf(each -> Plugins.optionalAmong(List.of(each)).stream().anyMatch(remove::contains));
        add.stream()
                .filter(each -> !next.contains(each) && !byVariables.contains(each))
                .forEach(next::add);
        if (!next.equals(listed)) {
            write(next);
        }
        return new PluginFile(path, next, byVariables, offByVariables);
    }

    /** While the file lists a plugin, it hides a variable that enables it, too. So this reads the settings again. */
    void checkRemovedAreOff(PluginFile before, Invocation call) {
        List<String> dropped = new ArrayList<>(before.enabled());
        dropped.removeAll(enabled());
        if (path == null || dropped.isEmpty()) {
            return;
        }
        Map<String, String> given = new HashMap<>(call.givenEnvironment());
        given.put("RABBITMQ_ENABLED_PLUGINS_FILE", path.toString());
        for (String each : Plugins.optionalIn(RabbitMqSettings.readUsable(given, RabbitMqSettings.hostName()))) {
            if (dropped.contains(each)) {
                throw CtlException.error(
                        CtlException.UNAVAILABLE,
                        each + " was removed from " + path + ", but is still enabled by " + Plugins.OPTIONAL.get(each)
                                + " or RABBITMQ_PLUGINS. Change that variable, and restart the node.");
            }
        }
    }

    /** In place, because the file may be mounted into a container. */
    private void write(List<String> plugins) {
        if (path == null) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "There is no enabled_plugins file, because neither LEVERET_CONFIG_DIR nor RABBITMQ_ENABLED_PLUGINS_FILE"
                            + " is set. Start the node with LEVERET_STOMP=true or LEVERET_WEB_STOMP=true instead.");
        }
        try {
            boolean isNew = !Files.exists(path);
            Files.writeString(path, EnabledPlugins.text(plugins));
            if (isNew) {
                // Root writes it, and the node's user must read it.
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
            }
        } catch (IOException e) {
            throw CtlException.error(CtlException.SOFTWARE, "Cannot write " + path + ": " + Causes.describe(e));
        }
    }
}
