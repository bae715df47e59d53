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
 * The commands of rabbitmq-plugins. What plugins add to RabbitMQ is part of Leveret. Most are always on: enabling one succeeds,
 * and disabling one is refused. The optional ones go into {@code enabled_plugins}, which a node reads when it starts.
 */
final class PluginVerbs {

    private static final List<String> OPTIONAL = List.of(Plugins.STOMP, Plugins.WEB_STOMP);

    /** The plugins of RabbitMQ whose functions Leveret has. */
    private static final List<String> PARTS = Plugins.with(OPTIONAL);

    private PluginVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("list", Group.PLUGINS, "Lists plugins and their state", PluginVerbs::list)
                        .withArguments("[<pattern>]", 0, 1)
                        .withOptions(
                                Option.flag("--minimal", "Prints only the names")
                                        .or("-m"),
                                Option.flag("--enabled", "Lists only the enabled plugins")
                                        .or("-E"),
                                Option.flag("--implicitly-enabled", "As --enabled")
                                        .or("-e"),
                                Option.flag(
                                                "--verbose",
                                                "Accepted for compatibility with RabbitMQ; there are no further details")
                                        .or("-v")),
                Verb.of(
                                "directories",
                                Group.PLUGINS,
                                "Displays the enabled plugins file. There are no plugin directories",
                                PluginVerbs::directories)
                        .withOptions(Option.ignored("--offline", ""), Option.ignored("--online", "")),
                several("enable", "Enables one or more plugins", 0, PluginVerbs::enable),
                several("disable", "Disables one or more plugins", 0, PluginVerbs::disable),
                several("set", "Enables one or more plugins, disables the rest", 0, PluginVerbs::set),
                several("is_enabled", "Health check that these plugins are enabled", 1, PluginVerbs::check));
    }

    private static Verb several(String name, String summary, int argumentsMin, Verb.Action action) {
        return Verb.of(name, Group.PLUGINS, summary, action)
                .withArguments("<plugin> [<plugin> ...]", argumentsMin, Verb.ANY_NUMBER)
                .withOptions(
                        Option.flag("--online", "Fails unless the node is running"),
                        Option.flag("--offline", "Asks no node"),
                        Option.flag("--all", "Stands for all plugins"));
    }

    private static void list(Invocation call) {
        String pattern = call.arguments().isEmpty() ? ".*" : call.argument(0);
        List<String> enabled = Plugins.with(PluginFile.of(call).enabled());
        List<String> running = running(call);
        List<String> names = (call.has("enabled") || call.has("implicitly-enabled") ? enabled : PARTS)
                .stream().filter(name -> isLike(name, pattern)).toList();
        call.say("Listing plugins with pattern \"" + pattern + "\" ...");
        if (call.isJson()) {
            var json = ValueFormatter.NODES.objectNode();
            json.put("format", call.has("minimal") ? "minimal" : "normal");
            var plugins = json.putArray("plugins");
            for (String name : names) {
                ObjectNode plugin = plugins.addObject();
                plugin.put("enabled", enabled.contains(name) ? "enabled" : "not_enabled");
                plugin.put("name", name).put("running", running.contains(name));
                plugin.put("running_version", running.contains(name) ? RabbitMq.VERSION : null);
                plugin.put("version", RabbitMq.VERSION);
            }
            call.print(json.put("status", running.isEmpty() ? "node_down" : "running"));
            return;
        }
        if (call.has("minimal")) {
            names.forEach(call::print);
            return;
        }
        call.say(" Configured: E = explicitly enabled; e = implicitly enabled");
        call.say(" | Status: "
                + (running.isEmpty()
                        ? "[failed to contact " + call.node() + " - status not shown]"
                        : "* = running on " + call.node()));
        call.say(" |/");
        int width = names.stream().mapToInt(String::length).max().orElse(0);
        for (String name : names) {
            String state = "[" + (enabled.contains(name) ? "E" : " ") + (running.contains(name) ? "*" : " ") + "] ";
            call.print(state + name + " ".repeat(width - name.length() + 1) + RabbitMq.VERSION);
        }
    }

    /** The plugins of the node; none if it does not answer. While an image is built there is no node, and no secret. */
    private static List<String> running(Invocation call) {
        try {
            call.client().get("/node");
            JsonNode node = call.client()
                    .ask("GET", PercentEncoding.path("nodes", call.node()), null)
                    .body();
            return Plugins.with(node.path("enabled_plugins").values().stream()
                    .map(each -> each.asString(""))
                    .filter(OPTIONAL::contains)
                    .toList());
        } catch (NodeUnreachableException | CtlException e) {
            return List.of();
        }
    }

    private static void directories(Invocation call) {
        Path path = PluginFile.of(call).path();
        String file = path == null ? null : path.toString();
        if (call.isJson()) {
            call.print(ValueFormatter.NODES
                    .objectNode()
                    .putNull("plugins_dir")
                    .putNull("plugins_expand_dir")
                    .put("enabled_plugins_file", file));
            return;
        }
        call.say("Listing plugin directories used by node " + call.node());
        call.print("Plugin archives directory: (none)");
        call.print("Plugin expansion directory: (none)");
        call.print("Enabled plugins file: " + (file == null ? "(none)" : file));
        call.say("The plugins are part of Leveret. All but those for STOMP are always enabled.");
    }

    private static boolean isLike(String name, String pattern) {
        return new NamePattern("'" + pattern + "'", pattern).test(name);
    }

    private static void enable(Invocation call) {
        change(call, toEnable(call), List.of());
    }

    private static void set(Invocation call) {
        List<String> wanted = toEnable(call);
        List<String> others = new ArrayList<>(OPTIONAL);
        others.removeAll(Plugins.optionalAmong(wanted));
        change(call, wanted, others);
    }

    /** The optional plugins among the arguments. */
    private static List<String> toEnable(Invocation call) {
        announce(call, "Enabling");
        String missing = call.arguments().stream()
                .filter(name -> !PARTS.contains(name))
                .map(name -> ":" + name)
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw CtlException.error(
                    CtlException.SOFTWARE,
                    "{:plugins_not_found, [" + missing + "]}\nLeveret does not support this plugin. '" + call.program()
                            + " list' shows what it has.");
        }
        boolean isAll = call.has("all") && PluginFile.of(call).path() != null;
        return isAll
                ? OPTIONAL
                : call.arguments().stream().filter(OPTIONAL::contains).toList();
    }

    private static void disable(Invocation call) {
        announce(call, "Disabling");
        List<String> fixed = call.has("all")
                ? Plugins.BUILT_IN
                : call.arguments().stream().filter(Plugins.BUILT_IN::contains).toList();
        if (!fixed.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "These plugins are part of Leveret and cannot be disabled: " + String.join(", ", fixed));
        }
        change(
                call,
                List.of(),
                call.arguments().stream().filter(OPTIONAL::contains).toList());
    }

    private static void announce(Invocation call, String doing) {
        // Dockerfiles and installers enable plugins before any node runs.
        if (call.has("online")) {
            call.client().get("/node");
        }
        call.say(doing + " plugins on node " + call.node() + ":");
        call.arguments().forEach(call::say);
    }

    private static void change(Invocation call, List<String> add, List<String> remove) {
        PluginFile before = PluginFile.of(call);
        PluginFile after = before.change(add, remove);
        after.checkRemovedAreOff(before, call);
        List<String> enabled = Plugins.with(after.enabled());
        boolean isChanged = !after.enabled().equals(before.enabled());
        List<String> running = call.has("offline") || (add.isEmpty() && !isChanged) ? List.of() : running(call);
        boolean isRestartDue = !running.isEmpty() && !running.equals(enabled);
        if (isRestartDue) {
            call.warn("Restart the process of " + call.node() + " to apply " + after.path()
                    + ". Until then its ports stay as they are.");
        }
        if (call.isJson()) {
            var json = ValueFormatter.NODES.objectNode().put("mode", isChanged || isRestartDue ? "offline" : "online");
            json.set("set", ValueFormatter.of(enabled));
            json.putArray("started");
            json.putArray("stopped");
            call.print(json);
            return;
        }
        call.say("The following plugins have been configured:");
        enabled.forEach(name -> call.say("  " + name));
        call.say("Applying plugin configuration to " + call.node() + "...");
        call.say(
                isChanged
                        ? "Offline change; changes will take effect at broker restart."
                        : "Plugin configuration unchanged.");
    }

    private static void check(Invocation call) {
        if (!call.has("offline")) {
            call.client().get("/node");
        }
        List<String> asked = call.arguments();
        call.say("Asking node " + call.node() + " if " + plugins(asked) + " enabled...");
        boolean isNodeAsked = !call.has("offline") && asked.stream().anyMatch(OPTIONAL::contains);
        List<String> enabled =
                isNodeAsked ? running(call) : Plugins.with(PluginFile.of(call).enabled());
        List<String> missing =
                asked.stream().filter(name -> !enabled.contains(name)).toList();
        if (!missing.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    capital(plugins(missing)) + " not enabled on node " + call.node()
                            + ". Enabled plugins and dependencies: " + String.join(", ", enabled));
        }
        String sentence = capital(plugins(asked)) + " enabled on node " + call.node();
        call.tell(
                sentence,
                ValueFormatter.NODES.objectNode().put("message", sentence).put("result", "ok"));
    }

    private static String plugins(List<String> names) {
        return names.size() == 1 ? "plugin " + names.get(0) + " is" : "plugins " + String.join(", ", names) + " are";
    }

    private static String capital(String sentence) {
        return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }
}
