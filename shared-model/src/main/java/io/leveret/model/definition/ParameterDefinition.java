package io.leveret.model.definition;

import io.leveret.model.VhostName;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A runtime parameter of a vhost, such as a shovel or the vhost's limits, with a JSON value. A shovel or federation
 * link runs with the permissions of {@code creator}. Null stands for the operator, who has full permissions.
 */
public record ParameterDefinition(
        VhostName vhost,
        String component,
        String name,
        Object value,
        @Nullable Creator creator) {

    public static final String SHOVEL = "shovel";
    public static final String VHOST_LIMITS = "vhost-limits";
    public static final String OPERATOR_POLICY = "operator_policy";

    /** Returns a copy with the given creator. */
    public ParameterDefinition by(@Nullable Creator user) {
        return new ParameterDefinition(vhost, component, name, value, user);
    }

    /** Returns whether changing the parameter requires the administrator tag rather than the policymaker tag. */
    public static boolean isForAdministrators(String component, Object value) {
        return component.equals(VHOST_LIMITS) || component.equals(OPERATOR_POLICY) || isStandbyLink(component, value);
    }

    /** Returns whether the parameter is a passive cluster's replication shovel, whose URIs hold an administrator password. */
    public static boolean isStandbyLink(String component, Object value) {
        return component.equals("shovel")
                && value instanceof Map<?, ?> shovel
                && QueueKind.STANDBY_NAME.equals(shovel.get("src-queue"));
    }
}
