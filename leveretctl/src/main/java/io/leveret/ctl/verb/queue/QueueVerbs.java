package io.leveret.ctl.verb.queue;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import io.leveret.model.definition.QueueType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that synchronise, purge, delete and rebalance queues. */
public final class QueueVerbs {

    private QueueVerbs() {}

    public static List<Verb> all() {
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
                        .withArguments("[all | classic | quorum]", 0, 1)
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

    static String path(Invocation call, String... segments) {
        return PercentEncoding.path("queues", call.vhost(), call.arg(0)) + PercentEncoding.path(segments);
    }

    static String describeQueue(Invocation call, String preposition) {
        return "queue '" + call.arg(0) + "' " + preposition + " vhost '" + call.vhost() + "'";
    }

    private static void sync(Invocation call) {
        Response queue = call.request("GET", path(call), null);
        call.printInfo("Synchronising " + describeQueue(call, "in") + " ...");
        JsonNode view = ControlClient.requireOk(queue).body();
        if (!view.has("slave_nodes")) {
            throw CtlException.error(CtlException.UNAVAILABLE, "not_mirrored");
        }
        call.call("POST", path(call, "actions"), actionBody("sync"));
        QueueOperationWaiter.awaitInSync(call, path(call));
    }

    private static void cancelSync(Invocation call) {
        Response queue = call.request("GET", path(call), null);
        call.printInfo("Stopping synchronising " + describeQueue(call, "in") + " ...");
        boolean isSyncing = ControlClient.requireOk(queue).body().path("replication").path("replicas").values().stream()
                .anyMatch(replica -> replica.has("sync"));
        if (!isSyncing) {
            call.print("not_syncing");
            return;
        }
        call.call("POST", path(call, "actions"), actionBody("cancel_sync"));
    }

    private static void trace(Invocation call) {
        call.printInfo("Waiting for the next message of " + describeQueue(call, "in") + " ...");
        JsonNode steps = call.call("GET", path(call, "trace"), null).path("steps");
        if (steps.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Timed out waiting for a message. Run this while a client publishes to the queue");
        }
        if (call.isJson()) {
            call.print(steps);
            return;
        }
        for (JsonNode step : steps) {
            JsonNode micros = step.path("micros");
            String time =
                    micros.isNumber() ? String.format(Locale.ROOT, "%.3f ms", micros.asLong() / 1000.0) : "not yet";
            call.print("%12s  %s  %s"
                    .formatted(
                            time,
                            step.path("node").asString(),
                            step.path("what").asString()));
        }
    }

    private static ObjectNode actionBody(String name) {
        return ValueFormatter.newObject().put("action", name);
    }

    private static void rebalance(Invocation call) {
        call.client().get("/node");
        if (call.has("cancel")) {
            RebalanceRequests.cancel(call);
            return;
        }
        call.printInfo(call.has("dry-run") ? "Planning a rebalance ..." : "Rebalancing queues ...");

        String query = Stream.of("by", "vhost-pattern", "queue-pattern")
                .filter(call::has)
                .map(name -> name + "=" + PercentEncoding.encode(call.options().getOrDefault(name, "")))
                .collect(Collectors.joining("&"));
        if (call.has("leaders-only")) {
            query += (query.isEmpty() ? "" : "&") + "leaders-only=true";
        }
        String selection = typeSegment(call) + (query.isEmpty() ? "" : "?" + query);
        if (call.has("dry-run")) {
            RebalanceRequests.preview(call, selection);
        } else {
            QueueOperationWaiter.rebalance(call, selection);
        }
    }

    /** Returns the queue type as a path segment. An older node would ignore a query parameter, and move all queues. */
    private static String typeSegment(Invocation call) {
        String keyword = call.args().isEmpty() ? "all" : call.arg(0);
        if (Stream.of(QueueType.values()).anyMatch(type -> type.hasKeyword(keyword))) {
            return "/" + keyword;
        }
        if (!keyword.equals("all")) {
            call.warn("'" + keyword + "' is neither classic nor quorum, so this applies to queues of all types");
        }
        return "";
    }

    private static void delete(Invocation call) {
        Response queue = call.request("GET", path(call), null);
        String condition = (call.has("if-empty") ? " if queue is empty" : "")
                + (call.has("if-empty") && call.has("if-unused") ? " and" : "")
                + (call.has("if-unused") ? " if queue is unused" : "");
        call.printInfo("Deleting " + describeQueue(call, "on") + condition + " ...");
        JsonNode readyCount = queue.bodyOrThrow(CtlException.error(CtlException.USAGE, "Queue not found"))
                .path("messages_ready");
        String query = "?if-empty=" + call.has("if-empty") + "&if-unused=" + call.has("if-unused");
        Response response = call.request("DELETE", path(call) + query, null);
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
        call.printOutcome("Queue was successfully deleted with " + count + " ready messages");
    }

    private static void purge(Invocation call) {
        call.announce("Purging " + describeQueue(call, "in") + " ...");
        call.call("DELETE", path(call, "contents"), null);
    }
}
