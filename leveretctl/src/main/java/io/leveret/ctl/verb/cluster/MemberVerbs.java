package io.leveret.ctl.verb.cluster;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeAddress;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.health.HealthVerbs;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.api.QueueOperations;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Commands that add a node to a cluster or remove it. See docs/operating/clustering.md. */
public final class MemberVerbs {
    private static final String RAM_IGNORED = "The type ram has no effect, because every node keeps its data on disk";
    private static final String ALREADY_MEMBER = "The node is already a member of this cluster";
    private static final String NOT_STOPPED =
            "Error: this command requires the 'rabbit' app to be stopped on the target node. "
                    + "Stop it with '%s stop_app'.";
    private static final Option DISCARD =
            Option.flag("--force", "Deletes the messages that only this node has, instead of setting them aside");

    private MemberVerbs() {}

    public static List<Verb> all() {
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
                                call -> reset(call, ProcessOperations.RESET, "Resetting"))
                        .withOptions(DISCARD),
                Verb.of(
                        "force_reset",
                        Group.CLUSTER,
                        "Deletes the node's data without notifying its cluster",
                        call -> reset(call, ProcessOperations.FORCE_RESET, "Forcefully resetting")),
                Verb.of(
                                "change_cluster_node_type",
                                Group.CLUSTER,
                                "Has no effect, because every node keeps its data on disk",
                                MemberVerbs::changeType)
                        .withArguments("<disc | ram>"));
    }

    /** Fails with RabbitMQ's error message if the broker is running. */
    static void requireStopped(Invocation call) {
        if (!isStopped(call)) {
            throw new UsageException(NOT_STOPPED);
        }
    }

    private static boolean isStopped(Invocation call) {
        return HealthVerbs.fetchState(call).equals("stopped");
    }

    /**
     * Joins a cluster. As in RabbitMQ 3.13, a running broker is stopped for the join and then restarted. Unlike in
     * RabbitMQ, the join is refused if the running broker has queues.
     */
    private static void join(Invocation call) {
        boolean isStopped = isStopped(call);
        NodeAddress seed = call.addressOf(call.arg(0));
        call.printInfo("Clustering node " + call.node() + " with " + seed.node());
        if (seed.node().equals(call.node())) {
            throw CtlException.error(CtlException.SOFTWARE, "Error: cannot cluster node with itself: " + call.node());
        }
        if (call.has("ram")) {
            call.print(RAM_IGNORED);
        }
        if (isStopped) {
            joinWhileStopped(call, seed);
        } else if (call.client().isRunning() && isRunningMember(call.send(NodeOperations.LIST.at()), seed.node())) {
            call.print(ALREADY_MEMBER);
        } else if (!call.client().isRunning() || hasQueues(call)) {
            // Refuse: stopping drops transient messages, and running the join on the wrong node would erase it.
            throw new UsageException(NOT_STOPPED + "\nThe node may have queues, and a join deletes its definitions.");
        } else {
            // Check that the seed node is reachable before stopping, so that a typo does not disconnect clients.
            call.client().forNode(seed).send(LocalOperations.STATE.at());
            call.send(ProcessOperations.STOP.at());
            try {
                joinWhileStopped(call, seed);
            } finally {
                call.send(ProcessOperations.START.at());
            }
        }
    }

    private static boolean hasQueues(Invocation call) {
        return !call.send(QueueOperations.LIST.at().withoutStats()).isEmpty();
    }

    private static void joinWhileStopped(Invocation call, NodeAddress seed) {
        if (changeMembership(call, ProcessOperations.JOIN, Map.of("control", seed.host() + ":" + seed.port()))
                .has("already_member")) {
            call.print(ALREADY_MEMBER);
        }
    }

    private static boolean isRunningMember(JsonNode nodes, String name) {
        return nodes.values().stream()
                .anyMatch(node -> node.path("name").asString("").equals(name)
                        && node.path("running").asBoolean(false));
    }

    private static void update(Invocation call) {
        requireStopped(call);
        NodeAddress seed = call.addressOf(call.arg(0));
        call.printInfo("Will seed " + call.node() + " from " + seed.node() + " on next start");
        changeMembership(call, ProcessOperations.UPDATE_MEMBERS, Map.of("control", seed.host() + ":" + seed.port()));
    }

    private static void rename(Invocation call) {
        List<String> names =
                call.args().stream().map(arg -> call.addressOf(arg).node()).toList();
        if (names.size() % 2 != 0) {
            throw UsageException.badArgument("Argument list should contain even number of nodes");
        }
        requireStopped(call);
        for (int i = 0; i < names.size(); i += 2) {
            String from = names.get(i);
            String to = names.get(i + 1);
            if (from.equals(call.node())) {
                changeMembership(call, ProcessOperations.RENAME, Map.of("name", to));
                call.print("Stop the process of " + from + ", and start it as " + to + " with the same data directory");
            } else {
                call.print("Renaming " + from + " has no effect here, because each node renames itself."
                        + " Run the command on that node, on one node at a time");
            }
        }
    }

    private static void reset(Invocation call, Operation<?> operation, String progressVerb) {
        requireStopped(call);
        call.printInfo(progressVerb + " node " + call.node() + " ...");
        changeMembership(call, operation, Map.of());
    }

    private static JsonNode changeMembership(Invocation call, Operation<?> operation, Map<String, String> body) {
        // No client timeout by default: the node times out by itself, and then reports what blocked the operation.
        ControlClient client =
                call.has("timeout") ? call.client() : call.client().withoutTimeout();
        JsonNode response = client.send(
                operation.at().withFlag("discard", call.has("force")).withBody(body));
        response.path("deleted_queues")
                .forEach(queue -> call.print("Deleted " + HealthVerbs.describeQueue(queue) + ", which had no mirror"));
        response.path("set_aside").forEach(entry -> call.print("Set aside " + SetAsideVerbs.describe(entry)));
        if (!response.path("set_aside").isEmpty()) {
            call.printInfo(SetAsideVerbs.advice(call.node()) + ". A stopped node needs start_app before a restore");
        }
        return response;
    }

    /** Implements {@code forget_cluster_node}, which removes another node from the cluster. */
    private static void forgetClusterNode(Invocation call) {
        boolean isOffline = call.has("offline");
        if (isOffline && !isStopped(call)) {
            throw new UsageException("Error: this command requires the target node to be stopped.");
        }
        JsonNode nodes = isOffline ? ValueFormatter.NODES.arrayNode() : call.send(NodeOperations.LIST.at());
        String name = call.addressOf(call.arg(0)).node();
        if (call.has("dry-run")) {
            call.printInfo("Listing what would be lost with node " + name + " ...");
            Operation<?> onlyCopies = isOffline ? ProcessOperations.ONLY_COPIES : NodeOperations.ONLY_COPIES;
            printLosses(call, call.request(onlyCopies.at(name)));
            return;
        }
        call.printInfo("Removing node " + name + " from the cluster");
        if (isRunningMember(nodes, name)) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "RabbitMQ on node " + name + " must be stopped with '" + call.program() + " -n " + name
                            + " stop_app' before it can be removed");
        }
        Call<?> forget = (isOffline ? ProcessOperations.FORGET : NodeOperations.FORGET).at(name);
        printLosses(call, call.request(forget.with("lose", call.has("force") ? "anything" : "nothing")));
    }

    private static void printLosses(Invocation call, ControlClient.Response response) {
        if (response.status() == HttpURLConnection.HTTP_NOT_FOUND) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "{:not_a_cluster_node, 'The node selected is not in the cluster.'}");
        }
        for (JsonNode queue : response.bodyOrThrow().path("only_copies")) {
            call.print("Queue '" + queue.path("name").asString("") + "' in vhost '"
                    + queue.path("vhost").asString("") + "' "
                    + switch (queue.path("kind").asString("")) {
                        case "not_in_sync" -> "loses the messages that its other replicas lack";
                        case "stale_promotion" ->
                            "gets a leader that may lack messages, until the node with its complete replica returns";
                        default -> "is lost: it has no mirror";
                    });
        }
    }

    private static void changeType(Invocation call) {
        String type = call.arg(0);
        if (!List.of("disc", "disk", "ram").contains(type)) {
            throw UsageException.badArgument("The node type must be either disc or ram.");
        }
        requireStopped(call);
        call.print(type.equals("ram") ? RAM_IGNORED : "Node type is already disc");
    }
}
