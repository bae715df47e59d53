package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A runtime parameter of a vhost, such as a shovel definition.
 *
 * @param value the JSON value, whose form depends on the component
 * @param vhost the name of the vhost
 * @param component the kind of parameter, such as {@code shovel}
 * @param name the parameter's name
 * @param author the user whose permissions a shovel runs with; only in exported definitions, where RabbitMQ ignores it
 * @param externalAuthor the author, if an external backend authenticated them; only in exported definitions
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
     *
     * @param name the user name
     * @param backend the authentication backend
     * @param tags the user's tags
     * @param scopes the user's recorded permissions, as scopes
     */
    public record ExternalAuthor(String name, String backend, List<String> tags, List<String> scopes) {}
}
