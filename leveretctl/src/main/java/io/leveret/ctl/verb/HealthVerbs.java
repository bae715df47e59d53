package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Health checks for monitoring, and commands that show a node's ports and memory. */
final class HealthVerbs {

    private HealthVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "check_if_node_is_mirror_sync_critical",
                        Group.MONITORING,
                        "Health check that exits with a non-zero code if a mirrored queue would be left without a mirror in sync",
                        HealthVerbs::checkMirrors),
                Verb.of(
                        "check_if_node_is_quorum_critical",
                        Group.MONITORING,
                        "Health check that exits with a non-zero code if the cluster or a queue would lose its quorum without the node",
                        HealthVerbs::checkQuorum),
                Verb.of(
                                "check_port_listener",
                                Group.MONITORING,
                                "Health check that a listener is active on a port",
                                HealthVerbs::checkPort)
                        .withArguments("<port>"),
                Verb.of(
                                "check_protocol_listener",
                                Group.MONITORING,
                                "Health check that a listener is active for a protocol",
                                HealthVerbs::checkProtocol)
                        .withArguments("<protocol>"),
                Verb.of(
                        "check_running",
                        Group.MONITORING,
                        "Health check that the broker is running",
                        HealthVerbs::checkRunning),
                Verb.of(
                        "check_virtual_hosts",
                        Group.MONITORING,
                        "Health check that every vhost runs on the node",
                        call -> passed(
                                call,
                                "Checking if all vhosts are running on node " + call.node() + " ...",
                                "Node " + call.node() + " reported all vhosts as running")),
                Verb.of("is_booting", Group.MONITORING, "Checks whether the broker is booting", HealthVerbs::isBooting),
                Verb.of("is_running", Group.MONITORING, "Checks whether the broker is running", HealthVerbs::isRunning),
                Verb.of("listeners", Group.MONITORING, "Lists the listeners of the node", HealthVerbs::listeners),
                Verb.of(
                                "memory_breakdown",
                                Group.MONITORING,
                                "Displays the node's memory use by category",
                                HealthVerbs::memory)
                        .withOptions(MemoryUnit.OPTION),
                Verb.of(
                        "server_version",
                        Group.MONITORING,
                        "Displays the RabbitMQ version that the node is compatible with",
                        HealthVerbs::version));
    }

    static ObjectNode result(Invocation call) {
        return ValueFormatter.NODES.objectNode().put("result", "ok").put("node", call.node());
    }

    static void passed(Invocation call, String doing, String sentence) {
        call.client().get("/node");
        call.say(doing);
        call.tell(sentence, ValueFormatter.NODES.objectNode().put("result", "ok"));
    }

    static NodeResponse check(Invocation call, String... path) {
        List<String> segments = new ArrayList<>(List.of("health", "checks"));
        segments.addAll(List.of(path));
        NodeResponse answer = call.client().ask("GET", PercentEncoding.path(segments.toArray(String[]::new)), null);
        return answer.status() == 503 && answer.body().has("status") ? answer : ControlClient.accepted(answer);
    }

    // ---- queues

    private static void checkMirrors(Invocation call) {
        NodeResponse answer = check(call, "node-is-mirror-sync-critical");
        call.say("Checking if node " + call.node() + " is critical for data safety of any classic mirrored queues ...");
        if (answer.isOk()) {
            call.tell(
                    "Node " + call.node() + " reported no classic mirrored queues without online synchronised mirrors",
                    ValueFormatter.NODES.objectNode().put("result", "ok"));
            return;
        }
        throw critical(
                call,
                answer,
                "local classic mirrored queues without online synchronised mirrors",
                "would lose its only synchronised replica (master) if node " + call.node() + " is stopped");
    }

    private static void checkQuorum(Invocation call) {
        NodeResponse answer = check(call, "node-is-quorum-critical");
        call.say("Checking if node " + call.node() + " is critical for quorum of any queues/streams ...");
        if (!answer.isOk()) {
            throw critical(
                    call,
                    answer,
                    "local queues with minimum online quorum",
                    "will become unavailable if node " + call.node() + " stops");
        }
        call.tell(
                "Node " + call.node() + " reported no quorum queues with minimum quorum",
                ValueFormatter.NODES.objectNode().put("result", "ok"));
    }

    /** Why a check has failed, and for which queues. */
    static String finding(NodeResponse answer) {
        return answer.reason() + "."
                + SafetyVerbs.networkProblems(answer.body()).stream()
                        .map(line -> "\n" + line)
                        .collect(Collectors.joining())
                + answer.body().path("queues").values().stream()
                        .map(queue -> "\n" + readable(queue))
                        .collect(Collectors.joining());
    }

    /** A line for each queue. Without queues, or with network problems, the cluster itself is at risk. */
    private static CtlException critical(Invocation call, NodeResponse answer, String finding, String consequence) {
        JsonNode queues = answer.body().path("queues");
        ObjectNode findings = ValueFormatter.NODES.objectNode();
        List<String> problems = SafetyVerbs.networkProblems(answer.body());
        boolean isAboutCluster = queues.isEmpty() || !problems.isEmpty();
        if (!problems.isEmpty()) {
            findings.set("network_problems", ValueFormatter.of(problems));
        }
        findings.put("message", isAboutCluster ? answer.reason() : "Node " + call.node() + " reported " + finding)
                .putArray("queues")
                .addAll(queues.values());
        return call.failedCheck(
                isAboutCluster
                        ? "Error:\n" + finding(answer)
                        : queues.values().stream()
                                .map(queue -> readable(queue) + " " + consequence)
                                .collect(Collectors.joining("\n")),
                findings);
    }

    /** Nodes before 1.0.0 give no {@code readable_name}. */
    static String readable(JsonNode queue) {
        return "queue '" + queue.path("name").asString("") + "' in vhost '"
                + queue.path("vhost").asString("") + "'";
    }

    // ---- ports

    static List<JsonNode> ownListeners(Invocation call) {
        return call.client().get("/node/listeners").values().stream()
                .sorted(Comparator.comparingInt(each -> each.path("port").asInt(0)))
                .toList();
    }

    private static void listeners(Invocation call) {
        List<JsonNode> listeners = ownListeners(call);
        call.say("Asking node " + call.node() + " to report its protocol listeners ...");
        if (call.isJson()) {
            ObjectNode object = result(call);
            var list = object.putArray("listeners");
            listeners.forEach(each -> list.add(ListenerFormatter.json(each)));
            call.print(object);
            return;
        }
        listeners.forEach(each -> call.print(ListenerFormatter.text("Interface", each)));
    }

    private static void checkPort(Invocation call) {
        String port = call.argument(0);
        if (!port.matches("\\+?[0-9]+")) {
            throw UsageException.badArgument("Argument must be a positive integer");
        }
        NodeResponse answer = check(call, "port-listener", port);
        call.say("Asking node " + call.node() + " if there's an active listener on port " + port + " ...");
        if (!answer.isOk()) {
            throw call.failedCheck(
                    "No listener for port " + port + " is active on node " + call.node()
                            + ". Found listeners that use the following ports: "
                            + words(answer.body().path("ports")),
                    result(call).put("missing", port).set("ports", answer.body().path("ports")));
        }
        call.tell(
                "A listener for port " + port + " is running on node " + call.node() + ".",
                result(call).put("port", port));
    }

    private static void checkProtocol(Invocation call) {
        String protocol = call.argument(0);
        NodeResponse answer = check(call, "protocol-listener", protocol);
        call.say("Asking node " + call.node() + " if there's an active listener for protocol " + protocol + " ...");
        if (!answer.isOk()) {
            throw call.failedCheck(
                    "Error:\nNo listener for protocol " + protocol + " is active on node " + call.node()
                            + ". Found listeners for the following protocols: "
                            + words(answer.body().path("protocols")),
                    result(call)
                            .put("missing", protocol)
                            .set("protocols", answer.body().path("protocols")));
        }
        call.tell(
                "A listener for protocol " + protocol + " is running on node " + call.node() + ".",
                result(call).put("protocol", protocol));
    }

    private static String words(JsonNode list) {
        return list.values().stream().map(ValueFormatter::plain).distinct().collect(Collectors.joining(", "));
    }

    // ---- the broker

    static String state(Invocation call) {
        return call.client().get("/node/process").path("state").asString("");
    }

    private static String running(Invocation call) {
        return "RabbitMQ on node " + call.node() + " is fully booted and running";
    }

    private static void checkRunning(Invocation call) {
        call.say("Checking if RabbitMQ is running on node " + call.node() + " ...");
        String state = state(call);
        if (!state.equals("running")) {
            throw CtlException.error(CtlException.UNAVAILABLE, notRunning(call, state));
        }
        call.tell(running(call), ValueFormatter.NODES.objectNode().put("message", running(call)));
    }

    private static String notRunning(Invocation call, String state) {
        return "RabbitMQ on node " + call.node()
                + (state.equals("starting")
                        ? " is booting up"
                        : " is not running or has not fully booted yet (check with is_booting)");
    }

    private static void isRunning(Invocation call) {
        call.say("Asking node " + call.node() + " for its status ...");
        String state = state(call);
        boolean isRunning = state.equals("running");
        String sentence = isRunning ? running(call) : notRunning(call, state);
        call.tell(
                sentence,
                ValueFormatter.NODES.objectNode().put("result", isRunning).put("message", sentence));
    }

    private static void isBooting(Invocation call) {
        call.say("Asking node " + call.node() + " for its boot status ...");
        boolean isBooting = state(call).equals("starting");
        String sentence = "RabbitMQ on node " + call.node()
                + (isBooting
                        ? " is booting"
                        : " is fully booted (check with is_running), stopped or has not started booting yet");
        call.tell(
                sentence,
                ValueFormatter.NODES.objectNode().put("result", isBooting).put("message", sentence));
    }

    private static void version(Invocation call) {
        JsonNode overview = call.client().get("/overview");
        call.say("Asking node " + call.node() + " for its RabbitMQ version...");
        String version = overview.path("rabbitmq_version").asString("");
        call.tell(version, result(call).put("value", version));
    }

    private static void memory(Invocation call) {
        JsonNode memory =
                call.client().get(PercentEncoding.path("nodes", call.node())).path("memory");
        call.say("Reporting memory breakdown on node " + call.node() + "...");
        double total = Math.max(1, memory.path("total").path("rss").asDouble(1));
        List<Map.Entry<String, JsonNode>> parts = memory.properties().stream()
                .filter(part -> part.getValue().isNumber())
                .sorted(Comparator.comparingDouble((Map.Entry<String, JsonNode> part) ->
                                part.getValue().doubleValue())
                        .reversed())
                .toList();
        ObjectNode object = ValueFormatter.NODES.objectNode();
        for (Map.Entry<String, JsonNode> part : parts) {
            long bytes = part.getValue().longValue();
            double percent = Math.round(bytes / total * 10_000) / 100.0;
            object.putObject(part.getKey()).put("bytes", bytes).put("percentage", percent);
            if (!call.isJson()) {
                call.print(part.getKey() + ": " + MemoryUnit.of(call).format(part.getValue()) + " (" + percent + "%)");
            }
        }
        if (call.isJson()) {
            call.print(object);
        }
    }
}
