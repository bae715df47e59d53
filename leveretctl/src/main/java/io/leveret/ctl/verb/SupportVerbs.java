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

/** Commands that produce support reports, and no-op commands that exist for compatibility with scripts. */
final class SupportVerbs {
    private static final List<String> GLOBAL_SECTIONS =
            List.of("status", "cluster_status", "environment", "list_connections", "list_channels");
    private static final List<String> VHOST_SECTIONS = List.of(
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

    /** Returns the commands. {@code verbs} supplies all CLI commands, several of which {@code report} runs. */
    static List<Verb> all(Supplier<List<Verb>> verbs) {
        return List.of(
                Verb.of(
                        "report",
                        Group.CONFIGURATION,
                        "Prints all status information, for support purposes",
                        invocation -> report(invocation, verbs.get())),
                Verb.of(
                        "environment",
                        Group.CONFIGURATION,
                        "Displays the limits and settings of a node",
                        SupportVerbs::printEnvironment),
                Verb.of(
                                "erlang_version",
                                Group.CONFIGURATION,
                                "Displays the runtime of the node",
                                SupportVerbs::printRuntimeVersion)
                        .withOptions(
                                Option.flag("--details", "Displays the full version"), Option.ignored("--offline", "")),
                Verb.of(
                        "discover_peers",
                        Group.CONFIGURATION,
                        "Lists the nodes of the cluster",
                        SupportVerbs::printPeers),
                Verb.of(
                                "resolve_hostname",
                                Group.CONFIGURATION,
                                "Resolves a host name on this machine",
                                SupportVerbs::resolve)
                        .withArguments("<hostname>")
                        .withOptions(
                                Option.withValue(
                                                "--address-family",
                                                "<ipv4 | ipv6>",
                                                "The type of address (default: ipv4)")
                                        .withAlias("-a"),
                                Option.flag("--offline", "Resolves without a node, as this command always does")),
                Verb.of(
                        "force_gc",
                        Group.CONFIGURATION,
                        "Has no effect: the JVM manages garbage collection",
                        invocation -> printValue(
                                invocation, "Java collects garbage on node " + invocation.node() + " by itself", "")),
                Verb.of(
                                "hipe_compile",
                                Group.DEPRECATED,
                                "DEPRECATED. Does nothing",
                                invocation -> invocation.print("This command is a no-op"))
                        .withArguments("<directory>"));
    }

    /** Checks that the broker is running, then prints the message, and the value unless it is empty. */
    private static void printValue(Invocation invocation, String message, String value) {
        invocation.announce(message);
        if (invocation.isJson()) {
            invocation.print(ValueFormatter.newObject().put("result", "ok").put("value", value));
        } else if (!value.isEmpty()) {
            invocation.print(value);
        }
    }

    private static void report(Invocation invocation, List<Verb> verbs) {
        JsonNode vhosts = invocation.client().get("/vhosts?disable_stats=true");
        invocation.printInfo("Reporting server status of node " + invocation.node() + " ...\n");
        GLOBAL_SECTIONS.forEach(name -> printSection(invocation, verbs, name, Map.of()));
        for (JsonNode vhost : vhosts) {
            Map<String, String> options = Map.of("vhost", vhost.path("name").asString(""));
            VHOST_SECTIONS.forEach(name -> printSection(invocation, verbs, name, options));
        }
    }

    private static void printSection(
            Invocation invocation, List<Verb> verbs, String name, Map<String, String> options) {
        Verb verb = Verb.find(verbs, name);
        if (verb != null) {
            ByteArrayOutputStream buffer = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(buffer, true, StandardCharsets.UTF_8);
            verb.action()
                    .run(new Invocation(
                            invocation.program(),
                            List.of(),
                            options,
                            invocation.client(),
                            out,
                            invocation.err(),
                            invocation.environment(),
                            invocation.rawEnvironment()));
            // Reports are shared, so redact passwords. JSON has no spaces, so each string is redacted separately.
            invocation.print(Stream.of(buffer.toString(StandardCharsets.UTF_8).split("(?<!\\\\)\"", -1))
                    .map(part -> UriPasswords.hiddenIn(part, "(hidden)"))
                    .collect(Collectors.joining("\"")));
        }
    }

    private static void printEnvironment(Invocation invocation) {
        JsonNode node = invocation.client().get(PercentEncoding.path("nodes", invocation.node()));
        ObjectNode limits = ValueFormatter.newObject();
        LIMITS.stream().filter(node::has).forEach(name -> limits.set(name, node.path(name)));
        ObjectNode applications = ValueFormatter.newObject().set("rabbit", limits);
        applications.set("leveret", invocation.client().get("/node/settings"));
        invocation.printInfo("Application environment of node " + invocation.node() + " ...");
        invocation.printResult(
                applications.properties().stream()
                        .map(entry -> "{" + entry.getKey() + ",\n    [\n" + toErlangTerms(entry.getValue()) + "]}")
                        .collect(Collectors.joining(",\n ", "[", "]")),
                applications);
    }

    private static String toErlangTerms(JsonNode settings) {
        return settings.properties().stream()
                .map(entry -> "     {" + entry.getKey().replaceFirst("^[A-Z].*", "'$0'") + "," + entry.getValue() + "}")
                .collect(Collectors.joining(",\n"));
    }

    private static void printRuntimeVersion(Invocation invocation) {
        JsonNode overview = invocation.client().get("/overview");
        printValue(
                invocation,
                "Asking node " + invocation.node() + " for its Erlang/OTP version...",
                overview.path(invocation.has("details") ? "erlang_full_version" : "erlang_version")
                        .asString(""));
    }

    private static void printPeers(Invocation invocation) {
        List<String> names = invocation.client().get("/nodes").values().stream()
                .map(node -> node.path("name").asString(""))
                .toList();
        invocation.printInfo("Discovering peers nodes ...");
        invocation.printResult(
                String.join("\n", names), ValueFormatter.newObject().set("nodes", ValueFormatter.toNode(names)));
    }

    private static void resolve(Invocation invocation) {
        boolean isIpv6 = "ipv6".equalsIgnoreCase(invocation.option("address-family"));
        String family = isIpv6 ? "IPv6" : "IPv4";
        invocation.printInfo("Resolving hostname " + invocation.argument(0) + " to " + family + " addresses...");
        List<String> addresses;
        try {
            addresses = Arrays.stream(InetAddress.getAllByName(invocation.argument(0)))
                    .map(InetAddress::getHostAddress)
                    .filter(address -> address.contains(":") == isIpv6)
                    .toList();
        } catch (UnknownHostException e) {
            addresses = List.of();
        }
        if (addresses.isEmpty()) {
            throw CtlException.error(CtlException.DATA_ERROR, "Hostname does not resolve to an " + family + " address");
        }
        invocation.printResult(
                String.join("\n", addresses),
                HealthVerbs.okResult(invocation)
                        .put("hostname", invocation.argument(0))
                        .put("address_family", family)
                        .set("addresses", ValueFormatter.toNode(addresses)));
    }
}
