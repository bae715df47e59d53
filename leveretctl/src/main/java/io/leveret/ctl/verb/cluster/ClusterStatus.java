package io.leveret.ctl.verb.cluster;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.verb.health.AlarmFormatter;
import io.leveret.ctl.verb.health.ListenerFormatter;
import io.leveret.ctl.verb.health.SafetyVerbs;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.ClockOffsets;
import io.leveret.model.view.BrokenLink;
import io.leveret.model.view.UnreachablePorts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Implements the {@code cluster_status} command. */
final class ClusterStatus {
    /** Node states in which only the list of cluster members is available, not the full status. */
    private static final Set<String> NOT_SERVING_STATES = Set.of("starting", "waiting", "leaving");

    private static final String PORTS_HEADING = "Unreachable inter-node ports";

    private final Invocation call;
    private final JsonNode nodes;
    private final JsonNode overview;
    private final JsonNode features;
    private final JsonNode members;

    /** The inter-node ports that cannot be reached. Null if the node is older than release 1.1.0. */
    private final @Nullable JsonNode unreachablePorts;
    /** The queues that may lack messages which only an absent node has. Null if the node is older than 1.1.0. */
    private final @Nullable JsonNode incompleteQueues;

    /** Null if the node did not list its queues. */
    private final @Nullable QueueStatus queues;

    private ClusterStatus(Invocation call) {
        this.call = call;
        this.nodes = call.send(NodeOperations.LIST.at());
        this.overview = call.send(ClusterOperations.OVERVIEW.at());
        this.features = call.send(ClusterOperations.LIST_FEATURES.at());
        // Older releases lack these operations.
        this.members = call.request(ClusterOperations.MEMBERS.at()).bodyOrEmpty();
        this.unreachablePorts =
                call.request(ProcessOperations.CHECK_ALL_PORTS.at()).bodyOrNull();
        this.incompleteQueues =
                call.request(ClusterOperations.INCOMPLETE_QUEUES.at()).bodyOrNull();
        JsonNode groups = call.request(QueueOperations.GROUPS.at()).bodyOrNull();
        this.queues = groups == null ? null : new QueueStatus(groups);
    }

    static void print(Invocation call) {
        if (call.formatter().equals("csv")) {
            throw new UsageException("Error (argument validation): this command does not support csv");
        }
        String state = call.client().state();
        if (NOT_SERVING_STATES.contains(state)) {
            JsonNode members = call.request(ClusterOperations.MEMBERS.at()).bodyOrEmpty();
            JsonNode unreachablePorts =
                    call.request(ProcessOperations.CHECK_ALL_PORTS.at()).bodyOrNull();
            if (call.isJson()) {
                call.print(
                        ValueFormatter.newObject().set("members", members).set("unreachable_ports", unreachablePorts));
            } else {
                String ports = portLines(unreachablePorts);
                call.print(memberLines(members) + (ports.isEmpty() ? "" : "\n\n" + PORTS_HEADING + "\n\n" + ports));
            }
            // Exit with an error, because scripts wait for a node by retrying this command until it succeeds.
            throw CtlException.error(
                    CtlException.USAGE, "node " + call.node() + " does not serve clients: it is " + state);
        }
        ClusterStatus status = new ClusterStatus(call);
        if (call.isJson()) {
            call.print(status.json().put("state", state));
        } else {
            status.printText(state);
        }
    }

    private static String portLines(@Nullable JsonNode unreachablePorts) {
        return unreachablePorts == null
                ? ""
                : unreachablePorts.values().stream()
                        .map(ports -> ControlClient.JSON
                                .treeToValue(ports, UnreachablePorts.class)
                                .describe())
                        .collect(joiningLines());
    }

    private static String memberLines(JsonNode members) {
        return members.isEmpty()
                ? "(this node runs an earlier release, which does not report its members)"
                : members.values().stream().map(ClusterStatus::memberLine).collect(joiningLines());
    }

    private static String memberLine(JsonNode member) {
        StringBuilder line = new StringBuilder("Node: " + name(member));
        for (String key : List.of("state", "role", "raft", "version", "boot")) {
            line.append(", ")
                    .append(key)
                    .append(": ")
                    .append(member.hasNonNull(key) ? member.path(key).asString() : "unknown");
        }
        member.path("waits_for").forEach(item -> line.append("\n  waits for ").append(item.asString("")));
        JsonNode setAside = member.path("set_aside");
        JsonNode listed = setAside.path("first");
        listed.forEach(item -> line.append("\n  has set aside ").append(SetAsideVerbs.describe(item)));
        int omitted = setAside.path("queues").asInt(0) - listed.size();
        if (omitted > 0) {
            line.append("\n  and messages of ").append(omitted).append(" more queues: see list_set_aside");
        }
        if (!listed.isEmpty()) {
            line.append("\n  ").append(SetAsideVerbs.advice(name(member)));
        }
        return line.toString();
    }

