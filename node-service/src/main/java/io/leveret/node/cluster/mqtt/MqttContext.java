package io.leveret.node.cluster.mqtt;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.MqttQueueNames;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.mqtt.StoredSession;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.ConnectionEpochs;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;

/**
 * The node's services that the MQTT store uses.
 *
 * @param willGraceMillis how long a client that has lost its node may take to return, before its will is published
 */
public record MqttContext(
        MetadataStore store,
        LocalReplicas replicas,
        VirtualHosts vhosts,
        MessagePool pool,
        EventLoops loops,
        NodeClock clock,
        Randomness randomness,
        long willGraceMillis) {
    boolean isActive(String epoch) {
        return ConnectionEpochs.isActive(store.cluster(), epoch);
    }

    boolean storesSessions() {
        return store.cluster().isEnabled(Feature.MQTT_SESSIONS);
    }

    /** Whether any queue that the session has used still exists. */
    boolean hasQueue(VhostName vhost, String clientId, StoredSession session) {
        for (int qos = 0; qos <= 1; qos++) {
            QueueName name = new QueueName(vhost, MqttQueueNames.subscription(clientId, qos));
            if ((session.queues() & (1 << qos)) != 0 && store.image().queue(name) != null) {
                return true;
            }
        }
        return false;
    }
}
