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
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.MissingNode;

/** Describes how calls to one API route are audited. Parsed from {@code recorded-routes.txt}, which documents it. */
record AuditedRoute(String topic, String verb, String kind, String name, String state) {
    static final String BODY = "body";

    private static final Pattern VARIABLE = Pattern.compile("\\{([a-z_]+)}");
    private static final int COLUMNS = 6;

    /** Maximum size of a request body that is parsed a second time to extract object names for the audit entry. */
    private static final int MAX_BODY_BYTES = 256 << 10;

    private static final Map<String, String> VERBS = Map.of(
            QueueAction.SYNC, "synchronise",
            QueueAction.CANCEL_SYNC, "cancel synchronisation of",
            MoveRequest.MOVE, "move messages from",
            MoveRequest.DELETE, "delete messages from",
            MoveRequest.REQUEUE, "requeue dead letters of",
            MoveRequest.DEAD_LETTER, "dead-letter messages of");

    /** Loads all routes, keyed by method and path. */
    static Map<String, AuditedRoute> loadAll() {
        Map<String, AuditedRoute> routes = new HashMap<>();
        try (InputStream in = Objects.requireNonNull(AuditedRoute.class.getResourceAsStream("recorded-routes.txt"))) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(line -> (line + " | ".repeat(COLUMNS)).split(" \\| ", -1))
                    .forEach(cells -> {
                        String state = cells[5].equals("=") ? cells[0].substring(cells[0].indexOf(' ') + 1) : cells[5];
                        routes.put(cells[0], new AuditedRoute(cells[1], cells[2], cells[3], cells[4], state));
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return routes;
    }

    Action action(ControlRequest request, String localNode) {
        String expandedVerb = expand(verb, request, localNode);
        String vhost = request.pathParams().getOrDefault("vhost", "");
        // For the default exchange, the routing key is the queue name.
        if (expandedVerb.equals("publish to") && request.pathParam("exchange").equals("amq.default")) {
            String queue = bodyField(request, "routing_key");
            if (!queue.isEmpty()) {
                return new Action(expandedVerb, "queue", vhost, queue);
            }
        }
        return new Action(
                verb.equals("{action}") ? VERBS.getOrDefault(expandedVerb, "act on") : expandedVerb,
                expand(kind, request, localNode),
                vhost,
                expand(name, request, localNode));
    }

    /** Whether the request is a dry run, which changes nothing. {@code route} is this route's method and path. */
    boolean isDryRun(String route, ControlRequest request) {
        return kind.equals("definitions")
                ? request.flag("dry-run")
                : route.startsWith("POST ")
                        && route.endsWith("moves")
                        && bodyNode(request, "dry_run").equals(BooleanNode.TRUE);
    }

    List<String> statePath(ControlRequest request) {
        return Stream.of(state.split("/"))
                .map(segment -> expand(segment, request, ""))
                .toList();
    }

    private static String expand(String template, ControlRequest request, String localNode) {
        return VARIABLE.matcher(template).replaceAll(variable -> {
            String variableName = variable.group(1);
            String value = variableName.equals("self")
                    ? localNode
                    : request.pathParams().get(variableName);
            return Matcher.quoteReplacement(value == null ? bodyField(request, variableName) : value);
        });
    }

    private static String bodyField(ControlRequest request, String name) {
        return text(bodyNode(request, name));
    }

    private static JsonNode bodyNode(ControlRequest request, String name) {
        try {
            return request.body().length > MAX_BODY_BYTES
                    ? MissingNode.getInstance()
                    : Json.parse(request.body()).path(name);
        } catch (ControlApiException e) {
            return MissingNode.getInstance();
        }
    }

    private static String text(JsonNode value) {
        if (value.isArray()) {
            return value.values().stream().map(AuditedRoute::text).collect(Collectors.joining(", "));
        }
        return value.isString() ? value.stringValue() : "";
    }
}
