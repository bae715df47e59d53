package io.leveret.ctl.verb.queue;

import io.leveret.ctl.client.ControlClient;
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
                .withArguments("<exchange> <routing_key>")
                .withOptions(
                        Option.VHOST,
                        Option.withValue(
                                "--headers", "<json>", "The headers, including CC, BCC and x-delay, as a JSON object"),
                        Option.withValue(
                                "--properties", "<json>", "Other properties, such as message_id, as a JSON object")));
    }

    private static void explain(Invocation call) {
        ObjectNode properties = parseObject(call, "properties");
        if (call.has("headers")) {
            properties.set("headers", parseObject(call, "headers"));
        }
        ControlClient.Response response = call.request(ExchangeOperations.EXPLAIN_ROUTE
                .at(call.vhost(), call.arg(0).isEmpty() ? "amq.default" : call.arg(0))
                .withBody(ValueFormatter.newObject()
                        .put("routing_key", call.arg(1))
                        .set("properties", properties)));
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
