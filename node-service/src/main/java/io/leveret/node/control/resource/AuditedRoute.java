package io.leveret.node.control.resource;

import io.leveret.model.control.MoveRequest;
import io.leveret.model.control.QueueAction;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A line of {@code recorded-routes.txt}, which explains the fields. Pure. */
record AuditedRoute(String topic, String verb, String kind, String name, String state) {
    static final String BODY = "body";

    private static final Pattern VARIABLE = Pattern.compile("\\{([a-z_]+)}");
    private static final int COLUMNS = 6;

    /** A larger body is not parsed a second time for a name. */
    private static final int BODY_BYTES_MAX = 256 << 10;

    private static final Map<String, String> VERBS = Map.of(
            QueueAction.SYNC, "synchronise",
            QueueAction.CANCEL_SYNC, "cancel synchronisation of",
            MoveRequest.MOVE, "move messages from",
            MoveRequest.REQUEUE, "requeue dead letters of",
            MoveRequest.DEAD_LETTER, "dead-letter messages of");

    /** By method and path. */
    static Map<String, AuditedRoute> all() {
        Map<String, AuditedRoute> all = new HashMap<>();
        try (InputStream in = Objects.requireNonNull(AuditedRoute.class.getResourceAsStream("recorded-routes.txt"))) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> (line + " | ".repeat(COLUMNS)).split(" \\| ", -1))
                    .forEach(cells -> {
                        String state = cells[5].equals("=") ? cells[0].substring(cells[0].indexOf(' ') + 1) : cells[5];
                        all.put(cells[0], new AuditedRoute(cells[1], cells[2], cells[3], cells[4], state));
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }

    Action action(ControlRequest request, String self) {
        String done = filled(verb, request, self);
        String vhost = request.parts().getOrDefault("vhost", "");
        // The default exchange routes by the name of a queue.
        if (done.equals("publish to") && request.part("exchange").equals("amq.default")) {
            String queue = field(request, "routing_key");
            if (!queue.isEmpty()) {
                return new Action(done, "queue", vhost, queue);
            }
        }
        return new Action(
                verb.equals("{action}") ? VERBS.getOrDefault(done, "act on") : done,
                filled(kind, request, self),
                vhost,
                filled(name, request, self));
    }

    List<String> statePath(ControlRequest request) {
        return Stream.of(state.split("/"))
                .map(each -> filled(each, request, ""))
                .toList();
    }

    private static String filled(String template, ControlRequest request, String self) {
        return VARIABLE.matcher(template).replaceAll(variable -> {
            String word = variable.group(1);
            String value = word.equals("self") ? self : request.parts().get(word);
            return Matcher.quoteReplacement(value == null ? field(request, word) : value);
        });
    }

    private static String field(ControlRequest request, String name) {
        try {
            return request.body().length > BODY_BYTES_MAX
                    ? ""
                    : text(Json.parse(request.body()).path(name));
        } catch (ControlApiException notJson) {
            return "";
        }
    }

    private static String text(JsonNode value) {
        if (value.isArray()) {
            return value.values().stream().map(AuditedRoute::text).collect(Collectors.joining(", "));
        }
        return value.isString() ? value.stringValue() : "";
    }
}
