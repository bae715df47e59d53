package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.NamePattern;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.Plugins;
import io.leveret.model.RabbitMq;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The commands of rabbitmq-plugins. Leveret has the features of RabbitMQ's plugins built in. Most are always on:
 * enabling one succeeds, and disabling one is refused. The optional ones are listed in {@code enabled_plugins}, which a
 * node reads at startup.
 */
final class PluginVerbs {

    private static final List<String> OPTIONAL = List.of(Plugins.STOMP, Plugins.WEB_STOMP);

    /** The RabbitMQ plugins whose features Leveret provides. */
    private static final List<String> SUPPORTED = Plugins.with(OPTIONAL);

    private PluginVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("list", Group.PLUGINS, "Lists plugins and their state", PluginVerbs::list)
                        .withArguments("[<pattern>]", 0, 1)
                        .withOptions(
                                Option.flag("--minimal", "Prints only the names")
                                        .withAlias("-m"),
                                Option.flag("--enabled", "Lists only the enabled plugins")
                                        .withAlias("-E"),
                                Option.flag("--implicitly-enabled", "As --enabled")
                                        .withAlias("-e"),
                                Option.flag(
                                                "--verbose",
                                                "Accepted for compatibility with RabbitMQ; there are no further details")
                                        .withAlias("-v")),
                Verb.of(
                                "directories",
                                Group.PLUGINS,
                                "Displays the enabled plugins file. There are no plugin directories",
                                PluginVerbs::printDirectories)
                        .withOptions(Option.ignored("--offline", ""), Option.ignored("--online", "")),
                multiPluginVerb("enable", "Enables one or more plugins", 0, PluginVerbs::enable),
                multiPluginVerb("disable", "Disables one or more plugins", 0, PluginVerbs::disable),
                multiPluginVerb("set", "Enables one or more plugins, disables the rest", 0, PluginVerbs::set),
                multiPluginVerb("is_enabled", "Health check that these plugins are enabled", 1, PluginVerbs::check));
    }

    private static Verb multiPluginVerb(String name, String summary, int minArguments, Verb.Action action) {
        return Verb.of(name, Group.PLUGINS, summary, action)
                .withArguments("<plugin> [<plugin> ...]", minArguments, Verb.ANY_NUMBER)
                .withOptions(
                        Option.flag("--online", "Fails unless the node is running"),
                        Option.flag("--offline", "Asks no node"),
                        Option.flag("--all", "Stands for all plugins"));
    }

    private static void list(Invocation invocation) {
        String pattern = invocation.arguments().isEmpty() ? ".*" : invocation.argument(0);
        List<String> enabled = Plugins.with(PluginFile.of(invocation).enabled());
        List<String> running = fetchRunningPlugins(invocation);
        List<String> names = (invocation.has("enabled") || invocation.has("implicitly-enabled") ? enabled : SUPPORTED)
                .stream().filter(name -> matchesPattern(name, pattern)).toList();
        invocation.printInfo("Listing plugins with pattern \"" + pattern + "\" ...");
        if (invocation.isJson()) {
            var json = ValueFormatter.newObject();
            json.put("format", invocation.has("minimal") ? "minimal" : "normal");
            var plugins = json.putArray("plugins");
            for (String name : names) {
                ObjectNode plugin = plugins.addObject();
                plugin.put("enabled", enabled.contains(name) ? "enabled" : "not_enabled");
                plugin.put("name", name).put("running", running.contains(name));
                plugin.put("running_version", running.contains(name) ? RabbitMq.VERSION : null);
                plugin.put("version", RabbitMq.VERSION);
            }
            invocation.print(json.put("status", running.isEmpty() ? "node_down" : "running"));
            return;
        }
        if (invocation.has("minimal")) {
            names.forEach(invocation::print);
            return;
        }
        invocation.printInfo(" Configured: E = explicitly enabled; e = implicitly enabled");
        invocation.printInfo(" | Status: "
                + (running.isEmpty()
                        ? "[failed to contact " + invocation.node() + " - status not shown]"
                        : "* = running on " + invocation.node()));
        invocation.printInfo(" |/");
        int width = names.stream().mapToInt(String::length).max().orElse(0);
        for (String name : names) {
            String state = "[" + (enabled.contains(name) ? "E" : " ") + (running.contains(name) ? "*" : " ") + "] ";
            invocation.print(state + name + " ".repeat(width - name.length() + 1) + RabbitMq.VERSION);
        }
    }

    /** Returns the node's plugins, or none if it cannot be queried, as during an image build (no node, no secret). */
    private static List<String> fetchRunningPlugins(Invocation invocation) {
        try {
            invocation.client().get("/node");
            JsonNode node = invocation
                    .request("GET", PercentEncoding.path("nodes", invocation.node()), null)
                    .body();
            return Plugins.with(node.path("enabled_plugins").values().stream()
                    .map(element -> element.asString(""))
                    .filter(OPTIONAL::contains)
                    .toList());
        } catch (NodeUnreachableException | CtlException e) {
            return List.of();
        }
    }

    private static void printDirectories(Invocation invocation) {
        Path path = PluginFile.of(invocation).path();
        String file = path == null ? null : path.toString();
        if (invocation.isJson()) {
            invocation.print(ValueFormatter.newObject()
                    .putNull("plugins_dir")
                    .putNull("plugins_expand_dir")
                    .put("enabled_plugins_file", file));
            return;
        }
        invocation.printInfo("Listing plugin directories used by node " + invocation.node());
        invocation.print("Plugin archives directory: (none)");
        invocation.print("Plugin expansion directory: (none)");
        invocation.print("Enabled plugins file: " + (file == null ? "(none)" : file));
        invocation.printInfo("The plugins are part of Leveret. All but those for STOMP are always enabled.");
    }

    private static boolean matchesPattern(String name, String pattern) {
        return new NamePattern("'" + pattern + "'", pattern).test(name);
    }

    private static void enable(Invocation invocation) {
        change(invocation, pluginsToEnable(invocation), List.of());
    }

    private static void set(Invocation invocation) {
        List<String> requested = pluginsToEnable(invocation);
        List<String> others = new ArrayList<>(OPTIONAL);
        others.removeAll(Plugins.optionalAmong(requested));
        change(invocation, requested, others);
    }

    /** Validates the arguments and returns the optional plugins among them. */
    private static List<String> pluginsToEnable(Invocation invocation) {
        printHeader(invocation, "Enabling");
        String missing = invocation.arguments().stream()
                .filter(name -> !SUPPORTED.contains(name))
                .map(name -> ":" + name)
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw CtlException.error(
                    CtlException.SOFTWARE,
                    "{:plugins_not_found, [" + missing + "]}\nLeveret does not support this plugin. '"
                            + invocation.program() + " list' shows what it has.");
        }
        boolean enablesAll = invocation.has("all") && PluginFile.of(invocation).path() != null;
        return enablesAll
                ? OPTIONAL
                : invocation.arguments().stream().filter(OPTIONAL::contains).toList();
    }

    private static void disable(Invocation invocation) {
        printHeader(invocation, "Disabling");
        List<String> builtIn = invocation.has("all")
                ? Plugins.BUILT_IN
                : invocation.arguments().stream()
                        .filter(Plugins.BUILT_IN::contains)
                        .toList();
        if (!builtIn.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "These plugins are part of Leveret and cannot be disabled: " + String.join(", ", builtIn));
        }
        change(
                invocation,
                List.of(),
                invocation.arguments().stream().filter(OPTIONAL::contains).toList());
    }

    private static void printHeader(Invocation invocation, String progressVerb) {
        // Dockerfiles and installers enable plugins before any node runs.
        if (invocation.has("online")) {
            invocation.client().get("/node");
        }
        invocation.printInfo(progressVerb + " plugins on node " + invocation.node() + ":");
        invocation.arguments().forEach(invocation::printInfo);
    }

    private static void change(Invocation invocation, List<String> toAdd, List<String> toRemove) {
        PluginFile before = PluginFile.of(invocation);
        PluginFile after = before.change(toAdd, toRemove);
        after.checkRemovedPluginsDisabled(before, invocation);
        List<String> enabled = Plugins.with(after.enabled());
        boolean isChanged = !after.enabled().equals(before.enabled());
        List<String> running = invocation.has("offline") || (toAdd.isEmpty() && !isChanged)
                ? List.of()
                : fetchRunningPlugins(invocation);
        boolean needsRestart = !running.isEmpty() && !running.equals(enabled);
        if (needsRestart) {
            invocation.warn("Restart the process of " + invocation.node() + " to apply " + after.path()
                    + ". Until then its ports stay as they are.");
        }
        if (invocation.isJson()) {
            var json = ValueFormatter.newObject().put("mode", isChanged || needsRestart ? "offline" : "online");
            json.set("set", ValueFormatter.toNode(enabled));
            json.putArray("started");
            json.putArray("stopped");
            invocation.print(json);
            return;
        }
        invocation.printInfo("The following plugins have been configured:");
        enabled.forEach(name -> invocation.printInfo("  " + name));
        invocation.printInfo("Applying plugin configuration to " + invocation.node() + "...");
        invocation.printInfo(
                isChanged
                        ? "Offline change; changes will take effect at broker restart."
                        : "Plugin configuration unchanged.");
    }

    private static void check(Invocation invocation) {
        if (!invocation.has("offline")) {
            invocation.client().get("/node");
        }
        List<String> requested = invocation.arguments();
        invocation.printInfo("Asking node " + invocation.node() + " if " + subjectPhrase(requested) + " enabled...");
        boolean queriesNode = !invocation.has("offline") && requested.stream().anyMatch(OPTIONAL::contains);
        List<String> enabled = queriesNode
                ? fetchRunningPlugins(invocation)
                : Plugins.with(PluginFile.of(invocation).enabled());
        List<String> missing =
                requested.stream().filter(name -> !enabled.contains(name)).toList();
        if (!missing.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    capitalize(subjectPhrase(missing)) + " not enabled on node " + invocation.node()
                            + ". Enabled plugins and dependencies: " + String.join(", ", enabled));
        }
        String message = capitalize(subjectPhrase(requested)) + " enabled on node " + invocation.node();
        invocation.printResult(
                message, ValueFormatter.newObject().put("message", message).put("result", "ok"));
    }

    private static String subjectPhrase(List<String> names) {
        return names.size() == 1 ? "plugin " + names.get(0) + " is" : "plugins " + String.join(", ", names) + " are";
    }

    private static String capitalize(String message) {
        return Character.toUpperCase(message.charAt(0)) + message.substring(1);
    }
}
