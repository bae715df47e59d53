package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A runtime parameter of a vhost, such as a shovel definition. {@code author} is the user whose permissions the shovel
 * runs with. That field is present only in definition exports, and RabbitMQ ignores it on import.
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

    /**
     * A parameter's author from an external authentication backend. If present, {@code author} holds a placeholder that
     * matches no user, so that older releases do not mistake it for an internal user.
     */
    public record ExternalAuthor(String name, String backend, List<String> tags, List<String> scopes) {}
}
