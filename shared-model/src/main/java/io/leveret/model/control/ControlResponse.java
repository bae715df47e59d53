package io.leveret.model.control;

import java.net.URI;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The response of a node's control API.
 *
 * @param uri the URI of the request
 * @param headers looks up a header by its case-insensitive name
 */
public record ControlResponse(URI uri, int status, Function<String, @Nullable String> headers, byte[] body) {
    public @Nullable String header(String name) {
        return headers.apply(name);
    }
}
