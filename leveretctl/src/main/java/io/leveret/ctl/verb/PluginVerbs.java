package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlFailure;
import io.leveret.ctl.client.NodeUnreachable;
import io.leveret.ctl.command.Call;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.NamePattern;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Texts;
import io.leveret.ctl.command.Verb;
import io.leveret.model.Plugins;
import io.leveret.model.RabbitMq;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * The commands of rabbitmq-plugins. What plugins add to RabbitMQ is part of Leveret, so the set of plugins never changes:
 * enabling one of them succeeds, and disabling one is refused.
 */
final class PluginVerbs {

    /** The plugins of RabbitMQ whose functions Leveret has. */
    private static final List<String> PARTS = Plugins.BUILT_IN;

    private PluginVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of("list", Group.PLUGINS, "Lists plugins and their state", PluginVerbs::list)
                        .withArguments("[<pattern>]", 0, 1)
                        .withOptions(
                                Option.flag("--minimal", "Prints only the names")
                                        .or("-m"),
                                Option.flag("--enabled", "Lists the enabled plugins, which all are")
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
                                "Displays the plugin directories: there are none",
                                PluginVerbs::directories)
                        .withOptions(Option.ignored("--offline", ""), Option.ignored("--online", "")),
                several("enable", "Enables one or more plugins", 0, PluginVerbs::enable),
                several("disable", "Disables one or more plugins", 0, PluginVerbs::disable),
                several("set", "Enables one or more plugins, disables the rest", 0, PluginVerbs::enable),
                several("is_enabled", "Health check that these plugins are enabled", 1, PluginVerbs::check));
    }

    private static Verb several(String name, String summary, int argumentsMin, Verb.Action action) {
        return Verb.of(name, Group.PLUGINS, summary, action)
                .withArguments("<plugin> [<plugin> ...]", argumentsMin, Verb.ANY_NUMBER)
                .withOptions(
                        Option.flag("--online", "Fails unless the node is running"),
                        Option.flag("--offline", "Asks no node; no plugin is ever changed"),
                        Option.flag("--all", "Stands for all plugins"));
    }

    private static void list(Call call) {
        String pattern = call.arguments().isEmpty() ? ".*" : call.argument(0);
        List<String> names =
                PARTS.stream().filter(name -> isLike(name, pattern)).toList();
        boolean isRunning = isRunning(call);
        call.say("Listing plugins with pattern \"" + pattern + "\" ...");
        if (call.isJson()) {
            var json = Texts.NODES.objectNode();
            json.put("format", call.has("minimal") ? "minimal" : "normal");
            var plugins = json.putArray("plugins");
            for (String name : names) {
                ObjectNode plugin = plugins.addObject();
                plugin.put("enabled", "enabled").put("name", name).put("running", isRunning);
                plugin.put("running_version", isRunning ? RabbitMq.VERSION : null);
                plugin.put("version", RabbitMq.VERSION);
            }
            call.print(json.put("status", isRunning ? "running" : "node_down"));
            return;
        }
        if (call.has("minimal")) {
            names.forEach(call::print);
            return;
        }
        call.say(" Configured: E = explicitly enabled; e = implicitly enabled");
        call.say(" | Status: "
                + (isRunning
                        ? "* = running on " + call.node()
                        : "[failed to contact " + call.node() + " - status not shown]"));
        call.say(" |/");
        int width = names.stream().mapToInt(String::length).max().orElse(0);
        String state = isRunning ? "[E*] " : "[E ] ";
        names.forEach(name -> call.print(state + name + " ".repeat(width - name.length() + 1) + RabbitMq.VERSION));
    }

    /** The plugins are known without a node. While an image is built there is no secret either. */
    private static boolean isRunning(Call call) {
        try {
            call.client().get("/node");
            return true;
        } catch (NodeUnreachable | CtlFailure e) {
            return false;
        }
    }

    private static void directories(Call call) {
        if (call.isJson()) {
            call.print(Texts.NODES
                    .objectNode()
                    .putNull("plugins_dir")
                    .putNull("plugins_expand_dir")
                    .putNull("enabled_plugins_file"));
            return;
        }
        call.say("Listing plugin directories used by node " + call.node());
        call.print("Plugin archives directory: (none)");
        call.print("Plugin expansion directory: (none)");
        call.print("Enabled plugins file: (none)");
        call.say("The plugins are part of Leveret, and always enabled.");
    }

    private static boolean isLike(String name, String pattern) {
        return new NamePattern("'" + pattern + "'", pattern).test(name);
    }

    private static void enable(Call call) {
        announce(call, "Enabling");
        String missing = call.arguments().stream()
                .filter(name -> !PARTS.contains(name))
                .map(name -> ":" + name)
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw CtlFailure.error(
                    CtlFailure.SOFTWARE,
                    "{:plugins_not_found, [" + missing + "]}\nLeveret does not support this plugin. '" + call.program()
                            + " list' shows what it has.");
        }
        unchanged(call);
    }

    private static void disable(Call call) {
        announce(call, "Disabling");
        List<String> fixed = call.has("all")
                ? PARTS
                : call.arguments().stream().filter(PARTS::contains).toList();
        if (!fixed.isEmpty()) {
            throw CtlFailure.error(
                    CtlFailure.UNAVAILABLE,
                    "These plugins are part of Leveret and cannot be disabled: " + String.join(", ", fixed));
        }
        unchanged(call);
    }

    private static void announce(Call call, String doing) {
        // Dockerfiles and installers enable plugins before any node runs.
        if (call.has("online")) {
            call.client().get("/node");
        }
        call.say(doing + " plugins on node " + call.node() + ":");
        call.arguments().forEach(call::say);
    }

    private static void unchanged(Call call) {
        if (call.isJson()) {
            var json = Texts.NODES.objectNode().put("mode", "online");
            json.set("set", Texts.of(PARTS));
            json.putArray("started");
            json.putArray("stopped");
            call.print(json);
            return;
        }
        call.say("The following plugins have been configured:");
        PARTS.forEach(name -> call.say("  " + name));
        call.say("Applying plugin configuration to " + call.node() + "...");
        call.say("Plugin configuration unchanged.");
    }

    private static void check(Call call) {
        if (!call.has("offline")) {
            call.client().get("/node");
        }
        List<String> asked = call.arguments();
        call.say("Asking node " + call.node() + " if " + plugins(asked) + " enabled...");
        List<String> missing =
                asked.stream().filter(name -> !PARTS.contains(name)).toList();
        if (!missing.isEmpty()) {
            throw CtlFailure.error(
                    CtlFailure.UNAVAILABLE,
                    capital(plugins(missing)) + " not enabled on node " + call.node()
                            + ". Enabled plugins and dependencies: " + String.join(", ", PARTS));
        }
        String sentence = capital(plugins(asked)) + " enabled on node " + call.node();
        call.tell(sentence, Texts.NODES.objectNode().put("message", sentence).put("result", "ok"));
    }

    private static String plugins(List<String> names) {
        return names.size() == 1 ? "plugin " + names.get(0) + " is" : "plugins " + String.join(", ", names) + " are";
    }

    private static String capital(String sentence) {
        return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }
}
