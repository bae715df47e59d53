package io.leveret.model.control;

import java.net.URI;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A control API response to a request for {@code uri}. Header names are case-insensitive. */
public record ControlResponse(URI uri, int status, Function<String, @Nullable String> headers, byte[] body) {
    public @Nullable String header(String name) {
        return headers.apply(name);
    }
}
