package io.leveret.ctl.verb.health;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.definition.VhostVerbs;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.HealthOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ProcessOperations;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Health checks for monitoring, and commands that show a node's ports and memory. */
public final class HealthVerbs {

    private HealthVerbs() {}

    public static List<Verb> all() {
        return Stream.concat(checks().stream(), reports().stream()).toList();
    }

    private static List<Verb> checks() {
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
                                "check_for_quorum_queues_without_an_elected_leader",
                                Group.MONITORING,
                                "Health check that the quorum queues whose names match have a responding leader",
                                HealthVerbs::checkQuorumLeaders)
                        .withArguments("<pattern>")
                        .withOptions(Option.VHOST, Option.flag("--across-all-vhosts", "Checks all virtual hosts")),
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
                        call -> requirePassed(
                                call,
                                "Checking if all vhosts are running on node " + call.node() + " ...",
                                "Node " + call.node() + " reported all vhosts as running",
                                HealthOperations.VHOSTS.at())),
                Verb.of(
                        "check_if_metadata_store_is_initialized",
                        Group.MONITORING,
                        "Health check that the node has the cluster's metadata",
                        call -> checkMetadata(call, HealthOperations.METADATA.at())),
                Verb.of(
                        "check_if_metadata_store_is_initialized_with_data",
                        Group.MONITORING,
                        "Health check that the node has the cluster's metadata, with at least one vhost",
                        call -> checkMetadata(call, HealthOperations.METADATA_WITH_DATA.at())));
    }

    private static List<Verb> reports() {
        return List.of(
                Verb.of(
                        "is_booting",
                        Group.MONITORING,
                        "Checks whether the broker is booting",
                        HealthVerbs::printIsBooting),
                Verb.of(
                        "is_running",
                        Group.MONITORING,
                        "Checks whether the broker is running",
                        HealthVerbs::printIsRunning),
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

    public static void printPassed(Invocation call, String progress, String message) {
        call.announce(progress);
        call.printResult(message, ValueFormatter.newObject().put("result", "ok"));
    }

    /** Runs a check, and fails with its reason unless it passes. */
    public static void requirePassed(Invocation call, String progress, String message, Call<?> check) {
        Response response = runCheck(call, check);
        call.printInfo(progress);
        if (!response.isOk()) {
            ObjectNode findings = ValueFormatter.newObject().put("message", response.reason());
            response.body().properties().forEach(field -> findings.set(field.getKey(), field.getValue()));
            throw call.checkFailure("Error:\n" + response.reason(), findings);
        }
        call.printResult(message, ValueFormatter.newObject().put("result", "ok"));
    }

    private static void checkMetadata(Invocation call, Call<?> check) {
        requirePassed(
                call,
                "Checking if metadata store on node " + call.node() + " has finished initializing ...",
                "Metadata store on node " + call.node() + " has completed its initialization",
                check);
    }

    /** Returns the result of a check, passed or failed, and throws if the node cannot run it. */
    public static Response runCheck(Invocation call, Call<?> check) {
        Response response = call.request(check);
        if (response.status() != 503 || !response.body().has("status")) {
            response.bodyOrThrow();
        }
        return response;
    }

    // ---- queues

    private static void checkMirrors(Invocation call) {
        Response response = runCheck(call, HealthOperations.MIRROR_SYNC_CRITICAL.at());
        call.printInfo(
                "Checking if node " + call.node() + " is critical for data safety of any classic mirrored queues ...");
        if (response.isOk()) {
            call.printResult(
                    "Node " + call.node() + " reported no classic mirrored queues without online synchronised mirrors",
                    ValueFormatter.newObject().put("result", "ok"));
            return;
        }
        throw criticalFailure(
                call,
                response,
                "local classic mirrored queues without online synchronised mirrors",
                "would lose its only synchronised replica (master) if node " + call.node() + " is stopped");
    }

    private static void checkQuorum(Invocation call) {
        Response response = runCheck(call, HealthOperations.QUORUM_CRITICAL.at());
        call.printInfo("Checking if node " + call.node() + " is critical for quorum of any queues/streams ...");
        if (!response.isOk()) {
            throw criticalFailure(
                    call,
                    response,
                    "local queues with minimum online quorum",
                    "will become unavailable if node " + call.node() + " stops");
        }
        call.printResult(
                "Node " + call.node() + " reported no quorum queues with minimum quorum",
                ValueFormatter.newObject().put("result", "ok"));
    }

    private static void checkQuorumLeaders(Invocation call) {
        boolean isAll = call.has("across-all-vhosts");
        if (!isAll) {
            VhostVerbs.checkExists(call);
        }
        Call<?> check = HealthOperations.QUORUM_LEADERS.at().with("pattern", call.arg(0));
        Response response = runCheck(call, isAll ? check : check.with("vhost", call.vhost()));
        call.printInfo("Checking leader replicas of quorum queues matching '" + call.arg(0) + "' in "
                + (isAll ? "all vhosts" : "vhost " + call.vhost()) + " ...");
        if (!response.isOk()) {
            throw criticalFailure(
                    call,
                    response,
                    "quorum queues without a responding leader",
                    "does not have an elected leader replica or the replica was unresponsive");
        }
        String message = "Node " + call.node() + " reported all quorum queues as having responsive leader replicas";
        call.printResult(
                message, ValueFormatter.newObject().put("message", message).put("result", "ok"));
    }

    /** Describes why a check failed, and lists the affected queues. */
    public static String describeFailure(Response response) {
        return response.reason() + "."
                + SafetyVerbs.networkProblems(response.body()).stream()
                        .map(line -> "\n" + line)
                        .collect(Collectors.joining())
                + response.body().path("queues").values().stream()
                        .map(queue -> "\n" + describeQueue(queue))
                        .collect(Collectors.joining());
    }

    /** Builds the error for a failed check: one line per affected queue, or the reason if the cluster is at risk. */
    private static CtlException criticalFailure(
            Invocation call, Response response, String finding, String consequence) {
        JsonNode queues = response.body().path("queues");
        ObjectNode findings = ValueFormatter.newObject();
        List<String> problems = SafetyVerbs.networkProblems(response.body());
        boolean isClusterAtRisk = queues.isEmpty() || !problems.isEmpty();
        if (!problems.isEmpty()) {
            findings.set("network_problems", ValueFormatter.toNode(problems));
        }
        findings.put("message", isClusterAtRisk ? response.reason() : "Node " + call.node() + " reported " + finding)
                .putArray("queues")
                .addAll(queues.values());
        return call.checkFailure(
                isClusterAtRisk
                        ? "Error:\n" + describeFailure(response)
                        : queues.values().stream()
                                .map(queue -> describeQueue(queue) + " " + consequence)
                                .collect(Collectors.joining("\n")),
                findings);
    }

    /** Formats a queue's name and vhost. Nodes before 1.0.0 do not return the equivalent {@code readable_name}. */
    public static String describeQueue(JsonNode queue) {
        return "queue '" + queue.path("name").asString("") + "' in vhost '"
                + queue.path("vhost").asString("") + "'";
    }

    // ---- ports

    static List<JsonNode> fetchListeners(Invocation call) {
        return call.send(LocalOperations.LISTENERS.at()).values().stream()
                .sorted(Comparator.comparingInt(
                        listener -> listener.path("port").asInt(0)))
                .toList();
    }

    private static void listeners(Invocation call) {
        List<JsonNode> listeners = fetchListeners(call);
        call.printInfo("Asking node " + call.node() + " to report its protocol listeners ...");
        if (call.isJson()) {
            ObjectNode json = call.okResult();
            var list = json.putArray("listeners");
            listeners.forEach(listener -> list.add(ListenerFormatter.json(listener)));
            call.print(json);
            return;
        }
        listeners.forEach(listener -> call.print(ListenerFormatter.text("Interface", listener)));
    }

    private static void checkPort(Invocation call) {
        String port = call.arg(0);
        if (!port.matches("\\+?[0-9]+")) {
            throw UsageException.badArgument("Argument must be a positive integer");
        }
        Response response = runCheck(call, HealthOperations.PORT.at(port));
        call.printInfo("Asking node " + call.node() + " if there's an active listener on port " + port + " ...");
        if (!response.isOk()) {
            throw call.checkFailure(
                    "No listener for port " + port + " is active on node " + call.node()
                            + ". Found listeners that use the following ports: "
                            + joinValues(response.body().path("ports")),
                    call.okResult()
                            .put("missing", port)
                            .set("ports", response.body().path("ports")));
        }
        call.printResult(
                "A listener for port " + port + " is running on node " + call.node() + ".",
                call.okResult().put("port", port));
    }

    private static void checkProtocol(Invocation call) {
        String protocol = call.arg(0);
        Response response = runCheck(call, HealthOperations.PROTOCOL.at(protocol));
        call.printInfo(
                "Asking node " + call.node() + " if there's an active listener for protocol " + protocol + " ...");
        if (!response.isOk()) {
            throw call.checkFailure(
                    "Error:\nNo listener for protocol " + protocol + " is active on node " + call.node()
                            + ". Found listeners for the following protocols: "
                            + joinValues(response.body().path("protocols")),
                    call.okResult()
                            .put("missing", protocol)
                            .set("protocols", response.body().path("protocols")));
        }
        call.printResult(
                "A listener for protocol " + protocol + " is running on node " + call.node() + ".",
                call.okResult().put("protocol", protocol));
    }

    private static String joinValues(JsonNode list) {
        return list.values().stream()
                .map(ValueFormatter::toPlainText)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    // ---- the broker

    public static String fetchState(Invocation call) {
        return call.send(ProcessOperations.STATE.at()).path("state").asString("");
    }

    private static String runningMessage(Invocation call) {
        return "RabbitMQ on node " + call.node() + " is fully booted and running";
    }

    private static void checkRunning(Invocation call) {
        call.printInfo("Checking if RabbitMQ is running on node " + call.node() + " ...");
        String state = fetchState(call);
        if (!state.equals("running")) {
            throw CtlException.error(CtlException.UNAVAILABLE, notRunningMessage(call, state));
        }
        call.printResult(runningMessage(call), ValueFormatter.newObject().put("message", runningMessage(call)));
    }

    private static String notRunningMessage(Invocation call, String state) {
        return "RabbitMQ on node " + call.node()
                + (state.equals("starting")
                        ? " is booting up"
                        : " is not running or has not fully booted yet (check with is_booting)");
    }

    private static void printIsRunning(Invocation call) {
        call.printInfo("Asking node " + call.node() + " for its status ...");
        String state = fetchState(call);
        boolean isRunning = state.equals("running");
        String message = isRunning ? runningMessage(call) : notRunningMessage(call, state);
        call.printResult(
                message, ValueFormatter.newObject().put("result", isRunning).put("message", message));
    }

    private static void printIsBooting(Invocation call) {
        call.printInfo("Asking node " + call.node() + " for its boot status ...");
        boolean isBooting = fetchState(call).equals("starting");
        String message = "RabbitMQ on node " + call.node()
                + (isBooting
                        ? " is booting"
                        : " is fully booted (check with is_running), stopped or has not started booting yet");
        call.printResult(
                message, ValueFormatter.newObject().put("result", isBooting).put("message", message));
    }

    private static void version(Invocation call) {
        JsonNode overview = call.send(ClusterOperations.OVERVIEW.at());
        call.printInfo("Asking node " + call.node() + " for its RabbitMQ version...");
        String version = overview.path("rabbitmq_version").asString("");
        call.printResult(version, call.okResult().put("value", version));
    }

    private static void memory(Invocation call) {
        JsonNode memory = call.send(NodeOperations.GET.at(call.node())).path("memory");
        call.printInfo("Reporting memory breakdown on node " + call.node() + "...");
        double total = Math.max(1, memory.path("total").path("rss").asDouble(1));
        List<Map.Entry<String, JsonNode>> categories = memory.properties().stream()
                .filter(category -> category.getValue().isNumber())
                .sorted(Comparator.comparingDouble((Map.Entry<String, JsonNode> category) ->
                                category.getValue().doubleValue())
                        .reversed())
                .toList();
        ObjectNode json = ValueFormatter.newObject();
        for (Map.Entry<String, JsonNode> category : categories) {
            long bytes = category.getValue().longValue();
            double percent = Math.round(bytes / total * 10_000) / 100.0;
            json.putObject(category.getKey()).put("bytes", bytes).put("percentage", percent);
            if (!call.isJson()) {
                call.print(category.getKey() + ": " + MemoryUnit.of(call).format(category.getValue()) + " (" + percent
                        + "%)");
            }
        }
        if (call.isJson()) {
            call.print(json);
        }
    }
}
