package io.leveret.node.control.http;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response of a route handler. The body, if not null, is serialised as JSON.
 *
 * @param auditNote what the timeline records about the effect of a successful request. It is not sent
 * @param isNoOp whether the handler knows that the request changed nothing
 */
public record HandlerResponse(
        int status,
        @Nullable Object body,
        Map<String, String> headers,
        @Nullable String auditNote,
        boolean isNoOp) {
    private static final HandlerResponse CREATED = new HandlerResponse(201, null, Map.of());
    private static final HandlerResponse NO_CONTENT = new HandlerResponse(204, null, Map.of());

    public HandlerResponse(int status, @Nullable Object body, Map<String, String> headers) {
        this(status, body, headers, null, false);
    }

    public HandlerResponse withAuditNote(String note) {
        return new HandlerResponse(status, body, headers, note, isNoOp);
    }

    public HandlerResponse asNoOpIf(boolean isUnchanged) {
        return new HandlerResponse(status, body, headers, auditNote, isUnchanged);
    }

    public static HandlerResponse ok(Object body) {
        return new HandlerResponse(200, body, Map.of());
    }

    public static HandlerResponse noContent() {
        return NO_CONTENT;
    }

    public static HandlerResponse createdOrNoContent(boolean isCreated) {
        return isCreated ? CREATED : NO_CONTENT;
    }
}
