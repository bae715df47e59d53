package io.leveret.node.control.http;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The response of a route handler. The body, if not null, is serialised as JSON. */
public record HandlerResponse(int status, @Nullable Object body, Map<String, String> headers) {
    private static final HandlerResponse CREATED = new HandlerResponse(201, null, Map.of());
    private static final HandlerResponse NO_CONTENT = new HandlerResponse(204, null, Map.of());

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
