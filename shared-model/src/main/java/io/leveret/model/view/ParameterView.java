package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parameter of a vhost, such as a shovel's definition. It runs with the permissions of {@code author}, which is
 * present only in exports, and which RabbitMQ's import ignores.
 */
public record ParameterView(
        Object value,
        String vhost,
        String component,
        String name,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String author,

        @JsonInclude(JsonInclude.Include.NON_NULL) @JsonProperty("external_author") @Nullable
        ExternalAuthor externalAuthor)
        implements Named {
    public ParameterView(Object value, String vhost, String component, String name, @Nullable String author) {
        this(value, vhost, component, name, author, null);
    }

    /** An author from an external backend. {@code author} then holds a value that matches no user in older releases. */
    public record ExternalAuthor(String name, String backend, List<String> tags, List<String> scopes) {}
}
