package io.leveret.node.cluster.mqtt;

import io.leveret.node.broker.definitions.Feature;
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
}
