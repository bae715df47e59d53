package io.leveret.ctl.verb.cluster;

import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.verb.health.AlarmFormatter;
import io.leveret.ctl.verb.health.ListenerFormatter;
import io.leveret.ctl.verb.health.MemoryUnit;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.VhostOperations;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Implements the {@code status} command. */
final class NodeStatus {

    private NodeStatus() {}

    static void print(Invocation call) {
        JsonNode node = call.send(NodeOperations.GET.at(call.node()));
        JsonNode overview = call.send(ClusterOperations.OVERVIEW.at());
        JsonNode nodes = call.send(NodeOperations.LIST.at());
        int vhostCount = call.send(VhostOperations.LIST.at().withoutStats()).size();
        String state = call.client().state();
        if (call.isJson()) {
            ObjectNode json = toJson(call, node, overview, vhostCount).put("state", state);
            json.set("alarms", AlarmFormatter.json(nodes));
            call.print(json);
            return;
        }
        call.printInfo("Status of node " + call.node() + " ...");
        warnIfPaused(call, state);
        printRuntime(call, node, overview);
        printResources(call, node, nodes);
        printTotals(call, overview, vhostCount);
    }

    /** Warns if the node is paused. Printed first, because the rest of a paused node's status looks normal. */
    static void warnIfPaused(Invocation call, String state) {
        if (state.equals("paused")) {
            call.print(heading("Paused"));
            call.print(
                    "Node " + call.node()
                            + " is paused and serves no clients: it has no majority of the cluster, or its disk is not responding.");
            call.print(
                    "It resumes automatically. Start the other nodes, or repair the network. If they are permanently lost, use force_boot.");
            call.print("Its view of the cluster may be stale.\n");
        }
    }

    private static void printRuntime(Invocation call, JsonNode node, JsonNode overview) {
        call.print(heading("Runtime"));
        call.print("OS PID: " + node.path("os_pid").asString(""));
        call.print("OS: Linux");
        call.print("Uptime (seconds): " + node.path("uptime").asLong(0) / 1000);
        call.print("Is under maintenance?: " + UpgradeVerbs.isDrained(call));
        call.print("RabbitMQ version: " + overview.path("rabbitmq_version").asString(""));
        call.print("Leveret version: " + node.path("version").asString(""));
        call.print("Node name: " + call.node());
        call.print("Runtime: " + overview.path("erlang_full_version").asString(""));
        call.print("Cluster heartbeat timeout (net_ticktime): "
                + node.path("net_ticktime").asInt(0));
    }

    private static void printResources(Invocation call, JsonNode node, JsonNode nodes) {
        MemoryUnit unit = MemoryUnit.of(call);
        call.print("\n" + heading("Plugins"));
        call.print("Enabled plugins:\n");
        node.path("enabled_plugins").forEach(name -> call.print(" * " + name.asString("")));
        call.print("\n" + heading("Data directory"));
        call.print("Node data directory: " + node.path("db_dir").asString(""));
        call.print("\n" + heading("Config files"));
        node.path("config_files").forEach(name -> call.print(" * " + name.asString("")));
        call.print("\n" + heading("Log file(s)"));
        node.path("log_files").forEach(name -> call.print(" * " + name.asString("")));
        call.print("\n" + heading("Alarms"));
        call.print(AlarmFormatter.text(nodes));
        call.print("\n" + heading("Memory"));
        call.print("Total memory used: " + unit.format(node.path("mem_used")));
        call.print(
                "Calculation strategy: " + node.path("mem_calculation_strategy").asString("rss"));
        call.print("Memory high watermark setting: computed to: " + unit.format(node.path("mem_limit")));
        if (node.has("heap_max")) {
            call.print("Heap: " + unit.format(node.path("heap_used")) + " of " + unit.format(node.path("heap_max")));
        }
        call.print("\n" + heading("File Descriptors"));
        call.print("Total: " + ValueFormatter.toPlainText(node.path("fd_used")) + ", limit: "
                + ValueFormatter.toPlainText(node.path("fd_total")));
        call.print("Sockets: " + ValueFormatter.toPlainText(node.path("sockets_used")) + ", limit: "
                + ValueFormatter.toPlainText(node.path("sockets_total")));
        call.print("\n" + heading("Free Disk Space"));
        call.print("Low free disk space watermark: " + unit.format(node.path("disk_free_limit")));
        call.print("Free disk space: " + unit.format(node.path("disk_free")));
    }

    private static void printTotals(Invocation call, JsonNode overview, int vhostCount) {
        call.print("\n" + heading("Totals"));
        call.print("Connection count: "
                + ValueFormatter.toPlainText(overview.path("object_totals").path("connections")));
        call.print("Queue count: "
                + ValueFormatter.toPlainText(overview.path("object_totals").path("queues")));
        call.print("Virtual host count: " + vhostCount);
        call.print("\n" + heading("Listeners"));
        for (JsonNode listener : overview.path("listeners")) {
            if (listener.path("node").asString("").equals(call.node())) {
                call.print(ListenerFormatter.text("Interface", listener));
            }
        }
    }

    private static String heading(String title) {
        return title + "\n";
    }

    private static ObjectNode toJson(Invocation call, JsonNode node, JsonNode overview, int vhostCount) {
        ObjectNode json = ValueFormatter.newObject();
        json.put("data_directory", node.path("db_dir").asString(""));
        json.set("disk_free", node.path("disk_free"));
        json.set("disk_free_limit", node.path("disk_free_limit"));
        json.put("erlang_version", overview.path("erlang_full_version").asString(""));
        json.put("is_under_maintenance", UpgradeVerbs.isDrained(call));
        var listeners = ValueFormatter.NODES.arrayNode();
        overview.path("listeners").values().stream()
                .filter(listener -> listener.path("node").asString("").equals(call.node()))
                .forEach(listener -> listeners.add(ListenerFormatter.json(listener)));
        json.set("listeners", listeners);
        json.set("net_ticktime", node.path("net_ticktime"));
        json.put("os", "Linux");
        json.put("pid", Long.parseLong("0" + node.path("os_pid").asString("")));
        json.put("product_name", "Leveret");
        json.put("product_version", node.path("version").asString(""));
        json.put("rabbitmq_version", overview.path("rabbitmq_version").asString(""));
        copyFields(
                overview.path("object_totals"),
                json.putObject("totals").put("virtual_host_count", vhostCount),
                "connection_count=connections queue_count=queues");
        copyFields(
                node,
                json,
                "active_plugins=enabled_plugins config_files log_files memory run_queue vm_memory_calculation_strategy=mem_calculation_strategy");
        copyFields(node, json.putObject("processes"), "used=proc_used limit=proc_total");
        copyFields(
                node,
                json.putObject("file_descriptors"),
                "total_used=fd_used total_limit=fd_total sockets_used sockets_limit=sockets_total");
        json.put("uptime", node.path("uptime").asLong(0) / 1000);
        json.set("vm_memory_high_watermark_limit", node.path("mem_limit"));
        return json;
    }

    /** Copies JSON fields, skipping absent ones. {@code fields} lists names or {@code target=source} pairs. */
    private static void copyFields(JsonNode from, ObjectNode to, String fields) {
        for (String field : fields.split(" ")) {
            String[] names = field.split("=", -1);
            JsonNode value = from.get(names[names.length - 1]);
            if (value != null) {
                to.set(names[0], value);
            }
        }
    }
}
