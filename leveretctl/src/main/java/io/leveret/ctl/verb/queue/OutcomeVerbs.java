package io.leveret.ctl.verb.queue;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.DiscardOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.DiscardAcknowledgement;
import io.leveret.model.view.DeadLetterRoute;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.model.view.QueueOutcomes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that show what has happened to the messages of a queue or exchange. */
public final class OutcomeVerbs {
    private static final Option EXCHANGE = Option.flag("--exchange", "The name is that of an exchange, not a queue");
    private static final Option REASON = Option.withValue("--reason", "REASON", "Only the discards with this reason");
    private static final Option ALL = Option.flag("--all", "All queues and exchanges of the vhost, instead of a name");
    private static final Option KIND =
            Option.withValue("--kind", "KIND", "Only what is listed under this kind of problem");
    private static final List<String> COLUMNS =
            List.of("time", "reason", "routing_key", "message_id", "cause", "target");

    private OutcomeVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "message_outcomes",
                                Group.QUEUES,
                                "Counts how messages have left a queue, or what an exchange could not route",
                                OutcomeVerbs::showOutcomes)
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, EXCHANGE),
                Verb.of(
                                "list_discards",
                                Group.QUEUES,
                                "Lists a sample of the recent discards of a queue or exchange, newest first",
                                OutcomeVerbs::listDiscards)
                        .withArguments("<name>")
                        .withOptions(Option.VHOST, EXCHANGE),
                Verb.of(
                                "acknowledge_discards",
                                Group.QUEUES,
                                "Ends the problem of a queue's or exchange's past discards. Later ones raise it again",
                                OutcomeVerbs::acknowledge)
                        .withArguments("[<name>]", 0, 1)
                        .withOptions(Option.VHOST, EXCHANGE, ALL, REASON, KIND));
    }

    private static void acknowledge(Invocation call) {
        boolean isAll = call.has("all");
        if (isAll != call.args().isEmpty() || (isAll && call.has("exchange"))) {
            throw CtlException.error(CtlException.USAGE, "Give either the name of a queue or exchange, or --all");
        }
        call.printInfo("Acknowledging the discards " + (isAll ? "" : "of '" + call.arg(0) + "' ") + "in vhost '"
                + call.vhost() + "' ...");
        Operation.Call<Void> request = isAll
                ? DiscardOperations.ACKNOWLEDGE_VHOST.at(call.vhost())
                : DiscardOperations.acknowledge(call.vhost(), call.has("exchange"), call.arg(0));
        MessageRequests.send(
                call, request.withBody(new DiscardAcknowledgement(call.option("reason"), call.option("kind"))));
    }

    private static void showOutcomes(Invocation call) {
        JsonNode outcomes = fetch(call, QueueOperations.OUTCOMES, ExchangeOperations.OUTCOMES);
        if (call.isJson()) {
            call.print(outcomes);
        } else if (call.has("exchange")) {
            call.print("Counted since " + formatTime(outcomes.path("since")) + ", the latest start of a node");
            printCount(call, outcomes.path("unroutable"), "discarded: unroutable");
            printCount(call, outcomes.path("returned"), "declined: returned");
        } else {
            printBalance(call, outcomes);
        }
        requireComplete(outcomes);
    }

    private static void printBalance(Invocation call, JsonNode outcomes) {
        call.print("Counted since " + formatTime(outcomes.path("since")) + ", "
                + QueueOutcomes.describeStart(
                        outcomes.path("since_creation").asBoolean(false),
                        outcomes.path("copy").asBoolean(false)));
        printCount(call, outcomes.path("initial"), "in the queue then");
        printCount(call, outcomes.path("received"), "received");
        if (outcomes.path("recovered").asLong(0) > 0) {
            printCount(call, outcomes.path("recovered"), "recovered");
        }
        printCategory(call, outcomes, "removed");
        printCategory(call, outcomes, "discarded");
        printCount(call, outcomes.path("messages"), "in the queue now");
        printCategory(call, outcomes, "declined");
        if (call.isVerbose() && outcomes.path("removed").has(MessageOutcome.DEAD_LETTERED.word())) {
            printDeadLetters(call, outcomes.path("dead_lettered"));
        }
    }

    /** Prints sentences, so that the lines that start with a number still add up. */
    private static void printDeadLetters(Invocation call, JsonNode reasons) {
        if (!reasons.isEmpty()) {
            call.print(reasons.properties().stream()
                    .map(reason -> reason.getValue().asLong(0) + " " + reason.getKey())
                    .collect(Collectors.joining(", ", "Dead-lettered by reason: ", "")));
        }
        JsonNode body = call.request(QueueOperations.DEAD_LETTER_ROUTE.at(call.vhost(), call.arg(0)))
                .bodyOrNull();
        if (body != null && body.has("exchange")) {
            DeadLetterRoute route = ControlClient.JSON.treeToValue(body, DeadLetterRoute.class);
            call.print("Dead letters go to exchange '" + route.exchange() + "', " + route.describeReach()
                    + route.namedQueues().stream()
                            .map(queue -> " '" + queue + "'")
                            .collect(Collectors.joining(","))
                    + route.describeRest());
        }
    }

    private static void printCategory(Invocation call, JsonNode outcomes, String category) {
        for (Map.Entry<String, JsonNode> count : outcomes.path(category).properties()) {
            String cause = describe(outcomes.path("causes").path(count.getKey()));
            printCount(
                    call,
                    count.getValue(),
                    category + ": " + count.getKey() + (cause.isEmpty() ? "" : " (" + cause + ")"));
        }
    }

    private static void printCount(Invocation call, JsonNode count, String label) {
        call.print(String.format(Locale.ROOT, "%10d  %s", count.asLong(0), label));
    }

    private static void listDiscards(Invocation call) {
        JsonNode list = fetch(call, QueueOperations.DISCARDS, ExchangeOperations.DISCARDS);
        call.printInfo("Listing a sample of the discards of '" + call.arg(0) + "' in vhost '" + call.vhost() + "' ...");
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode discard : list.path("discards")) {
            ObjectNode row = ValueFormatter.newObject();
            COLUMNS.forEach(column -> row.put(column, discard.path(column).asString("")));
            rows.add(row.put("time", formatTime(discard.path("time"))).put("cause", describe(discard.path("cause"))));
        }
        new Listing(call, COLUMNS).addAll(rows).printStream();
        printRouteCommands(call, list.path("discards"));
        requireComplete(list);
    }

    private static void printRouteCommands(Invocation call, JsonNode discards) {
        discards.values().stream()
                .map(discard -> ControlClient.JSON.treeToValue(discard, DiscardView.class))
                .filter(discard ->
                        discard.hasReachedNoQueue() && discard.exchange() != null && discard.routingKey() != null)
                .map(discard -> RouteVerbs.command(
                        call, Objects.requireNonNull(discard.exchange()), Objects.requireNonNull(discard.routingKey())))
                .distinct()
                .forEach(command -> call.printInfo("To see why: " + command));
    }

    private static JsonNode fetch(Invocation call, Operation<?> ofQueue, Operation<?> ofExchange) {
        boolean isExchange = call.has("exchange");
        String name = isExchange && call.arg(0).isEmpty() ? "amq.default" : call.arg(0);
        // Look the object up first, because an older node also responds with 404.
        call.send((isExchange ? ExchangeOperations.GET : QueueOperations.GET)
                .at(call.vhost(), name)
                .withoutStats());
        return call.request((isExchange ? ofExchange : ofQueue).at(call.vhost(), name))
                .bodyOrThrow("Node " + call.node() + " does not count outcomes. Upgrade it first");
    }

    private static void requireComplete(JsonNode response) {
        List<String> unknown = response.path("unknown_nodes").values().stream()
                .map(node -> node.asString(""))
                .toList();
        if (!unknown.isEmpty()) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    "The publishes on " + String.join(", ", unknown)
                            + " are unknown: the node is down, did not respond, or runs a release before 1.3.0");
        }
    }

    private static String describe(JsonNode cause) {
        return cause.isObject()
                ? ControlClient.JSON.treeToValue(cause, DiscardCause.class).describe()
                : "";
    }

    private static String formatTime(JsonNode millis) {
        return Instant.ofEpochSecond(millis.asLong(0) / 1_000).toString();
    }
}
