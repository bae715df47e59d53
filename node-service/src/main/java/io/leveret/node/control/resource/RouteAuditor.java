package io.leveret.node.control.resource;

import io.leveret.model.PasswordRedactor;
import io.leveret.model.api.Audit;
import io.leveret.model.api.Operation;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.model.view.DefinitionsView;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.runtime.FaultIsolation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Records changes made through this node's control API in the timeline, the cluster's audit log. This covers all
 * changes by the admin UI and the CLI. Each request yields one entry, and an import another for each policy.
 * Thread-safe.
 */
public final class RouteAuditor {
    private static final Logger LOG = LoggerFactory.getLogger(RouteAuditor.class);
    private static final Pattern ENTRY_ID_PATTERN = Pattern.compile("[0-9a-f-]{36}");
    private static final int MAX_STATE_BYTES = 32 << 10;

    /** Maximum size of a request body that is parsed a second time to extract object names for the audit entry. */
    private static final int MAX_BODY_BYTES = 256 << 10;

    private static final int NOT_FOUND = 404;
    private static final int INTERNAL_ERROR = 500;
    private static final int UNAVAILABLE = 503;
    private static final JsonNode NOT_STORED = Json.parse(Result.NOT_STORED.getBytes(StandardCharsets.UTF_8));

    private final Routes routes;
    private final Supplier<@Nullable Timeline> currentTimeline;

    private RouteAuditor(Routes routes, Supplier<@Nullable Timeline> currentTimeline) {
        this.routes = routes;
        this.currentTimeline = currentTimeline;
    }

    /** Returns the routes with auditing added to those whose operation declares it. */
    public static Routes wrap(Routes routes, Supplier<@Nullable Timeline> currentTimeline) {
        RouteAuditor auditor = new RouteAuditor(routes, currentTimeline);
        return routes.wrapHandlers((operation, handler) ->
                operation.audit() == null ? handler : request -> auditor.handle(operation, handler, request));
    }

    /** Returns the entry for one object that an import has changed, as if {@code equivalent} had changed it. */
    public static TimelineEntry entryForImport(
            Timeline timeline,
            ControlRequest request,
            Operation.Call<?> equivalent,
            @Nullable Object before,
            @Nullable Object after) {
        Audit audit = Objects.requireNonNull(equivalent.operation().audit());
        Timeline.Position position = timeline.nextPosition();
        return new TimelineEntry(
                timeline.newId(),
                position.order(),
                position.timeMillis(),
                audit.topic(),
                new Author(request.author(), via(request), timeline.localNode().value()),
                audit.describe(equivalent.variables(), field -> ""),
                new Result(Result.DONE, "By a definitions file.", toStoredJson(before), toStoredJson(after)),
                List.of());
    }

    private static @Nullable String toStoredJson(@Nullable Object state) {
        return state == null ? null : toRedactedJson(parseState(Json.toBytes(state)));
    }

    private static JsonNode parseState(byte[] state) {
        return state.length > MAX_STATE_BYTES ? NOT_STORED : Json.parse(state);
    }

    private static boolean isDryRun(Operation<?> operation, ControlRequest request) {
        return operation.requestType() == MoveRequest.class
                ? bodyField(request, "dry_run").equals(BooleanNode.TRUE)
                : operation.requestType() == DefinitionsView.class && request.flag("dry-run");
    }