    private Optional<JsonNode> member(JsonNode node) {
        return select(members, member -> name(member).equals(name(node))).stream()
                .findFirst();
    }

    private String maintenance(JsonNode node) {
        return member(node)
                        .filter(member -> member.path("drained").asBoolean(false))
                        .isPresent()
                ? "marked for maintenance"
                : "not under maintenance";
    }

    private List<JsonNode> runningNodes() {
        return select(nodes, ClusterStatus::isRunning);
    }

    private static boolean isRunning(JsonNode node) {
        return node.path("running").asBoolean(false);
    }

    private static List<JsonNode> select(JsonNode array, Predicate<JsonNode> filter) {
        return StreamSupport.stream(array.spliterator(), false).filter(filter).toList();
    }

    private static String name(JsonNode node) {
        return node.path("name").asString("");
    }

    private void printText(String state) {
        call.printInfo("Cluster status of node " + call.node() + " ...");
        NodeStatus.warnIfPaused(call, state);
        printSection(
                "Basics",
                "Cluster name: " + overview.path("cluster_name").asString("")
                        + "\nTotal CPU cores available cluster-wide: "
                        + cores().values().stream().mapToInt(JsonNode::asInt).sum());
        printSection(
                "Disk Nodes",
                select(nodes, node -> true).stream().map(ClusterStatus::name).collect(joiningLines()));
        printSection(
                "Running Nodes",
                runningNodes().stream().map(ClusterStatus::name).collect(joiningLines()));
        printSection(
                "Versions",
                runningNodes().stream()
                        .map(node -> name(node) + ": RabbitMQ "
                                + overview.path("rabbitmq_version").asString("") + " on "
                                + runtime(node))
                        .collect(joiningLines()));
        printSection(
                "CPU Cores",
                cores().properties().stream()
                        .map(node -> "Node: " + node.getKey() + ", available CPU cores: " + node.getValue())
                        .collect(joiningLines()));
        printSection(
                "Maintenance status",
                runningNodes().stream()
                        .map(node -> "Node: " + name(node) + ", status: " + maintenance(node))
                        .collect(joiningLines()));
        printSection("Alarms", AlarmFormatter.text(nodes));
        String partitions = partitions();
        printSection("Network Partitions", partitions.isEmpty() ? "(none)" : partitions + "\n" + BrokenLink.ADVICE);
        printSection("Listeners", call.isTerminal() ? summarizeListeners() : listenerLines());
        printSection("Members", memberLines(members));
        ToleranceStatus.describe(members).ifPresent(text -> printSection("Failure tolerance", text));
        if (ClockOffsets.skewMillis(clockOffsets().values()) >= ClockOffsets.WARNING_MILLIS) {
            printSection("Clock skew", clockLines());
        }
        if (!zones().isEmpty()) {
            printSection("Zones", zoneLines());
        }
        if (unreachablePorts != null && !unreachablePorts.isEmpty()) {
            printSection(PORTS_HEADING, portLines(unreachablePorts));
        }
        if (incompleteQueues != null && !incompleteQueues.isEmpty()) {
            printSection("Incomplete queues", SafetyVerbs.formatIncompleteQueues(incompleteQueues));
        }
        printQueues();
        printFeatures();
    }

    private void printFeatures() {
        call.print("Feature flags\n");
        if (call.isTerminal()) {
            call.print(summarizeFeatures());
        } else {
            features.forEach(flag -> call.print(
                    "Flag: " + name(flag) + ", state: " + flag.path("state").asString("")));
        }
    }

    private String listenerLines() {
        return overview.path("listeners").values().stream()
                .map(listener -> "Node: " + listener.path("node").asString("") + ", "
                        + ListenerFormatter.text("interface", listener))
                .collect(joiningLines());
    }

    /** One line per node, so that alarms and partitions stay on the screen. */
    private String summarizeListeners() {
        Map<String, String> byNode = new TreeMap<>();
        for (JsonNode listener : overview.path("listeners")) {
            String port = listener.path("protocol").asString("") + " " + listener.path("port");
            byNode.merge(listener.path("node").asString(""), port, (ports, next) -> ports + ", " + next);
        }
        return byNode.entrySet().stream()
                .map(node -> "Node: " + node.getKey() + ", " + node.getValue())
                .collect(joiningLines());
    }

    /** One line, so that the sections above it stay on the screen. */
    private String summarizeFeatures() {
        int enabled = select(features, flag -> flag.path("state").asString("").equals("enabled"))
                .size();
        return enabled + " of " + features.size() + " are enabled. list_feature_flags lists them.";
    }

    private void printQueues() {
        if (queues == null) {
            return;
        }
        queues.describeDownQueues().ifPresent(text -> printSection("Queues that are down", text));
        boolean isReady = partitions().isEmpty()
                && nodes.values().stream()
                        .allMatch(node ->
                                isRunning(node) && !node.path("being_drained").asBoolean(false));
        if (isReady) {
            queues.suggestRebalance().ifPresent(text -> printSection("Queue leaders", text));
        }
    }

