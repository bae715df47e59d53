package io.leveret.node.control.http;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a request.
 *
 * @param body an object that is written as JSON; null for no body
 */
public record Answer(int status, @Nullable Object body, Map<String, String> headers) {
    private static final Answer CREATED = new Answer(201, null, Map.of());
    private static final Answer DONE = new Answer(204, null, Map.of());

    public static Answer of(Object body) {
        return new Answer(200, body, Map.of());
    }

    /** The answer after a successful change or deletion. */
    public static Answer done() {
        return DONE;
    }

    public static Answer createdOrDone(boolean isCreated) {
        return isCreated ? CREATED : DONE;
    }
}
