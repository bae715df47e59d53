package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeAddress;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Commands that add a node to a cluster or remove it. See docs/operating/clustering.md. */
final class MemberVerbs {
    private static final String RAM_UNSUPPORTED_MESSAGE =
            "The type ram has no effect, because every node keeps its data on disk";
    private static final String ALREADY_MEMBER = "The node is already a member of this cluster";
    private static final String NOT_STOPPED =
            "Error: this command requires the 'rabbit' app to be stopped on the target node. "
                    + "Stop it with '%s stop_app'.";
    private static final Option DISCARD =
            Option.flag("--force", "Deletes the messages that only this node has, instead of setting them aside");

    private MemberVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "forget_cluster_node",
                                Group.CLUSTER,
                                "Removes a node from the cluster",
                                MemberVerbs::forgetClusterNode)
                        .withArguments("<existing_cluster_member_node>")
                        .withOptions(
                                Option.flag(
                                        "--offline",
                                        "Runs on a stopped node, when the cluster cannot start without the other one"),
                                Option.flag("--force", "Removes the node even if messages are lost with it"),
                                Option.flag(
                                        "--dry-run", "Lists the queues that would lose messages, and changes nothing")),
                Verb.of(
                                "join_cluster",
                                Group.CLUSTER,
                                "Resets the node, and joins the cluster of another node. A running broker without queues is restarted",
                                MemberVerbs::join)
                        .withArguments("<existing_cluster_member>")
                        .withOptions(
                                Option.flag("--disc", "Joins as a disk node, which every node is"),
                                Option.flag("--ram", "Joins as a disk node, too: there are no RAM nodes"),
                                DISCARD),
                Verb.of("rename_cluster_node", Group.CLUSTER, "Renames the node, keeping its data", MemberVerbs::rename)
                        .withArguments("<oldnode1> <newnode1> [oldnode2] [newnode2] ...", 2, Verb.ANY_NUMBER),
                Verb.of(
                                "update_cluster_nodes",
                                Group.CLUSTER,
                                "Makes a stopped node fetch the current cluster members from a seed node",
                                MemberVerbs::update)
                        .withArguments("<seed_node>"),
                Verb.of(
                                "reset",
                                Group.CLUSTER,
                                "Leaves the cluster and empties the node. Messages that only it has are set aside, or deleted with --force",
                                invocation -> reset(invocation, "reset", "Resetting"))
                        .withOptions(DISCARD),
                Verb.of(
                        "force_reset",
                        Group.CLUSTER,
                        "Deletes the node's data without notifying its cluster",
                        invocation -> reset(invocation, "force_reset", "Forcefully resetting")),
                Verb.of(
                                "change_cluster_node_type",
                                Group.CLUSTER,
                                "Has no effect, because every node keeps its data on disk",
                                MemberVerbs::changeType)
                        .withArguments("<disc | ram>"));
    }

    /** Fails with RabbitMQ's error message if the broker is running. */
    static void requireStopped(Invocation invocation) {
        if (!isStopped(invocation)) {
            throw new UsageException(NOT_STOPPED);
        }
    }

    private static boolean isStopped(Invocation invocation) {
        return HealthVerbs.fetchState(invocation).equals("stopped");
    }

    /** Joins a cluster. As in RabbitMQ 3.13, a running broker is restarted, but only if it has no queues. */
    private static void join(Invocation invocation) {
        boolean isStopped = isStopped(invocation);
        NodeAddress seed = invocation.addressOf(invocation.argument(0));
        invocation.printInfo("Clustering node " + invocation.node() + " with " + seed.node());
        if (seed.node().equals(invocation.node())) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "Error: cannot cluster node with itself: " + invocation.node());
        }
        if (invocation.has("ram")) {
            invocation.print(RAM_UNSUPPORTED_MESSAGE);
        }
        if (isStopped) {
            joinWhileStopped(invocation, seed);
        } else if (invocation.client().isRunning()
                && isRunningMember(invocation.client().get("/nodes"), seed.node())) {
            invocation.print(ALREADY_MEMBER);
        } else if (!invocation.client().isRunning() || hasQueues(invocation)) {
            // Stopping would drop transient messages, and a join in the wrong direction would reset a node in use.
            throw new UsageException(NOT_STOPPED + "\nThe node may have queues, and a join deletes its definitions.");
        } else {
            // Check the name first, so that a typo does not disconnect the clients.
            invocation.client().forNode(seed).get("/node");
            invocation.call("POST", "/node/process/stop_app", null);
            try {
                joinWhileStopped(invocation, seed);
            } finally {
                invocation.call("POST", "/node/process/start_app", null);
            }
        }
    }

    private static boolean hasQueues(Invocation invocation) {
        return !invocation.client().get("/queues?disable_stats=true").isEmpty();
    }

    private static void joinWhileStopped(Invocation invocation, NodeAddress seed) {
        if (changeMembership(invocation, "join_cluster", Map.of("control", seed.host() + ":" + seed.port()))
                .has("already_member")) {
            invocation.print(ALREADY_MEMBER);
        }
    }

    private static boolean isRunningMember(JsonNode nodes, String name) {
        return nodes.values().stream()
                .anyMatch(element -> element.path("name").asString("").equals(name)
                        && element.path("running").asBoolean(false));
    }

    private static void update(Invocation invocation) {
        requireStopped(invocation);
        NodeAddress seed = invocation.addressOf(invocation.argument(0));
        invocation.printInfo("Will seed " + invocation.node() + " from " + seed.node() + " on next start");
        changeMembership(invocation, "update_cluster_nodes", Map.of("control", seed.host() + ":" + seed.port()));
    }

    private static void rename(Invocation invocation) {
        List<String> names = invocation.arguments().stream()
                .map(each -> invocation.addressOf(each).node())
                .toList();
        if (names.size() % 2 != 0) {
            throw UsageException.badArgument("Argument list should contain even number of nodes");
        }
        requireStopped(invocation);
        for (int i = 0; i < names.size(); i += 2) {
            String from = names.get(i);
            String to = names.get(i + 1);
            if (from.equals(invocation.node())) {
                changeMembership(invocation, "rename", Map.of("name", to));
                invocation.print(
                        "Stop the process of " + from + ", and start it as " + to + " with the same data directory");
            } else {
                invocation.print("Renaming " + from + " has no effect here, because each node renames itself."
                        + " Run the command on that node, on one node at a time");
            }
        }
    }

    private static void reset(Invocation invocation, String action, String progressVerb) {
        requireStopped(invocation);
        invocation.printInfo(progressVerb + " node " + invocation.node() + " ...");
        changeMembership(invocation, action, Map.of());
    }

    private static JsonNode changeMembership(Invocation invocation, String action, Map<String, String> body) {
        // The node has its own timeout, and then reports what blocked the operation.
        ControlClient client = invocation.has("timeout")
                ? invocation.client()
                : invocation.client().withoutTimeout();
        JsonNode response = ControlClient.requireOk(client.request(
                        "POST", "/node/process/" + action + (invocation.has("force") ? "?discard=true" : ""), body))
                .body();
        response.path("deleted_queues")
                .forEach(queue ->
                        invocation.print("Deleted " + HealthVerbs.describeQueue(queue) + ", which had no mirror"));
        response.path("set_aside").forEach(element -> invocation.print("Set aside " + SetAsideVerbs.describe(element)));
        if (!response.path("set_aside").isEmpty()) {
            invocation.printInfo(
                    SetAsideVerbs.advice(invocation.node()) + ". A stopped node needs start_app before a restore");
        }
        return response;
    }

    /** Implements {@code forget_cluster_node}, which removes another node from the cluster. */
    private static void forgetClusterNode(Invocation invocation) {
        boolean isOffline = invocation.has("offline");
        if (isOffline && !isStopped(invocation)) {
            throw new UsageException("Error: this command requires the target node to be stopped.");
        }
        JsonNode nodes = isOffline
                ? ValueFormatter.NODE_FACTORY.arrayNode()
                : invocation.client().get("/nodes");
        String name = invocation.addressOf(invocation.argument(0)).node();
        String path = isOffline
                ? PercentEncoding.path("node", "process", "members", name)
                : PercentEncoding.path("nodes", name);
        if (invocation.has("dry-run")) {
            invocation.printInfo("Listing what would be lost with node " + name + " ...");
            printLosses(invocation, invocation.request("GET", path + "/only-copies", null));
            return;
        }
        invocation.printInfo("Removing node " + name + " from the cluster");
        if (isRunningMember(nodes, name)) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "RabbitMQ on node " + name + " must be stopped with '" + invocation.program() + " -n " + name
                            + " stop_app' before it can be removed");
        }
        printLosses(
                invocation,
                invocation.request(
                        "DELETE", path + "?lose=" + (invocation.has("force") ? "anything" : "nothing"), null));
    }

    private static void printLosses(Invocation invocation, ControlClient.NodeResponse response) {
        if (response.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "{:not_a_cluster_node, 'The node selected is not in the cluster.'}");
        }
        for (JsonNode queue : ControlClient.requireOk(response).body().path("only_copies")) {
            invocation.print("Queue '" + queue.path("name").asString("") + "' in vhost '"
                    + queue.path("vhost").asString("") + "' "
                    + switch (queue.path("kind").asString("")) {
                        case "not_in_sync" -> "loses the messages that its other replicas lack";
                        case "stale_promotion" ->
                            "gets a leader that may lack messages, until the node with its complete replica returns";
                        default -> "is lost: it has no mirror";
                    });
        }
    }

    private static void changeType(Invocation invocation) {
        String type = invocation.argument(0);
        if (!List.of("disc", "disk", "ram").contains(type)) {
            throw UsageException.badArgument("The node type must be either disc or ram.");
        }
        requireStopped(invocation);
        invocation.print(type.equals("ram") ? RAM_UNSUPPORTED_MESSAGE : "Node type is already disc");
    }
}