    /** Returns the number of processors of each node that responded. */
    private ObjectNode cores() {
        ObjectNode cores = ValueFormatter.newObject();
        select(nodes, node -> node.has("processors")).forEach(node -> cores.set(name(node), node.path("processors")));
        return cores;
    }

    private Map<String, Long> clockOffsets() {
        Map<String, Long> offsets = new TreeMap<>();
        select(nodes, node -> node.hasNonNull("clock_offset_ms"))
                .forEach(node ->
                        offsets.put(name(node), node.path("clock_offset_ms").asLong()));
        return offsets;
    }

    private String clockLines() {
        return clockOffsets().entrySet().stream()
                        .map(node ->
                                "Node: " + node.getKey() + ", clock offset: " + ClockOffsets.format(node.getValue()))
                        .collect(joiningLines())
                + "\n" + ClockOffsets.ADVICE;
    }

    /** Returns the node names, grouped by zone. */
    private Map<String, List<String>> zones() {
        return select(nodes, node -> node.hasNonNull("zone")).stream()
                .collect(Collectors.groupingBy(
                        node -> node.path("zone").asString(),
                        TreeMap::new,
                        Collectors.mapping(ClusterStatus::name, Collectors.toList())));
    }

    private String zoneLines() {
        String unzoned = select(nodes, node -> !node.hasNonNull("zone")).stream()
                .map(ClusterStatus::name)
                .collect(Collectors.joining(", "));
        return zones().entrySet().stream()
                        .map(zone -> "Zone: " + zone.getKey() + ", nodes: " + String.join(", ", zone.getValue()))
                        .collect(joiningLines())
                + (unzoned.isEmpty() ? "" : "\nWithout a zone: " + unzoned);
    }

    private String runtime(JsonNode node) {
        return "Leveret " + member(node).orElse(node).path("version").asString("");
    }

    private String partitions() {
        return select(nodes, node -> !node.path("partitions").isEmpty()).stream()
                .map(node -> "Node " + name(node) + " cannot communicate with "
                        + node.path("partitions").values().stream()
                                .map(peer -> peer.asString(""))
                                .collect(Collectors.joining(", ")))
                .collect(joiningLines());
    }

    private static Collector<CharSequence, ?, String> joiningLines() {
        return Collectors.joining("\n");
    }

    private void printSection(String heading, String text) {
        call.print(heading + "\n\n" + text + "\n");
    }

    private ObjectNode json() {
        ObjectNode json = ValueFormatter.newObject();
        json.set("alarms", AlarmFormatter.json(nodes));
        json.set("clock_offsets_ms", ControlClient.JSON.valueToTree(clockOffsets()));
        json.set("cluster_name", overview.path("cluster_name"));
        json.set(
                "disk_nodes",
                ValueFormatter.toNode(select(nodes, node -> true).stream()
                        .map(ClusterStatus::name)
                        .toList()));
        json.set("cpu_cores", cores());
        json.set("down_queues", queues == null ? null : ControlClient.JSON.valueToTree(queues.downQueues()));
        json.set("feature_flags", features);
        ObjectNode listeners = ValueFormatter.newObject();
        ObjectNode maintenance = ValueFormatter.newObject();
        ObjectNode versions = ValueFormatter.newObject();
        ObjectNode partitions = ValueFormatter.newObject();
        for (JsonNode node : runningNodes()) {
            var nodeListeners = ValueFormatter.NODES.arrayNode();
            select(
                            overview.path("listeners"),
                            listener -> listener.path("node").asString("").equals(name(node)))
                    .forEach(listener -> nodeListeners.add(ListenerFormatter.json(listener)));
            listeners.set(name(node), nodeListeners);
            maintenance.put(name(node), maintenance(node));
            versions.set(
                    name(node),
                    ValueFormatter.newObject()
                            .put(
                                    "erlang_version",
                                    overview.path("erlang_version").asString(""))
                            .put("rabbitmq_name", "Leveret")
                            .put(
                                    "rabbitmq_version",
                                    overview.path("rabbitmq_version").asString("")));
            if (!node.path("partitions").isEmpty()) {
                partitions.set(name(node), node.path("partitions"));
            }
        }
        json.set("incomplete_queues", incompleteQueues);
        json.set("listeners", listeners);
        json.set("maintenance_status", maintenance);
        json.set("members", members);
        json.set("partitions", partitions);
        json.set("ram_nodes", ValueFormatter.NODES.arrayNode());
        json.set(
                "running_nodes",
                ValueFormatter.toNode(
                        runningNodes().stream().map(ClusterStatus::name).toList()));
        json.set("unreachable_ports", unreachablePorts);
        json.set("versions", versions);
        if (!zones().isEmpty()) {
            json.set("zones", ControlClient.JSON.valueToTree(zones()));
        }
        return json;
    }
}
