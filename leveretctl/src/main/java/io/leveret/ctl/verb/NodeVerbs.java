package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Commands for nodes and for the whole cluster. */
final class NodeVerbs {
    private static final int AWAIT_SECONDS = 300;

    private NodeVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "ping",
                        Group.MONITORING,
                        "Checks that the node process is up and that the CLI tool can authenticate",
                        NodeVerbs::ping),
                Verb.of("status", Group.MONITORING, "Displays status of a node", NodeStatus::print)
                        .withOptions(MemoryUnit.OPTION),
                Verb.of("await_startup", Group.NODES, "Waits for the node to start", NodeVerbs::awaitStartup),
                Verb.of(
                        "start_app",
                        Group.NODES,
                        "Starts the broker on a node whose process is running",
                        invocation ->
                                runAppAction(invocation, "start_app", "Starting node " + invocation.node() + " ...")),
                Verb.of(
                        "stop_app",
                        Group.NODES,
                        "Stops the broker, leaving the process running",
                        invocation -> runAppAction(
                                invocation,
                                "stop_app",
                                "Stopping rabbit application on node " + invocation.node() + " ...")),
                Verb.of(
                                "await_online_nodes",
                                Group.CLUSTER,
                                "Waits for <count> nodes to join the cluster",
                                NodeVerbs::awaitNodes)
                        .withArguments("<count>"),
                Verb.of(
                        "cluster_status",
                        Group.CLUSTER,
                        "Displays all the nodes in the cluster grouped by node type,"
                                + " together with the currently running nodes",
                        ClusterStatus::print),
                Verb.of(
                        "force_boot",
                        Group.CLUSTER,
                        "Forces node to start even if it cannot contact any of its previously known peers",
                        NodeVerbs::forceBoot),
                Verb.of(
                        "force_boot_report",
                        Group.CLUSTER,
                        "Lists the messages that were recovered, possibly duplicated or abandoned on this node after force_boot",
                        NodeVerbs::forceBootReport),
                Verb.of("set_cluster_name", Group.CONFIGURATION, "Sets the cluster name", NodeVerbs::setClusterName)
                        .withArguments("<name>"),
                Verb.of(
                        "node_health_check",
                        Group.DEPRECATED,
                        "DEPRECATED. Performs health checks on a fully booted node",
                        NodeVerbs::healthCheck));
    }

    private static void ping(Invocation invocation) {
        invocation.printInfo("Will ping " + invocation.node()
                + ". This only checks if the OS process is running and registered with" + " epmd. Timeout: 60000 ms.");
        try {
            invocation.client().state();
        } catch (NodeUnreachableException e) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Failed to connect and authenticate to " + invocation.node() + " in 60000 ms");
        }
        invocation.printResult("Ping succeeded");
    }

    private static void runAppAction(Invocation invocation, String action, String message) {
        invocation.client().get("/node/process");
        invocation.printInfo(message);
        invocation.call("POST", "/node/process/" + action, null);
    }

    private static void awaitStartup(Invocation invocation) {
        boolean isUp = Await.until(Await.timeoutSeconds(invocation, AWAIT_SECONDS), invocation.client()::isRunning);
        if (!isUp) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "timed out while waiting for node " + invocation.node() + " to start");
        }
    }

    /** Returns whether the node is still starting. It may be waiting for the same nodes as the caller. */
    private static boolean isStarting(Invocation invocation) {
        return invocation.client().state().equals("starting");
    }

    private static void awaitNodes(Invocation invocation) {
        if (!invocation.argument(0).matches("[0-9]{1,6}")) {
            throw UsageException.badArgument("the count must be a positive integer");
        }
        int count = Integer.parseInt(invocation.argument(0));
        invocation.printInfo("Will wait for at least " + count + " nodes to join the cluster of " + invocation.node()
                + ". Timeout: " + Await.timeoutSeconds(invocation, AWAIT_SECONDS) + " seconds.");
        boolean hasEnoughNodes = Await.until(
                Await.timeoutSeconds(invocation, AWAIT_SECONDS),
                () -> !isStarting(invocation)
                        && invocation.client().get("/nodes").values().stream()
                                        .filter(node -> node.path("running").asBoolean(false))
                                        .count()
                                >= count);
        if (!hasEnoughNodes) {
            throw CtlException.error(
                    CtlException.SOFTWARE,
                    "Error: timed out while waiting. Not enough nodes joined " + invocation.node() + "'s cluster.");
        }
    }

    private static void forceBoot(Invocation invocation) {
        MemberVerbs.requireStopped(invocation);
        invocation.call("POST", "/node/process/force_boot", null);
    }

    private static void forceBootReport(Invocation invocation) {
        JsonNode lines = invocation.client().get("/node/process/force_boot");
        invocation.printInfo("Listing the outcome for the queues of " + invocation.node() + " after force_boot ...");
        List<String> columns = List.of("vhost", "name", "outcome", "held", "came_back", "may_come_twice", "abandoned");
        new Listing(invocation, columns).addAll(lines).printStream();
    }

    private static void setClusterName(Invocation invocation) {
        invocation.announce("Setting cluster name to " + invocation.argument(0) + " ...");
        invocation.call("PUT", "/cluster-name", ValueFormatter.newObject().put("name", invocation.argument(0)));
    }

    private static void healthCheck(Invocation invocation) {
        JsonNode node = invocation.client().get("/node");
        invocation.printInfo("Timeout: 70 seconds ...");
        invocation.printInfo("Checking health of node " + invocation.node() + " ...");
        if (!node.path("state").asString("").equals("running")) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "the node is " + node.path("state").asString("not running"));
        }
        invocation.print("Health check passed");
    }
}
