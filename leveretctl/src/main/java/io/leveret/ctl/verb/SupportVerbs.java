package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.UriPasswords;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reports for support, and commands that scripts call although a Leveret node has nothing to do for them. */
final class SupportVerbs {
    private static final List<String> ONCE =
            List.of("status", "cluster_status", "environment", "list_connections", "list_channels");
    private static final List<String> PER_VHOST = List.of(
            "list_queues",
            "list_exchanges",
            "list_bindings",
            "list_consumers",
            "list_permissions",
            "list_policies",
            "list_parameters");
    private static final List<String> LIMITS = List.of(
            "db_dir",
            "disk_free_limit",
            "fd_total",
            "mem_limit",
            "net_ticktime",
            "proc_total",
            "processors",
            "rates_mode",
            "sockets_total");

    private SupportVerbs() {}

    /** @param verbs all commands, of which a report runs several */
    static List<Verb> all(Supplier<List<Verb>> verbs) {
        return List.of(
                Verb.of(
                        "report",
                        Group.CONFIGURATION,
                        "Prints all status information, for support purposes",
                        call -> report(call, verbs.get())),
                Verb.of(
                        "environment",
                        Group.CONFIGURATION,
                        "Displays the limits and settings of a node",
                        SupportVerbs::environment),
                Verb.of(
                                "erlang_version",
                                Group.CONFIGURATION,
                                "Displays the runtime of the node",
                                SupportVerbs::runtime)
                        .withOptions(
                                Option.flag("--details", "Displays the full version"), Option.ignored("--offline", "")),
                Verb.of("discover_peers", Group.CONFIGURATION, "Lists the nodes of the cluster", SupportVerbs::peers),
                Verb.of(
                                "resolve_hostname",
                                Group.CONFIGURATION,
                                "Resolves a host name on this machine",
                                SupportVerbs::resolve)
                        .withArguments("<hostname>")
                        .withOptions(
                                Option.value("--address-family", "<ipv4 | ipv6>", "The type of address (default: ipv4)")
                                        .or("-a"),
                                Option.flag("--offline", "Resolves without a node, as this command always does")),
                Verb.of(
                        "force_gc",
                        Group.CONFIGURATION,
                        "Has no effect: the JVM manages garbage collection",
                        call -> answer(call, "Java collects garbage on node " + call.node() + " by itself", "")),
                Verb.of(
                                "hipe_compile",
                                Group.DEPRECATED,
                                "DEPRECATED. Does nothing",
                                call -> call.print("This command is a no-op"))
                        .withArguments("<directory>"));
    }

    /** Says a sentence if the node's broker runs, and prints a value unless it is empty. */
    private static void answer(Invocation call, String sentence, String value) {
        call.client().get("/node");
        call.say(sentence);
        if (call.isJson()) {
            call.print(ValueFormatter.NODES.objectNode().put("result", "ok").put("value", value));
        } else if (!value.isEmpty()) {
            call.print(value);
        }
    }

    private static void report(Invocation call, List<Verb> verbs) {
        JsonNode vhosts = call.client().get("/vhosts?disable_stats=true");
        call.say("Reporting server status of node " + call.node() + " ...\n");
        ONCE.forEach(name -> section(call, verbs, name, Map.of()));
        for (JsonNode vhost : vhosts) {
            Map<String, String> options = Map.of("vhost", vhost.path("name").asString(""));
            PER_VHOST.forEach(name -> section(call, verbs, name, options));
        }
    }

    private static void section(Invocation call, List<Verb> verbs, String name, Map<String, String> options) {
        Verb verb = Verb.find(verbs, name);
        if (verb != null) {
            ByteArrayOutputStream section = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(section, true, StandardCharsets.UTF_8);
            verb.action()
                    .run(new Invocation(
                            call.program(),
                            List.of(),
                            options,
                            call.client(),
                            out,
                            call.err(),
                            call.environment(),
                            call.givenEnvironment()));
            // A report is sent to other people. JSON has no spaces, so each of its texts is looked at alone.
            call.print(Stream.of(section.toString(StandardCharsets.UTF_8).split("(?<!\\\\)\"", -1))
                    .map(part -> UriPasswords.hiddenIn(part, "(hidden)"))
                    .collect(Collectors.joining("\"")));
        }
    }

    private static void environment(Invocation call) {
        JsonNode node = call.client().get(PercentEncoding.path("nodes", call.node()));
        ObjectNode known = ValueFormatter.NODES.objectNode();
        LIMITS.stream().filter(node::has).forEach(name -> known.set(name, node.path(name)));
        ObjectNode applications = ValueFormatter.NODES.objectNode().set("rabbit", known);
        applications.set("leveret", call.client().get("/node/settings"));
        call.say("Application environment of node " + call.node() + " ...");
        call.tell(
                applications.properties().stream()
                        .map(each -> "{" + each.getKey() + ",\n    [\n" + terms(each.getValue()) + "]}")
                        .collect(Collectors.joining(",\n ", "[", "]")),
                applications);
    }

    private static String terms(JsonNode settings) {
        return settings.properties().stream()
                .map(each -> "     {" + each.getKey().replaceFirst("^[A-Z].*", "'$0'") + "," + each.getValue() + "}")
                .collect(Collectors.joining(",\n"));
    }

    private static void runtime(Invocation call) {
        JsonNode overview = call.client().get("/overview");
        answer(
                call,
                "Asking node " + call.node() + " for its Erlang/OTP version...",
                overview.path(call.has("details") ? "erlang_full_version" : "erlang_version")
                        .asString(""));
    }

    private static void peers(Invocation call) {
        List<String> names = call.client().get("/nodes").values().stream()
                .map(node -> node.path("name").asString(""))
                .toList();
        call.say("Discovering peers nodes ...");
        call.tell(String.join("\n", names), ValueFormatter.NODES.objectNode().set("nodes", ValueFormatter.of(names)));
    }

    private static void resolve(Invocation call) {
        boolean isSix = "ipv6".equalsIgnoreCase(call.option("address-family"));
        String family = isSix ? "IPv6" : "IPv4";
        call.say("Resolving hostname " + call.argument(0) + " to " + family + " addresses...");
        List<String> found;
        try {
            found = Arrays.stream(InetAddress.getAllByName(call.argument(0)))
                    .map(InetAddress::getHostAddress)
                    .filter(address -> address.contains(":") == isSix)
                    .toList();
        } catch (UnknownHostException e) {
            found = List.of();
        }
        if (found.isEmpty()) {
            throw CtlException.error(CtlException.DATA, "Hostname does not resolve to an " + family + " address");
        }
        call.tell(
                String.join("\n", found),
                HealthVerbs.result(call)
                        .put("hostname", call.argument(0))
                        .put("address_family", family)
                        .set("addresses", ValueFormatter.of(found)));
    }
}
