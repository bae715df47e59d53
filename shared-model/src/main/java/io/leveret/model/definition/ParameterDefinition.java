package io.leveret.model.definition;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import org.jspecify.annotations.Nullable;

/**
 * A runtime parameter of a vhost, such as a shovel or the vhost's limits.
 *
 * @param value a JSON value
 * @param creator whose permissions count when the parameter takes effect; null for the operator, who may do everything
 */
public record ParameterDefinition(
        VhostName vhost,
        String component,
        String name,
        Object value,
        @Nullable UserName creator) {}
