package io.leveret.node.broker.definitions;

import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Decides whether the queues of persistent MQTT sessions and shared subscriptions are mirrored without a policy. Each
 * node that serves MQTT announces its {@link #SETTING} with its release, and thus before the feature flag can be
 * enabled. The result depends only on the metadata, so it changes at the same log entry on all nodes. Deterministic.
 */
public final class SessionMirroringRules {
    public static final String SETTING = "LEVERET_MQTT_MIRROR_SESSIONS";

    private SessionMirroringRules() {}

    /** Mirroring loses nothing, so it is off only if all nodes that serve MQTT, running or not, have turned it off. */
    public static boolean isEnabled(InternalState state) {
        return state.isEnabled(Feature.MQTT_SESSIONS)
                && (nodesWith(state, false).isEmpty() || !nodesWith(state, true).isEmpty());
    }

    /** Returns the names of the nodes that last announced this value of the setting. */
    public static List<String> nodesWith(InternalState state, boolean value) {
        return state.releases().entrySet().stream()
                .filter(entry -> Objects.equals(entry.getValue().mirrorsSessions(), value))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the queue is mirrored by default. Any {@code ha-mode} among its policies' keys overrides that. */
    public static boolean appliesTo(DefinitionsImage image, QueueDefinition queue, EffectivePolicy policy) {
        return covers(queue)
                && !policy.definition().containsKey(PolicyKey.HA_MODE.key())
                && isEnabled(image.internal());
    }

    /** Whether the queue is a classic one of a persistent session or a shared subscription. */
    public static boolean covers(QueueDefinition queue) {
        return MqttQueueNames.isSessionOrShared(queue.name().value())
                && queue.isDurable()
                && !queue.isExclusive()
                && queue.type() == QueueType.CLASSIC;
    }
}
