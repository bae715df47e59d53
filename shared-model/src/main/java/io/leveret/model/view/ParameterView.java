package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A parameter of a vhost, such as a shovel's definition.
 *
 * @param author the user with whose rights it runs; only in an export. RabbitMQ's import ignores it
 */
public record ParameterView(
        Object value,
        String vhost,
        String component,
        String name,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String author)
        implements Named {}
