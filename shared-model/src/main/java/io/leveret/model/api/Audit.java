package io.leveret.model.api;

import io.leveret.model.control.MoveRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.timeline.TimelineEntry;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes how the timeline records an operation. In the verb, kind and name, {@code {word}} stands for a variable of
 * the path or else a field of the body, and {@code {self}} for the node that serves the request.
 */
public record Audit(String topic, String verb, String kind, String name, boolean recordsBody) {
    private static final Map<String, String> ACTION_VERBS = Map.of(
            QueueAction.SYNC, "synchronise",
            QueueAction.CANCEL_SYNC, "cancel synchronisation of",
            MoveRequest.MOVE, "move messages from",
            MoveRequest.DELETE, "delete messages from",
            MoveRequest.REQUEUE, "requeue dead letters of",
            MoveRequest.DEAD_LETTER, "dead-letter messages of");

    static Audit setting(String verb, String kind) {
        return new Audit(TimelineEntry.SETTINGS, verb, kind, "{name}", false);
    }

    static Audit action(String verb, String kind) {
        return new Audit(TimelineEntry.OPERATIONS, verb, kind, "{name}", false);
    }

    Audit named(String template) {
        return new Audit(topic, verb, kind, template, recordsBody);
    }

    Audit withBody() {
        return new Audit(topic, verb, kind, name, true);
    }

    /** Describes one request. {@code bodyFields} returns the text of a field, which is empty if there is none. */
    public TimelineEntry.Action describe(Map<String, String> variables, UnaryOperator<String> bodyFields) {
        UnaryOperator<String> values =
                key -> Objects.requireNonNullElseGet(variables.get(key), () -> bodyFields.apply(key));
        String vhost = variables.getOrDefault("vhost", "");
        // For the default exchange, the routing key is the queue name.
        if (verb.equals("publish to") && values.apply("name").equals("amq.default")) {
            String queue = bodyFields.apply("routing_key");
            if (!queue.isEmpty()) {
                return new TimelineEntry.Action(verb, "queue", vhost, queue);
            }
        }
        String expandedVerb = expand(verb, values);
        return new TimelineEntry.Action(
                verb.equals("{action}") ? ACTION_VERBS.getOrDefault(expandedVerb, "act on") : expandedVerb,
                expand(kind, values),
                vhost,
                expand(name, values));
    }

    private static String expand(String template, UnaryOperator<String> values) {
        return Pattern.compile("\\{(\\w+)}")
                .matcher(template)
                .replaceAll(match -> Matcher.quoteReplacement(values.apply(match.group(1))));
    }
}
