package io.leveret.node.server;

import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.replication.context.IndexMemory;
import io.leveret.node.control.definitions.LocalDefinitions;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.runtime.MessagePool;
import java.util.Objects;

/** Exposes components of a running broker to tests in other packages. */
public record BrokerProbe(
        MetadataStore store,
        VirtualHosts vhosts,
        QueueDirectory queues,
        BridgeManager bridges,
        MessagePool memory,
        ListenerControl listeners,
        LocalDefinitions definitions) {
    public static BrokerProbe of(NodeProcess process) {
        return of(Objects.requireNonNull(process.components(), "the broker is not running"));
    }

    public static IndexMemory indexMemory(NodeProcess process) {
        return Objects.requireNonNull(process.components()).deps.replicas().context().indexMemory;
    }

    static BrokerProbe of(BrokerComponents broker) {
        return new BrokerProbe(
                broker.deps.store(),
                broker.vhosts,
                broker.queues,
                broker.bridges,
                broker.pool,
                broker.listeners,
                broker.definitions);
    }
}
