package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that synchronise, purge, delete and rebalance queues. */
final class QueueVerbs {

    private QueueVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "cancel_sync_queue",
                                Group.REPLICATION,
                                "Instructs a synchronising mirrored queue to stop synchronising itself",
                                QueueVerbs::cancelSync)
                        .withArguments("<queue>")
                        .withOptions(Option.VHOST),
                Verb.of(
                                "sync_queue",
                                Group.REPLICATION,
                                "Instructs a mirrored queue with unsynchronised mirrors (follower replicas) to synchronise them",
                                QueueVerbs::sync)
                        .withArguments("<queue>")
                        .withOptions(Option.VHOST),
                Verb.of(
                                "trace_message",
                                Group.REPLICATION,
                                "Traces the publisher confirm of a queue's next message, with the latency of each step",
                                QueueVerbs::trace)
                        .withArguments("<queue>")
                        .withOptions(Option.VHOST),
                Verb.of(
                                "rebalance",
                                Group.REPLICATION,
                                "Rebalances queue replicas and leaders across the nodes",
                                QueueVerbs::rebalance)
                        .withArguments("[all]", 0, 1)
                        .withOptions(
                                Option.value(
                                        "--by",
                                        "<number | load>",
                                        "Balances the number of queues (default) or their load"),
                                Option.flag("--leaders-only", "Moves no replicas, so no data is copied"),
                                Option.flag("--dry-run", "Lists the moves, and changes nothing"),
                                Option.flag("--cancel", "Cancels a rebalance that is moving replicas"),
                                Option.value(
                                        "--vhost-pattern",
                                        "<pattern>",
                                        "Moves only queues of the virtual hosts that match this regular expression"),
                                Option.value(
                                        "--queue-pattern",
                                        "<pattern>",
                                        "Moves only the queues that match this regular expression")),
                Verb.of("delete_queue", Group.QUEUES, "Deletes a queue", QueueVerbs::delete)
                        .withArguments("<queue>")
                        .withOptions(
                                Option.VHOST,
                                Option.flag("--if-empty", "Deletes the queue only if it has no messages")
                                        .or("-e"),
                                Option.flag("--if-unused", "Deletes the queue only if it has no consumers")
                                        .or("-u")),
                Verb.of("purge_queue", Group.QUEUES, "Purges a queue (removes all messages in it)", QueueVerbs::purge)
                        .withArguments("<queue>")
                        .withOptions(Option.VHOST));
    }

    private static String path(Invocation call, String... more) {
        return PercentEncoding.path("queues", call.vhost(), call.argument(0)) + PercentEncoding.path(more);
    }

    private static String named(Invocation call, String preposition) {
        return "queue '" + call.argument(0) + "' " + preposition + " vhost '" + call.vhost() + "'";
    }

    private static void sync(Invocation call) {
        NodeResponse queue = call.client().ask("GET", path(call), null);
        call.say("Synchronising " + named(call, "in") + " ...");
        JsonNode view = ControlClient.accepted(queue).body();
        if (!view.has("slave_nodes")) {
            throw CtlException.error(CtlException.UNAVAILABLE, "not_mirrored");
        }
        ControlClient.accepted(call.client().ask("POST", path(call, "actions"), action("sync")));
        QueueOperationWaiter.untilInSync(call, path(call));
    }

    private static void cancelSync(Invocation call) {
        NodeResponse queue = call.client().ask("GET", path(call), null);
        call.say("Stopping synchronising " + named(call, "in") + " ...");
        boolean isSyncing = ControlClient.accepted(queue).body().path("replication").path("replicas").values().stream()
                .anyMatch(replica -> replica.has("sync"));
        if (!isSyncing) {
            call.print("not_syncing");
            return;
        }
        ControlClient.accepted(call.client().ask("POST", path(call, "actions"), action("cancel_sync")));
    }

    private static void trace(Invocation call) {
        call.say("Waiting for the next message of " + named(call, "in") + " ...");
        JsonNode steps = ControlClient.accepted(call.client().ask("GET", path(call, "trace"), null))
                .body()
                .path("steps");
        if (steps.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Timed out waiting for a message. Run this while a client publishes to the queue");
        }
        if (call.isJson()) {
            call.print(steps);
            return;
        }
        for (JsonNode each : steps) {
            JsonNode micros = each.path("micros");
            String time =
                    micros.isNumber() ? String.format(Locale.ROOT, "%.3f ms", micros.asLong() / 1000.0) : "not yet";
            call.print("%12s  %s  %s"
                    .formatted(
                            time,
                            each.path("node").asString(),
                            each.path("what").asString()));
        }
    }

    private static ObjectNode action(String word) {
        return ValueFormatter.NODES.objectNode().put("action", word);
    }

    private static void rebalance(Invocation call) {
        call.client().get("/node");
        if (call.has("cancel")) {
            RebalanceRequests.cancel(call);
            return;
        }
        call.say(call.has("dry-run") ? "Planning a rebalance ..." : "Rebalancing queues ...");
        if (!call.arguments().isEmpty() && !call.argument(0).equals("all")) {
            call.say("The type '" + call.argument(0) + "' has no effect: select queues with --queue-pattern");
        }
        String query = Stream.of("by", "vhost-pattern", "queue-pattern")
                .filter(call::has)
                .map(name -> name + "=" + PercentEncoding.encode(call.options().getOrDefault(name, "")))
                .collect(Collectors.joining("&"));
        if (call.has("leaders-only")) {
            query += (query.isEmpty() ? "" : "&") + "leaders-only=true";
        }
        if (call.has("dry-run")) {
            RebalanceRequests.preview(call, query);
        } else {
            QueueOperationWaiter.rebalance(call, query);
        }
    }

    private static void delete(Invocation call) {
        NodeResponse queue = call.client().ask("GET", path(call), null);
        String condition = (call.has("if-empty") ? " if queue is empty" : "")
                + (call.has("if-empty") && call.has("if-unused") ? " and" : "")
                + (call.has("if-unused") ? " if queue is unused" : "");
        call.say("Deleting " + named(call, "on") + condition + " ...");
        JsonNode ready = queue.found(CtlException.error(CtlException.USAGE, "Queue not found"))
                .path("messages_ready");
        String query = "?if-empty=" + call.has("if-empty") + "&if-unused=" + call.has("if-unused");
        NodeResponse answer = call.client().ask("DELETE", path(call) + query, null);
        if (answer.isMissing()) {
            throw CtlException.error(CtlException.USAGE, "Queue not found");
        }
        if (answer.reason().contains("not empty")) {
            throw CtlException.error(CtlException.USAGE, "Queue is not empty");
        }
        if (answer.reason().contains("in use")) {
            throw CtlException.error(CtlException.USAGE, "Queue is in use");
        }
        ControlClient.accepted(answer);
        String count = ready.isNumber() ? ready.asString() : "an unknown number of";
        call.conclude("Queue was successfully deleted with " + count + " ready messages");
    }

    private static void purge(Invocation call) {
        call.client().get("/node");
        call.say("Purging " + named(call, "in") + " ...");
        ControlClient.accepted(call.client().ask("DELETE", path(call, "contents"), null));
    }
}
