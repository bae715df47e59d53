package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the {@code max-queues} limit of a vhost. Deterministic. */
public final class QueueLimit {
    static final long NONE = Long.MAX_VALUE;

    private QueueLimit() {}

    /** Returns the limit that a {@code vhost-limits} parameter sets, or {@link Long#MAX_VALUE}. */
    public static long of(@Nullable ParameterDefinition limits) {
        return limits != null
                        && limits.value() instanceof Map<?, ?> map
                        && map.get("max-queues") instanceof Number max
                        && max.longValue() >= 0
                ? max.longValue()
                : NONE;
    }

    /** Whether the vhost has queues that could not have been declared under this {@code vhost-limits} parameter. */
    public static boolean isExceeded(ParameterDefinition limits, DefinitionsImage image) {
        VhostName vhost = limits.vhost();
        return of(limits)
                < (image.isEnabled(Feature.INTERNAL_QUEUES) ? image.queues(vhost) : image.allQueues(vhost)).size();
    }
}
