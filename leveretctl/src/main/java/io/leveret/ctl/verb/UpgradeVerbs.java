package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Await;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The commands of rabbitmq-upgrade, for scripts that restart one node after the other. */
final class UpgradeVerbs {
    private static final int AWAIT_SECONDS = 120;
    private static final String MAINTENANCE = "/node/maintenance";

    private UpgradeVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "drain",
                                Group.UPGRADE,
                                "Puts the node in maintenance mode: moves its leaders, shovels and clients away",
                                UpgradeVerbs::drain)
                        .withOptions(Option.flag(
                                "--sync", "First synchronises the mirrors of queues that have none in sync")),
                Verb.of(
                        "revive",
                        Group.UPGRADE,
                        "Ends the maintenance mode, and brings the leaders back",
                        UpgradeVerbs::revive),
                Verb.of(
                        "await_online_quorum_plus_one",
                        Group.UPGRADE,
                        "Waits until the cluster and its queues keep their quorum without the node",
                        call -> await(
                                call,
                                "a quorum + 1 of nodes to be online for all quorum queues",
                                "node-is-quorum-critical")),
                Verb.of(
                        "await_online_synchronized_mirror",
                        Group.UPGRADE,
                        "Waits until every mirrored queue of the node has a mirror in sync on another node",
                        call -> await(
                                call,
                                "a synchronised mirror be online for all classic mirrored queues",
                                "node-is-mirror-sync-critical")),
                Verb.of(
                        "post_upgrade",
                        Group.UPGRADE,
                        "Rebalances queue replicas and leaders across the nodes",
                        UpgradeVerbs::rebalance));
    }

    /**
     * Waits until a health check passes. A fault that lasts, such as a cluster of two nodes, is only told: no later moment
     * is better for the stop, and a script should go on to its next step.
     */
    private static void await(Invocation call, String condition, String check) {
        int seconds = Await.seconds(call, AWAIT_SECONDS);
        boolean isSingle = call.client().get("/nodes").size() == 1;
        call.say("Will wait for " + condition + " for " + seconds + " seconds...");
        if (isSingle) {
            call.tell(
                    "Target node seems to be the only one in a single node cluster, the command does not apply",
                    ValueFormatter.NODES
                            .objectNode()
                            .put("message", "Target node is the only one in its cluster, the check does not apply")
                            .put("result", "ok"));
            return;
        }
        NodeResponse answer = Await.result(seconds, () -> HealthVerbs.check(call, check), UpgradeVerbs::isFinal);
        if (!isFinal(answer)) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "After " + seconds + " seconds it is still not safe to stop node " + call.node() + ". "
                            + HealthVerbs.finding(answer));
        }
        if (!answer.isOk()) {
            String warning = "Warning: waiting does not help. " + HealthVerbs.finding(answer);
            call.tell(
                    warning,
                    ValueFormatter.NODES.objectNode().put("message", warning).put("result", "ok"));
        } else if (call.isJson()) {
            call.print("{\"result\":\"ok\"}");
        }
    }

    private static boolean isFinal(NodeResponse check) {
        return check.isOk() || check.body().path("lasting").asBoolean(false);
    }

    /** Whether the node is in maintenance mode. */
    static boolean isDrained(Invocation call) {
        return call.client()
                .ask("GET", MAINTENANCE, null)
                .body()
                .path("draining")
                .asBoolean(false);
    }

    private static void drain(Invocation call) {
        call.say("Will put node " + call.node()
                + " into maintenance mode. The node will no longer serve any client traffic!");
        String path = MAINTENANCE + (call.has("sync") ? "?sync=true" : "");
        setMaintenance(call, "PUT", path);
        NodeResponse network = call.client().ask("GET", "/health/checks/network-partitions", null);
        SafetyVerbs.networkProblems(network.body()).forEach(call::warn);
        int seconds = Await.seconds(call, AWAIT_SECONDS);
        Await.until(seconds, () -> left(call.client().get(path)).isEmpty());
        JsonNode progress = call.client().get(path);
        if (!left(progress).isEmpty()) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    "After " + seconds + " seconds the node still has " + left(progress)
                            + ". It continues to drain: run 'drain' again to wait longer, or 'revive'.");
        }
        progress.path("staying")
                .forEach(queue ->
                        call.say("Queue " + queue.asString("") + " stays: no node in service has a mirror in sync."));
    }

    private static String left(JsonNode progress) {
        return Stream.of("connections", "leaders", "shovels")
                .filter(kind -> progress.path(kind).asLong(0) > 0)
                .map(kind -> progress.path(kind) + " " + kind)
                .collect(Collectors.joining(", "));
    }

    private static void revive(Invocation call) {
        call.say("Will put node " + call.node() + " back into regular operating mode.");
        setMaintenance(call, "DELETE", MAINTENANCE);
    }

    private static void setMaintenance(Invocation call, String method, String path) {
        ControlClient.accepted(call.client().ask(method, path, null));
    }

    private static void rebalance(Invocation call) {
        call.client().get("/node");
        call.say("Executing post upgrade tasks...");
        call.say("Rebalancing queue masters...");
        QueueOperationWaiter.rebalance(call, "");
    }
}
