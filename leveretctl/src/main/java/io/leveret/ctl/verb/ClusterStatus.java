package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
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

/** The command cluster_status. */
final class ClusterStatus {
    /** States in which a node can tell about members only. */
    private static final Set<String> NOT_SERVING = Set.of("starting", "waiting", "leaving");

    private static final String PORTS = "Unreachable inter-node ports";

    private final Invocation call;
    private final JsonNode nodes;
    private final JsonNode overview;
    private final JsonNode features;
    private final JsonNode members;

    /** Null for a node before release 1.1.0, which cannot tell. */
    private final @Nullable JsonNode unreachable;
    /** Null for a node before release 1.1.0, which cannot tell. */
    private final @Nullable JsonNode incomplete;

    private ClusterStatus(Invocation call) {
        this.call = call;
        this.nodes = call.client().get("/nodes");
        this.overview = call.client().get("/overview");
        this.features = call.client().get("/feature-flags");
        this.members = members(call);
        this.unreachable = unreachable(call);
        ControlClient.NodeResponse answer = call.client().ask("GET", "/incomplete-queues", null);
        this.incomplete =
                answer.isMissing() ? null : ControlClient.accepted(answer).body();
    }

    static void print(Invocation call) {
        if (call.formatter().equals("csv")) {
            throw new UsageException("Error (argument validation): this command does not support csv");
        }
        String state = call.client().state();
        if (NOT_SERVING.contains(state)) {
            JsonNode members = members(call);
            JsonNode unreachable = unreachable(call);
            if (call.isJson()) {
                call.print(ValueFormatter.NODES
                        .objectNode()
                        .set("members", members)
                        .set("unreachable_ports", unreachable));
            } else {
                String ports = portLines(unreachable);
                call.print(memberLines(members) + (ports.isEmpty() ? "" : "\n\n" + PORTS + "\n\n" + ports));
            }
            // Scripts repeat this command until it succeeds, to wait for the node.
            throw CtlException.error(
                    CtlException.USAGE, "node " + call.node() + " does not serve clients: it is " + state);
        }
        ClusterStatus status = new ClusterStatus(call);
        if (call.isJson()) {
            call.print(status.json().put("state", state));
        } else {
            status.text(state);
        }
    }

    /** Empty for a node of release 0.2.0. */
    private static JsonNode members(Invocation call) {
        ControlClient.NodeResponse answer = call.client().ask("GET", "/members", null);
        return answer.isMissing()
                ? ValueFormatter.NODES.arrayNode()
                : ControlClient.accepted(answer).body();
    }

    private static @Nullable JsonNode unreachable(Invocation call) {
        ControlClient.NodeResponse answer = call.client().ask("GET", "/node/process/unreachable-ports/all", null);
        return answer.isMissing() ? null : ControlClient.accepted(answer).body();
    }

    private static String portLines(@Nullable JsonNode unreachable) {
        return unreachable == null
                ? ""
                : unreachable.values().stream()
                        .map(each -> ControlClient.JSON
                                .treeToValue(each, UnreachablePorts.class)
                                .describe())
                        .collect(lines());
    }

    private static String memberLines(JsonNode members) {
        return members.isEmpty()
                ? "(this node runs an earlier release, which does not report its members)"
                : members.values().stream().map(ClusterStatus::memberLine).collect(lines());
    }

    private static String memberLine(JsonNode member) {
        StringBuilder line = new StringBuilder("Node: " + name(member));
        for (String key : List.of("state", "role", "raft", "version", "boot")) {
            line.append(", ")
                    .append(key)
                    .append(": ")
                    .append(member.hasNonNull(key) ? member.path(key).asString() : "unknown");
        }
        member.path("waits_for").forEach(each -> line.append("\n  waits for ").append(each.asString("")));
        JsonNode setAside = member.path("set_aside");
        JsonNode named = setAside.path("first");
        named.forEach(each -> line.append("\n  has set aside ").append(SetAsideVerbs.describe(each)));
        int more = setAside.path("queues").asInt(0) - named.size();
        if (more > 0) {
            line.append("\n  and messages of ").append(more).append(" more queues: see list_set_aside");
        }
        if (!named.isEmpty()) {
            line.append("\n  ").append(SetAsideVerbs.advice(name(member)));
        }
        return line.toString();
    }

    private Optional<JsonNode> member(JsonNode node) {
        return list(members, each -> name(each).equals(name(node))).stream().findFirst();
    }

    private String maintenance(JsonNode node) {
        return member(node)
                        .filter(each -> each.path("drained").asBoolean(false))
                        .isPresent()
                ? "marked for maintenance"
                : "not under maintenance";
    }

    private List<JsonNode> running() {
        return list(nodes, ClusterStatus::isRunning);
    }

    private static boolean isRunning(JsonNode node) {
        return node.path("running").asBoolean(false);
    }

    private static List<JsonNode> list(JsonNode array, Predicate<JsonNode> which) {
        return StreamSupport.stream(array.spliterator(), false).filter(which).toList();
    }

    private static String name(JsonNode node) {
        return node.path("name").asString("");
    }

