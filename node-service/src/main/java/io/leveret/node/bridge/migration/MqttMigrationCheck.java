package io.leveret.node.bridge.migration;

import io.leveret.model.Plugins;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.MigrationFinding;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * Reports what changes for the MQTT clients of a cluster that is migrated. Deterministic.
 *
 * @param plugins the optional plugins of this node
 * @param mirrorsSessions whether this cluster mirrors sessions by default
 */
public record MqttMigrationCheck(List<String> plugins, boolean allowsAnonymous, boolean mirrorsSessions) {
    /** The type of RabbitMQ's queues for clean QoS 0 sessions, which store nothing and report no length. */
    public static final String QOS0_QUEUE_TYPE = "rabbit_mqtt_qos0_queue";

    static boolean isMqtt(String protocol) {
        return protocol.contains("mqtt");
    }

    private static boolean isDelayedWill(JsonNode queue) {
        return MqttQueueNames.isDelayedWill(queue.path("name").asString(""))
                && queue.path("arguments").has(PolicyKey.DEAD_LETTER_EXCHANGE.argument());
    }

    /** Returns no findings if the other cluster has neither MQTT listeners nor sessions. */
    public List<MigrationFinding> findings(JsonNode definitions, JsonNode listeners) {
        List<String> protocols = listeners.values().stream()
                .map(listener -> listener.path("protocol").asString(""))
                .filter(MqttMigrationCheck::isMqtt)
                .distinct()
                .toList();
        List<JsonNode> subscriptions = definitions.path("bindings").values().stream()
                .filter(binding -> MqttQueueNames.isSubscription(
                        binding.path("destination").asString("")))
                .toList();
        if (protocols.isEmpty() && subscriptions.isEmpty()) {
            return List.of();
        }
        List<MigrationFinding> findings = new ArrayList<>();
        (protocols.isEmpty() ? List.of("mqtt") : protocols).forEach(protocol -> findings.add(checkListener(protocol)));
        if (plugins.contains(Plugins.MQTT) || plugins.contains(Plugins.WEB_MQTT)) {
            findings.add(difference(
                    "anonymous clients",
                    "are " + (allowsAnonymous ? "admitted" : "refused")
                            + " on this node. Compare mqtt.allow_anonymous on RabbitMQ, where the default is true"));
        }
        findings.add(difference(
                "retained messages", "are not copied, because RabbitMQ cannot list them. Publish them again"));
        if (mirrorsSessions && !subscriptions.isEmpty()) {
            findings.add(difference(
                    "persistent sessions", "are mirrored on up to three nodes here, unless a policy sets ha-mode"));
        }
        // Only the bindings of MQTT 5 have this argument. The export omits the one with their options.
        if (subscriptions.stream().anyMatch(binding -> binding.path("arguments").has("x-binding-key"))) {
            findings.add(difference(
                    "MQTT 5 subscriptions",
                    "lose No Local, Retain As Published and their identifiers until the clients subscribe again"));
        }
        if (definitions.path("queues").values().stream().anyMatch(MqttMigrationCheck::isDelayedWill)) {
            findings.add(difference(
                    "delayed wills", "stay on RabbitMQ, which publishes them even if their clients connect here"));
        }
        return findings;
    }

    private MigrationFinding checkListener(String protocol) {
        String plugin = protocol.contains("web") ? Plugins.WEB_MQTT : Plugins.MQTT;
        String note = null;
        if (!plugins.contains(plugin)) {
            note = "is off on this node. Enable " + plugin + " on all nodes before its clients move";
        } else if (protocol.endsWith("/ssl") || protocol.startsWith("https/")) {
            note = "opens here only on nodes that have a TLS port for it";
        }
        return new MigrationFinding(
                "listeners", null, protocol, note == null ? MigrationFinding.SAME : MigrationFinding.DIFFERENT, note);
    }

    private static MigrationFinding difference(String name, String note) {
        return new MigrationFinding("mqtt", null, name, MigrationFinding.DIFFERENT, note);
    }
}
