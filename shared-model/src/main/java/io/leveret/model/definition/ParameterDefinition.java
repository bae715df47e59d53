package io.leveret.model.definition;

import io.leveret.model.VhostName;
import java.util.Map;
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
        @Nullable Creator creator) {

    /** The same parameter with another creator. */
    public ParameterDefinition by(@Nullable Creator user) {
        return new ParameterDefinition(vhost, component, name, value, user);
    }

    /** Whether the tag policymaker is not enough to change such a parameter. */
    public static boolean isForAdministrators(String component, Object value) {
        return component.equals("vhost-limits") || isStandbyLink(component, value);
    }

    /** Whether it is the shovel of a passive cluster, whose URIs have the password of an administrator. */
    public static boolean isStandbyLink(String component, Object value) {
        return component.equals("shovel")
                && value instanceof Map<?, ?> shovel
                && QueueKind.STANDBY_NAME.equals(shovel.get("src-queue"));
    }
}
