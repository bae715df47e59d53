package io.leveret.node.control.resource;

import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.node.broker.event.ParameterRedactor;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.runtime.FaultIsolation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Records the changes that this node serves in the timeline. The admin and the CLI make every change by such a request, so one
 * request is one entry, however many objects it changes. Any thread.
 */
public final class RouteAuditor {
    private static final Logger LOG = LoggerFactory.getLogger(RouteAuditor.class);
    private static final Pattern ID = Pattern.compile("[0-9a-f-]{36}");
    private static final int STATE_BYTES_MAX = 32 << 10;
    private static final int NOT_FOUND = 404;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;
    private static final JsonNode NOT_STORED = Json.parse(Result.NOT_STORED.getBytes(StandardCharsets.UTF_8));

    private final ResourceContext resources;
    private final Routes routes;

    private RouteAuditor(ResourceContext resources, Routes routes) {
        this.resources = resources;
        this.routes = routes;
    }

    /** The same routes, with those recorded that {@code recorded-routes.txt} names. */
    public static Routes of(Routes routes, ResourceContext resources) {
        RouteAuditor recorder = new RouteAuditor(resources, routes);
        Map<String, AuditedRoute> table = AuditedRoute.all();
        return routes.wrapped((name, handler) -> {
            AuditedRoute route = table.get(name);
            return route == null || route.topic().isEmpty()
                    ? handler
                    : request -> recorder.handle(route, handler, request);
        });
    }

    @SuppressWarnings("IllegalCatch") // the failure is recorded, and thrown again
    private HandlerResponse handle(AuditedRoute route, Routes.Handler handler, ControlRequest request) {
        ControlContext scope = resources.node().scope();
        boolean isDryRun = route.kind().equals("definitions") && request.flag("dry-run");
        if (scope == null || isDryRun || via(request).equals(Author.NODE)) {
            return handler.handle(request);
        }
        Recording recording = new Recording(route, request, scope);
        HandlerResponse answer;
        try {
            answer = handler.handle(request);
        } catch (RuntimeException e) {
            ControlApiException refusal = ControlApiException.in(e);
            recording.end(
                    refusal == null ? FAILED : refusal.status(),
                    refusal == null ? FaultIsolation.reason(e) : refusal.reason());
            throw e;
        }
        recording.end(answer.status(), answer.status() < 400 ? "" : reason(answer));
        return answer;
    }

    private static String reason(HandlerResponse answer) {
        JsonNode reason = Json.MAPPER.valueToTree(answer.body()).path("reason");
        return reason.isString() ? reason.stringValue() : reason.toString();
    }

    private static String via(ControlRequest request) {
        String given = request.headers().getOrDefault(TimelineEntry.VIA_HEADER, "");
        if (List.of(Author.PAGE, Author.API, Author.NODE).contains(given)) {
            return given;
        }
        return request.login() == null ? Author.CLI : Author.ADMIN;
    }

    /** One request, from before its change until after it. */
    private final class Recording {
        private final AuditedRoute route;
        private final ControlRequest request;
        private final Timeline timeline;
        private final String self;
        private final Timeline.EntryPosition stamp;
        private final @Nullable JsonNode before;

        Recording(AuditedRoute route, ControlRequest request, ControlContext scope) {
            this.route = route;
            this.request = request;
            this.timeline = scope.timeline();
            this.self = scope.store().localNode().value();
            this.stamp = timeline.stamp();
            this.before = route.state().equals(AuditedRoute.BODY) ? null : state();
        }

        /** Null if the object does not exist. */
        @SuppressWarnings("IllegalCatch") // an object that cannot be shown must still be changed or deleted
        private @Nullable JsonNode state() {
            if (route.state().isEmpty()) {
                return null;
            }
            try {
                byte[] json = route.state().equals(AuditedRoute.BODY) ? request.body() : read();
                return json.length > STATE_BYTES_MAX ? NOT_STORED : Json.parse(json);
            } catch (RuntimeException e) {
                ControlApiException refusal = ControlApiException.in(e);
                return refusal != null && refusal.status() <= NOT_FOUND ? null : NOT_STORED;
            }
        }

        private byte[] read() {
            Routes.Match match = routes.find("GET", route.statePath(request));
            Map<String, String> query = Map.of("disable_stats", "true");
            HandlerResponse answer = match.handler()
                    .handle(new ControlRequest(
                            "GET", match.parts(), query, Map.of(), new byte[0], null, request.memory()));
            return Json.bytes(Objects.requireNonNull(answer.body()));
        }

        void end(int status, String reason) {
            // Nothing was done, and the caller may try another node.
            if (status == UNAVAILABLE) {
                return;
            }
            Throwable fault = FaultIsolation.faultOf(() -> timeline.record(entry(status, reason)));
            if (fault != null) {
                LOG.error("the timeline lacks a change, because of an internal error", fault);
            }
        }

        private TimelineEntry entry(int status, String reason) {
            boolean isDone = status < 400;
            JsonNode after = isDone ? state() : null;
            String outcome = status < FAILED ? Result.REFUSED : Result.UNKNOWN;
            Result result = isDone
                    ? new Result(Result.DONE, passwordNote(after), shown(before), shown(after))
                    : new Result(outcome, String.valueOf(ParameterRedactor.hiddenIn(reason)), shown(before), null);
            // Tools repeat their requests, which must not displace real changes.
            boolean isChange = isDone && (after == null || after.equals(NOT_STORED) || !after.equals(before));
            String id = request.headers().getOrDefault(TimelineEntry.ID_HEADER, "");
            return new TimelineEntry(
                    ID.matcher(id).matches() ? id : timeline.newId(),
                    stamp.order(),
                    stamp.timeMillis(),
                    isChange ? route.topic() : TimelineEntry.OPERATIONS,
                    new Author(request.author(), via(request), self),
                    route.action(request, self),
                    result,
                    List.of());
        }

        /** The states cannot show this change. */
        private @Nullable String passwordNote(@Nullable JsonNode after) {
            return before == null
                            || after == null
                            || before.path("password_hash").equals(after.path("password_hash"))
                    ? null
                    : "The password was set or cleared.";
        }
    }

    private static @Nullable String shown(@Nullable JsonNode state) {
        return state == null ? null : Json.MAPPER.writeValueAsString(ParameterRedactor.hiddenIn(Json.value(state)));
    }
}
