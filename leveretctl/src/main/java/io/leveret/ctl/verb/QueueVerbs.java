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
                                Option.withValue(
                                        "--by",
                                        "<number | load>",
                                        "Balances the number of queues (default) or their load"),
                                Option.flag("--leaders-only", "Moves no replicas, so no data is copied"),
                                Option.flag("--dry-run", "Lists the moves, and changes nothing"),
                                Option.flag("--cancel", "Cancels a rebalance that is moving replicas"),
                                Option.withValue(
                                        "--vhost-pattern",
                                        "<pattern>",
                                        "Moves only queues of the virtual hosts that match this regular expression"),
                                Option.withValue(
                                        "--queue-pattern",
                                        "<pattern>",
                                        "Moves only the queues that match this regular expression")),
                Verb.of("delete_queue", Group.QUEUES, "Deletes a queue", QueueVerbs::delete)
                        .withArguments("<queue>")
                        .withOptions(
                                Option.VHOST,
                                Option.flag("--if-empty", "Deletes the queue only if it has no messages")
                                        .withAlias("-e"),
                                Option.flag("--if-unused", "Deletes the queue only if it has no consumers")
                                        .withAlias("-u")),
                Verb.of("purge_queue", Group.QUEUES, "Purges a queue (removes all messages in it)", QueueVerbs::purge)
                        .withArguments("<queue>")
                        .withOptions(Option.VHOST));
    }

    private static String path(Invocation invocation, String... segments) {
        return PercentEncoding.path("queues", invocation.vhost(), invocation.argument(0))
                + PercentEncoding.path(segments);
    }

    private static String describeQueue(Invocation invocation, String preposition) {
        return "queue '" + invocation.argument(0) + "' " + preposition + " vhost '" + invocation.vhost() + "'";
    }

    private static void sync(Invocation invocation) {
        NodeResponse queue = invocation.request("GET", path(invocation), null);
        invocation.printInfo("Synchronising " + describeQueue(invocation, "in") + " ...");
        JsonNode view = ControlClient.requireOk(queue).body();
        if (!view.has("slave_nodes")) {
            throw CtlException.error(CtlException.UNAVAILABLE, "not_mirrored");
        }
        invocation.call("POST", path(invocation, "actions"), actionBody("sync"));
        QueueOperationWaiter.awaitInSync(invocation, path(invocation));
    }

    private static void cancelSync(Invocation invocation) {
        NodeResponse queue = invocation.request("GET", path(invocation), null);
        invocation.printInfo("Stopping synchronising " + describeQueue(invocation, "in") + " ...");
        boolean isSyncing = ControlClient.requireOk(queue).body().path("replication").path("replicas").values().stream()
                .anyMatch(replica -> replica.has("sync"));
        if (!isSyncing) {
            invocation.print("not_syncing");
            return;
        }
        invocation.call("POST", path(invocation, "actions"), actionBody("cancel_sync"));
    }

    private static void trace(Invocation invocation) {
        invocation.printInfo("Waiting for the next message of " + describeQueue(invocation, "in") + " ...");
        JsonNode steps = invocation.call("GET", path(invocation, "trace"), null).path("steps");
        if (steps.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Timed out waiting for a message. Run this while a client publishes to the queue");
        }
        if (invocation.isJson()) {
            invocation.print(steps);
            return;
        }
        for (JsonNode element : steps) {
            JsonNode micros = element.path("micros");
            String time =
                    micros.isNumber() ? String.format(Locale.ROOT, "%.3f ms", micros.asLong() / 1000.0) : "not yet";
            invocation.print("%12s  %s  %s"
                    .formatted(
                            time,
                            element.path("node").asString(),
                            element.path("what").asString()));
        }
    }

    private static ObjectNode actionBody(String name) {
        return ValueFormatter.newObject().put("action", name);
    }

    private static void rebalance(Invocation invocation) {
        invocation.client().get("/node");
        if (invocation.has("cancel")) {
            RebalanceRequests.cancel(invocation);
            return;
        }
        invocation.printInfo(invocation.has("dry-run") ? "Planning a rebalance ..." : "Rebalancing queues ...");
        if (!invocation.arguments().isEmpty() && !invocation.argument(0).equals("all")) {
            invocation.printInfo(
                    "The type '" + invocation.argument(0) + "' has no effect: select queues with --queue-pattern");
        }
        String query = Stream.of("by", "vhost-pattern", "queue-pattern")
                .filter(invocation::has)
                .map(name ->
                        name + "=" + PercentEncoding.encode(invocation.options().getOrDefault(name, "")))
                .collect(Collectors.joining("&"));
        if (invocation.has("leaders-only")) {
            query += (query.isEmpty() ? "" : "&") + "leaders-only=true";
        }
        if (invocation.has("dry-run")) {
            RebalanceRequests.preview(invocation, query);
        } else {
            QueueOperationWaiter.rebalance(invocation, query);
        }
    }

    private static void delete(Invocation invocation) {
        NodeResponse queue = invocation.request("GET", path(invocation), null);
        String condition = (invocation.has("if-empty") ? " if queue is empty" : "")
                + (invocation.has("if-empty") && invocation.has("if-unused") ? " and" : "")
                + (invocation.has("if-unused") ? " if queue is unused" : "");
        invocation.printInfo("Deleting " + describeQueue(invocation, "on") + condition + " ...");
        JsonNode readyCount = queue.bodyOrThrow(CtlException.error(CtlException.USAGE, "Queue not found"))
                .path("messages_ready");
        String query = "?if-empty=" + invocation.has("if-empty") + "&if-unused=" + invocation.has("if-unused");
        NodeResponse response = invocation.request("DELETE", path(invocation) + query, null);
        if (response.isMissing()) {
            throw CtlException.error(CtlException.USAGE, "Queue not found");
        }
        if (response.reason().contains("not empty")) {
            throw CtlException.error(CtlException.USAGE, "Queue is not empty");
        }
        if (response.reason().contains("in use")) {
            throw CtlException.error(CtlException.USAGE, "Queue is in use");
        }
        ControlClient.requireOk(response);
        String count = readyCount.isNumber() ? readyCount.asString() : "an unknown number of";
        invocation.printOutcome("Queue was successfully deleted with " + count + " ready messages");
    }

    private static void purge(Invocation invocation) {
        invocation.announce("Purging " + describeQueue(invocation, "in") + " ...");
        invocation.call("DELETE", path(invocation, "contents"), null);
    }
}
