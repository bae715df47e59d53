package io.leveret.ctl.verb;

import io.leveret.ctl.client.ClusterSecret;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.control.ControlSignature;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Commands that show how a node was started, and the network of its machine. */
final class MachineVerbs {

    private MachineVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "command_line_arguments",
                        Group.RUNTIME,
                        "Lists the JVM arguments of the node",
                        MachineVerbs::arguments),
                Verb.of(
                        "os_env",
                        Group.RUNTIME,
                        "Lists the node's Leveret and RabbitMQ environment variables, without secrets",
                        MachineVerbs::variables),
                Verb.of(
                                "list_network_interfaces",
                                Group.RUNTIME,
                                "Lists the network interfaces of the node",
                                MachineVerbs::interfaces)
                        .withOptions(Option.ignored("--offline", "")),
                Verb.of(
                                "resolver_info",
                                Group.RUNTIME,
                                "Shows how the node resolves host names",
                                MachineVerbs::resolver)
                        .withOptions(Option.ignored("--offline", "")),
                Verb.of(
                        "erlang_cookie_sources",
                        Group.RUNTIME,
                        "Displays where the CLI finds the cluster secret",
                        MachineVerbs::secretSource),
                Verb.of(
                        "erlang_cookie_hash",
                        Group.RUNTIME,
                        "Prints a hash of the cluster secret, to compare it between machines",
                        MachineVerbs::secretHash));
    }

    private static void arguments(Invocation call) {
        JsonNode arguments = call.client().get("/node/runtime").path("arguments");
        call.say("Command line arguments of node " + call.node() + " ...");
        call.tell(arguments.values().stream().map(ValueFormatter::plain).collect(Collectors.joining("\n")), arguments);
    }

    private static void variables(Invocation call) {
        JsonNode variables = call.client().get("/node/runtime").path("variables");
        call.say("Listing RabbitMQ-specific environment variables defined on node " + call.node() + "...");
        call.tell(lines(variables, "="), variables);
    }

    private static void interfaces(Invocation call) {
        JsonNode all = call.client().get("/node/interfaces");
        call.say("Asking node " + call.node() + " to report its network interfaces ...");
        call.tell(
                all.properties().stream()
                        .map(each -> "Interface " + each.getKey() + "\n\n" + lines(each.getValue(), ": "))
                        .collect(Collectors.joining("\n\n")),
                all);
    }

    private static void resolver(Invocation call) {
        JsonNode resolver = call.client().get("/node/resolver");
        call.say("Asking node " + call.node() + " for its effective hostname resolver configuration...");
        call.tell(lines(resolver, ": "), resolver);
    }

    /** A line for each member of an object, or for each element if the member is a list. */
    private static String lines(JsonNode object, String separator) {
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            Iterable<JsonNode> values = member.getValue().isArray() ? member.getValue() : List.of(member.getValue());
            values.forEach(each -> lines.add(member.getKey() + separator + ValueFormatter.plain(each)));
        }
        return String.join("\n", lines);
    }

    private static void secretSource(Invocation call) {
        String source = new ClusterSecret(call.environment(), call.options()).source();
        call.tell(
                "The cluster secret comes from " + source,
                ValueFormatter.NODES.objectNode().put("source", source));
    }

    /** Asks no node, because one with another secret would not answer. */
    private static void secretHash(Invocation call) {
        // The plain hash of a long secret is its key for HMAC, so that must not be shown.
        String marked = "fingerprint of " + new ClusterSecret(call.environment(), call.options()).read();
        String hash = ControlSignature.digest(marked.getBytes(StandardCharsets.UTF_8));
        call.say("Hash of the cluster secret that this CLI uses ...");
        call.tell(hash, ValueFormatter.NODES.objectNode().put("result", "ok").put("value", hash));
    }
}
