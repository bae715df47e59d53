package io.leveret.node.bridge;

import io.leveret.model.VhostName;
import io.leveret.node.bridge.plan.ApiAddress;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePermissions;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Creates the source and target of one bridge. {@code transferCounter} is shared by all bridges of this node. */
record NodeBridgeContext(
        LocalBroker broker,
        RemoteConnections connections,
        MessagePool memory,
        Spool spool,
        Definitions definitions,
        RemoteDefinitionsImporter importer,
        Randomness randomness,
        LongAdder transferCounter)
        implements BridgeContext {
    @Override
    public Source createSource(BridgePlan plan, BrokerAddress address) {
        return address.isLocal()
                ? new LocalSource(broker, memory, plan, address, suffix -> bindings(plan, suffix))
                : new RemoteSource(connections, memory, spool, plan, address, suffix -> bindings(plan, suffix));
    }

    private Set<UpstreamBinding> bindings(BridgePlan plan, String suffix) {
        return plan.bindings(definitions.image(), suffix);
    }

    @Override
    public Target createTarget(BridgePlan plan, BrokerAddress address) {
        return address.isLocal()
                ? new LocalTarget(broker, memory, plan, address)
                : new RemoteTarget(connections, plan, address);
    }

    @Override
    public void deleteUpstreamQueue(BridgePlan plan, SourceSpec.FederatedExchange spec, BrokerAddress address)
            throws BridgeException {
        if (address.isLocal()) {
            Topology topology =
                    new LocalTopology(broker.vhost(address.localVhost()), broker.checkerFor(plan.sourceUser()), "");
            new UpstreamBindingSync(topology, spec, suffix -> Set.of()).delete();
            return;
        }
        try (RemoteConnections.Lease lease = connections.acquire(address, plan.connectionName())) {
            new UpstreamBindingSync(new RemoteTopology(lease.connection()), spec, suffix -> Set.of()).delete();
        }
    }

    @Override
    public @Nullable String importDefinitions(BridgePlan plan) {
        ApiAddress api = plan.definitionsApi();
        String vhost = plan.source().addresses().get(0).vhostName();
        return api == null ? null : importer.importDefinitions(api, new VhostName(vhost));
    }

    @Override
    public @Nullable String refusalReason(BridgePlan plan) {
        return new BridgePermissions(broker.permissions()).refusalReason(plan);
    }

    @Override
    public List<BrokerAddress> shuffled(List<BrokerAddress> addresses) {
        List<BrokerAddress> shuffled = new ArrayList<>(addresses);
        for (int i = shuffled.size(); i > 1; i--) {
            Collections.swap(shuffled, i - 1, (int) randomness.nextLongBelow(i));
        }
        return shuffled;
    }

    @Override
    public void recordTransferred(int count) {
        transferCounter.add(count);
    }

    @Override
    public String clusterName() {
        return broker.clusterName().get();
    }
}
