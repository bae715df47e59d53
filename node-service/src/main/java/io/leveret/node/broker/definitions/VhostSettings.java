package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a vhost that are stored as a parameter, because most vhosts have none.
 *
 * @param isTraced whether messages are copied to {@code amq.rabbitmq.trace}
 * @param defaultQueueType the {@code x-queue-type} of durable queues that are declared without one; null: classic
 */
public record VhostSettings(boolean isTraced, @Nullable String defaultQueueType) {
    /** The component of the parameter. Lists of parameters leave it out. */
    public static final String COMPONENT = "vhost-settings";

    private static final String NAME = "settings";
    private static final String TRACING = "tracing";
    private static final String QUEUE_TYPE = "default-queue-type";

    /** The settings of a vhost. */
    public static VhostSettings of(DefinitionsImage image, VhostName vhost) {
        ParameterDefinition stored = image.parameter(vhost, COMPONENT, NAME);
        return stored != null && stored.value() instanceof Map<?, ?> map
                ? new VhostSettings(
                        Boolean.TRUE.equals(map.get(TRACING)), map.get(QUEUE_TYPE) instanceof String type ? type : null)
                : new VhostSettings(false, null);
    }

    /** The change that stores these settings. */
    public DefinitionChange change(VhostName vhost) {
        Map<String, Object> value = new HashMap<>();
        value.put(TRACING, isTraced);
        if (defaultQueueType != null) {
            value.put(QUEUE_TYPE, defaultQueueType);
        }
        return new DefinitionChange.PutParameter(
                new ParameterDefinition(vhost, COMPONENT, NAME, Map.copyOf(value), null));
    }
}
