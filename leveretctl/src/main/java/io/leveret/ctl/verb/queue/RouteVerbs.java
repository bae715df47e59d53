package io.leveret.ctl.verb.queue;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.ControlCharacters;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.QuoteHint;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import io.leveret.model.problem.NextStep;
import io.leveret.model.view.RouteExplanation;
import io.leveret.model.view.RouteStep;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The command that explains where a message would go. */
public final class RouteVerbs {
    private RouteVerbs() {}

    public static List<Verb> all() {
        return List.of(Verb.of(
                        "explain_route",
                        Group.MONITORING,
                        "Shows the bindings, queues and dead-letter routes that a message would take, without publishing it",
                        RouteVerbs::explain)
                .withArguments("[<exchange> <routing_key>]", 0, 2)
                .withOptions(
                        Option.VHOST,
                        Option.withValue(
                                "--mqtt-topic", "<topic>", "The topic of an MQTT publish, in place of the arguments"),
                        Option.withValue(
                                "--headers", "<json>", "The headers, including CC, BCC and x-delay, as a JSON object"),
                        Option.withValue(
                                "--properties", "<json>", "Other properties, such as message_id, as a JSON object")));
    }

    /** Returns the command line that explains a route in the invocation's vhost. */
    static String command(Invocation call, String exchange, String routingKey) {
        String start =
                "leveretctl explain_route" + (call.vhost().equals("/") ? "" : " -p " + NextStep.quote(call.vhost()));
        return start + (exchange.startsWith("-") || routingKey.startsWith("-") ? " -- " : " ")
                + NextStep.quote(exchange) + " " + NextStep.quote(routingKey);
    }

    private static void explain(Invocation call) {
        String topic = call.option("mqtt-topic");
        if (topic == null && call.args().size() < 2) {
            throw new UsageException("Error (argument validation): not enough arguments.");
        } else if (topic != null && !call.args().isEmpty()) {
            throw UsageException.badArgument("--mqtt-topic replaces the exchange and the routing key");
        }
        ObjectNode properties = parseObject(call, "properties");
        if (call.has("headers")) {
            properties.set("headers", parseObject(call, "headers"));
        }
        ControlClient.Response response = call.request(ExchangeOperations.EXPLAIN_ROUTE
                .at(call.vhost(), topic != null || call.arg(0).isEmpty() ? "amq.default" : call.arg(0))
                .withBody(ValueFormatter.newObject()
                        .put(topic == null ? "routing_key" : "mqtt_topic", topic == null ? call.arg(1) : topic)
                        .set("properties", properties)));
        if (topic != null && response.status() == 400 && response.reason().contains("routing_key")) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Node " + call.node() + " runs an older release, which cannot explain MQTT topics");
        }
        JsonNode body = response.body().path("error").asString("").equals("not_found")
                ? response.bodyOrThrow()
                : response.bodyOrThrow("Node " + call.node()
                        + " runs an older release, which cannot explain routes. Name an upgraded node with --node");
        if (call.isJson()) {
            call.print(body);
            return;
        }
        RouteExplanation explanation = ControlClient.JSON.treeToValue(body, RouteExplanation.class);
        explanation.warnings().forEach(call::warn);
        call.print(explanation.summary());
        for (RouteStep step : explanation.steps()) {
            String name = step.displayName();
            call.print(ControlCharacters.escapeCell("  ".repeat(step.depth())
                    + step.label()
                    + (name == null ? "" : " '" + name + "'")
                    + (step.detail().isEmpty() ? "" : ": " + step.detail())));
        }
    }

    private static ObjectNode parseObject(Invocation call, String option) {
        String text = call.options().getOrDefault(option, "{}");
        String error = "--" + option + " must be a JSON object";
        try {
            if (ControlClient.JSON.valueToTree(LenientJson.read(text)) instanceof ObjectNode object) {
                return object;
            }
        } catch (NotJsonException e) {
            error += ": " + e.getMessage();
        }
        throw UsageException.badArgument(error + QuoteHint.of(text));
    }
}