    private static JsonNode bodyField(ControlRequest request, String name) {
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
            return value.values().stream().map(RouteAuditor::text).collect(Collectors.joining(", "));
        }
        return value.isString() ? value.stringValue() : "";
    }

    @SuppressWarnings("IllegalCatch") // the failure is recorded and rethrown
    private HandlerResponse handle(Operation<?> operation, Routes.Handler handler, ControlRequest request) {
        Timeline timeline = currentTimeline.get();
        if (timeline == null || via(request).equals(Author.NODE) || isDryRun(operation, request)) {
            return handler.handle(request);
        }
        Recording recording = new Recording(operation, request, timeline);
        HandlerResponse response;
        try {
            response = handler.handle(request);
        } catch (RuntimeException e) {
            ControlApiException refusal = ControlApiException.fromException(e);
            recording.finish(
                    new HandlerResponse(refusal == null ? INTERNAL_ERROR : refusal.status(), null, Map.of()),
                    refusal == null ? FaultIsolation.describe(e) : refusal.reason());
            throw e;
        }
        recording.finish(response, response.status() < 400 ? "" : reason(response));
        return response;
    }

    private static String reason(HandlerResponse response) {
        JsonNode reason = Json.MAPPER.valueToTree(response.body()).path("reason");
        return reason.isString() ? reason.stringValue() : reason.toString();
    }

    private static String via(ControlRequest request) {
        String via = request.headers().getOrDefault(TimelineEntry.VIA_HEADER, "");
        if (List.of(Author.PAGE, Author.API, Author.NODE).contains(via)) {
            return via;
        }
        return request.login() == null ? Author.CLI : Author.ADMIN;
    }

    /** Builds the audit entry for one request, from the state of the affected object before and after it. */
    private final class Recording {
        private final Audit audit;
        private final @Nullable Operation<?> getter;
        private final ControlRequest request;
        private final Timeline timeline;
        private final String localNode;
        private final Timeline.Position position;
        private final @Nullable JsonNode before;

        Recording(Operation<?> operation, ControlRequest request, Timeline timeline) {
            this.audit = Objects.requireNonNull(operation.audit());
            this.getter = operation.auditedState();
            this.request = request;
            this.timeline = timeline;
            this.localNode = timeline.localNode().value();
            this.position = timeline.nextPosition();
            this.before = audit.recordsBody() ? null : captureState();
        }

        /** Returns the JSON of the object that the request affects, or null if that object does not exist. */
        @SuppressWarnings("IllegalCatch") // a failure to read the object for auditing must not fail the request
        private @Nullable JsonNode captureState() {
            if (getter == null && !audit.recordsBody()) {
                return null;
            }
            try {
                return parseState(audit.recordsBody() ? request.body() : readState());
            } catch (RuntimeException e) {
                ControlApiException refusal = ControlApiException.fromException(e);
                return refusal != null && refusal.status() <= NOT_FOUND ? null : NOT_STORED;
            }
        }

        private byte[] readState() {

            Map<String, String> query = Map.of("disable_stats", "true");
            HandlerResponse response = Objects.requireNonNull(routes.handlers().get(getter))
                    .handle(new ControlRequest(
                            "GET", request.pathParams(), query, Map.of(), new byte[0], null, request.memory()));
            return Json.toBytes(Objects.requireNonNull(response.body()));
        }

        void finish(HandlerResponse response, String reason) {
            // A 503 is not audited, because nothing was changed and the caller may retry on another node.
            if (response.status() == UNAVAILABLE) {
                return;
            }
            Throwable failure = FaultIsolation.runCatching(
                    () -> timeline.record(entry(response, reason).withAssignedTopic()));
            if (failure != null) {
                LOG.error("the timeline lacks a change, because of an internal error", failure);
            }
        }

        private TimelineEntry entry(HandlerResponse response, String reason) {
            boolean isSuccess = response.status() < 400;
            JsonNode after = isSuccess ? captureState() : null;
            boolean isNoOp = response.isNoOp() || (after != null && !after.equals(NOT_STORED) && after.equals(before));
            String outcome = response.status() < INTERNAL_ERROR ? Result.REFUSED : Result.UNKNOWN;
            String note = response.auditNote() == null ? passwordNote(after) : response.auditNote();
            Result result = isSuccess
                    ? new Result(
                            Result.DONE,
                            isNoOp ? "Nothing was changed." : note,
                            toRedactedJson(before),
                            toRedactedJson(after))
                    : new Result(
                            outcome,
                            String.valueOf(PasswordRedactor.HIDDEN.redactValue(reason)),
                            toRedactedJson(before),
                            null);
            String id = request.headers().getOrDefault(TimelineEntry.ID_HEADER, "");
            return new TimelineEntry(
                    ENTRY_ID_PATTERN.matcher(id).matches() ? id : timeline.newId(),
                    position.order(),
                    position.timeMillis(),
                    isNoOp ? TimelineEntry.TRAFFIC : audit.topic(),
                    new Author(request.author(), via(request), localNode),
                    audit.describe(
                            request.pathParams(),
                            key -> key.equals("self") ? localNode : text(bodyField(request, key))),
                    result,
                    List.of());
        }

        /** Returns a note for the audit entry if the password changed, since the recorded hashes are redacted. */
        private @Nullable String passwordNote(@Nullable JsonNode after) {
            return before == null
                            || after == null
                            || before.path("password_hash").equals(after.path("password_hash"))
                    ? null
                    : "The password was set or cleared.";
        }
    }

    private static @Nullable String toRedactedJson(@Nullable JsonNode state) {
        return state == null
                ? null
                : Json.MAPPER.writeValueAsString(PasswordRedactor.HIDDEN.redactValue(Json.toValue(state)));
    }
}
