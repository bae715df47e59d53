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

/**
 * The ends of one bridge, in this cluster or at another broker.
 *
 *
 * @param counter of the messages that all bridges of this node have moved
 */
record NodeBridgeContext(
        LocalBroker broker,
        RemoteConnections connections,
        MessagePool memory,
        Spool spool,
        Definitions definitions,
        RemoteDefinitionsImporter followed,
        Randomness randomness,
        LongAdder counter)
        implements BridgeContext {
    @Override
    public Source source(BridgePlan plan, BrokerAddress address) {
        return address.isLocal()
                ? new LocalSource(broker, memory, plan, address, suffix -> bindings(plan, suffix))
                : new RemoteSource(connections, memory, spool, plan, address, suffix -> bindings(plan, suffix));
    }

    private Set<UpstreamBinding> bindings(BridgePlan plan, String suffix) {
        return plan.bindings(definitions.image(), suffix);
    }

    @Override
    public Target target(BridgePlan plan, BrokerAddress address) {
        return address.isLocal()
                ? new LocalTarget(broker, memory, plan, address)
                : new RemoteTarget(connections, plan, address);
    }

    @Override
    public void deleteCopy(BridgePlan plan, SourceSpec.FederatedExchange copy, BrokerAddress address)
            throws BridgeException {
        if (address.isLocal()) {
            Topology topology = new LocalTopology(broker.vhost(address.localVhost()), broker.rights(plan.reader()), "");
            new UpstreamBindingSync(topology, copy, suffix -> Set.of()).delete();
            return;
        }
        try (RemoteConnections.Lease lease = connections.open(address, plan.connectionName())) {
            new UpstreamBindingSync(new RemoteTopology(lease.connection()), copy, suffix -> Set.of()).delete();
        }
    }

    @Override
    public @Nullable String followDefinitions(BridgePlan plan) {
        ApiAddress api = plan.definitions();
        String vhost = plan.from().addresses().get(0).vhostName();
        return api == null ? null : followed.follow(api, new VhostName(vhost));
    }

    @Override
    public @Nullable String refusal(BridgePlan plan) {
        return new BridgePermissions(broker.permissions()).refusal(plan);
    }

    @Override
    public List<BrokerAddress> shuffled(List<BrokerAddress> addresses) {
        List<BrokerAddress> order = new ArrayList<>(addresses);
        for (int i = order.size(); i > 1; i--) {
            Collections.swap(order, i - 1, (int) randomness.below(i));
        }
        return order;
    }

    @Override
    public void moved(int count) {
        counter.add(count);
    }

    @Override
    public String clusterName() {
        return broker.clusterName().get();
    }
}