    private void text(String state) {
        call.say("Cluster status of node " + call.node() + " ...");
        NodeStatus.warnIfPaused(call, state);
        section(
                "Basics",
                "Cluster name: " + overview.path("cluster_name").asString("")
                        + "\nTotal CPU cores available cluster-wide: "
                        + cores().values().stream().mapToInt(JsonNode::asInt).sum());
        section(
                "Disk Nodes",
                list(nodes, node -> true).stream().map(ClusterStatus::name).collect(lines()));
        section("Running Nodes", running().stream().map(ClusterStatus::name).collect(lines()));
        section(
                "Versions",
                running().stream()
                        .map(node -> name(node) + ": RabbitMQ "
                                + overview.path("rabbitmq_version").asString("") + " on "
                                + runtime(node))
                        .collect(lines()));
        section(
                "CPU Cores",
                cores().properties().stream()
                        .map(node -> "Node: " + node.getKey() + ", available CPU cores: " + node.getValue())
                        .collect(lines()));
        section(
                "Maintenance status",
                running().stream()
                        .map(node -> "Node: " + name(node) + ", status: " + maintenance(node))
                        .collect(lines()));
        section("Alarms", AlarmFormatter.text(nodes));
        String partitions = partitions();
        section("Network Partitions", partitions.isEmpty() ? "(none)" : partitions + "\n" + BrokenLink.ADVICE);
        section(
                "Listeners",
                list(overview.path("listeners"), listener -> true).stream()
                        .map(listener -> "Node: " + listener.path("node").asString("") + ", "
                                + ListenerFormatter.text("interface", listener))
                        .collect(lines()));
        section("Members", memberLines(members));
        if (!zones().isEmpty()) {
            section("Zones", zoneLines());
        }
        if (unreachable != null && !unreachable.isEmpty()) {
            section(PORTS, portLines(unreachable));
        }
        if (incomplete != null && !incomplete.isEmpty()) {
            section("Incomplete queues", SafetyVerbs.incomplete(incomplete));
        }
        call.print("Feature flags\n");
        features.forEach(flag -> call.print(
                "Flag: " + name(flag) + ", state: " + flag.path("state").asString("")));
    }

    /** The number of processors of each node that has answered. */
    private ObjectNode cores() {
        ObjectNode cores = ValueFormatter.NODES.objectNode();
        list(nodes, node -> node.has("processors")).forEach(node -> cores.set(name(node), node.path("processors")));
        return cores;
    }

    /** The nodes of each zone. */
    private Map<String, List<String>> zones() {
        return list(nodes, node -> node.hasNonNull("zone")).stream()
                .collect(Collectors.groupingBy(
                        node -> node.path("zone").asString(),
                        TreeMap::new,
                        Collectors.mapping(ClusterStatus::name, Collectors.toList())));
    }

    private String zoneLines() {
        String without = list(nodes, node -> !node.hasNonNull("zone")).stream()
                .map(ClusterStatus::name)
                .collect(Collectors.joining(", "));
        return zones().entrySet().stream()
                        .map(zone -> "Zone: " + zone.getKey() + ", nodes: " + String.join(", ", zone.getValue()))
                        .collect(lines())
                + (without.isEmpty() ? "" : "\nWithout a zone: " + without);
    }

    private String runtime(JsonNode node) {
        return "Leveret " + member(node).orElse(node).path("version").asString("");
    }

    private String partitions() {
        return list(nodes, node -> !node.path("partitions").isEmpty()).stream()
                .map(node -> "Node " + name(node) + " cannot communicate with "
                        + node.path("partitions").values().stream()
                                .map(other -> other.asString(""))
                                .collect(Collectors.joining(", ")))
                .collect(lines());
    }

    private static Collector<CharSequence, ?, String> lines() {
        return Collectors.joining("\n");
    }

    private void section(String heading, String text) {
        call.print(heading + "\n\n" + text + "\n");
    }

    private ObjectNode json() {
        ObjectNode json = ValueFormatter.NODES.objectNode();
        json.set("alarms", AlarmFormatter.json(nodes));
        json.set("cluster_name", overview.path("cluster_name"));
        json.set(
                "disk_nodes",
                ValueFormatter.of(list(nodes, node -> true).stream()
                        .map(ClusterStatus::name)
                        .toList()));
        json.set("cpu_cores", cores());
        json.set("feature_flags", features);
        ObjectNode listeners = ValueFormatter.NODES.objectNode();
        ObjectNode maintenance = ValueFormatter.NODES.objectNode();
        ObjectNode versions = ValueFormatter.NODES.objectNode();
        ObjectNode partitions = ValueFormatter.NODES.objectNode();
        for (JsonNode node : running()) {
            var own = ValueFormatter.NODES.arrayNode();
            list(
                            overview.path("listeners"),
                            each -> each.path("node").asString("").equals(name(node)))
                    .forEach(each -> own.add(ListenerFormatter.json(each)));
            listeners.set(name(node), own);
            maintenance.put(name(node), maintenance(node));
            versions.set(
                    name(node),
                    ValueFormatter.NODES
                            .objectNode()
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
        json.set("incomplete_queues", incomplete);
        json.set("listeners", listeners);
        json.set("maintenance_status", maintenance);
        json.set("members", members);
        json.set("partitions", partitions);
        json.set("ram_nodes", ValueFormatter.NODES.arrayNode());
        json.set(
                "running_nodes",
                ValueFormatter.of(running().stream().map(ClusterStatus::name).toList()));
        json.set("unreachable_ports", unreachable);
        json.set("versions", versions);
        if (!zones().isEmpty()) {
            json.set("zones", ControlClient.JSON.valueToTree(zones()));
        }
        return json;
    }
}
