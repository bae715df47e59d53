package io.leveret.node.bridge;

import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The node services that a bridge uses, such as creating its source and target. */
interface BridgeContext {
    Source createSource(BridgePlan plan, BrokerAddress address);

    Target createTarget(BridgePlan plan, BrokerAddress address);

    /** Deletes the queue and other objects that a {@link SourceSpec.FederatedExchange} has declared at its source. */
    void deleteUpstreamQueue(BridgePlan plan, SourceSpec.FederatedExchange spec, BrokerAddress address)
            throws BridgeException;

    /** Imports the source cluster's definitions if the bridge syncs them. Returns the failure reason, or null. */
    @Nullable
    String importDefinitions(BridgePlan plan);

    /** Checks the permissions of the user who created the bridge. Returns why it may not run, or null if it may. */
    @Nullable
    String refusalReason(BridgePlan plan);

    /** Returns the addresses in random order. */
    List<BrokerAddress> shuffled(List<BrokerAddress> addresses);

    String clusterName();

    /** Adds to the node-wide count of transferred messages. */
    void recordTransferred(int count);
}
